package dev.gyre.workloads.shrink;

import dev.gyre.core.audit.Observations;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.explain.Rerun;
import dev.gyre.core.search.Coverage;
import dev.gyre.core.search.Trial;
import dev.gyre.core.simulation.Sometimes;
import dev.gyre.core.simulation.Transcript;
import dev.gyre.workloads.engine.RunObserver;
import dev.gyre.workloads.engine.RunPlan;
import dev.gyre.workloads.engine.RunResult;
import dev.gyre.workloads.result.Availability;
import dev.gyre.workloads.result.Results;
import dev.gyre.workloads.simulate.Program;
import dev.gyre.workloads.simulate.RecordingObserver;
import dev.gyre.workloads.simulate.Simulator;
import dev.gyre.workloads.spec.Workloads;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * Simulates one test, defined by its program, workload and seed, with any {@link Script}.
 *
 * @param plan the parameters of the run without a script
 * @param workload the name of a known workload
 * @param options the settings of the workload
 * @param program the code that the nodes run
 * @param availability the fraction of operations that must succeed, or empty if it is not checked
 * @param onExit called during the shutdown of the JVM with the aborted run in which a node called {@code System.exit};
 *     returns the exit code
 */
public record ScriptRunner(
        RunPlan plan,
        String workload,
        Workloads.Settings options,
        Program<?, ?> program,
        Optional<Availability> availability,
        ToIntFunction<Outcome> onExit) {
    /** Creates a runner that ends the JVM with exit code 1, and without a report, if a node calls {@code System.exit}. */
    public ScriptRunner(
            RunPlan plan,
            String workload,
            Workloads.Settings options,
            Program<?, ?> program,
            Optional<Availability> availability) {
        this(plan, workload, options, program, availability, outcome -> 1);
    }

    /** Returns this runner with another handler for a node's call of {@code System.exit}. */
    public ScriptRunner onExit(ToIntFunction<Outcome> handler) {
        return new ScriptRunner(plan, workload, options, program, availability, handler);
    }

    /**
     * A finished and checked run.
     *
     * @param run everything that the run recorded
     * @param results its verdict
     * @param script the script that repeats it
     * @param nanos the virtual time that it took
     * @param steps the number of its steps
     * @param sometimes the {@code sometimes} assertions of its nodes
     * @param observations its findings, its checks, and the faults that took effect
     * @param transcript its events, if they were asked for
     * @param thrown the first exception of a node, or the invariant that broke
     * @param reached its features, if they were asked for
     */
    public record Outcome(
            RunResult<?, ?> run,
            Results results,
            Script script,
            long nanos,
            long steps,
            Sometimes sometimes,
            Observations observations,
            Optional<Transcript> transcript,
            Optional<Throwable> thrown,
            List<Coverage.Reached> reached)
            implements Trial {
        @Override
        public boolean hasFailed() {
            return results.validity() == Validity.INVALID;
        }
    }

    /**
     * Runs a script or, without one, the run that the seed determines.
     *
     * @throws IllegalArgumentException if the script does not fit the workload
     */
    public Outcome run(Optional<Script> script) {
        return run(script, new RunObserver() {});
    }

    /** Like {@link #run(Optional)}, with an observer. */
    public Outcome run(Optional<Script> script, RunObserver observer) {
        var subject = script.map(this::following).orElse(this);
        return subject.check(subject.simulate(script, observer, false, false, Optional.empty(), Long.MAX_VALUE));
    }

    /** Runs a script, and returns an empty result if it does not end in fewer than {@code stepsMax} steps. */
    Optional<Outcome> runWithin(Script script, long stepsMax) {
        var subject = following(script);
        var run = subject.simulate(Optional.of(script), new RunObserver() {}, false, false, Optional.empty(), stepsMax);
        return run.steps() < stepsMax ? Optional.of(subject.check(run)) : Optional.empty();
    }

    /** Repeats a failed run for its report. */
    Outcome rerun(Optional<Script> script, Rerun rerun) {
        var subject = script.map(this::following).orElse(this);
        var recording = rerun.recorder().map(RecordingObserver::new);
        var observer = recording.isPresent() ? recording.get() : new RunObserver() {};
        var outcome =
                subject.check(subject.simulate(script, observer, false, false, Optional.of(rerun), Long.MAX_VALUE));
        recording.ifPresent(it -> it.ended(outcome.run()));
        return outcome;
    }

    /** Runs the seed, with a transcript for comparison with another run if {@code transcribes} is true. */
    public Outcome runSeed(boolean transcribes, RunObserver observer) {
        return runSeed(transcribes, false, observer);
    }

    /** Runs the seed, and also finds its features for a search if {@code learns} is true. */
    public Outcome runSeed(boolean transcribes, boolean learns, RunObserver observer) {
        return check(simulate(Optional.empty(), observer, transcribes, learns, Optional.empty(), Long.MAX_VALUE));
    }

    /** Runs the seed with a transcript. */
    public Outcome transcribe() {
        return runSeed(true, new RunObserver() {});
    }

    private Simulator.Simulated<?, ?> simulate(
            Optional<Script> script,
            RunObserver observer,
            boolean transcribes,
            boolean learns,
            Optional<Rerun> rerun,
            long stepsMax) {
        var controls = new Simulator.Controls(
                script.map(Script::schedule),
                transcribes,
                learns,
                aborted -> onExit.applyAsInt(check(aborted)),
                rerun,
                stepsMax);
        var varied = plan.withRandom(rerun.map(plan.random()::varying).orElse(plan.random()));
        return Simulator.run(
                varied, controls, Workloads.create(workload, options).orElseThrow(), program, observer);
    }

    private Outcome check(Simulator.Simulated<?, ?> run) {
        return new Outcome(
                run.result(),
                Results.ofSweep(run.result(), availability),
                Script.of(plan, run.schedule()),
                run.nanos(),
                run.steps(),
                run.sometimes(),
                run.observations(),
                run.transcript(),
                run.thrown(),
                run.reached());
    }

    /** Returns this runner with the nodes, workers and duration of a script. */
    public ScriptRunner following(Script script) {
        var load = new RunPlan.Load(
                script.workers(),
                plan.load().ratePerSecond(),
                script.timeLimitNanos(),
                plan.load().finalWaitNanos(),
                plan.load().patienceNanos());
        var faults = new RunPlan.FaultPlan(
                plan.faults().faults(),
                script.rescales(),
                plan.faults().intervalNanos(),
                List.of(),
                plan.faults().allowed(),
                plan.faults().guidance());
        var usual = options.clients();
        var clients = new Workloads.Clients(
                script.workers(), usual.ratePerSecond(), usual.latencyMeanNanos(), usual.nodesStayUp());
        return new ScriptRunner(
                new RunPlan(
                        script.nodes(),
                        load,
                        plan.latency(),
                        faults,
                        plan.random(),
                        plan.conditions(),
                        plan.application()),
                workload,
                new Workloads.Settings(script.nodes(), options.topology(), clients, options.keys(), options.models()),
                program,
                availability,
                onExit);
    }
}
