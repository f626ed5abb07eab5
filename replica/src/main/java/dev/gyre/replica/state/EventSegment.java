package dev.gyre.replica.state;

import dev.gyre.replica.wire.Notice;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive events of an {@link EventHistory}. A full segment sorts its topics when a watch first has to search it, so
 * publishing pays nothing for that index.
 */
final class EventSegment {
    /** A history of the default size has fewer than a hundred segments, and one is sorted within a millisecond. */
    static final int CAPACITY = 1 << 10;

    private @Nullable Notice[] events = new Notice[4];
    private int size;
    private String @Nullable [] sortedTopics;

    /** Whether a frozen copy uses the same array. Appending does not disturb that copy, but discarding would. */
    private boolean isShared;

    boolean isFull() {
        return size == CAPACITY;
    }

    void add(Notice notice) {
        if (size == events.length) {
            events = Arrays.copyOf(events, 2 * size);
        }
        events[size++] = notice;
    }

    Notice get(int place) {
        return Objects.requireNonNull(events[place]);
    }

    /** Releases an event. The others keep their places. */
    void discard(int place) {
        if (isShared) {
            events = events.clone();
            isShared = false;
        }
        events[place] = null;
        sortedTopics = null;
    }

    boolean isIndexed() {
        return sortedTopics != null;
    }

    /** Returns whether a topic has the prefix. The segment must be full, and must not have discarded any event. */
    boolean hasTopic(String prefix) {
        var topics = sortedTopics;
        if (topics == null) {
            topics = new String[CAPACITY];
            Arrays.setAll(topics, place -> get(place).topic());
            Arrays.sort(topics);
            sortedTopics = topics;
        }
        int place = Arrays.binarySearch(topics, prefix);
        return place >= 0 || (~place < CAPACITY && topics[~place].startsWith(prefix));
    }

    /** Returns a copy for reading, in constant time. */
    EventSegment freeze() {
        isShared = true;
        var copy = new EventSegment();
        copy.events = events;
        copy.size = size;
        return copy;
    }
}
