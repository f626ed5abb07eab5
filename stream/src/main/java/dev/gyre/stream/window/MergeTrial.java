package dev.gyre.stream.window;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.codec.Copies;
import dev.gyre.stream.codec.Types;
import java.util.Objects;

/**
 * Finds out whether an application's aggregate can be computed from slices.
 *
 * <p>An aggregate that is used only for sliding windows may have a {@code merge} that throws or is a mere placeholder,
 * or accumulators that cannot be copied. The first records are therefore added to whole windows, and merging is tried
 * beside that on copies. Slices are used once it has agreed with adding {@link #ROUNDS} times, and never if it has not.
 */
final class MergeTrial {
    /** Enough to expose a placeholder on all but contrived input, and few enough to cost nothing. */
    private static final int ROUNDS = 16;

    /** The rounding error that regrouping a floating-point sum may cause, with room for some cancellation. */
    private static final int ULPS = 1024;

    private final Aggregate<Object, Object, Object> aggregate;
    private final Types types;
    private int remaining = ROUNDS;
    private boolean hasFailed;

    MergeTrial(Aggregate<Object, Object, Object> aggregate, Types types) {
        this.aggregate = aggregate;
        this.types = types;
    }

    boolean hasPassed() {
        return remaining == 0 && !hasFailed;
    }

    /** Tries merging with a record that is about to be added to {@code accumulator}, which is left unchanged. */
    void attempt(Object accumulator, Object value) {
        if (remaining > 0 && !hasFailed) {
            remaining--;
            try {
                hasFailed = !agrees(accumulator, value);
            } catch (RuntimeException | AssertionError e) {
                hasFailed = true; // if it is add that throws, the caller's own call reports that
            }
        }
    }

    /** Adds the record twice, since a function that is not associative shows only with two records in a slice. */
    private boolean agrees(Object accumulator, Object value) {
        var added = aggregate.add(aggregate.add(copy(accumulator), value), value);
        var slice = aggregate.add(copy(aggregate.add(aggregate.create(), value)), value);
        var merged = Objects.requireNonNull(aggregate.merge(copy(accumulator), copy(slice)));
        var expected = aggregate.result(copy(added));
        var actual = aggregate.result(merged);
        boolean hasEquals = Objects.deepEquals(expected, aggregate.result(added));
        return !hasEquals || Objects.deepEquals(expected, actual) || differByRounding(expected, actual);
    }

    private static boolean differByRounding(Object expected, Object actual) {
        return (expected instanceof Double a && actual instanceof Double b && Math.abs(a - b) <= ULPS * Math.ulp(a))
                || (expected instanceof Float c && actual instanceof Float d && Math.abs(c - d) <= ULPS * Math.ulp(c));
    }

    private Object copy(Object accumulator) {
        return Copies.of(accumulator, types).orElseThrow();
    }
}
