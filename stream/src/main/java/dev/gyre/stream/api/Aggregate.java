package dev.gyre.stream.api;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An incremental aggregation of the records in a window, like Flink's {@code AggregateFunction}. The job keeps one
 * accumulator for each key and window, adds records to it as they arrive, and computes the result when the watermark
 * reaches the last instant of the window.
 *
 * <p>This aggregate computes a mean, with an accumulator {@code record Mean(double sum, long count)}:
 *
 * <pre>{@code
 * Aggregate<Double, Mean, Double> mean = Aggregate.of(
 *         () -> new Mean(0, 0),
 *         (acc, value) -> new Mean(acc.sum() + value, acc.count() + 1),
 *         (a, b) -> new Mean(a.sum() + b.sum(), a.count() + b.count()),
 *         acc -> acc.sum() / acc.count());
 * }</pre>
 *
 * <p>One instance serves all keys and all workers of a process, possibly on several threads at a time, so it must keep
 * its state in the accumulators only.
 *
 * <p>Accumulators are included in snapshots and move with their key in a rescale, so their type must be one that the
 * job can {@linkplain dev.gyre.stream.codec.Types serialize}. They must not be null. An accumulator may be modified in
 * place and returned, which avoids an allocation per record.
 *
 * <p>For tumbling windows, workers may pre-aggregate records before sending them to the worker of their key.
 * {@link #merge} must therefore be correct even if the job has no session windows, and the result should not depend on
 * the order of the records.
 *
 * @param <T> the type of the input records
 * @param <A> the type of the accumulator
 * @param <R> the type of the result
 */
public interface Aggregate<T, A, R> {
    /**
     * Returns an accumulator that represents no records. If accumulators are mutable, each call must return a new one.
     */
    A create();

    /**
     * Adds a record to an accumulator.
     *
     * @param accumulator the accumulator of the record's key and window; may be modified
     * @param value the record, which must not be modified because other windows may contain it too
     * @return the updated accumulator, which is either {@code accumulator} or a new object
     */
    A add(A accumulator, T value);

    /**
     * Combines two accumulators of the same key. This method is called when a record joins two session windows, to
     * combine partial aggregates of a tumbling window, and to combine copies of the slices of a sliding window. The
     * final result must not depend on how the records were divided between accumulators. Neither argument is used
     * again, so either may be modified and returned.
     *
     * @param earlier the accumulator of the earlier session or slice, or the partial aggregate that arrived first
     * @param later the accumulator of the later session or slice, or the partial aggregate that arrived second
     * @return an accumulator that represents the records of both
     */
    A merge(A earlier, A later);

    /**
     * Returns the result of a window. With allowed lateness, late records may be added to the accumulator afterwards,
     * and this method is then called again. It must therefore leave the accumulator usable. In such windows the job
     * copies a mutable result, provided that it can serialize it; any other result must not share mutable objects with
     * the accumulator.
     */
    R result(A accumulator);

    /** Returns an aggregate that delegates to four functions, each with the contract of the method of the same name. */
    static <T, A, R> Aggregate<T, A, R> of(
            Supplier<? extends A> create,
            BiFunction<? super A, ? super T, ? extends A> add,
            BinaryOperator<A> merge,
            Function<? super A, ? extends R> result) {
        return new FunctionAggregate<>(create, add, merge, result);
    }

    /** Returns an aggregate that counts records. */
    static <T> Aggregate<T, Long, Long> count() {
        return of(() -> 0L, (count, record) -> count + 1, Long::sum, count -> count);
    }

    /** Returns an aggregate that collects records, which must not be null, in an unmodifiable list. */
    static <T> Aggregate<T, List<T>, List<T>> toList() {
        return of(
                ArrayList::new,
                (records, record) -> {
                    records.add(record);
                    return records;
                },
                (earlier, later) -> {
                    earlier.addAll(later);
                    return earlier;
                },
                List::copyOf);
    }

    /**
     * Returns an aggregate that keeps the {@code limit} greatest records, which must not be null. Its result is an
     * unmodifiable list with the greatest first. Of records that compare as equal, the one that was added first wins.
     *
     * @throws IllegalArgumentException if {@code limit} is not positive
     */
    static <T> Aggregate<T, List<T>, List<T>> top(int limit, Comparator<? super T> order) {
        return new TopAggregate<>(limit, order);
    }
}
