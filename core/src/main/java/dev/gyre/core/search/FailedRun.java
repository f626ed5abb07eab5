package dev.gyre.core.search;

import dev.gyre.core.explain.Blame;
import dev.gyre.core.explain.Replayable;
import dev.gyre.core.explain.Rerun;
import dev.gyre.core.harness.ShrinkBudget;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A failed run of a scenario or a workload, which can be shrunk, and repeated for its report.
 *
 * @param script the script that the run followed, or empty if it followed its seed
 */
public record FailedRun<S extends Shrinkable<S>, T extends ScriptedTrial<S>>(
        Runner<S, T> runner, Optional<S> script, T trial) implements Replayable {
    /**
     * An attempt is given up after this many times the steps of the original run, plus {@link #SPARE_STEPS}. A shorter script
     * can leave faulty nodes in a storm of messages, which would spend the budget and make a useless report.
     */
    private static final int COST_FACTOR = 4;

    /** Allows a run that has failed at once to be compared with ones that reach their end. */
    private static final int SPARE_STEPS = 100_000;

    /** Repeats the seed of a failed run. */
    @FunctionalInterface
    public interface Runner<S, T> {
        /** Runs a script, or without one what the seed draws, and aborts the run after {@code stepsMax} steps. */
        T repeat(Optional<S> script, Optional<Rerun> rerun, long stepsMax);
    }

    /**
     * Returns the smallest run found that fails in the same way, or nothing if no script has done so within the budget.
     *
     * @param earlier the result of an earlier shrinking, from which this one continues if it still fails. Only that check is free
     */
    public Optional<FailedRun<S, T>> shrink(Optional<S> earlier, ShrinkBudget budget) {
        var signature = trial.signature();
        if (signature.isEmpty()) {
            return Optional.empty();
        }
        long stepsMax = COST_FACTOR * trial.steps() + SPARE_STEPS;
        var smallest = new ArrayDeque<FailedRun<S, T>>(1);
        Predicate<S> reproduces = tried -> {
            var again = runner.repeat(Optional.of(tried), Optional.empty(), stepsMax);
            boolean isSame = again.steps() < stepsMax && again.signature().equals(signature);
            if (isSame) {
                smallest.clear();
                smallest.add(new FailedRun<>(runner, Optional.of(tried), again));
            }
            return isSame;
        };
        earlier.filter(reproduces)
                .or(() -> guess(reproduces, budget))
                .ifPresent(start -> Shrinker.shrink(start, reproduces, budget));
        return Optional.ofNullable(smallest.peek());
    }

    /** Returns a script that is known to fail. The whole one is the most expensive, so it is run only if no guess is right. */
    private Optional<S> guess(Predicate<S> reproduces, ShrinkBudget budget) {
        var whole = trial.script();
        var start = whole;
        for (var guess : trial.guesses()) {
            var tried = guess.apply(start);
            if (!tried.equals(start) && budget.takeRun(start::describeSize) && reproduces.test(tried)) {
                start = tried;
            }
        }
        return Optional.of(start)
                .filter(it -> !it.equals(whole) || (budget.takeRun(whole::describeSize) && reproduces.test(whole)));
    }

    @Override
    public boolean fails(Rerun rerun) {
        var shared = script.map(given -> rerun.recorder().isPresent() ? given : shared(given, rerun));
        return runner.repeat(shared, Optional.of(rerun), Long.MAX_VALUE)
                .signature()
                .equals(trial.signature());
    }

    /** Returns a script without the faults that begin in another future. */
    private S shared(S given, Rerun rerun) {
        long begun = trial.strikeNanos().stream().filter(rerun::shares).count();
        return given.withFaults(given.faults().stream().limit(begun).toList()).withPlanned(rerun::shares);
    }

    @Override
    public boolean hasFutures() {
        return script.isPresent() && trial.signature().isPresent();
    }

    @Override
    public String verdict() {
        return trial.verdict();
    }

    @Override
    public List<Blame> blamed() {
        return trial.blamed();
    }
}
