package dev.gyre.maelstrom.shrink;

import dev.gyre.maelstrom.engine.RunObserver;
import dev.gyre.maelstrom.engine.RunPlan;
import dev.gyre.maelstrom.engine.RunResult;
import dev.gyre.maelstrom.result.Availability;
import dev.gyre.maelstrom.result.Results;
import dev.gyre.maelstrom.simulate.Program;
import dev.gyre.maelstrom.simulate.Simulator;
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
public record ScriptRunner(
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
        return run(script, new RunObserver() {});
    }

    /** The same, with an observer. */
    public Outcome run(Optional<Script> script, RunObserver observer) {
        var subject = script.map(this::following).orElse(this);
        var judged = Workloads.create(workload, subject.options).orElseThrow();
        var run = Simulator.run(subject.plan, script.map(Script::schedule), judged, program, observer);
        return new Outcome(
                run.result(),
                Results.ofSweep(run.result(), availability),
                Script.of(subject.plan, run.schedule()),
                run.nanos());
    }

    /** The same with the nodes, clients and time of a script. */
    public ScriptRunner following(Script script) {
        var load = new RunPlan.Load(
                script.workers(),
                plan.load().ratePerSecond(),
                script.timeLimitNanos(),
                plan.load().finalWaitNanos());
        var faults = new RunPlan.FaultPlan(
                plan.faults().faults(), script.rescales(), plan.faults().intervalNanos());
        var usual = options.clients();
        var clients = new Workloads.Clients(
                script.workers(), usual.ratePerSecond(), usual.latencyMeanNanos(), usual.nodesStayUp());
        return new ScriptRunner(
                new RunPlan(script.nodes(), load, plan.latency(), faults, plan.random()),
                workload,
                new Workloads.Settings(script.nodes(), options.topology(), clients, options.keys(), options.models()),
                program,
                availability);
    }
}
