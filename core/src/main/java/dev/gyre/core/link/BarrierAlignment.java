package dev.gyre.core.link;

import dev.gyre.core.Internal;
import java.util.Collection;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A tracker that detects when the barrier of a snapshot has arrived from every input. Snapshots are identified by epoch
 * and number, and are tracked independently. Only barriers from the latest incarnation of an input count. At most 64
 * snapshots are remembered, and barriers of older ones are ignored. This class is not thread-safe.
 *
 * @hidden
 * @deprecated Use a job of {@code gyre-stream}, whose {@code Intake} aligns barriers.
 */
@Internal
@Deprecated(since = "0.3.0")
public final class BarrierAlignment {
    /** The number of pending and completed snapshots to remember. Usually only one is in progress. */
    private static final int MAX_KNOWN = 64;

    private final TreeSet<String> inputs;
    private final TreeMap<Key, TreeMap<String, Long>> arrived = new TreeMap<>();
    private final TreeSet<Key> done = new TreeSet<>();
    private final TreeMap<String, Long> incarnations = new TreeMap<>();
    /** Barriers of this snapshot and of earlier ones are ignored. */
    private Key forgotten = new Key(0, Long.MIN_VALUE);

    private record Key(long epoch, long snapshot) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int byEpoch = Long.compare(epoch, other.epoch);
            return byEpoch != 0 ? byEpoch : Long.compare(snapshot, other.snapshot);
        }
    }

    /** Creates a tracker for the named inputs. */
    public BarrierAlignment(Collection<String> inputs) {
        this.inputs = new TreeSet<>(inputs);
    }

    /**
     * Records a barrier.
     *
     * @return true if this barrier completes its snapshot, which happens once per snapshot
     * @throws IllegalArgumentException if {@code input} is unknown
     */
    public boolean arrive(String input, long incarnation, long epoch, long snapshot) {
        if (!inputs.contains(input)) {
            throw new IllegalArgumentException(
                    "a barrier from " + input + ", which is not one of the inputs " + inputs);
        }
        if (incarnation < incarnations.getOrDefault(input, 0L)) {
            return false;
        }
        if (incarnation > incarnations.getOrDefault(input, 0L)) {
            incarnations.put(input, incarnation);
            arrived.values().forEach(barriers -> barriers.remove(input)); // discard the previous incarnation's barriers
        }
        var key = new Key(epoch, snapshot);
        if (key.compareTo(forgotten) <= 0 || done.contains(key)) {
            return false;
        }
        var barriers = arrived.computeIfAbsent(key, begun -> new TreeMap<>());
        barriers.put(input, incarnation);
        boolean isComplete = barriers.keySet().containsAll(inputs);
        if (isComplete) {
            arrived.remove(key);
            done.add(key);
        }
        while (arrived.size() + done.size() > MAX_KNOWN) {
            forgetOldest();
        }
        return isComplete;
    }

    private void forgetOldest() {
        var oldest = arrived.isEmpty() ? done.first() : arrived.firstKey();
        if (!done.isEmpty() && done.first().compareTo(oldest) < 0) {
            oldest = done.first();
        }
        arrived.remove(oldest);
        done.remove(oldest);
        forgotten = oldest;
    }

    /** Returns the number of snapshots that still lack a barrier. */
    public int pending() {
        return arrived.size();
    }
}
