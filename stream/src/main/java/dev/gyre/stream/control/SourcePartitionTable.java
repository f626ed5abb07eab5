package dev.gyre.stream.control;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The partitions of all sources: who polls them, and which are finished. The life of a partition:
 *
 * <pre>
 *   found ──► polled by a worker ◄──► by another: a rescale, or a new generation
 *     ▲          │        ▲
 *     │ gone     │ finished │ rewound, when a generation starts from a snapshot that began before;
 *     │          ▼        │ or reopened, when a job reads on after its end
 *   forgotten ◄─ finished
 * </pre>
 *
 * <p>How far each was read is not here but in the parts of snapshots, exactly once in all of them together, from the first record on: who polls a partition has its position, and that of a finished
 * one stays where it was read, goes with a worker that leaves to the first that stays, and is shared out when a generation starts.
 */
final class SourcePartitionTable {
    /** No worker: the partition was found while nobody worked. */
    static final int NOBODY = Integer.MIN_VALUE;

    /**
     * A partition as it is kept.
     *
     * @param owner who polls it, or {@link #NOBODY}
     */
    record Kept(String partition, int owner, boolean finished) {}

    /** A source as it is kept. */
    record KeptSource(String source, boolean closed, List<Kept> partitions) {}

    private static final class Source {
        private boolean closed;
        private final NavigableMap<String, Integer> owners = new TreeMap<>();
        private final TreeSet<String> finished = new TreeSet<>();

        boolean isFinished() {
            return closed && owners.isEmpty();
        }
    }

    private final SortedMap<String, Source> sources = new TreeMap<>();
    private long changes;

    /** Changes whenever who polls what may have changed. */
    long changes() {
        return changes;
    }

    /** A source that was not listed is open, and has no partitions. */
    private Source source(String name) {
        var source = sources.get(name);
        return source == null ? new Source() : source;
    }

    /** As they are kept. */
    List<KeptSource> kept() {
        var all = new ArrayList<KeptSource>();
        sources.forEach((name, source) -> {
            var kept = new ArrayList<Kept>();
            source.owners.forEach((partition, owner) -> kept.add(new Kept(partition, owner, false)));
            source.finished.forEach(partition -> kept.add(new Kept(partition, NOBODY, true)));
            all.add(new KeptSource(name, source.closed, kept));
        });
        return all;
    }

    void restore(List<KeptSource> kept) {
        changes++;
        sources.clear();
        for (var one : kept) {
            var source = new Source();
            source.closed = one.closed;
            for (var partition : one.partitions) {
                if (partition.finished) {
                    source.finished.add(partition.partition);
                } else {
                    source.owners.put(partition.partition, partition.owner);
                }
            }
            sources.put(one.source, source);
        }
    }

    /** Adds those that are new, without an owner. */
    void find(String name, Collection<String> partitions, boolean closed) {
        var source = sources.computeIfAbsent(name, unknown -> new Source());
        fresh(name, partitions).forEach(id -> source.owners.put(id.partition(), NOBODY));
        source.closed = closed; // a source that was read to its end may be followed by another version of the job
    }

    /** Those of a list that are not known, ascending. */
    List<PartitionId> fresh(String name, Collection<String> partitions) {
        return ids(name, partitions).filter(id -> !isKnown(id)).toList();
    }

    private static Stream<PartitionId> ids(String name, Collection<String> partitions) {
        return new TreeSet<>(partitions).stream().map(partition -> new PartitionId(name, partition));
    }

    /** Gives the partitions that have no owner to workers; nothing moves. */
    List<PartitionOwner> assignFree(List<Integer> workers) {
        changes++;
        var assigned = new ArrayList<PartitionOwner>();
        var all = noLoad(workers);
        owners().forEach(one -> all.computeIfPresent(one.owner(), (worker, held) -> held + 1));
        sources.forEach((name, source) -> {
            var own = noLoad(workers);
            source.owners.values().forEach(owner -> own.computeIfPresent(owner, (worker, held) -> held + 1));
            for (var entry : source.owners.entrySet()) {
                if (entry.getValue() == NOBODY) {
                    int owner = PartitionPlacement.place(own, all);
                    own.merge(owner, 1, Integer::sum);
                    all.merge(owner, 1, Integer::sum);
                    entry.setValue(owner);
                    assigned.add(new PartitionOwner(new PartitionId(name, entry.getKey()), owner));
                }
            }
        });
        return assigned;
    }

