package dev.gyre.workloads.shrink;

import dev.gyre.core.harness.ShrinkBudget;
import dev.gyre.core.search.Shrinker;
import dev.gyre.workloads.shrink.ScriptRunner.Outcome;
import java.util.Optional;
import java.util.function.Predicate;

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

    /**
     * Shrinks a run.
     *
     * @param from the script to start from, or empty for the run that the seed determines
     * @param earlier the result of an earlier shrinking, from which this one continues if it still fails in the same way
     * @return the result, or empty if the run does not fail or its failure cannot be reproduced from its script
     */
    public static Optional<Shrunk> of(
            ScriptRunner subject, Optional<Script> from, Optional<Script> earlier, ShrinkBudget budget) {
        var before = subject.run(from);
        var signature = FailureSignature.of(before.results());
        Predicate<Script> reproduces = script ->
                FailureSignature.of(subject.run(Optional.of(script)).results()).equals(signature);
        if (signature.isEmpty() || !reproduces.test(before.script())) {
            return Optional.empty();
        }
        var smallest = Shrinker.shrink(earlier.filter(reproduces).orElse(before.script()), reproduces, budget);
        var after = subject.run(Optional.of(smallest));
        var failed = new FailedRun(subject, Optional.of(smallest), after.run(), after.results());
        return Optional.of(new Shrunk(before, after, failed, budget.runs(), !budget.isSpent()));
    }

    /** Describes how much smaller the run has become. */
    public String heading() {
        return "Shrunk from " + before.script().describeSize() + " to "
                + after.script().describeSize();
    }
}
