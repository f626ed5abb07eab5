package dev.gyre.bench.nexmark.queries;

import dev.gyre.stream.api.Aggregate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The rows that share the highest score.
 *
 * @param <T> the row type
 */
public record Leaders<T>(long score, List<T> rows) {
    /** Returns an aggregate that finds all rows with the highest score. */
    static <T> Aggregate<T, Leaders<T>, List<T>> by(ToLongFunction<T> score) {
        return Aggregate.of(
                () -> new Leaders<T>(Long.MIN_VALUE, List.of()),
                (leaders, row) -> leaders.merge(of(score.applyAsLong(row), row)),
                Leaders::merge,
                Leaders::rows);
    }

    /** Returns a single row as the leader. */
    public static <T> Leaders<T> of(long score, T row) {
        return new Leaders<>(score, List.of(row));
    }

    /** Returns the leaders among these rows and those of {@code other}. */
    public Leaders<T> merge(Leaders<T> other) {
        if (score != other.score) {
            return score > other.score ? this : other;
        }
        var both = new ArrayList<>(rows);
        both.addAll(other.rows);
        return new Leaders<>(score, List.copyOf(both));
    }
}
