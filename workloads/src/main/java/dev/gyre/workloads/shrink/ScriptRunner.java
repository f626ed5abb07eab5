package dev.gyre.workloads.shrink;

import dev.gyre.core.checker.Validity;
import dev.gyre.core.explain.Blame;
import dev.gyre.core.explain.Rerun;
import dev.gyre.core.nemesis.ScheduledFault;
import dev.gyre.core.search.FailedRun;
import dev.gyre.core.search.Program;
import dev.gyre.core.search.ScriptedTrial;
import dev.gyre.core.simulation.RunLog;
import dev.gyre.core.simulation.Transcript;
import dev.gyre.workloads.engine.HistoryEvent;
import dev.gyre.workloads.engine.RunObserver;
import dev.gyre.workloads.engine.RunPlan;
import dev.gyre.workloads.engine.RunResult;
import dev.gyre.workloads.engine.Script;
import dev.gyre.workloads.result.Availability;
import dev.gyre.workloads.result.Results;
import dev.gyre.workloads.result.Story;
import dev.gyre.workloads.simulate.RecordingObserver;
import dev.gyre.workloads.simulate.Simulator;
import dev.gyre.workloads.spec.Workloads;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;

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

    /** A finished run and its verdict. */
    public record Outcome(Simulator.Simulated<?, ?> simulated, Results results) implements ScriptedTrial<Script> {
        /** Returns everything that the run recorded. */
        public RunResult<?, ?> run() {
            return simulated.result();
        }

        @Override
        public Script script() {
            return simulated.script();
        }

        @Override
        public boolean hasFailed() {
            return results.validity() == Validity.INVALID;
        }

        @Override
        public Optional<Transcript> transcript() {
            return simulated.transcript();
        }

        @Override
        public long steps() {
            return simulated.steps();
        }

        @Override
        public List<Long> strikeNanos() {
            var kinds = script().faults().stream().map(ScheduledFault::fault).toList();
            return run().events().stream()
                    .filter(event -> event.isNemesis() && event.startsFault() && kinds.contains(event.fault()))
                    .map(HistoryEvent::atNanos)
                    .toList();
        }

        @Override
        public Optional<String> signature() {
            return FailureSignature.of(results).map(FailureSignature::text);
        }

        @Override
        public String verdict() {
            return results.sentences().getFirst();
        }

        @Override
        public List<Blame> blamed() {
            return Story.blames(run(), results);
        }

        @Override
        public List<UnaryOperator<Script>> guesses() {
            return script().prefixes();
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
        return simulate(script, observer, RunLog.plain(), Long.MAX_VALUE);
    }

    /** Returns a run of this runner in the form that can be shrunk and explained. */
    public FailedRun<Script, Outcome> failed(Optional<Script> followed, Outcome outcome) {
        return new FailedRun<>(this::repeat, followed, outcome);
    }

    private Outcome repeat(Optional<Script> script, Optional<Rerun> rerun, long stepsMax) {
        var varied = plan.withRandom(rerun.map(plan.random()::varying).orElse(plan.random()));
        var recording = rerun.flatMap(Rerun::recorder).map(RecordingObserver::new);
        var observer = recording.isPresent() ? recording.get() : new RunObserver() {};
        var outcome = new ScriptRunner(varied, workload, options, program, availability, onExit)
                .simulate(script, observer, rerun.map(RunLog::of).orElseGet(RunLog::plain), stepsMax);
        recording.ifPresent(it -> it.ended(outcome.run()));
        return outcome;
    }

    /** Runs the seed, and keeps a transcript for comparison if asked to. */
    public Outcome runSeed(boolean transcribes, RunObserver observer) {
        var log = transcribes ? RunLog.transcribed() : RunLog.plain();
        return simulate(Optional.empty(), observer, log, Long.MAX_VALUE);
    }

    /** Runs the seed with a transcript. */
    public Outcome transcribe() {
        return runSeed(true, new RunObserver() {});
    }

    private Outcome simulate(Optional<Script> script, RunObserver observer, RunLog log, long stepsMax) {
        var fitted = script.map(this::following).orElse(this);
        var controls = new Simulator.Controls(script, log, aborted -> onExit.applyAsInt(check(aborted)), stepsMax);
        var spec = Workloads.create(workload, fitted.options).orElseThrow();
        return check(Simulator.run(fitted.plan, controls, spec, program, observer));
    }

    private Outcome check(Simulator.Simulated<?, ?> run) {
        return new Outcome(run, Results.ofSweep(run.result(), availability));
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
