package dev.gyre.core.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Makes a failing run of a {@link Simulation} smaller: takes away faults, then steps of administration, then actions of its scenario, then nodes, then time, as long as the
 * same check fails.
 */
final class ScenarioShrinker<M, S> {
    /** Somebody waits for it, and a run takes milliseconds. */
    private static final int RUNS_MAX = 500;

    private static final double NANOS_PER_SECOND = 1e9;

    /** Libraries that throw what a check of the user's has found. */
    private static final Pattern LIBRARY = Pattern.compile(
            "^(java|javax|jdk|sun|kotlin|groovy|org\\.(assertj|junit|hamcrest|opentest4j|mockito)|com\\.google\\.common)\\..*");

    private final Scenario<M> scenario;
    private final long seed;
    private final String reason;
    private int runs;

    private ScenarioShrinker(Scenario<M> scenario, long seed, Throwable failure) {
        this.scenario = scenario;
        this.seed = seed;
        this.reason = reason(failure);
    }

    /** The failure of a seed, told by the smallest run that fails in the same way. */
    static <M, S> SimulationFailure shrink(Simulation<M, S> simulation, Scenario<M> scenario, SimulationFailure found) {
        long seed = found.seed();
        var whole = simulation.attempt(seed, scenario, Optional.empty());
        if (whole.failure().isEmpty()) {
            return new SimulationFailure(
                    seed,
                    found.getMessage() + "\nThe run does not fail each time: the service or the test is not"
                            + " deterministic, see verify(" + seed + ", …)",
                    found);
        }
        var shrinker =
                new ScenarioShrinker<M, S>(scenario, seed, whole.failure().get());
        var planned = simulation.copy().faults(whole.plans().faults()).actions(whole.actions());
        whole.plans().administration().ifPresent(planned::administration);
        var smallest = shrinker.fails(planned) ? shrinker.smallest(planned) : planned;
        var messages = new MessageStory();
        var left = smallest.attempt(seed, scenario, Optional.of(messages));
        var failure = left.failure().orElse(whole.failure().get());
        return new SimulationFailure(seed, tell(seed, size(planned), smallest, left, failure, messages), failure);
    }

    /** The kind of failure, and the line that found it: two runs with the same fail by the same check. */
    private static String reason(Throwable failure) {
        var cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        for (var frame : cause.getStackTrace()) {
            if (!LIBRARY.matcher(frame.getClassName()).matches()) {
                return cause.getClass().getName() + " at " + frame;
            }
        }
        return cause.getClass().getName();
    }

    private boolean fails(Simulation<M, S> simulation) {
        if (runs >= RUNS_MAX) {
            return false;
        }
        runs++;
        return simulation
                .attempt(seed, scenario, Optional.empty())
                .failure()
                .filter(failure -> reason(failure).equals(reason))
                .isPresent();
    }

    private Simulation<M, S> smallest(Simulation<M, S> from) {
        var steps = Reduction.smallest(
                from.plan().steps(), fewer -> fails(from.copy().faults(new FaultPlan(fewer))));
        var calmer = withLessAdministration(from.copy().faults(new FaultPlan(steps)));
        var quieter = calmer.copy()
                .actions(Reduction.smallest(
                        calmer.actions(), fewer -> fails(calmer.copy().actions(fewer))));
        var smaller =
                asLongAsItFails(quieter, it -> it.nodes(Math.max(1, it.nodeIds().size() - 1)));
        return asLongAsItFails(smaller, it -> it.chaos(Duration.ofNanos(it.chaosNanos() / 2)));
    }

    private Simulation<M, S> withLessAdministration(Simulation<M, S> from) {
        return from.adminPlan()
                .map(plan -> Reduction.smallest(
                        plan.steps(), fewer -> fails(from.copy().administration(new AdminPlan(fewer)))))
                .map(steps -> from.copy().administration(new AdminPlan(steps)))
                .orElse(from);
    }

    private Simulation<M, S> asLongAsItFails(Simulation<M, S> from, UnaryOperator<Simulation<M, S>> less) {
        var smallest = from;
        while (true) {
            var next = less.apply(smallest.copy());
            boolean isSame = next.nodeIds().equals(smallest.nodeIds()) && next.chaosNanos() == smallest.chaosNanos();
            if (isSame || !fails(next)) {
                return smallest;
            }
            smallest = next;
        }
    }

    private static String tell(
            long seed,
            String before,
            Simulation<?, ?> smallest,
            Simulation.Attempt attempt,
            Throwable failure,
            MessageStory messages) {
        var lines = new ArrayList<String>();
        lines.add("seed " + seed + " fails; run(" + seed + ", …) replays it");
        lines.add(String.valueOf(failure.getMessage()));
        lines.add("");
        lines.add("Shrunk from " + before + " to " + size(smallest) + ":");
        Simulation.story(smallest.plan(), attempt.journal())
                .forEach(note -> lines.add(String.format(
                        Locale.ROOT, "%9.3f s  %s", note.at().toNanos() / NANOS_PER_SECOND, note.text())));
        lines.addAll(messages.lines(smallest.participants(smallest.adminPlan().orElse(AdminPlan.NONE)), 0));
        return String.join("\n", lines);
    }

    private static String count(int count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    private static String size(Simulation<?, ?> simulation) {
        return count(simulation.nodeIds().size(), "node") + ", "
                + count(simulation.plan().steps().size(), "step") + " of faults"
                + simulation
                        .adminPlan()
                        .map(plan -> ", " + count(plan.steps().size(), "step") + " of administration")
                        .orElse("")
                + " and "
                + count(simulation.actions().size(), "action") + " of clients";
    }
}
