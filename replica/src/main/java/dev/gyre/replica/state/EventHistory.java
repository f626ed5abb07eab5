package dev.gyre.replica.state;

import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.wire.Answer;
import dev.gyre.replica.wire.Notice;
import dev.gyre.replica.wire.Wire;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The latest events of a machine, from which watches are served. The events of one index are retained, discarded and
 * returned together, so that an index is all that a watch needs to resume.
 */
final class EventHistory {
    /** The size at which a reply to a watch is cut off: an eighth of the usual limit for a message. */
    private static final int PAGE_BYTES = 1 << 20;

    /** The largest reply that fits into a message. */
    private static final int MAX_PAGE_BYTES = 7 << 20;

    /** The JSON around the topic and the event. */
    private static final int EVENT_OVERHEAD_BYTES = 48;

    private final NavigableMap<Long, List<Notice>> byIndex = new TreeMap<>();
    private final long maxBytes;
    private final boolean isJson;

    /** The last event that was discarded before this history was read or created. Its topics are not known. */
    private final long unknownIndex;

    private final DiscardedTopics discardedTopics = new DiscardedTopics();
    private long bytes;
    private long discardedIndex;

    /** @param isJson whether events are JSON. Others take a third more in a reply of the public protocol. */
    EventHistory(long maxBytes, boolean isJson, long discardedIndex) {
        this.maxBytes = maxBytes;
        this.isJson = isJson;
        this.discardedIndex = discardedIndex;
        unknownIndex = discardedIndex;
    }

    private long sizeOf(Notice notice) {
        long length = notice.event().length;
        return EVENT_OVERHEAD_BYTES + notice.topic().length() + (isJson ? length : 4 * length / 3);
    }

    void add(Notice notice) {
        byIndex.computeIfAbsent(notice.index(), index -> new ArrayList<>(1)).add(notice);
        bytes += sizeOf(notice);
        while (bytes > maxBytes && byIndex.size() > 1) {
            var oldest = byIndex.pollFirstEntry();
            discardedIndex = oldest.getKey();
            for (var discarded : oldest.getValue()) {
                bytes -= sizeOf(discarded);
                discardedTopics.add(discarded.topic(), discardedIndex);
            }
        }
    }

    /** Returns the reply to a watch. */
    Wire read(String prefix, long after, Counters state) {
        if (after < unknownIndex || (after < discardedIndex && discardedTopics.mayInclude(prefix, after))) {
            return refusal(
                    after,
                    "the events up to index " + discardedIndex + " have been discarded. Read the current state and"
                            + " watch from there, or retain more events with ReplicaSpec.withEventHistory");
        }
        var events = new ArrayList<Notice>();
        long pageBytes = 0;
        long completeIndex = after;
        for (var entry : byIndex.tailMap(after, false).entrySet()) {
            int earlier = events.size();
            for (var notice : entry.getValue()) {
                if (notice.topic().startsWith(prefix)) {
                    events.add(notice);
                    pageBytes += sizeOf(notice);
                }
            }
            if (pageBytes > MAX_PAGE_BYTES && earlier == 0) {
                return refusal(
                        after,
                        "the events at index " + entry.getKey() + " take " + pageBytes + " bytes, and a watch can"
                                + " receive at most " + MAX_PAGE_BYTES + " for one command. Read the current state"
                                + " and watch from there, and publish less per command");
            }
            if (pageBytes > PAGE_BYTES && earlier > 0) {
                return new Wire.Events(state.group, completeIndex, List.copyOf(events.subList(0, earlier)));
            }
            completeIndex = entry.getKey();
        }
        return new Wire.Events(state.group, Math.max(after, state.index), events);
    }

    /** Returns the reply that ends a watch. */
    static Wire refusal(long after, String reason) {
        return Wire.Answers.of(Answer.Refused.by(
                ReplicaProtocol.EVENTS_DISCARDED, "cannot watch from index " + after + ": " + reason));
    }

    /** Returns the index of the latest event, retained or not, or 0 if there is none. */
    long lastIndex() {
        return byIndex.isEmpty() ? discardedIndex : byIndex.lastKey();
    }

    /** Returns the index of the latest event that has been discarded, or 0. */
    long discardedIndex() {
        return discardedIndex;
    }

    long sizeBytes() {
        return bytes;
    }

    List<Notice> toList() {
        return byIndex.values().stream().flatMap(List::stream).toList();
    }
}
