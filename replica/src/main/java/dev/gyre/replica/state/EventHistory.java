package dev.gyre.replica.state;

import dev.gyre.replica.Encoded;
import dev.gyre.replica.Published;
import dev.gyre.replica.ReplicaProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The latest events of a machine, from which watches are served. The events of one entry are retained, discarded and
 * returned together, so that an index is all that a watch needs to resume.
 */
final class EventHistory {
    /** The size at which a reply to a watch is cut off: an eighth of the usual limit for a message. */
    private static final int PAGE_BYTES = 1 << 20;

    /** The JSON around the topic and the event. */
    private static final int EVENT_OVERHEAD_BYTES = 48;

    private final NavigableMap<Long, List<Published<Encoded>>> byIndex = new TreeMap<>();
    private final long maxBytes;
    private long bytes;
    private long discardedIndex;

    EventHistory(long maxBytes, long discardedIndex, List<Published<Encoded>> events) {
        this.maxBytes = maxBytes;
        this.discardedIndex = discardedIndex;
        events.forEach(this::add);
    }

    private static long sizeOf(Published<Encoded> event) {
        return (long) EVENT_OVERHEAD_BYTES
                + event.topic().length()
                + event.event().json().length();
    }

    void add(Published<Encoded> event) {
        byIndex.computeIfAbsent(event.index(), index -> new ArrayList<>()).add(event);
        bytes += sizeOf(event);
        while (bytes > maxBytes && byIndex.size() > 1) {
            var oldest = byIndex.pollFirstEntry();
            discardedIndex = oldest.getKey();
            bytes -= oldest.getValue().stream().mapToLong(EventHistory::sizeOf).sum();
        }
    }

    /** Returns the reply to a watch, in a state whose last entry has the index {@code applied}. */
    ReplicaProtocol read(String prefix, long after, long applied) {
        if (after < discardedIndex) {
            return new ReplicaProtocol.Refused(
                    ReplicaProtocol.EVENTS_DISCARDED.value(),
                    "cannot watch from index " + after + ": the events up to index " + discardedIndex
                            + " have been discarded. Read the current state and watch from there, or retain more"
                            + " events with ReplicaSpec.withEventHistory");
        }
        var events = new ArrayList<Published<Encoded>>();
        long pageBytes = 0;
        for (var entry : byIndex.tailMap(after, false).entrySet()) {
            for (var event : entry.getValue()) {
                if (event.topic().startsWith(prefix)) {
                    events.add(event);
                    pageBytes += sizeOf(event);
                }
            }
            if (pageBytes >= PAGE_BYTES) {
                return new ReplicaProtocol.WatchOk(entry.getKey(), List.copyOf(events));
            }
        }
        return new ReplicaProtocol.WatchOk(Math.max(after, applied), List.copyOf(events));
    }

    /** Returns the index of the latest event, or 0 if there is none. */
    long lastIndex() {
        return byIndex.isEmpty() ? 0 : byIndex.lastKey();
    }

    /** Returns the index of the latest event that has been discarded, or 0. */
    long discardedIndex() {
        return discardedIndex;
    }

    List<Published<Encoded>> toList() {
        return byIndex.values().stream().flatMap(List::stream).toList();
    }
}
