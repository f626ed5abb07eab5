package dev.gyre.stream.testing;

import dev.gyre.core.Problem;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Scenario;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.stream.Job;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.stream.node.JobNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Runs a whole {@link Job} on a simulated cluster under faults, and checks that it commits the same output as an
 * undisturbed run.
 *
 * <pre>{@code
 * JobKit.<Long>of(output -> Job.named(
 *                 "squares",
 *                 flow -> flow.source("numbers", Sources.range(0, 100))
 *                         .map(number -> number * number)
 *                         .sink("squares", output)))
 *         .assertExactlyOnce();
 * }</pre>
 *
 * <p>The kit first runs the job twice without faults: once as fast as possible, and once with its input spread over
 * several virtual seconds. It then runs it for each seed with the input spread out, under
 * {@linkplain Simulation#nemesis all faults} of the network, processes, clocks and disks. In
 * each of these runs the job is also rescaled, and all nodes lose power at a random record.
 *
 * <p>Outputs are compared with {@code equals}, regardless of order. They differ if a sink repeats or loses records, if a
 * function keeps state outside the job's snapshots or reads a clock, or if the result depends on the order in which
 * partitions are read. The test also fails if the job commits nothing, does not complete, or never had to recover,
 * and if one of its functions throws an exception that is not {@linkplain #allow allowed}.
 *
 * <p>The job's sources must be finite, and yield the same records each time. A few hundred records are enough. To
 * test event time on input that grows, pauses and gains partitions, use a {@link ScriptedSource}. Sources
 * and sinks must work on the calling thread, without waiting for another thread or system; test those that do with
 * {@link SourceKit} and {@link SinkKit}.
 *
 * <p>A kit is immutable.
 *
 * @param <T> the type of the output records
 */
public final class JobKit<T> {
    /** A run takes a fraction of a second, and each has a recovery, so a few seeds cover most mistakes. */
    private static final int SEEDS = 10;

    /** Keeps shrinking within seconds. */
    private static final int SHRINK_RUNS = 30;

    private static final Duration CHAOS = Duration.ofSeconds(12);

    /** The time for a job to complete once the faults have ended. A run stops as soon as it has. */
    private static final Duration SETTLE = Duration.ofSeconds(60);

    private static final Latency LATENCY = Latency.exponential(Duration.ofMillis(2));

    private final Supplier<Subject<T>> subjects;
    private final List<SimulationProblem> allowed;

    /** The job of one run, and the output that it has committed to that run's destination. */
    private record Subject<T>(Supplier<Job> job, Supplier<List<T>> output) {}

    private JobKit(Supplier<Subject<T>> subjects, List<SimulationProblem> allowed) {
        this.subjects = subjects;
        this.allowed = allowed;
    }

    /**
     * Returns a kit for a job that writes to a transactional sink in memory, which the kit supplies.
     *
     * @param job builds the job with the given sink, which it may use for several streams. It is called whenever a node
     *     starts, as it would be in each process of a cluster
     */
    public static <T> JobKit<T> of(Function<Sink<T>, Job> job) {
        return JobKit.<MemorySink<T>, T>of(MemorySink::new, job, MemorySink::committed);
    }

    /**
     * Returns a kit for a job with its own sinks, which are then tested too.
     *
     * @param destination creates an empty destination for each run, such as a folder or a fake database
     * @param job builds a job that writes to the destination. It is called whenever a node starts
     * @param committed returns the records that readers of the destination can see
     * @param <D> the type of the destination
     */
    public static <D, T> JobKit<T> of(
            Supplier<? extends D> destination,
            Function<? super D, Job> job,
            Function<? super D, ? extends Collection<T>> committed) {
        return new JobKit<>(
                () -> {
                    D fresh = destination.get();
                    return new Subject<>(() -> job.apply(fresh), () -> new ArrayList<>(committed.apply(fresh)));
                },
                List.of());
    }

    /**
     * Returns a kit that compares a view of the output instead of all records. Use this if only a part of the output is
     * deterministic. For example, the running totals of a fold depend on the order of its input, but the final ones do
     * not.
     *
     * @param view receives the committed records of a run, and returns the values to compare
     */
    public <V> JobKit<V> comparing(Function<? super List<T>, ? extends Collection<V>> view) {
        return new JobKit<>(
                () -> {
                    var subject = subjects.get();
                    return new Subject<>(subject.job, () -> new ArrayList<>(view.apply(subject.output.get())));
                },
                allowed);
    }

    /**
     * Returns a kit whose runs do not fail because of findings with these codes, as with {@link Simulation#allow}. Use it
     * with {@link SimulationProblem#EXCEPTION_SURVIVED} for a function that throws on purpose, in order to make the job
     * restart.
     *
     * <p>Failures of sources, sinks and asynchronous lookups, I/O errors, and exceptions that {@code onError} handles need
     * no permission, unless they show a bug, as an {@link AssertionError} does.
     *
     * @since 0.5.0
     */
    public JobKit<T> allow(SimulationProblem... codes) {
        return new JobKit<>(
                subjects, Stream.concat(allowed.stream(), Stream.of(codes)).toList());
    }

    /**
     * Runs the job on three nodes with ten seeds.
     *
     * @return the output of the undisturbed run, on which the test can make its own assertions
     * @throws AssertionError if a run commits other output, or the test is empty; the message lists the differences
     */
    public List<T> assertExactlyOnce() {
        return assertExactlyOnce(
                cluster().seeds(LongStream.rangeClosed(1, SEEDS).boxed().toList()));
    }

    /**
     * Runs the job with the seeds, the number of nodes and the faults of {@code simulation}, such as the one that a
     * {@code @SimulationTest} receives. The kit replaces its service, its latency and the durations of its phases in a
     * copy.
     *
     * @return the output of the undisturbed run, on which the test can make its own assertions
     * @throws AssertionError if a run commits other output, or the test is empty; the message lists the differences
     */
    public List<T> assertExactlyOnce(Simulation<?, ?> simulation) {
        var fast = undisturbed(InputPace.unlimited());
        if (fast.output.isEmpty()) {
            throw new AssertionError("job \"" + fast.run.jobName() + "\" read " + fast.run.recordsRead()
                    + " records and committed no output, so there is nothing to compare. Give it input that produces"
                    + " output, and check that it writes to the sink or destination of the kit");
        }
        var pace = fast.run.spreadOut();
        OutputDifference.between(fast.output, undisturbed(pace).output).ifPresent(difference -> {
            throw new AssertionError("job \"" + fast.run.jobName() + "\" is not deterministic: two runs without faults"
                    + " committed different output.\n" + difference
                    + "\nLook for a function that reads a clock or draws random numbers, and for records without"
                    + " equals. If the output depends on the order of arrival, as running totals and late records do,"
                    + " select the part that does not with JobKit.comparing");
        });
        test(simulation, pace, trial -> run -> {
            trial.run.disturb(run, fast.run.recordsRead());
            trial.run.awaitCompletion(run, "under faults");
            run.check(() -> {
                run.sometimes("the job reads records again", trial.run.recordsRead() > fast.run.recordsRead());
                OutputDifference.between(fast.output, trial.output.get()).ifPresent(difference -> {
                    throw new AssertionError("job \"" + trial.run.jobName() + "\" is not exactly-once: it committed"
                            + " other output than without faults.\n" + difference
                            + "\nLook for a sink that is not transactional, and for a function that keeps state in a"
                            + " field or a captured variable, which snapshots do not include");
                });
            });
        });
        return fast.output;
    }

    /**
     * Runs the job once without faults, and returns the notices that its operators and sinks have at the end, such as
     * the number of records that were skipped. Their codes are those of {@link OperatorProblem}, or a connector's own.
     * For the warnings of a source, see {@link SourceKit#findings}.
     *
     * @throws AssertionError if the job does not complete
     * @since 0.4.0
     */
    public List<Problem> findings() {
        return undisturbed(InputPace.unlimited()).run.findings();
    }

    private record Trial<T>(SimulatedJob run, Supplier<List<T>> output) {}

    private record Result<T>(SimulatedJob run, List<T> output) {}

    private Result<T> undisturbed(InputPace pace) {
        var calm = cluster().faults(FaultPlan.NONE).seeds(List.of(1L));
        var last = test(calm, pace, trial -> run -> trial.run.awaitCompletion(run, "without faults"));
        return new Result<>(last.run, last.output.get());
    }

    /** Runs the seeds of a simulation, each with a new destination, and returns the last trial. */
    private Trial<T> test(Simulation<?, ?> base, InputPace pace, Function<Trial<T>, Scenario<JobMessage>> scenario) {
        var current = new AtomicReference<Trial<T>>();
        Supplier<Trial<T>> trial = () -> Objects.requireNonNull(current.get(), "the simulation has no seeds");
        base.<JobMessage, JobNode.Signal>running(
                        JobMessage.class, node -> trial.get().run.startNode(node))
                .allow(allowed.toArray(SimulationProblem[]::new))
                .latency(LATENCY)
                .chaos(CHAOS)
                .settle(SETTLE.plus(SimulatedJob.scriptLength(subjects.get().job.get())))
                .repeatEvery(0) // comparing the output is the check of determinism
                .shrinkRuns(SHRINK_RUNS)
                .beforeEachRun(seed -> {
                    var subject = subjects.get();
                    current.set(new Trial<>(new SimulatedJob(subject.job, pace), subject.output));
                })
                .test(run -> scenario.apply(trial.get()).play(run));
        return trial.get();
    }

    /** Returns a simulation of three nodes. {@link #test} replaces its service. */
    private static Simulation<JobMessage, Void> cluster() {
        return Simulation.<JobMessage, Void>of(JobMessage.class, node -> (event, network) -> {})
                .nodes(3);
    }
}
