package dev.gyre.core.search;

import java.util.function.Consumer;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.audit.FindingRules;
import dev.gyre.core.host.Application;
import dev.gyre.core.simulation.Invariants;
import dev.gyre.core.simulation.Latency;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/**
 * The settings of a {@code Simulation} that apply to a workload. Each seed draws those that are empty.
 *
 * @param application the application of which the nodes are one role, if there is one
 * @param findingRules the findings that the test allows or forbids
 * @param report publishes the result of a sweep that has passed
 * @param onSummary receives the totals when all seeds have passed
 * @param beforeEachRun must be called with the seed before the nodes of each run start
 * @param replayCommand returns the command that replays a seed
 */
public record ClusterSpec<M, S>(
        Class<M> payloads,
        ServiceFactory<M, S> factory,
        List<String> arguments,
        List<Invariants<?>> invariants,
        Optional<List<String>> nodes,
        Optional<Application> application,
        Optional<Latency> latency,
        FaultSelection faults,
        Phases phases,
        int stepBudget,
        FindingRules findingRules,
        PassReport report,
        Consumer<SweepTotals> onSummary,
        LongConsumer beforeEachRun,
        Optional<LongFunction<String>> replayCommand) {
    /** The lengths of the phases of a run, and whether a minority stays faulty while recovery is checked. */
    public record Phases(
            Optional<Duration> chaos, Duration settle, Duration recoveryLimit, boolean healsOnlyMajority) {}
}
