package dev.gyre.bench.raft.driver;

import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.raft.AppliedDigest;
import dev.gyre.bench.raft.GroupUnderTest;
import dev.gyre.bench.raft.ReplicaEndpoints;
import java.io.Serializable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The task that runs in a contender's JVM.
 *
 * @param placement which of the job's replicas are in this JVM
 */
record RaftChildJvmTask(RaftRunSpec job, ReplicaEndpoints placement, LoadTurns turns) implements ChildJvm.Task {
    private static final Duration ELECTION_PATIENCE = Duration.ofSeconds(60);

    @Override
    public void run(Consumer<Serializable> results) throws Exception {
        if (placement.isApart()) {
            loadApart(results);
        } else {
            loadTogether(results);
        }
    }

    private GroupUnderTest start(Path dir, ReplicaEndpoints where) throws Exception {
        var contender = RaftContenders.named(job.contender()).orElseThrow();
        return contender.starter().start(job.cell().mode(), dir, where);
    }

    private void loadTogether(Consumer<Serializable> results) throws Exception {
        try (var group = start(Path.of(job.dir()), placement)) {
            awaitLeader(group);
            load(group, group::applied, results);
        }
    }

    /** The replica ends with its process: some take long to close when their peers have gone. */
    private void loadApart(Consumer<Serializable> results) throws Exception {
        var others =
                new ReplicaFileRendezvous(Path.of(job.dir()), placement.here().getFirst());
        var group = start(Path.of(job.dir()), placement);
        if (others.awaitLead(group)) {
            try {
                load(group, () -> others.applied(group), results);
            } finally {
                others.done();
            }
        }
    }

    private void load(GroupUnderTest group, Supplier<List<AppliedDigest>> applied, Consumer<Serializable> results)
            throws InterruptedException {
        var cell = job.cell();
        try (var load = new LoadClient(group, cell.payload(), 0)) {
            for (int number = 0; number < job.cells().size(); number++) {
                int outstanding = job.cells().get(number).outstanding();
                ChildJvm.warmUp(
                        job.warmUpOf(number),
                        job.window(),
                        results,
                        length -> turns.measure(load, outstanding, length));
                for (int i = 0; i < job.times(); i++) {
                    results.accept(turns.measure(load, outstanding, job.window()));
                }
            }
            results.accept(ReplicaAgreementVerdict.await(applied, load));
        }
    }

    /** Waits until a replica leads. */
    private static void awaitLeader(GroupUnderTest group) throws InterruptedException, TimeoutException {
        long deadline = System.nanoTime() + ELECTION_PATIENCE.toNanos();
        while (group.leader() < 0) {
            if (System.nanoTime() > deadline) {
                throw new TimeoutException("no leader within " + ELECTION_PATIENCE.toSeconds() + " s");
            }
            Thread.sleep(1);
        }
    }
}
