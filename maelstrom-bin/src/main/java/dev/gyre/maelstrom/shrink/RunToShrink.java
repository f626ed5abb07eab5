package dev.gyre.maelstrom.shrink;

import dev.gyre.maelstrom.engine.FaultAndRequestSchedule;
import dev.gyre.maelstrom.engine.RunObserver;
import dev.gyre.maelstrom.engine.RunPlan;
import dev.gyre.maelstrom.engine.RunResult;
import dev.gyre.maelstrom.result.Availability;
import dev.gyre.maelstrom.result.Results;
import dev.gyre.maelstrom.simulate.Program;
import dev.gyre.maelstrom.simulate.Simulator;
import dev.gyre.maelstrom.workload.Workload;
import dev.gyre.maelstrom.workload.Workloads;
import java.util.Optional;

/**
 * Nodes, a workload and a seed: runs with any {@link Script}.
 *
 * @param plan how it runs without a script
 * @param workload the name of the workload, which exists
 * @param options what the workload is made from
 * @param program what the nodes run
 * @param availability how many operations must be served; empty for no demand
 */
public record RunToShrink(
        RunPlan plan,
        String workload,
        Workloads.Settings options,
        Program<?, ?> program,
        Optional<Availability> availability) {
    /**
     * A run, judged.
     *
     * @param script repeats it
     * @param nanos how much virtual time it took
     */
    public record Outcome(RunResult<?, ?> run, Results results, Script script, long nanos) {}

    /**
     * Runs a script, or what the seed gives.
     *
     * @throws IllegalArgumentException if the script does not fit the workload; the message says where
     */
    public Outcome run(Optional<Script> script) {
        return script.isPresent()
                ? run(script.get(), new RunObserver() {})
                : run(plan, options, Optional.empty(), new RunObserver() {});
    }

    /**
     * Runs a script.
     *
     * @throws IllegalArgumentException if it does not fit the workload; the message says where
     */
    public Outcome run(Script script, RunObserver observer) {
        return run(plan(script), options(script), Optional.of(script.schedule()), observer);
    }

    /** The plan with the nodes, clients and time of a script. */
    public RunPlan plan(Script script) {
        var load = plan.load();
        return new RunPlan(
                script.nodes(),
                new RunPlan.Load(
                        script.workers(), load.ratePerSecond(), script.timeLimitNanos(), load.finalWaitNanos()),
                plan.latency(),
                new RunPlan.FaultPlan(
                        plan.faults().faults(), script.rescales(), plan.faults().intervalNanos()),
                plan.random());
    }

    /** The workload's options with the nodes and clients of a script. */
    public Workloads.Settings options(Script script) {
        var clients = options.clients();
        return new Workloads.Settings(
                script.nodes(),
                options.topology(),
                new Workloads.Clients(
                        script.workers(), clients.ratePerSecond(), clients.latencyMeanNanos(), clients.nodesStayUp()),
                options.keys(),
                options.models());
    }

    private Outcome run(
            RunPlan runs,
            Workloads.Settings settings,
            Optional<FaultAndRequestSchedule> schedule,
            RunObserver observer) {
        return run(runs, Workloads.create(workload, settings).orElseThrow(), schedule, observer);
    }

    private <I, O> Outcome run(
            RunPlan runs, Workload<I, O> judged, Optional<FaultAndRequestSchedule> schedule, RunObserver observer) {
        var run = Simulator.run(runs, schedule, judged, program, observer);
        return new Outcome(
                run.result(),
                Results.ofSweep(run.result(), availability),
                Script.of(runs, run.schedule()),
                run.nanos());
    }
}
