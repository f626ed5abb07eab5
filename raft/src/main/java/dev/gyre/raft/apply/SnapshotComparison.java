package dev.gyre.raft.apply;

import dev.gyre.core.SimulationProblem;
import dev.gyre.core.explain.Inspector;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/**
 * Compares the snapshots that the replicas of one simulated run give after the same entry.
 *
 * <p>A difference fails the run unless the test allows it, although bytes cannot prove a mistake. A service that stamps its
 * snapshots with the time gives the same bytes as one whose state wrongly depends on the time, and a statistic that a restore
 * resets on purpose looks like a forgotten field. The report therefore says what tells the cases apart: whether the replicas
 * agreed earlier, whether one has been restored since, and which bytes differ.
 *
 * <p>A restore often changes the order of a hash table. So after one, snapshots that consist of the same bytes in another
 * order are not reported, and are counted as a weaker check.
 */
final class SnapshotComparison {
    /** The number of bytes that a report shows on each side of the first difference. */
    private static final int EXCERPT_BYTES = 24;

    /**
     * The snapshot of one replica.
     *
     * @param restoredIndex the index of the last snapshot from which the replica was restored, or 0
     * @param isLate whether the writer was called after the step that had created it
     */
    @SuppressWarnings("ArrayRecordComponent") // samples are never compared as records
    record Sample(String node, long restoredIndex, boolean isLate, byte[] bytes) {}

    /** @param number distinguishes a group from an earlier one of its name */
    record GroupId(String name, long number) {}

    private static final class History {
        /** The first sample of each index. */
        final Map<Long, Sample> samples = new TreeMap<>();

        boolean hasAgreed;
        boolean hasDiffered;
    }

    private final Map<GroupId, History> groups =
            new TreeMap<>(Comparator.comparing(GroupId::name).thenComparingLong(GroupId::number));

    boolean hasSample(GroupId group, long index) {
        var history = groups.get(group);
        return history != null && history.samples.containsKey(index);
    }

    /** Compares a sample with the first one of its index. Only the first difference of a group is reported. */
    void add(GroupId group, long index, Sample sample, Inspector inspector) {
        var history = groups.computeIfAbsent(group, absent -> new History());
        var first = history.hasDiffered ? null : history.samples.putIfAbsent(index, sample);
        if (first == null) {
            return;
        }
        boolean isEqual = Arrays.equals(first.bytes, sample.bytes);
        boolean isRestored = first.restoredIndex > 0 || sample.restoredIndex > 0;
        if (isEqual || (isRestored && Arrays.equals(histogram(first.bytes), histogram(sample.bytes)))) {
            inspector.checked(isEqual ? "comparison of snapshots" : "comparison of snapshots apart from their order");
            history.hasAgreed |= isEqual && !first.node.equals(sample.node); // a node agrees with its own stamp
            return;
        }
        history.hasDiffered = true;
        history.samples.clear();
        int offset = Arrays.mismatch(first.bytes, sample.bytes);
        inspector.found(SimulationProblem.SNAPSHOTS_DIFFER.problem("the snapshots of the group \"" + group.name
                + "\" differ after entry " + index + ", from byte " + offset + " on: " + describe(first, offset)
                + ", and "
                + describe(sample, offset) + ". " + advice(history.hasAgreed, isRestored, sample.isLate)));
    }

    private static String advice(boolean hasAgreed, boolean isRestored, boolean isLate) {
        var causes = "an entry's effect depends on a clock, on random numbers or on the node"
                + (isRestored ? ", or the snapshot or its restore omits a field" : "")
                + (isLate ? ", or the SnapshotWriter, which runs later, reads the live state instead of a copy" : "");
        return hasAgreed
                ? "They agreed after other entries, so probably " + causes
                : "They have never agreed, which is harmless if they include a node's id or the time. Otherwise "
                        + causes;
    }

    private static int[] histogram(byte[] bytes) {
        var counts = new int[1 << Byte.SIZE];
        for (byte value : bytes) {
            counts[value & 0xff]++;
        }
        return counts;
    }

    private static String describe(Sample sample, int offset) {
        var text = new StringBuilder(sample.node);
        if (sample.restoredIndex > 0) {
            text.append(", restored at entry ").append(sample.restoredIndex).append(',');
        }
        text.append(" has '");
        int end = Math.min(sample.bytes.length, offset + EXCERPT_BYTES);
        for (int i = Math.max(0, offset - EXCERPT_BYTES); i < end; i++) {
            int value = sample.bytes[i] & 0xff;
            text.append(value >= ' ' && value <= '~' ? Character.toString(value) : "\\x%02x".formatted(value));
        }
        return text.append('\'').toString();
    }
}
