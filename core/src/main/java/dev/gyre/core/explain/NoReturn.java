package dev.gyre.core.explain;

import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The point of no return: the step after which most other futures of the run fail too.
 *
 * <p>The likelihood of a failure mostly rises along the run that ends in it, so a binary search finds the step with few
 * samples. Every probe uses the same future numbers, which keeps chance from hiding the difference between two steps.
 */
public final class NoReturn {
    static final int FUTURES = 12;

    /** A smaller rise in the number of failing futures may be chance. */
    private static final int JUMP_MIN = 5;

    /** The number of futures that failed, by the number of the last step that they shared with the run. */
    final NavigableMap<Integer, Integer> failures = new TreeMap<>();

    /** The earliest step that is known to make the failure likely, or null if it is likely from the start. */
    private @Nullable Step point;

    private boolean isComplete;

    /** Runs variations of the failed run. */
    @FunctionalInterface
    public interface Futures {
        /**
         * Repeats the run up to and including a time, continues it with other random choices, and returns whether it
         * fails in the same way.
         *
         * @param sharedNanos the time of the last shared step, or -1 to share nothing
         * @param future selects the random choices
         */
        boolean fails(long sharedNanos, int future);
    }

    NoReturn() {}

    /**
     * Searches among {@code candidates}, which are in order and end with the failure.
     *
     * @param budget is asked before each run, and ends the search by returning false
     */
    static NoReturn search(List<Step> candidates, Futures futures, BooleanSupplier budget) {
        var result = new NoReturn();
        int unlikely = -2; // position -1 is the start of the run
        int likely = candidates.size() - 1;
        while (likely - unlikely > 1) {
            int middle = Math.floorDiv(unlikely + likely, 2);
            var step = middle < 0 ? null : candidates.get(middle);
            int failed = 0;
            for (int future = 0; future < FUTURES; future++) {
                if (!budget.getAsBoolean()) {
                    return result;
                }
                failed += futures.fails(step == null ? -1 : step.atNanos, future) ? 1 : 0;
            }
            result.failures.put(step == null ? 0 : step.number, failed);
            if (2 * failed > FUTURES) {
                likely = middle;
                result.point = step;
            } else {
                unlikely = middle;
            }
        }
        result.point = likely < 0 ? null : candidates.get(likely);
        result.isComplete = true;
        return result;
    }

    /** Returns the point, if clearly more futures fail after it than before. */
    Optional<Step> point() {
        return Optional.ofNullable(point).filter(step -> {
            var before = failures.lowerEntry(step.number);
            return failures.getOrDefault(step.number, FUTURES) - (before == null ? FUTURES / 2 : before.getValue())
                    >= JUMP_MIN;
        });
    }

    /** Returns the result as a sentence, or nothing if the search has no clear result. */
    Optional<String> describe() {
        var ofAll = " of " + FUTURES + " other futures fail";
        if (point == null) {
            return Optional.ofNullable(failures.get(0))
                    .map(failed -> "The failure is likely from the start: " + failed + ofAll + ", without any fault.");
        }
        if (point().isEmpty()) {
            return Optional.empty();
        }
        var after = failures.get(point.number);
        var before = failures.lowerEntry(point.number);
        var heading = "Point of no return: #" + point.number + (isComplete ? ". " : " or earlier. ");
        if (!isComplete || before == null) {
            return Optional.of(heading + "After it, " + after + ofAll + ".");
        }
        return Optional.of(heading + "Before it, " + before.getValue() + ofAll
                + (after == null ? "." : "; after it, " + after + "."));
    }
}
