package dev.gyre.workloads.simulate;

import dev.gyre.core.SimulationProblem;
import dev.gyre.core.audit.Observations;
import dev.gyre.core.explain.Rerun;
import dev.gyre.core.search.Coverage;
import dev.gyre.core.simulation.ExitGuard;
import dev.gyre.core.simulation.NodeOutput;
import dev.gyre.core.simulation.ReplicaComparison;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.search.SweepTotals;
import dev.gyre.core.simulation.StepBudget;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.core.simulation.Transcript;
import dev.gyre.workloads.engine.FaultAndRequestSchedule;
import dev.gyre.workloads.engine.Run;
import dev.gyre.workloads.engine.RunFailure;
import dev.gyre.workloads.engine.RunObserver;
import dev.gyre.workloads.engine.RunPlan;
import dev.gyre.workloads.engine.RunResult;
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
     * A finished simulated run.
     *
     * @param result everything that the run recorded
     * @param nanos the virtual time that it took
     * @param steps the number of its steps, which is a measure of its cost
     * @param traceHash a hash of all its events, which depends only on the seed
     * @param schedule the faults and requests that occurred
     * @param totals has the {@code sometimes} assertions of its nodes
     * @param observations its findings, its checks, and the faults that took effect
     * @param transcript its messages with their payloads, if they were asked for
     * @param thrown the first exception of a node, or the invariant that broke
     * @param reached its features, if they were asked for and the run is guided
     */
    public record Simulated<I, O>(
            RunResult<I, O> result,
            long nanos,
            long steps,
            long traceHash,
            FaultAndRequestSchedule schedule,
            SweepTotals totals,
            Observations observations,
            Optional<Transcript> transcript,
            Optional<Throwable> thrown,
            List<Coverage.Reached> reached) {}

    /**
     * The options of a run.
     *
     * @param schedule the faults and operations, or empty to draw them from the plan's seed
     * @param transcribes whether to keep a transcript, for comparison with another run
     * @param learns whether to find the features of the run, for a search
     * @param onExit called during the shutdown of the JVM with the aborted run in which a node called
     *     {@link System#exit}; returns the exit code
     * @param rerun the purpose of the run, if it repeats a failed one
     * @param stepsMax the number of steps after which the run is aborted
     */
    public record Controls(
            Optional<FaultAndRequestSchedule> schedule,
            boolean transcribes,
            boolean learns,
            ToIntFunction<Simulated<?, ?>> onExit,
            Optional<Rerun> rerun,
            long stepsMax) {}

    /** Runs a plan to its end. */
    public static <I, O> Simulated<I, O> run(
            RunPlan plan, WorkloadSpec<I, O> workload, Program<?, ?> program, RunObserver observer) {
        return run(plan, Optional.empty(), workload, program, observer);
    }

    /**
     * Runs a plan to its end, with given faults and operations.
     *
     * @param schedule empty to draw them from the plan's seed
     * @throws IllegalArgumentException if the schedule does not fit the plan or the workload; the message says where
     */
    public static <I, O> Simulated<I, O> run(
            RunPlan plan,
            Optional<FaultAndRequestSchedule> schedule,
            WorkloadSpec<I, O> workload,
            Program<?, ?> program,
            RunObserver observer) {
        return run(
                plan,
                new Controls(schedule, false, false, aborted -> 1, Optional.empty(), Long.MAX_VALUE),
                workload,
                program,
                observer);
    }

    /**
     * Runs a plan to its end. What the nodes log or print goes to the observer.
     *
     * @throws IllegalArgumentException if the schedule does not fit the plan or the workload; the message says where
     */
    public static <I, O> Simulated<I, O> run(
            RunPlan plan, Controls controls, WorkloadSpec<I, O> workload, Program<?, ?> program, RunObserver observer) {
        program.beforeEachRun().accept(plan.random().seed());
        var timeline = new Timeline();
        timeline.audit().follow(program.findingRules());
        var transcript = controls.transcribes ? Optional.of(new Transcript(timeline)) : Optional.<Transcript>empty();
        Supplier<ReplicaComparison> replicas =
                () -> transcript.map(ReplicaComparison::new).orElseGet(ReplicaComparison::new);
        var timed = plan.withRandom(plan.random().on(timeline));
        var host = new SimulatedClusterHost(program, timed, timeline, replicas);
        var budget = new StepBudget(timeline, program.stepBudget());
        var run = new Run<>(timed, workload, timeline, host, observer);
        controls.schedule.ifPresent(run::follow);
        run.addListener(budget);
        var coverage =
                new Coverage(timeline, plan.random().lineage(), plan.load().timeLimitNanos());
        if (controls.learns && plan.faults().guidance() != RunPlan.Guidance.NONE) {
            run.addListener(coverage);
            host.watchSteps(coverage::stepped);
        }
        controls.rerun.flatMap(timeline::host).ifPresent(run::addListener);
        transcript.ifPresent(run::addListener);
        host.connect(run::accept, run::abort);
        run.onInvalidReply((node, sentence) -> timeline.audit()
                .report(SimulationProblem.MESSAGE_MALFORMED.problem(sentence), node, true, null)
                .ifPresent(finding -> timeline.after(0, () -> host.failed(node, finding))));
        var steps = new AtomicLong();
        Supplier<Simulated<I, O>> result = () -> new Simulated<>(
                run.result(),
                timeline.nowNanos(),
                steps.get(),
                run.traceHash(),
                run.schedule(),
                host.totals(),
                timeline.audit().finish(plan.random().seed()),
                transcript,
                host.thrown(),
                coverage.reached());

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
