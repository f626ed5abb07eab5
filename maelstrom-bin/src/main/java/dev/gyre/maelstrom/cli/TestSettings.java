package dev.gyre.maelstrom.cli;

import dev.gyre.maelstrom.engine.RunPlan;
import dev.gyre.maelstrom.result.Availability;
import dev.gyre.maelstrom.shrink.RunToShrink;
import dev.gyre.maelstrom.shrink.Script;
import dev.gyre.maelstrom.simulate.Program;
import dev.gyre.maelstrom.workload.Workloads;
import java.nio.file.Path;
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
        Logging logging) {
    /** The logging to stderr: node logs, sent messages, received messages; and whether the run's own log is JSON. */
    record Logging(boolean nodeLogs, boolean sent, boolean received, boolean json) {}

    /** The same run, with something else shown meanwhile. */
    TestSettings with(Logging other) {
        return new TestSettings(command, workload, options, plan, availability, leavesNodes, other);
    }

    /** The same test with the nodes, clients and time of a script. */
    TestSettings following(Script script, Program<?, ?> program) {
        var subject = subject(program);
        return new TestSettings(
                command, workload, subject.options(script), subject.plan(script), availability, leavesNodes, logging);
    }

    /** The test as a simulation. */
    RunToShrink subject(Program<?, ?> program) {
        return new RunToShrink(plan, workload, options, program, availability);
    }

    /** Where nodes run: in a folder that is not theirs, as under Maelstrom. */
    static Path nodeDirectory() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }
}
