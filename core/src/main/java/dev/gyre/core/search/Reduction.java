package dev.gyre.core.search;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Delta debugging, which shrinks a failure-inducing list by removing ever smaller chunks for as long as the failure
 * persists (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", 2002).
 */
final class Reduction {
    private Reduction() {}

    /**
     * Returns a sublist of {@code parts} that still fails, and from which no single element can be removed without
     * losing the failure. It is a local minimum, and not necessarily the shortest failing sublist.
     *
     * @param parts a list that is known to fail
     * @param fails tests whether a candidate fails; it must be deterministic
     * @param isSpent returns true to end the search with the shortest failing sublist so far
     */
    static <T> List<T> smallest(List<T> parts, Predicate<? super List<T>> fails, BooleanSupplier isSpent) {
        if (isSpent.getAsBoolean()) {
            return parts;
        }
        if (parts.isEmpty() || fails.test(List.of())) {
            return List.of();
        }
        var kept = List.copyOf(parts);
        int piece = (kept.size() + 1) / 2;
        while (true) {
            int before = kept.size();
            kept = withoutPieces(kept, piece, fails, isSpent);
            if (piece > 1) {
                piece /= 2;
            } else if (kept.size() == before) {
                return kept;
            }
        }
    }

    /**
     * Tries to remove each chunk of the given size. It starts at the end, because elements after the failure are the
     * least likely to matter.
     */
    private static <T> List<T> withoutPieces(
            List<T> parts, int piece, Predicate<? super List<T>> fails, BooleanSupplier isSpent) {
        var kept = parts;
        for (int end = kept.size(); end > 0 && !isSpent.getAsBoolean(); end -= piece) {
            int from = Math.max(0, end - piece);
            var fewer = new ArrayList<>(kept.subList(0, from));
            fewer.addAll(kept.subList(end, kept.size()));
            if (!fewer.isEmpty() && fails.test(List.copyOf(fewer))) {
                kept = List.copyOf(fewer);
            }
        }
        return kept;
    }
}
