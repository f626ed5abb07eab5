package dev.gyre.stream;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.FailedRecord;
import dev.gyre.stream.api.KeyedProcess;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.graph.FailedRecordPolicy;
import dev.gyre.stream.graph.Operators;
import dev.gyre.stream.graph.ProcessVertexBuilder;
import dev.gyre.stream.graph.TimeOperators;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.graph.WindowDeclarations;
import dev.gyre.stream.manifest.Declaration;
import dev.gyre.stream.operator.GuardedFunctions;
import dev.gyre.stream.operator.Stateless;
import dev.gyre.stream.table.OuterIntervalJoin;
import dev.gyre.stream.table.OuterWindowJoin;
import dev.gyre.stream.table.Pair;
import dev.gyre.stream.table.UnboundedJoin;
import dev.gyre.stream.window.EventTimeOperator;
import dev.gyre.stream.window.EventTimeOperator.Readers;
import dev.gyre.stream.window.IntervalBounds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Two keyed streams that are being joined, as returned by {@link KeyedStream#join}. Choose a {@linkplain #window window
 * join}, an {@linkplain #within interval join} or {@linkplain #always no bound in time}, and then supply the join
 * function with {@link Pairs#with}.
 *
 * <pre>{@code
 * KeyedStream<Long, Duration> delays = orders.join(payments)
 *         .within(Duration.ZERO, Duration.ofMinutes(1))
 *         .with("paid", (order, payment) -> Duration.between(order.placedAt(), payment.paidAt()));
 * }</pre>
 *
 * <p>That is an inner join, in which a record without a partner produces no output. {@link Pairs#leftOuter},
 * {@link Pairs#rightOuter} and {@link Pairs#fullOuter} emit such records too. The join's watermark is the lower of its
 * inputs' watermarks. Records that wait for partners are kept in memory and in snapshots, with no limit on their
 * number, so both record types must be {@linkplain Job.Flow#types(Class[]) serializable}.
 *
 * <p>A job that resumes from a snapshot may narrow the bounds of an inner interval join. Wider bounds and other windows
 * are refused, because the records that they need may have been dropped.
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
        return pairs(new Bounded(
                WindowDeclarations.join(windows),
                (settings, function) -> TimeOperators.join(settings, windows, function),
                WindowDeclarations.outerJoin(windows),
                new OuterWindowJoin<>(windows)));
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
     * @param before how much earlier than the left record the right one may be. If it is negative, the right one must be
     *     at least that much later: {@code within(ofMinutes(-7), ofMinutes(10))} means 7 to 10 minutes later
     * @param after how much later than the left record the right one may be. If it is negative, the right one must be at
     *     least that much earlier
     * @throws IllegalArgumentException if the sum of the durations is negative
     */
    public Pairs<K, T, U> within(Duration before, Duration after) {
        var bounds = new IntervalBounds(
                Math.max(EventTime.nanos(before), -Long.MAX_VALUE), Math.max(EventTime.nanos(after), -Long.MAX_VALUE));
        if (-bounds.before() > bounds.after()) {
            throw new IllegalArgumentException("within: the interval from " + before + " before to " + after
                    + " after is empty: the sum of the two bounds must not be negative");
        }
        return pairs(new Bounded(
                WindowDeclarations.join(bounds),
                (settings, function) -> TimeOperators.join(settings, bounds, function),
                WindowDeclarations.outerJoin(bounds),
                new OuterIntervalJoin<>(bounds.before(), bounds.after())));
    }

    /**
     * Pairs every left record with every right record that has the same key, however far apart they are. A pair is
     * emitted as soon as its second record arrives. The records need no timestamps; if they have some, a pair gets the
     * later of the two. The pairs are the same in every run, although their order may differ.
     *
     * <pre>{@code
     * KeyedStream<Long, Long> paid =
     *         orders.join(payments).always().with("paid", (order, payment) -> payment.cents());
     * }</pre>
     *
     * <p>All records of both inputs are kept forever, and must not be null. None is ever late, and none is ever known
     * to be without a partner, so the result refuses {@code lateLeftTo}, {@code lateRightTo} and outer joins. For an
     * outer join without a bound in time, use {@linkplain Table#leftJoin tables}.
     */
    public Pairs<K, T, U> always() {
        return pairs(new Unbounded());
    }

    private Pairs<K, T, U> pairs(Matching matching) {
        return new Pairs<>(this, matching, Optional.empty(), Optional.empty(), FailedRecordPolicy.NONE);
    }

    /** The rule by which records are paired. */
    private sealed interface Matching {}

    /** A rule with a bound in time: the operators of its inner join, and the function of its full outer join. */
    private record Bounded(
            Declaration declaration,
            BiFunction<EventTimeOperator.Settings, BiFunction<?, ?, ?>, Vertex.PortsFactory> operators,
            Declaration outerDeclaration,
            KeyedProcess<?, ?> outerJoin)
            implements Matching {}

    private record Unbounded() implements Matching {}

    /**
     * A join whose matching rule has been chosen, and which awaits its join function in {@link #with}. By default, late
     * records stop the job unless they may be {@linkplain Timestamps#droppingLate dropped}, and an exception from the join function restarts the job.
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
         * the input. If only one input's late records are diverted, those of the other keep their default.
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
            return switch (matching) {
                case Bounded bounded -> innerJoin(name, bounded, function);
                case Unbounded unbounded -> unboundedJoin(name, function);
            };
        }

        /**
         * Completes the join like {@link #with}, and also applies {@code function} to each left record that has no
         * partner.
         *
         * <pre>{@code
         * KeyedStream<Long, String> outcomes = orders.join(payments)
         *         .within(Duration.ZERO, Duration.ofMinutes(1))
         *         .leftOuter("outcomes", (order, payment) -> payment.isPresent() ? "paid" : "unpaid");
         * }</pre>
         *
         * <p>Such a result is emitted when the watermark shows that no partner can come, or when the input ends, and is
         * never revised. Its timestamp is the last that a partner could have had. In sliding windows, a record is
         * emitted for each window in which it has no partner. Records must not be null.
         *
         * <p>A job that resumes from a snapshot may change one outer join into another, but not into an inner join or
         * back.
         *
         * <p>If the record's own timestamp is later than that of any possible partner, the result has the record's.
         *
         * @param name the name of the state; unique in the job
         * @throws IllegalArgumentException after {@link Joined#always} or {@link #onError(Consumer)}, and in the cases
         *     of {@link #with}
         */
        public <R> KeyedStream<K, R> leftOuter(String name, BiFunction<? super T, Optional<U>, ? extends R> function) {
            return outerJoin(
                    name,
                    pair -> pair.left().isPresent(),
                    pair -> function.apply(pair.left().orElseThrow(), pair.right()));
        }

        /** Completes the join, and includes the right records that have no partner; see {@link #leftOuter}. */
        public <R> KeyedStream<K, R> rightOuter(String name, BiFunction<Optional<T>, ? super U, ? extends R> function) {
            return outerJoin(
                    name,
                    pair -> pair.right().isPresent(),
                    pair -> function.apply(pair.left(), pair.right().orElseThrow()));
        }

        /** Completes the join, and includes the records of both inputs that have no partner; see {@link #leftOuter}. */
        public <R> KeyedStream<K, R> fullOuter(
                String name, BiFunction<Optional<T>, Optional<U>, ? extends R> function) {
            return outerJoin(name, pair -> true, pair -> function.apply(pair.left(), pair.right()));
        }

        private <R> KeyedStream<K, R> outerJoin(
                String name, Predicate<Pair<T, U>> isWanted, Function<Pair<T, U>, ? extends R> function) {
            if (!(matching instanceof Bounded bounded)) {
                throw new IllegalArgumentException(
                        "\"" + name + "\" is an outer join without a bound in time, so it could never"
                                + " emit a record as unmatched: use window(…) or within(…), or join tables");
            }
            if (errors.handler().isPresent()) {
                throw new IllegalArgumentException(
                        "\"" + name + "\" is an outer join, which cannot divert failed pairs: return both"
                                + " records from its function, and follow it with onError(…).map(…)");
            }
            joined.left.withEventTime(name);
            joined.right.withEventTime(name);
            joined.left.graph().registerType(OuterIntervalJoin.Waiting.class);
            KeyedStream<K, Pair<T, U>> pairs = process(name, bounded.outerDeclaration, bounded.outerJoin);
            return apply(name, pairs.filter(isWanted), function);
        }

        private <R> KeyedStream<K, R> unboundedJoin(
                String name, BiFunction<? super T, ? super U, ? extends R> function) {
            if (lateLeft.isPresent() || lateRight.isPresent()) {
                throw new IllegalArgumentException(
                        "\"" + name + "\" is a join without a bound in time, for which no record is"
                                + " late: remove lateLeftTo(…) and lateRightTo(…)");
            }
            joined.left.graph().registerType(UnboundedJoin.Kept.class);
            KeyedStream<K, Map.Entry<T, U>> pairs =
                    process(name, Declaration.of("unbounded join"), new UnboundedJoin<>());
            return apply(name, pairs, pair -> function.apply(pair.getKey(), pair.getValue()));
        }

        /** Adds a process function that gets both inputs in the order of their arrival, and emits pairs. */
        private <P> KeyedStream<K, P> process(String name, Declaration declaration, KeyedProcess<?, ?> function) {
            var left = lateLeft.map(joined.left.byTime()::lateTo).orElseGet(joined.left::byTime);
            var right = lateRight.map(joined.right.byTime()::lateTo).orElseGet(joined.right::byTime);
            return TimeOrdered.add(
                    new ProcessVertexBuilder(name, function)
                            .declaredAs(declaration)
                            .rejectingLate()
                            .withoutIdleTimers(),
                    List.of(left, right));
        }

        /** Applies the join function in an operator of its own, where a failure leaves no state half changed. */
        private <P, R> KeyedStream<K, R> apply(
                String name, KeyedStream<K, P> pairs, Function<P, ? extends R> function) {
            var graph = pairs.graph();
            var factory = Operators.of(Stateless.Map.class, function);
            return pairs.derive(
                    errors.guard(graph, factory, guarded -> graph.stateless(name, guarded, pairs.partitioned())));
        }

        private <R> KeyedStream<K, R> innerJoin(
                String name, Bounded bounded, BiFunction<? super T, ? super U, ? extends R> function) {
            var left = joined.left;
            var graph = left.graph();
            BiFunction<?, ?, ?> guarded = errors.wrap(function, GuardedFunctions::join);
            var leftInput = left.withEventTime(name);
            var rightInput = joined.right.withEventTime(name);
            var policies = List.of(
                    TimeOperators.latePolicy(graph, leftInput, lateLeft.isPresent()),
                    TimeOperators.latePolicy(graph, rightInput, lateRight.isPresent()));
            var diverted = new TreeSet<Integer>();
            lateLeft.ifPresent(handler -> diverted.add(0));
            lateRight.ifPresent(handler -> diverted.add(1));
            var settings = new EventTimeOperator.Settings(name, 0, diverted, policies, false, () -> Readers.NO_WINDOWS);
            var factory = bounded.operators.apply(settings, guarded);
            var pairs = graph.join(name, factory, leftInput, rightInput);
            graph.declare(name, bounded.declaration);
            var vertex = errors.guardJoin(graph, name, pairs);
            if (diverted.isEmpty()) {
                return left.derive(vertex);
            }
            lateLeft.ifPresent(handler -> handler.accept(left.derive(TimeOperators.tooLate(graph, vertex, 0))));
            lateRight.ifPresent(handler -> handler.accept(left.derive(TimeOperators.tooLate(graph, vertex, 1))));
            return left.derive(TimeOperators.onTime(graph, vertex));
        }
    }
}
