package dev.gyre.stream.control;

import dev.gyre.core.Internal;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Internal. The manifest of a committed snapshot, from which the job can recover.
 *
 * @param snapshot the id of the snapshot
 * @param generation the generation that took it
 * @param version the version of the assignment under which it was taken
 * @param parts one part for each worker of that assignment, ordered by worker
 * @param finished the partitions that were finished when the snapshot began, in ascending order
 * @param finishedSources the sources that had ended when the snapshot began, in ascending order; if these are all
 *     sources, this is the job's final snapshot
 * @hidden
 */
@Internal
public record CommittedSnapshot(
        long snapshot,
        long generation,
        long version,
        List<SnapshotPart> parts,
        List<PartitionId> finished,
        List<String> finishedSources) {
    /** Creates a manifest with unmodifiable copies of the lists. */
    public CommittedSnapshot {
        parts = List.copyOf(parts);
        finished = List.copyOf(finished);
        finishedSources = List.copyOf(finishedSources);
    }

    /** Returns the names of all stored objects that this snapshot needs, including those of earlier snapshots. */
    public SortedSet<String> objects() {
        var objects = new TreeSet<String>();
        parts.forEach(part -> objects.addAll(part.objects()));
        return objects;
    }
}
