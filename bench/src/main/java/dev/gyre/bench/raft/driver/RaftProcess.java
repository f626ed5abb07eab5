package dev.gyre.bench.raft.driver;

import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.raft.AppliedDigest;
import dev.gyre.bench.raft.Group;
import dev.gyre.bench.raft.Placement;
import dev.gyre.bench.raft.RaftContender;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What is done in the JVM in which one contender runs. */
public final class RaftProcess {
    private static final Duration ELECTION_PATIENCE = Duration.ofSeconds(60);
    private static final Duration DRAIN_PATIENCE = Duration.ofSeconds(30);
    private static final Duration AGREEMENT_PATIENCE = Duration.ofSeconds(30);

    private final RaftJob job;
    private final LoadTurns turns;
    private final RaftContender contender;
    private final Consumer<Serializable> results;

    private RaftProcess(Task task, Consumer<Serializable> results) {
        this.job = task.job;
        this.turns = task.turns;
        this.results = results;
        contender = RaftContenders.named(job.contender()).orElseThrow();
    }

    /** A fail-over that did not come to its end. */
    record FailedTrial(String message) implements Serializable {}

    /**
     * How a load has ended.
     *
     * @param agrees whether all has ended, and all replicas have applied the same
     * @param behind how many operations the slowest replica was behind when the load ended
     * @param found what the replicas have applied
     */
    record Ended(long submitted, boolean agrees, long behind, String found) implements Serializable {}

    /** A job, and which of its replicas are in this JVM. */
    record Task(RaftJob job, Placement placement, LoadTurns turns) implements Serializable {}

    /** Runs one job. */
    public static void main(String[] args) {
        ChildJvm.<Task>measure((task, results) -> new RaftProcess(task, results).run(task.placement), args);
    }

    private void run(Placement placement) throws Exception {
        switch (job.kind()) {
            case LOAD -> {
                if (placement.isApart()) {
                    loadApart(placement);
                } else {
                    loadTogether(placement);
                }
            }
            case FAIL_OVER, TRANSFER -> {
                for (int i = 0; i < job.times(); i++) {
                    trial(Files.createDirectories(Path.of(job.dir(), "trial-" + i)));
                }
            }
        }
    }

    /** One fail-over, of a group of its own. If it fails, the next may not. */
    private void trial(Path dir) throws Exception {
        try (var group = contender.starter().start(job.cell().mode(), job.timing(), dir, Placement.together())) {
            awaitLeader(group);
            var failOver = new FailOver(group, job);
            failOver.warmUp();
            results.accept(failOver.millis());
        } catch (TimeoutException | IllegalStateException e) {
            results.accept(new FailedTrial(String.valueOf(e.getMessage())));
        }
    }

    private Group start(Placement placement) throws Exception {
        return contender.starter().start(job.cell().mode(), job.timing(), Path.of(job.dir()), placement);
    }

    private void loadTogether(Placement placement) throws Exception {
        try (var group = start(placement)) {
            awaitLeader(group);
            load(group, group::applied);
        }
    }

    /** The replica ends with its process: some take long to close when their peers have gone. */
    private void loadApart(Placement placement) throws Exception {
        var others = new Rendezvous(Path.of(job.dir()), placement.here().getFirst());
        var group = start(placement);
        if (others.awaitLead(group)) {
            try {
                load(group, () -> others.applied(group));
            } finally {
                others.done();
            }
        }
    }

    private void load(Group group, Supplier<List<AppliedDigest>> applied) throws InterruptedException {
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
            boolean ended = load.stop(DRAIN_PATIENCE);
            var agreement = Agreement.await(applied, load, AGREEMENT_PATIENCE);
            results.accept(new Ended(
                    load.submitted(),
                    ended && agreement.holds(),
                    agreement.behind(),
                    String.valueOf(agreement.found())));
        }
    }

    /** Waits until a replica leads, and tells which. */
    static int awaitLeader(Group group) throws InterruptedException, TimeoutException {
        long deadline = System.nanoTime() + ELECTION_PATIENCE.toNanos();
        int leader = group.leader();
        for (; leader < 0; leader = group.leader()) {
            if (System.nanoTime() > deadline) {
                throw new TimeoutException("no leader within " + ELECTION_PATIENCE.toSeconds() + " s");
            }
            Thread.sleep(1);
        }
        return leader;
    }
}
