package dev.gyre.maelstrom.cli;

import dev.gyre.core.search.Program;
import dev.gyre.workloads.engine.RunPlan;
import dev.gyre.workloads.engine.Script;
import dev.gyre.workloads.result.Availability;
import dev.gyre.workloads.shrink.ScriptRunner;
import dev.gyre.workloads.spec.Workloads;
import dev.gyre.workloads.text.Phrases;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The validated settings of one run.
 *
 * @param command the absolute path of the node executable, and its arguments
 * @param workload the name of a known workload
 * @param options the settings of the workload
 * @param plan the nodes, load, latency, faults and seed
 * @param availability the fraction of operations that must succeed, or empty if it is not checked
 * @param leavesNodes whether the nodes keep running after the test
 * @param logging the output to print during the run
 */
record TestSettings(
        List<String> command,
        String workload,
        Workloads.Settings options,
        RunPlan plan,
        Optional<Availability> availability,
        boolean leavesNodes,
        LogFlags logging) {
    /** Returns these settings with different logging flags. */
    TestSettings with(LogFlags other) {
        return new TestSettings(command, workload, options, plan, availability, leavesNodes, other);
    }

    /** Returns these settings with the nodes, clients and duration of a script. */
    TestSettings following(Script script, Program<?, ?> program) {
        var subject = subject(program).following(script);
        return new TestSettings(
                command, workload, subject.options(), subject.plan(), availability, leavesNodes, logging);
    }

    /** Returns a sentence about the nodes, the load, the network and the faults of this run. */
    String describeWorld() {
        var load = plan.load();
        var faults = plan.faults().names();
        return String.format(
                Locale.ROOT,
                "It had %s, %s, %.0f operations per second for %s, %s latency of %.1f ms, %s%s.",
                Phrases.count(plan.layout().nodes().size(), "node"),
                Phrases.count(load.workers(), "worker"),
                load.ratePerSecond(),
                Phrases.seconds(load.timeLimitNanos(), 0),
                plan.latency().distribution().name().toLowerCase(Locale.ROOT),
                plan.latency().meanNanos() / 1e6,
                plan.conditions().encodesMessages() ? "messages encoded as JSON, " : "",
                faults.isEmpty() ? "and no faults" : "and the faults " + String.join(", ", faults));
    }

    /** Returns a runner that simulates this test. */
    ScriptRunner subject(Program<?, ?> program) {
        return new ScriptRunner(plan, workload, options, program, availability);
    }
}
