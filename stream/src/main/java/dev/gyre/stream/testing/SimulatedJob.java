package dev.gyre.stream.testing;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.link.LinkSettings;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.SimulatedClient;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.core.Timing;
import dev.gyre.stream.Job;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.ControlSettings;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.node.Deployment;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.stream.node.JobNode;
import dev.gyre.stream.node.JobNodeSettings;
import dev.gyre.stream.snapshot.ReplicatedSnapshots;
import dev.gyre.stream.stage.OperatorNotice;
import dev.gyre.stream.transport.TransportMode;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** One simulated run of a job for {@link JobKit}: its nodes, and the clients that disturb and watch it. */
final class SimulatedJob {
    /** More input than this is taken for a source that never ends. */
    private static final int RECORDS_MAX = 1_000_000;

    private static final int VOTERS = 5;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration RESCALE_INTERVAL = Duration.ofSeconds(3);

    /** The power fails up to this long after a record was read, which is time for it to reach a sink. */
    private static final Duration OUTAGE_DELAY_MAX = Duration.ofMillis(20);

    private static final Duration OUTAGE = Duration.ofMillis(500);

    private final Supplier<Job> job;
    private final InputPace pace;
    private final SortedMap<String, Long> readByPartition = new TreeMap<>();
    private final SortedMap<String, List<OperatorNotice>> notices = new TreeMap<>();
    private long recordsRead;
    private LongSupplier clock = () -> 0;
    private OptionalLong scriptStartNanos = OptionalLong.empty();
    private Runnable afterRecord = () -> {};
    private String jobName = "";
    private Optional<Answer.Standing> status = Optional.empty();
    private Optional<RuntimeException> lastFailure = Optional.empty();

    SimulatedJob(Supplier<Job> job, InputPace pace) {
        this.job = job;
        this.pace = pace;
    }

    /** Builds the job anew, and returns a node that runs it as a cluster does: serialized, with replicated snapshots. */
    JobNode startNode(NodeContext<JobMessage, JobNode.Signal> node) {
        var built = job.get();
        jobName = built.name();
        Plan plan = built.plan()
                .withSources((name, source) -> source instanceof ScriptedSource<?> script
                        ? new PacedSource<>(
                                name, script.withClock(this::scriptNanos), InputPace.unlimited(), this::read)
                        : new PacedSource<>(name, source, pace, this::read));
        var watcher = new JobNodeSettings.Watcher() {
            @Override
            public void failed(RuntimeException failure) {
                lastFailure = Optional.of(failure);
            }

            @Override
            public Collection<List<OperatorNotice>> shareNotices(int worker, List<OperatorNotice> latest) {
                notices.put(node.nodeId(), latest);
                return List.of(latest);
            }
        };
        var settings = settings(plan, built.types(), Math.max(1, node.nodeIds().size() - 1), watcher);
        return new JobNode(node, settings).startingFrom(built.savepoint());
    }

    /** Returns the settings of a simulated node. */
    static JobNodeSettings settings(Plan plan, Types types, int workers, JobNodeSettings.Watcher watcher) {
        return new JobNodeSettings(
                plan,
                types,
                control(workers),
                Timing.defaults(),
                true,
                VOTERS,
                ReplicatedSnapshots.stores(ReplicatedSnapshots.Settings.defaults()),
                () -> {},
                watcher,
                TransportMode.OverLinks.asBytes(LinkSettings.defaults(), plan, types),
                JobNodeSettings.PORTION_BYTES,
                Deployment.CLUSTER,
                JobNodeSettings.RESTARTS);
    }

    /** Returns settings with short intervals and timeouts, so that a run has many snapshots and recovers quickly. */
    private static ControlSettings control(int workers) {
        return new ControlSettings(
                workers,
                Duration.ofSeconds(1),
                Duration.ofMillis(250),
                Optional.of(Duration.ofMillis(700)),
                Duration.ofSeconds(5),
                Duration.ofSeconds(5),
                Duration.ofMillis(250),
                1);
    }

    /** Returns the time since a node has first looked at a {@link ScriptedSource}, by the clock of the simulation. */
    private long scriptNanos() {
        long now = clock.getAsLong();
        scriptStartNanos = OptionalLong.of(scriptStartNanos.orElse(now));
        return now - scriptStartNanos.getAsLong();
    }

