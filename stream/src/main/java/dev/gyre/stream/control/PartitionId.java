package dev.gyre.stream.control;

import dev.gyre.core.Internal;
import java.util.Comparator;

/**
 * Internal. The identity of a source partition within a job, ordered by source and then by partition.
 *
 * @param source the name of the source
 * @param partition the name of the partition within that source
 * @hidden
 */
@Internal
public record PartitionId(String source, String partition) implements Comparable<PartitionId> {
    private static final Comparator<PartitionId> ORDER =
            Comparator.comparing(PartitionId::source).thenComparing(PartitionId::partition);

    @Override
    public int compareTo(PartitionId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return source + "/" + partition;
    }
}