    /** By worker, how many partitions it has: none yet. */
    private static SortedMap<Integer, Integer> noLoad(List<Integer> workers) {
        var load = new TreeMap<Integer, Integer>();
        workers.forEach(worker -> load.put(worker, 0));
        return load;
    }

    /** How all that are not finished would be shared out to workers. */
    List<PartitionOwner> shares(List<Integer> workers) {
        var load = noLoad(workers);
        var shares = new ArrayList<PartitionOwner>();
        sources.forEach((name, source) -> PartitionPlacement.rebalance(source.owners, load)
                .forEach(
                        (partition, owner) -> shares.add(new PartitionOwner(new PartitionId(name, partition), owner))));
        return shares;
    }

    /** Moves those that are still polled. */
    void move(List<PartitionOwner> shares) {
        changes++;
        for (var share : shares) {
            source(share.id().source()).owners.replace(share.id().partition(), share.owner());
        }
    }

    /** Puts the finished flags as they were; partitions that have gone since stay so. */
    void rewind(Collection<PartitionId> finished) {
        changes++;
        var wanted = new TreeSet<>(finished);
        sources.forEach((name, source) -> {
            for (var partition : List.copyOf(source.finished)) {
                if (!wanted.contains(new PartitionId(name, partition))) {
                    source.finished.remove(partition);
                    source.owners.put(partition, NOBODY);
                }
            }
        });
    }

    /** All are to be listed again and read on where they ended: there may be more by now. */
    void reopen() {
        changes++;
        sources.values().forEach(source -> {
            source.closed = false;
            source.finished.forEach(partition -> source.owners.put(partition, NOBODY));
            source.finished.clear();
        });
    }

    /** Those of a list that are polled, ascending. */
    List<PartitionId> polled(String name, Collection<String> partitions) {
        return ids(name, partitions)
                .filter(id -> source(name).owners.containsKey(id.partition()))
                .toList();
    }

    void finish(PartitionId id) {
        changes++;
        var source = source(id.source());
        if (source.owners.remove(id.partition()) != null) {
            source.finished.add(id.partition());
        }
    }

    void forget(PartitionId id) {
        changes++;
        source(id.source()).owners.remove(id.partition());
        source(id.source()).finished.remove(id.partition());
    }

    private boolean isKnown(PartitionId id) {
        return source(id.source()).owners.containsKey(id.partition()) || isFinished(id);
    }

    /** All that are known of a source. */
    List<String> known(String name) {
        var all = new TreeSet<>(source(name).owners.navigableKeySet());
        all.addAll(source(name).finished);
        return List.copyOf(all);
    }

    boolean isFinished(PartitionId id) {
        return source(id.source()).finished.contains(id.partition());
    }

    /** Whether all partitions that a source will have are known, and none is without an owner. */
    boolean areAssigned(String name) {
        return isClosed(name) && !source(name).owners.containsValue(NOBODY);
    }

    boolean areAssignedSoFar(String name) {
        return isListed(name) && !isClosed(name) && !source(name).owners.containsValue(NOBODY);
    }

    boolean isPolledBy(PartitionId id, int worker) {
        return isListed(id.source()) && source(id.source()).owners.getOrDefault(id.partition(), NOBODY) == worker;
    }

    boolean isListed(String name) {
        return sources.containsKey(name);
    }

    boolean isClosed(String name) {
        return source(name).closed;
    }

    boolean isFinished(String name) {
        return source(name).isFinished();
    }

    boolean areAllFinished() {
        return sources.values().stream().allMatch(Source::isFinished);
    }

    List<String> finishedSources() {
        return sources.keySet().stream().filter(this::isFinished).toList();
    }

    List<PartitionId> finished() {
        var all = new ArrayList<PartitionId>();
        sources.forEach(
                (name, source) -> source.finished.forEach(partition -> all.add(new PartitionId(name, partition))));
        return all;
    }

    /** Who polls what: partitions that are not finished and have an owner. */
    List<PartitionOwner> owners() {
        var all = new ArrayList<PartitionOwner>();
        sources.forEach((name, source) -> source.owners.forEach((partition, owner) -> {
            if (owner != NOBODY) {
                all.add(new PartitionOwner(new PartitionId(name, partition), owner));
            }
        }));
        return all;
    }
}