    /** Returns the length of the job's longest {@link ScriptedSource}. */
    static Duration scriptLength(Job job) {
        return job.plan().stages().stream()
                .map(stage -> stage.root().part() instanceof Vertex.Part.Reads(ScriptedSource<?> script)
                        ? script.length()
                        : Duration.ZERO)
                .reduce(Duration.ZERO, BinaryOperator.maxBy(Comparator.naturalOrder()));
    }

    private void read(String partition) {
        if (++recordsRead > RECORDS_MAX) {
            throw new AssertionError("job \"" + jobName + "\" has read more than " + RECORDS_MAX + " records, the last"
                    + " from partition " + partition + ". Give it finite sources with a few hundred records");
        }
        readByPartition.merge(partition, 1L, Long::sum);
        afterRecord.run();
    }

    /** Rescales the job at intervals, and cuts the power of all nodes after one of the {@code records} of its input. */
    void disturb(SimulationRun<JobMessage> run, long records) {
        long fatalRecord = 1 + run.random().nextLong(Math.max(1, records));
        var delay = Duration.ofNanos(run.random().nextLong(OUTAGE_DELAY_MAX.toNanos()));
        afterRecord = () -> {
            if (recordsRead == fatalRecord) {
                run.after(delay, () -> run.nodeIds().forEach(node -> run.inject(new Fault.Crash(node))));
                run.after(OUTAGE, () -> run.nodeIds().forEach(node -> run.inject(new Fault.Restart(node))));
            }
        };
        var client = run.client();
        run.every(RESCALE_INTERVAL, () -> {
            int workers = 1 + run.random().nextInt(run.nodeIds().size());
            var request = new Request.RescaleTo("rescale at " + run.nowNanos(), workers);
            // The output must be the same whether or not the rescale succeeds.
            var unused = client.call(run.anyNode(), new JobMessage.Asked(request), RESCALE_INTERVAL);
        });
    }

    /**
     * Ends the run when the job has stopped, and checks that it is complete.
     *
     * @param circumstances describes the run in a failure, such as "without faults"
     */
    void awaitCompletion(SimulationRun<JobMessage> run, String circumstances) {
        clock = run::nowNanos;
        poll(run, run.client(), 0);
        run.check(() -> {
            if (!isIn(JobPhase.COMPLETE)) {
                var state = status.map(
                                it -> "It is " + it.phase() + (it.notices().isEmpty() ? "" : " " + it.notices()))
                        .orElse("No node reported its status");
                throw new AssertionError(
                        "job \"" + jobName + "\" did not complete " + circumstances + ". " + state
                                + (isIn(JobPhase.RUNNING) ? ". Do all its sources end?" : ""),
                        lastFailure.orElse(null));
            }
        });
    }

    /** Asks the nodes in turn for the job's status, until it has stopped. */
    private void poll(SimulationRun<JobMessage> run, SimulatedClient<JobMessage> client, int turn) {
        var node = run.nodeIds().get(turn % run.nodeIds().size());
        client.call(node, new JobMessage.Asked(new Request.Status("status")), POLL_INTERVAL)
                .whenDone(outcome -> {
                    if (outcome
                            instanceof
                            Outcome.Ok<JobMessage>(JobMessage.Answered(Answer.Standing standing, var problem))) {
                        status = Optional.of(standing);
                    }
                    if (isIn(JobPhase.COMPLETE) || isIn(JobPhase.SUSPENDED)) {
                        run.finish();
                    } else {
                        run.after(POLL_INTERVAL, () -> poll(run, client, turn + 1));
                    }
                });
    }

    private boolean isIn(JobPhase phase) {
        return status.filter(known -> known.phase() == phase).isPresent();
    }

    /** Returns the notices that the operators and sinks of all workers had when the job ended. */
    List<Problem> findings() {
        return OperatorNotice.findings(
                notices.values().stream().flatMap(List::stream).toList());
    }

    String jobName() {
        return jobName;
    }

    /** Returns the number of records that the sources have emitted, including those that were read again. */
    long recordsRead() {
        return recordsRead;
    }

    /** Returns the pace at which the input that this run has read lasts for several seconds. */
    InputPace spreadOut() {
        return new InputPace(readByPartition);
    }
}
