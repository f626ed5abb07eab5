package dev.gyre.stream;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.FailedRecord;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.graph.FailedRecordPolicy;
import dev.gyre.stream.graph.TimeOperators;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.graph.WindowDeclarations;
import dev.gyre.stream.manifest.Declaration;
import dev.gyre.stream.operator.GuardedFunctions;
import dev.gyre.stream.window.EventTimeOperator;
import dev.gyre.stream.window.IntervalBounds;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Two keyed streams that are being joined, as returned by {@link KeyedStream#join}. Choose a {@linkplain #window window
 * join} or an {@linkplain #within interval join}, and then supply the join function with {@link Pairs#with}.
 *
 * <pre>{@code
 * KeyedStream<Long, Duration> delays = orders.join(payments)
 *         .within(Duration.ZERO, Duration.ofMinutes(1))
 *         .with("paid", (order, payment) -> Duration.between(order.placedAt(), payment.paidAt()));
 * }</pre>
 *
 * <p>Both are inner joins: a record without a partner produces no output. The join's watermark is the lower of its
 * inputs' watermarks. Records that wait for partners are kept in memory and in snapshots, with no limit on their
 * number, so both record types must be {@linkplain Job.Flow#types(Class[]) serializable}.
 *
 * <p>A job that resumes from a snapshot may narrow the bounds of an interval join. Wider bounds and other windows are
 * refused, because the records that they need may have been dropped.
 *
 * @param <K> the type of the keys
 * @param <T> the type of the left input's records
 * @param <U> the type of the right input's records
 */
public final class Joined<K, T, U> {
    private final KeyedStream<K, T> left;
    private final KeyedStream<K, U> right;

    Joined(KeyedStream<K, T> left, KeyedStream<K, U> right) {
        this.left = left;
        this.right = right;
    }

    /**
     * Pairs every left record with every right record that has the same key and falls into the same tumbling or sliding
     * window. The pairs are emitted when the watermark reaches the window's last nanosecond, which becomes their
     * timestamp. With sliding windows, a pair is emitted once for each window that contains both records.
     *
     * <pre>{@code
     * KeyedStream<Long, String> customers = orders.join(payments)
     *         .window(Windows.tumbling(Duration.ofMinutes(1)))
     *         .with("paid", (order, payment) -> order.customer());
     * }</pre>
     *
     * <p>A record is late if all of its windows have already fired.
     */
    public Pairs<K, T, U> window(Windows.Aligned windows) {
        return pairs(new Matching(
                WindowDeclarations.join(windows),
                (settings, function) -> TimeOperators.join(settings, windows, function)));
    }

    /**
     * Pairs every left record with every right record that has the same key and a timestamp from {@code left - before}
     * to {@code left + after}, both inclusive. A pair is emitted as soon as its second record arrives, with the later
     * of the two timestamps.
     *
     * <pre>{@code
     * KeyedStream<Long, Duration> delays = orders.join(payments)
     *         .within(Duration.ZERO, Duration.ofMinutes(1))
     *         .with("paid", (order, payment) -> Duration.between(order.placedAt(), payment.paidAt()));
     * }</pre>
     *
     * <p>A record is late if its timestamp is at or before the watermark. A record is kept until the watermark shows
     * that no further partner can arrive; the end of the input does not remove it, since a durable job may read more
     * input later.
     *
     * @param before how much earlier than the left record the right one may be
     * @param after how much later than the left record the right one may be
     * @throws IllegalArgumentException if either duration is negative
     */
    public Pairs<K, T, U> within(Duration before, Duration after) {
        if (before.isNegative() || after.isNegative()) {
            throw new IllegalArgumentException(
                    "within: the bounds must not be negative, but were " + before + " before and " + after + " after");
        }
        var bounds = new IntervalBounds(EventTime.nanos(before), EventTime.nanos(after));
        return pairs(new Matching(
                WindowDeclarations.join(bounds),
                (settings, function) -> TimeOperators.join(settings, bounds, function)));
    }

    private Pairs<K, T, U> pairs(Matching matching) {
        return new Pairs<>(this, matching, Optional.empty(), Optional.empty(), FailedRecordPolicy.NONE);
    }

    /** One kind of join: what its state depends on, and the factory of its operators. */
    private record Matching(
            Declaration declaration,
            BiFunction<EventTimeOperator.Settings, BiFunction<?, ?, ?>, Vertex.PortsFactory> operators) {}

    /**
     * A join whose matching rule has been chosen, and which awaits its join function in {@link #with}. By default, late
     * records are dropped and counted in the job's status, and an exception from the join function restarts the job.
     *
     * <p>Instances are immutable: the methods that change these defaults return a new one.
     *
     * @param <K> the type of the keys
     * @param <T> the type of the left input's records
     * @param <U> the type of the right input's records
     */
    public static final class Pairs<K, T, U> {
        private final Joined<K, T, U> joined;
        private final Matching matching;
        private final Optional<Consumer<KeyedStream<K, T>>> lateLeft;
        private final Optional<Consumer<KeyedStream<K, U>>> lateRight;
        private final FailedRecordPolicy errors;

        private Pairs(
                Joined<K, T, U> joined,
                Matching matching,
                Optional<Consumer<KeyedStream<K, T>>> lateLeft,
                Optional<Consumer<KeyedStream<K, U>>> lateRight,
                FailedRecordPolicy errors) {
            this.joined = joined;
            this.matching = matching;
            this.lateLeft = lateLeft;
            this.lateRight = lateRight;
            this.errors = errors;
        }

        /**
         * Diverts the late records of the left input to a separate stream, which has no watermarks before the end of
         * the input. If only one input's late records are diverted, those of the other are dropped without being
         * counted.
         *
         * <pre>{@code
         * KeyedStream<Long, String> customers = orders.join(payments)
         *         .window(Windows.tumbling(Duration.ofMinutes(1)))
         *         .lateLeftTo(late -> late.sink("late orders", deadLetters))
         *         .lateRightTo(late -> late.sink("late payments", deadLetters))
         *         .with("paid", (order, payment) -> order.customer());
         * }</pre>
         *
         * @param handler called by {@link #with} with the stream of late records; it must use that stream, for example
         *     by adding a sink
         */
        public Pairs<K, T, U> lateLeftTo(Consumer<KeyedStream<K, T>> handler) {
            return new Pairs<>(joined, matching, Optional.of(handler), lateRight, errors);
        }

        /**
         * Diverts the late records of the right input to a separate stream; see {@link #lateLeftTo}.
         *
         * @param handler called by {@link #with} with the stream of late records; it must use that stream, for example
         *     by adding a sink
         */
        public Pairs<K, T, U> lateRightTo(Consumer<KeyedStream<K, U>> handler) {
            return new Pairs<>(joined, matching, lateLeft, Optional.of(handler), errors);
        }

        /**
         * Skips the pairs for which the join function throws, and counts them in the job's status; see
         * {@link Stream#onError()}. Both records of such a pair can still be paired with others.
         *
         * <pre>{@code
         * KeyedStream<Long, Long> charged = orders.join(payments)
         *         .within(Duration.ZERO, Duration.ofMinutes(1))
         *         .onError()
         *         .with("paid", (order, payment) -> charge(200, order));
         * }</pre>
         */
        public Pairs<K, T, U> onError() {
            return new Pairs<>(joined, matching, lateLeft, lateRight, FailedRecordPolicy.SKIP);
        }

        /**
         * Diverts the pairs for which the join function throws to a separate stream, together with their exceptions. A
         * failed pair is an entry whose key is the left record and whose value is the right record.
         *
         * <pre>{@code
         * KeyedStream<Long, Long> charged = orders.join(payments)
         *         .within(Duration.ZERO, Duration.ofMinutes(1))
         *         .onError(
         *                 failed -> failed.map(pair -> pair.record().getKey()).sink("declined", deadLetters))
         *         .with("paid", (order, payment) -> charge(200, order));
         * }</pre>
         *
         * @param handler called by {@link #with} with the stream of failed pairs; it must use that stream, for example
         *     by adding a sink
         */
        public Pairs<K, T, U> onError(Consumer<KeyedStream<K, FailedRecord<Map.Entry<T, U>>>> handler) {
            var policy = FailedRecordPolicy.divertTo(failed -> handler.accept(joined.left.derive(failed)));
            return new Pairs<>(joined, matching, lateLeft, lateRight, policy);
        }

        /**
         * Completes the join, and returns a stream of the results of applying {@code function} to each pair. Each
         * result has the key of its pair.
         *
         * <pre>{@code
         * KeyedStream<Long, String> customers = orders.join(payments)
         *         .window(Windows.tumbling(Duration.ofMinutes(1)))
         *         .with("paid", (order, payment) -> order.customer());
         * }</pre>
         *
         * @param name the name of the state; unique in the job
         * @param function receives the left and the right record, which it must not modify, since each may be part of
         *     other pairs
         * @throws IllegalArgumentException if the name is blank or taken, or if records of some source reach the join
         *     without timestamps
         */
        public <R> KeyedStream<K, R> with(String name, BiFunction<? super T, ? super U, ? extends R> function) {
            var left = joined.left;
            var graph = left.graph();
            boolean keepsLate = lateLeft.isPresent() || lateRight.isPresent();
            BiFunction<?, ?, ?> guarded = errors.wrap(function, GuardedFunctions::join);
            var factory = matching.operators.apply(new EventTimeOperator.Settings(name, 0, keepsLate), guarded);
            var pairs = graph.join(name, factory, left.withEventTime(name), joined.right.withEventTime(name));
            graph.declare(name, matching.declaration);
            var vertex = errors.guardJoin(graph, name, pairs);
            if (!keepsLate) {
                return left.derive(vertex);
            }
            lateLeft.ifPresent(handler -> handler.accept(left.derive(TimeOperators.tooLate(graph, vertex, 0))));
            lateRight.ifPresent(handler -> handler.accept(left.derive(TimeOperators.tooLate(graph, vertex, 1))));
            return left.derive(TimeOperators.onTime(graph, vertex));
        }
    }
}
