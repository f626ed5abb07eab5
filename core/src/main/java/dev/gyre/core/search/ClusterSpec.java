package dev.gyre.core.search;

import dev.gyre.core.host.Application;
import dev.gyre.core.simulation.Latency;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The settings of a {@code Simulation} that apply to a workload. Each seed draws those that are empty.
 *
 * @param application the application of which the nodes are one role, if there is one
 * @param report publishes the result of a sweep that has passed
 * @param onSummary receives the totals when all seeds have passed
 * @param replayCommand returns the command that replays a seed
 */
public record ClusterSpec(
        Program<?, ?> program,
        Optional<List<String>> nodes,
        Optional<Application> application,
        Optional<Latency> latency,
        FaultSelection faults,
        Phases phases,
        PassReport report,
        Consumer<SweepTotals> onSummary,
        Optional<LongFunction<String>> replayCommand) {
    /** The lengths of the phases of a run, and whether a minority stays faulty while recovery is checked. */
    public record Phases(
            Optional<Duration> chaos, Duration settle, Duration recoveryLimit, boolean healsOnlyMajority) {}
}
