package dev.gyre.workloads.simulate;

import dev.gyre.core.SimulationProblem;
import dev.gyre.core.audit.Observations;
import dev.gyre.core.search.Program;
import dev.gyre.core.search.SweepTotals;
import dev.gyre.core.simulation.ExitGuard;
import dev.gyre.core.simulation.NodeOutput;
import dev.gyre.core.simulation.RunLog;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.StepBudget;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.core.simulation.Transcript;
import dev.gyre.workloads.engine.Run;
import dev.gyre.workloads.engine.RunFailure;
import dev.gyre.workloads.engine.RunObserver;
import dev.gyre.workloads.engine.RunPlan;
import dev.gyre.workloads.engine.RunResult;
import dev.gyre.workloads.engine.Script;
import dev.gyre.workloads.spec.WorkloadSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** Drives runs in virtual time, jumping from one scheduled action to the next. */
public final class Simulator {

    private Simulator() {}

    /**
     * A finished simulated run. It does not refer to its log, which would keep all nodes in memory while a sweep runs other seeds.
     *
     * @param result everything that the run recorded
     * @param steps the number of its steps, which is a measure of its cost
     * @param traceHash a hash of all its events, which depends only on the seed
     * @param script the script that repeats it
     * @param nanos the virtual time that it took
     * @param observations its findings, its checks, and the faults that took effect
     * @param thrown the first exception of a node, or the invariant that broke
     */
    public record Simulated<I, O>(
            RunResult<I, O> result,
            long steps,
            long traceHash,
            Script script,
            long nanos,
            SweepTotals totals,
            Optional<Transcript> transcript,
            Observations observations,
            Optional<Throwable> thrown) {}

    /**
     * The options of a run.
     *
     * @param script the faults and operations, or empty to draw them from the plan's seed
     * @param log a new log, which decides what is recorded
     * @param onExit called during the shutdown of the JVM with the aborted run in which a node called
     *     {@link System#exit}; returns the exit code
     * @param stepsMax the number of steps after which the run is aborted
     */
    public record Controls(Optional<Script> script, RunLog log, ToIntFunction<Simulated<?, ?>> onExit, long stepsMax) {}

    /** Runs what the seed of a plan draws. */
    public static <I, O> Simulated<I, O> run(
            RunPlan plan, WorkloadSpec<I, O> workload, Program<?, ?> program, RunObserver observer) {
        var controls = new Controls(Optional.empty(), RunLog.plain(), aborted -> 1, Long.MAX_VALUE);
        return run(plan, controls, workload, program, observer);
    }

    /**
     * Runs a plan to its end. What the nodes log or print goes to the observer.
     *
     * @throws IllegalArgumentException if the script does not fit the plan or the workload; the message says where
     */
    public static <I, O> Simulated<I, O> run(
            RunPlan plan, Controls controls, WorkloadSpec<I, O> workload, Program<?, ?> program, RunObserver observer) {
        long seed = plan.random().seed();
        program.beforeEachRun().accept(seed);
        var log = controls.log.withoutTrace();
        var timeline = log.timeline();
        var listeners = log.start();
        var timed = plan.withRandom(plan.random().on(timeline));
        var host = new SimulatedClusterHost(program, timed, log);
        var budget = new StepBudget(timeline, program.stepBudget());
        var run = new Run<>(timed, workload, timeline, host, observer);
        controls.script.ifPresent(run::follow);
        run.addListener(budget);
        listeners.forEach(run::addListener);
        host.connect(run::accept, run::abort);
        run.onInvalidReply((node, sentence) -> timeline.audit()
                .report(SimulationProblem.MESSAGE_MALFORMED.problem(sentence), node, true, null)
                .ifPresent(finding -> timeline.after(0, () -> host.failed(node, finding))));
        var steps = new AtomicLong();
        Supplier<Simulated<I, O>> result = () -> new Simulated<>(
                run.result(),
                steps.get(),
                run.traceHash(),
                run.script(),
                timeline.nowNanos(),
                log.totals(),
                log.transcript(),
                timeline.audit().finish(seed),
                host.thrown());

        var output = NodeOutput.capture(timeline, line -> observer.log(line.atNanos(), line.node(), line.text()));
        var guard = ExitGuard.open(timeline, exit -> {
            run.accept(StackTraces.exited(exit));
            return controls.onExit.applyAsInt(result.get());
        });
        try (output;
                guard) {
            drive(run, timeline, budget, steps, controls.stepsMax);
        } finally {
            timeline.endRun();
        }
        return result.get();
    }

    private static void drive(Run<?, ?> run, Timeline timeline, StepBudget budget, AtomicLong steps, long stepsMax) {
        run.start();
        try {
            while (!run.isDone() && timeline.runNext(Long.MAX_VALUE)) {
                budget.overrun().ifPresent(overrun -> run.abort(livelock(overrun)));
                if (steps.incrementAndGet() == stepsMax) {
                    run.abort(RunFailure.ofCluster(
                            RunFailure.Kind.LIVELOCK,
                            "The run has reached its limit of " + stepsMax + " steps",
                            List.of()));
                }
            }
        } catch (IllegalStateException e) {
            if (!isFromNetwork(e)) {
                throw e;
            }
            run.abort(RunFailure.ofCluster(
                    RunFailure.Kind.MODIFIED_MESSAGE, "A node modified a message: " + e.getMessage(), List.of()));
        }
    }

    /** Returns whether the network has refused a delivery, which it does if the payload was changed in flight. */
    private static boolean isFromNetwork(IllegalStateException e) {
        var stack = e.getStackTrace();
        return stack.length > 0 && stack[0].getClassName().equals(SimulatedNetwork.class.getName());
    }

    private static RunFailure livelock(StepBudget.Overrun overrun) {
        var evidence = new ArrayList<>(overrun.evidence().lines().toList());
        evidence.add("If the nodes do need this many steps, raise --step-budget");
        return RunFailure.ofCluster(
                RunFailure.Kind.LIVELOCK, "The nodes are in a livelock: " + overrun.summary(), evidence);
    }
}
