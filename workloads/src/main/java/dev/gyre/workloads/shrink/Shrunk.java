package dev.gyre.workloads.shrink;

import dev.gyre.core.harness.ShrinkBudget;
import dev.gyre.core.search.Shrinker;
import dev.gyre.workloads.shrink.ScriptRunner.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A failing run of a workload, and its smallest version.
 *
 * @param before the original run
 * @param after the smallest run found that fails in the same way
 * @param smallest repeats the smallest run for its report
 * @param runs the number of attempts
 * @param isMinimal whether the shrinker ran out of ideas, rather than out of its budget
 */
public record Shrunk(Outcome before, Outcome after, FailedRun smallest, int runs, boolean isMinimal) {
    /** The maximum number of attempts on the command line. Most runs need 100 to 500, of 5 to 100 ms each. */
    public static final int RUNS_MAX = 2_000;

    /** The number of requests in the first prefix that is tried of a large run. It takes a fraction of a second. */
    private static final int FIRST_PREFIX = 1_000;

    /** Each prefix is this much shorter than the next and than the run, so together they cost a third of the run. */
    private static final int PREFIX_GROWTH = 4;

    /**
     * An attempt is given up after this many times the steps of the original run, plus {@link #SPARE_STEPS}. A shorter script
     * can leave faulty nodes in a storm of messages, which would spend the budget and make a useless report.
     */
    private static final int COST_FACTOR = 4;

    /** Allows a run that has failed at once to be compared with ones that reach their end. */
    private static final int SPARE_STEPS = 100_000;

    /**
     * Shrinks a run. Every attempt is taken from the budget, except that an earlier result is always checked.
     *
     * @param before the outcome of the run
     * @param earlier the result of an earlier shrinking, from which this one continues if it still fails in the same way
     * @return the result, or empty if the run does not fail or no script has reproduced its failure within the budget
     */
    public static Optional<Shrunk> of(
            ScriptRunner subject, Outcome before, Optional<Script> earlier, ShrinkBudget budget) {
        var attempts = new Attempts(
                subject, FailureSignature.of(before.results()), COST_FACTOR * before.steps() + SPARE_STEPS);
        if (attempts.signature.isEmpty()) {
            return Optional.empty();
        }
        for (var start : startingPoints(before.script(), earlier)) {
            boolean isEarlier = earlier.filter(start::equals).isPresent();
            if ((isEarlier || budget.takeRun(before.script()::describeSize)) && attempts.reproduces(start)) {
                var smallest = Shrinker.shrink(start, attempts::reproduces, budget);
                var after = Objects.requireNonNull(attempts.lastFailure);
                var failed = new FailedRun(subject, Optional.of(smallest), after.run(), after.results());
                return Optional.of(new Shrunk(before, after, failed, budget.runs(), !budget.isSpent()));
            }
        }
        return Optional.empty();
    }

    /** Returns the scripts from which shrinking may start, cheapest first. A large run has often failed early. */
    private static List<Script> startingPoints(Script whole, Optional<Script> earlier) {
        var scripts = new ArrayList<>(earlier.stream().toList());
        var requests = whole.schedule().requests();
        for (int count = FIRST_PREFIX; count <= requests.size() / PREFIX_GROWTH; count *= PREFIX_GROWTH) {
            scripts.add(whole.until(requests.get(count).atNanos()));
        }
        scripts.add(whole);
        return scripts;
    }

    /** Runs scripts, and keeps the latest failure, which is that of the shrinker's smallest script. */
    private static final class Attempts {
        final ScriptRunner subject;
        final Optional<FailureSignature> signature;
        final long stepsMax;

        @Nullable Outcome lastFailure;

        Attempts(ScriptRunner subject, Optional<FailureSignature> signature, long stepsMax) {
            this.subject = subject;
            this.signature = signature;
            this.stepsMax = stepsMax;
        }

        boolean reproduces(Script script) {
            var failure = subject.runWithin(script, stepsMax)
                    .filter(outcome -> FailureSignature.of(outcome.results()).equals(signature));
            failure.ifPresent(outcome -> lastFailure = outcome);
            return failure.isPresent();
        }
    }

    /** Describes how much smaller the run has become. */
    public String heading() {
        return "Shrunk from " + before.script().describeSize() + " to "
                + after.script().describeSize();
    }
}
