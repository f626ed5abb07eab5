package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.checkpoint.UnreadableSnapshot;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.node.JobNodeSettings;
import dev.gyre.stream.snapshot.MemorySnapshots;
import dev.gyre.stream.snapshot.Replicas;
import dev.gyre.stream.snapshot.ReplicatedSnapshots;
import dev.gyre.stream.snapshot.SnapshotStores;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** The state that outlives all nodes in a simulation of {@link NumbersJob}, and the invariants that it must satisfy. */
final class JobWorld {
    final long records;
    final int pauseMillis;
    /** The replicas of the snapshot store, if the nodes store snapshots themselves. */
    final Replicas replicas = new Replicas();
    /** The output that sinks have committed. */
    final List<List<Object>> shown = new ArrayList<>();
    /** The number of occurrences of each event in the run. */
    final TreeMap<String, Long> counts = new TreeMap<>();

    /** The decisions that each node has received since its last start. */
    final TreeMap<String, List<Decided>> decided = new TreeMap<>();

    private final MemorySnapshots snapshots = new MemorySnapshots();
    private final TreeSet<String> isShown = new TreeSet<>();
    private final TreeMap<Long, List<Integer>> workersByVersion = new TreeMap<>();
    private final TreeSet<Long> committed = new TreeSet<>();
    /** The objects that each committed snapshot needs; none once it is retired. */
    private final TreeMap<Long, Set<String>> needed = new TreeMap<>();

    private final TreeSet<String> counted = new TreeSet<>();

    /** Lists the snapshot store, if this world has provided it. */
    private Optional<Supplier<List<String>>> listing = Optional.empty();

    /** A decision, and the term of the leader who proposed it. */
    record Decided(long term, Decision decision) {}

    /**
     * Creates the initial state.
     *
     * @param records the number of records per partition
     * @param pauseMillis the delay between bursts of five records of a partition
     */
    JobWorld(long records, int pauseMillis) {
        this.records = records;
        this.pauseMillis = pauseMillis;
    }

    /** The objects that kept snapshots need. */
    Set<String> needed() {
        var all = new TreeSet<String>();
        needed.values().forEach(all::addAll);
        return all;
    }

    /** Returns a factory for snapshot stores that are external to the nodes. */
    SnapshotStores outside() {
        var store = snapshots.store(Runnable::run);
        listing = Optional.of(() -> store.list().outcome().orThrow());
        return SnapshotStores.of(store);
    }

    /** Returns a factory for snapshot stores that the nodes replicate. */
    SnapshotStores replicated(ReplicatedSnapshots.Settings settings) {
        listing = Optional.of(replicas::storedAnywhere);
        return replicas.of(settings);
    }

    void show(List<?> all) {
        all.forEach(one -> showOne((Map<?, ?>) one));
    }

    void showOne(Map<?, ?> prepared) {
        if (isShown.add((String) prepared.get("id"))) {
            ((List<?>) prepared.get("records")).forEach(record -> shown.add(List.copyOf((List<?>) record)));
        }
    }

    void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    private void countOnce(String what, long id) {
        if (counted.add(what + " " + id)) {
            count(what);
        }
    }

    /** Returns a watcher that checks the events of one incarnation of a node. */
    JobNodeSettings.Watcher watcher(String node) {
        long[] last = {0};
        var told = new ArrayList<Decided>();
        decided.put(node, told);
        return new JobNodeSettings.Watcher() {
            @Override
            public void decided(long term, Decision decision) {
                told.add(new Decided(term, decision));
                follow(decision);
            }

            @Override
            public void failed(RuntimeException failure) {
                if (failure instanceof UnreadableSnapshot) {
                    count("snapshots that could not be read"); // without a leader, for instance: it is tried again
                } else {
                    throw new AssertionError(failure.getMessage(), failure);
                }
            }

            @Override
            public void snapshotCommitted(long snapshot) {
                assertThat(snapshot).as("snapshot at %s", node).isGreaterThan(last[0]);
                last[0] = snapshot;
                noteCommit(snapshot);
                assertThat(committed)
                        .as("snapshots committed, as %s knows them", node)
                        .contains(snapshot);
            }
        };
    }

    private void noteCommit(long snapshot) {
        if (committed.isEmpty() || snapshot > committed.last()) {
            committed.add(snapshot);
            count("snapshots committed");
        }
    }

    private void follow(Decision decision) {
        switch (decision) {
            case Decision.GenerationStarted started -> {
                runsOn(started.assignment());
                countOnce("generations", started.generation());
            }
            case Decision.RescaleCommitted done -> {
                runsOn(done.assignment());
                countOnce("rescales committed", done.assignment().version());
            }
            case Decision.SnapshotCommitted(var snapshot) -> {
                noteCommit(snapshot.snapshot()); // restarted nodes may replay it before any running node applies it
                if (needed.putIfAbsent(snapshot.snapshot(), snapshot.objects()) == null) {
                    requireNeededObjects();
                    long older = snapshot.parts().stream()
                            .mapToLong(part -> part.older().size())
                            .sum();
                    counts.merge("parts", (long) snapshot.parts().size(), Long::sum);
                    counts.merge("older objects", older, Long::sum);
                }
            }
            case Decision.SnapshotRetired(var snapshot, var objects) -> needed.put(snapshot, Set.of());
            case Decision.RescaleAborted aborted -> countOnce("rescales given up", aborted.version());
            case Decision.SnapshotAborted aborted -> countOnce("snapshots given up", aborted.snapshot());
            case Decision.Completed(var generation) -> {
                if (counted.add("completed " + generation)) {
                    JobAccount.check(shown, records); // whoever waits for the end may look at once
                }
            }
            default -> {}
        }
    }

    /** Checks that the retained snapshots are whole. A lost object would otherwise show only if a recovery needed it. */
    private void requireNeededObjects() {
        listing.ifPresent(stored -> {
            var lost = needed();
            stored.get().forEach(lost::remove);
            assertThat(lost).as("lost objects of retained snapshots").isEmpty();
        });
    }

    /** Checks that each assignment version always has the same set of workers. */
    private void runsOn(Assignment assignment) {
        var before = workersByVersion.putIfAbsent(assignment.version(), assignment.workers());
        assertThat(assignment.workers())
                .as("workers of version %d", assignment.version())
                .isEqualTo(before == null ? assignment.workers() : before);
    }
}
