package dev.gyre.maelstrom.cli;

import dev.gyre.maelstrom.engine.RunPlan;
import dev.gyre.maelstrom.result.Availability;
import dev.gyre.maelstrom.shrink.Script;
import dev.gyre.maelstrom.shrink.ScriptRunner;
import dev.gyre.maelstrom.simulate.Program;
import dev.gyre.maelstrom.workload.Workloads;
import java.util.List;
import java.util.Optional;

/**
 * A run as the command line asks for it.
 *
 * @param command the node's executable, absolute, and its arguments
 * @param workload the workload's name, which exists
 * @param options what the workload is made from
 * @param plan what the run does
 * @param availability how many operations must be served; nothing when none must
 * @param leavesNodes whether nodes run on at the end
 * @param logging what is shown on stderr meanwhile
 */
record TestSettings(
        List<String> command,
        String workload,
        Workloads.Settings options,
        RunPlan plan,
        Optional<Availability> availability,
        boolean leavesNodes,
        LogFlags logging) {
    /** The same run, with something else shown meanwhile. */
    TestSettings with(LogFlags other) {
        return new TestSettings(command, workload, options, plan, availability, leavesNodes, other);
    }

    /** The same test with the nodes, clients and time of a script. */
    TestSettings following(Script script, Program<?, ?> program) {
        var subject = subject(program).following(script);
        return new TestSettings(
                command, workload, subject.options(), subject.plan(), availability, leavesNodes, logging);
    }

    /** The test as a simulation. */
    ScriptRunner subject(Program<?, ?> program) {
        return new ScriptRunner(plan, workload, options, program, availability);
    }
}
