package dev.gyre.stream;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.CoProcessFunction;
import dev.gyre.stream.api.Keyed;
import dev.gyre.stream.api.MapState;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.ProcessFunction;
import dev.gyre.stream.codec.Copies;
import dev.gyre.stream.graph.EventTimeChecks;
import dev.gyre.stream.graph.Graph;
import dev.gyre.stream.graph.Operators;
import dev.gyre.stream.graph.ProcessVertexBuilder;
import dev.gyre.stream.manifest.Declaration;
import dev.gyre.stream.operator.Stateless;
import dev.gyre.stream.table.CountWindows;
import dev.gyre.stream.table.FirstPerKey;
import dev.gyre.stream.table.ForeignKeyJoin;
import dev.gyre.stream.table.GroupChange;
import dev.gyre.stream.table.GroupFold;
import dev.gyre.stream.table.Ranking;
import dev.gyre.stream.table.RunningAggregate;
import dev.gyre.stream.table.StreamTableJoin;
import dev.gyre.stream.table.TableJoin;
import dev.gyre.stream.table.Upserts;
import dev.gyre.stream.table.ValueCopier;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A table with at most one row per key, which changes over time. {@link KeyedStream#asTable} and
 * {@link KeyedStream#aggregate} create tables, the methods of this class derive others from them, and {@link #changes}
 * returns to a stream. See {@code docs/reference/tables.md} for a guide.
 *
 * <pre>{@code
 * Table<String, Long> perCity =
 *         customers.groupBy("city", Customer::city).count("customers per city");
 * }</pre>
 *
 * <p><b>With timestamps</b>, every operator works in time order, and emits one net {@link Change} for each key and
 * timestamp at which the row differs from the previous one. The changes are therefore the same however the inputs
 * interleave, as long as no record is late. They are emitted when the watermark reaches their time. A late change is
 * never dropped: it is counted, and takes effect just after the watermark.
 *
 * <p><b>Without timestamps</b>, every operator processes changes as they arrive. The final rows are still the same in
 * every run if those of the input tables are, but the changes that lead there may differ. A table with timestamps
 * cannot be joined with one that has none.
 *
 * <p>Rows must be of {@linkplain Job.Flow#types(Class[]) types that the job can serialize}, must not be null, and must
 * not be modified. They are compared with {@code equals}. Functions must always return equal results for equal rows,
 * since they are applied again to a row when it is replaced. Names follow the rules at {@link KeyedStream}.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the rows
 */
public final class Table<K, V> {
    private static final String OTHER_ROWS = "the stored rows would not be those of the new program";

    /** The name of the stateful operator whose rows this table has, or maps or filters. */
    private final String origin;

    private final KeyedStream<K, Change<V>> changes;

    Table(String origin, KeyedStream<K, Change<V>> changes) {
        this.origin = origin;
        this.changes = changes;
    }

    /**
     * Returns the insertions, updates and deletions of this table, each under the key of its row. The {@code before} of
     * a change is the {@code after} of the previous change of that key.
     *
     * <pre>{@code
     * Stream<String> lines = perCity.changes().entries().map(city -> city.key() + ": " + city.value());
     * }</pre>
     */
    public KeyedStream<K, Change<V>> changes() {
        return changes;
    }

    /**
     * Returns a table of the results of applying {@code function} to each row. Updates that leave the result the same
     * are left out. The operator has no state.
     */
    public <U> Table<K, U> map(Function<? super V, ? extends U> function) {
        return mapWithKey((key, row) -> function.apply(row));
    }

    /** Returns a table of the results of applying {@code function} to each key and its row; see {@link #map}. */
    public <U> Table<K, U> mapWithKey(BiFunction<? super K, ? super V, ? extends U> function) {
        return new Table<>(origin, flatMap("map", (entry, out) -> {
            Change<U> mapped = entry.value().map(row -> function.apply(entry.key(), row));
            Change.between(mapped.before(), mapped.after()).ifPresent(out::emit);
        }));
    }

    /**
     * Returns a table of the rows that match {@code predicate}. A row that ceases to match is deleted from it. The
     * operator has no state.
     */
    public Table<K, V> filter(Predicate<? super V> predicate) {
        return new Table<>(
                origin,
                flatMap(
                        "filter",
                        (entry, out) -> entry.value().filter(predicate).ifPresent(out::emit)));
    }

    private <U> KeyedStream<K, U> flatMap(String label, BiConsumer<Keyed<K, Change<V>>, Output<U>> function) {
        var graph = changes.graph();
        var entries = graph.stateless("entries", Operators.of(Stateless.Entry.class), changes.processInput(1));
        return changes.derive(graph.stateless(label, Operators.of(Stateless.FlatMap.class, function), entries));
    }

    /**
     * Returns a table with a row for each key that both tables have.
     *
     * <pre>{@code
     * Table<String, String> statements =
     *         customers.join("statements", owed, (customer, cents) -> customer.name() + " owes " + cents);
     * }</pre>
     *
     * @param name the name of the state, which has the rows of both tables and of the result
     * @throws IllegalArgumentException if only one of the tables has timestamps
     */
    public <U, R> Table<K, R> join(
            String name, Table<K, U> other, BiFunction<? super V, ? super U, ? extends R> function) {
        return joinRows(
                name,
                "inner",
                other,
                (left, right) -> left.flatMap(row -> right.map(match -> joined(function.apply(row, match)))));
    }

    /**
     * Returns a table with a row for each key of this table, whether or not {@code other} has one; see {@link #join}.
     */
    public <U, R> Table<K, R> leftJoin(
            String name, Table<K, U> other, BiFunction<? super V, Optional<U>, ? extends R> function) {
        return joinRows(name, "left", other, (left, right) -> left.map(row -> joined(function.apply(row, right))));
    }

    /**
     * Returns a table with a row for each key of either table; see {@link #join}.
     *
     * @param function receives at least one row
     */
    public <U, R> Table<K, R> fullJoin(
            String name, Table<K, U> other, BiFunction<Optional<V>, Optional<U>, ? extends R> function) {
        return joinRows(
                name,
                "full",
                other,
                (left, right) -> left.isEmpty() && right.isEmpty()
                        ? Optional.empty()
                        : Optional.of(joined(function.apply(left, right))));
    }

    private <U, R> Table<K, R> joinRows(
            String name, String type, Table<K, U> other, BiFunction<Optional<V>, Optional<U>, Optional<R>> function) {
        var declaration = Declaration.of("table join").fixed("join type", type, OTHER_ROWS);
        return new Table<>(name, input().process(name, declaration, other.input(), new TableJoin<>(function)));
    }

    /**
     * Joins each row with the row of {@code other} that it refers to, and returns a table of the results under the keys
     * of this table. A row that refers to none has no result until that row appears. When a row of {@code other}
     * changes, so do the results of all rows that refer to it.
     *
     * <pre>{@code
     * Table<Long, String> deliveries = openOrders.join(
     *         "deliveries",
     *         customers,
     *         Order::customer,
     *         (order, customer) -> order.id() + " to " + customer.city());
     * }</pre>
     *
     * @param name the name of the state with the results. The rows of both tables are in a second state, whose name is
     *     {@code name + " by foreign key"}
     * @param foreignKey returns a key of {@code other}, and never null
     * @throws IllegalArgumentException if only one of the tables has timestamps
     */
    public <F, U, R> Table<K, R> join(
            String name,
            Table<F, U> other,
            Function<? super V, ? extends F> foreignKey,
            BiFunction<? super V, ? super U, ? extends R> function) {
        return joinReferred(
                name,
                "inner",
                other,
                foreignKey,
                (row, right) -> right.map(match -> joined(function.apply(row, match))));
    }

    /**
     * Returns a table with a row for each key of this table, whether or not the row that it refers to exists; otherwise
     * like {@link #join(String, Table, Function, BiFunction)}.
     */
    public <F, U, R> Table<K, R> leftJoin(
            String name,
            Table<F, U> other,
            Function<? super V, ? extends F> foreignKey,
            BiFunction<? super V, Optional<U>, ? extends R> function) {
        return joinReferred(
                name, "left", other, foreignKey, (row, right) -> Optional.of(joined(function.apply(row, right))));
    }

    @SuppressWarnings("unchecked") // a match has the key of a row of this table
    private <F, U, R> Table<K, R> joinReferred(
            String name,
            String type,
            Table<F, U> other,
            Function<? super V, ? extends F> foreignKey,
            BiFunction<V, Optional<U>, Optional<R>> function) {
        changes.graph().registerType(ForeignKeyJoin.Match.class);
        var declaration = Declaration.of("foreign-key join").fixed("join type", type, OTHER_ROWS);
        KeyedStream<K, ForeignKeyJoin.Match<R>> matches = this.<F>regroup("foreign key", foreignKey)
                .process(name + " by foreign key", declaration, other.input(), new ForeignKeyJoin<F, V, U, R>(function))
                .values()
                .keyBy("primary key", match -> (K) match.key());
        return new Table<>(
                name,
                new Input<>(matches)
                        .process(
                                name,
                                Declaration.of("result of a foreign-key join"),
                                new ForeignKeyJoin.Collector<K, R>()));
    }

    /**
     * Divides the rows into groups under a new key. Call an aggregation on the result to get a table with one row for
     * each group. A row that is updated may move from one group to another, and a group is deleted with its last row.
     *
     * <pre>{@code
     * Table<String, Long> perCity =
     *         customers.groupBy("city", Customer::city).count("customers per city");
     * }</pre>
     *
     * @param name the new key's label in the plan; it need not be unique
     * @param group returns a row's new key, which must be non-null and of a type that {@link Stream#keyBy} allows
     */
    public <G> Grouped<G, V> groupBy(String name, Function<? super V, ? extends G> group) {
        return new Grouped<>(changes.graph(), regroup(name, group));
    }

    private <G> Input<G, GroupChange<G, V>> regroup(String label, Function<? super V, ? extends G> group) {
        changes.graph().registerType(GroupChange.class);
        KeyedStream<K, GroupChange<G, V>> split =
                flatMap("regroup", (entry, out) -> GroupChange.split(entry.key(), entry.value(), group, out));
        return new Input<>(split.values().keyBy(label, GroupChange::group), Optional.of(origin));
    }

    /** Checks the result of an application's join function, since null would be taken for the absence of a row. */
    private static <R> R joined(R result) {
        return Objects.requireNonNull(result, "the result of a join function must not be null");
    }

    private Input<K, Change<V>> input() {
        return new Input<>(changes, Optional.of(origin));
    }

    /**
     * The rows of a table in groups that await an aggregation, as returned by {@link Table#groupBy}.
     *
     * @param <G> the type of the groups' keys
     * @param <V> the type of the rows
     */
    public static final class Grouped<G, V> {
        private final Graph graph;
        private final Input<G, GroupChange<G, V>> rows;

        private Grouped(Graph graph, Input<G, GroupChange<G, V>> rows) {
            this.graph = graph;
            this.rows = rows;
        }

        /** Returns a table of the number of rows in each group. */
        public Table<G, Long> count(String name) {
            return fold(name, Declaration.of("group count"), 0L, (count, row) -> count + 1, (count, row) -> count - 1);
        }

        /**
         * Returns a table of an aggregate of each group's rows. A row is added when it enters the group and subtracted
         * when it leaves, and an update does both. Only the aggregate is stored.
         *
         * <pre>{@code
         * Table<String, Long> owed = openOrders
         *         .groupBy("customer", Order::customer)
         *         .fold("owed", 0L, (sum, order) -> sum + order.cents(), (sum, order) -> sum - order.cents());
         * }</pre>
         *
         * <p>The aggregate must not depend on the order of the rows, and {@code subtract} must undo {@code add}
         * exactly. Sums of {@code double} meet neither condition, because of rounding. For a minimum or a maximum, use
         * {@link #top} or {@link #bottom}. The functions may work in place: a mutable aggregate is copied for each
         * change.
         *
         * @param initial the aggregate of no rows
         * @throws IllegalArgumentException from {@link Job#named}, if {@code initial} is mutable and cannot be copied
         */
        public <S> Table<G, S> fold(
                String name,
                S initial,
                BiFunction<? super S, ? super V, ? extends S> add,
                BiFunction<? super S, ? super V, ? extends S> subtract) {
            return fold(name, Declaration.of("group fold"), initial, add, subtract);
        }

        private <S> Table<G, S> fold(
                String name,
                Declaration declaration,
                S initial,
                BiFunction<? super S, ? super V, ? extends S> add,
                BiFunction<? super S, ? super V, ? extends S> subtract) {
            graph.whenTypesAreKnown(types -> {
                if (Copies.of(initial, types).isEmpty()) {
                    throw new IllegalArgumentException("the initial value of \"" + name + "\" is a "
                            + initial.getClass().getTypeName() + ", which is mutable and cannot be copied: register the"
                            + " class or a codec for it with flow.types(…)");
                }
            });
            var function = new GroupFold<G, V, S>(initial, add, subtract, rows.copier());
            return new Table<>(name, rows.process(name, declaration, function));
        }

        /**
         * Returns a table of the {@code limit} rows with the highest scores in each group, as an unmodifiable list with
         * the highest first. Rows with equal scores are in ascending order of their keys in the grouped table.
         *
         * <pre>{@code
         * Table<String, List<Order>> largest =
         *         openOrders.groupBy("customer", Order::customer).top("largest", 3, Order::cents);
         * }</pre>
         *
         * <p>All rows are stored, because any of them may move up when others leave. For records that are never
         * retracted, {@link Aggregate#top} stores only the best.
         *
         * @param score returns a value that is ordered like the keys of a {@link MapState}: a number, a string or a
         *     time, or a list or record of these for several criteria. All scores must be of the same class
         * @throws IllegalArgumentException if {@code limit} is not positive
         */
        public Table<G, List<V>> top(String name, int limit, Function<? super V, ?> score) {
            return rank(name, limit, score, true);
        }

        /** Returns a table of the rows with the lowest scores, with the lowest first; otherwise like {@link #top}. */
        public Table<G, List<V>> bottom(String name, int limit, Function<? super V, ?> score) {
            return rank(name, limit, score, false);
        }

        private Table<G, List<V>> rank(String name, int limit, Function<? super V, ?> score, boolean isHighestFirst) {
            if (limit <= 0) {
                throw new IllegalArgumentException(
                        "\"" + name + "\": the number of rows must be positive, but was " + limit);
            }
            var declaration =
                    Declaration.of("ranking").fixed("rows", (isHighestFirst ? "top " : "bottom ") + limit, OTHER_ROWS);
            return new Table<>(name, rows.process(name, declaration, new Ranking<G, V>(limit, score, isHighestFirst)));
        }
    }

    /**
     * A keyed stream as the input of the built-in functions in {@link dev.gyre.stream.table}. They all take late
     * records unless the application diverts them, and work in time order if there are timestamps.
     */
    static final class Input<K, T> {
        private final TimeOrdered<K, T> records;
        private final boolean isOrdered;

        /** The table whose changes these records are, if any. */
        private final Optional<String> table;

        /** Creates an input that is in time order if it has timestamps. */
        Input(KeyedStream<K, T> stream) {
            this(stream, Optional.empty());
        }

        private Input(KeyedStream<K, T> stream, Optional<String> table) {
            // A stream that has timestamps only in part counts as ordered, and is then refused.
            this(
                    stream.byTime(),
                    !EventTimeChecks.generatorsBefore(stream.processInput(2)).isEmpty(),
                    table);
        }

        /** Creates an input that must have timestamps. */
        Input(TimeOrdered<K, T> records) {
            this(records, true, Optional.empty());
        }

        private Input(TimeOrdered<K, T> records, boolean isOrdered, Optional<String> table) {
            this.table = table;
            this.records = records.withoutDropping();
            this.isOrdered = isOrdered;
        }

        <V> Table<K, V> asTable(String name, Function<? super T, Optional<V>> toRow) {
            return new Table<>(name, process(name, Declaration.of("table"), new Upserts<K, T, V>(toRow)));
        }

        <A, R> Table<K, R> aggregate(String name, Aggregate<? super T, A, ? extends R> aggregate) {
            var function = new RunningAggregate<K, T, A, R>(aggregate, copier());
            return new Table<>(name, process(name, Declaration.of("running aggregate"), function));
        }

        KeyedStream<K, T> deduplicate(String name, Optional<Duration> timeToLive) {
            if (timeToLive.isPresent() && !timeToLive.get().isPositive()) {
                throw new IllegalArgumentException(
                        "deduplicate \"" + name + "\": the time to live must be positive, but was " + timeToLive.get());
            }
            return process(name, Declaration.of("deduplication"), FirstPerKey.of(timeToLive));
        }

        <A, R> KeyedStream<K, R> countWindow(
                String name, int size, int slide, Aggregate<? super T, A, ? extends R> aggregate) {
            var declaration = Declaration.of("count window")
                    .fixed("window", size + " records every " + slide, "the stored windows would cover other records");
            return process(name, declaration, new CountWindows<K, T, A, R>(size, slide, aggregate));
        }

        <V, R> KeyedStream<K, R> join(
                String name, Table<K, V> table, BiFunction<? super T, ? super V, ? extends R> function) {
            return lookUp(name, table, (record, row) -> row.map(present -> joined(function.apply(record, present))));
        }

        <V, R> KeyedStream<K, R> leftJoin(
                String name, Table<K, V> table, BiFunction<? super T, Optional<V>, ? extends R> function) {
            return lookUp(name, table, (record, row) -> Optional.of(joined(function.apply(record, row))));
        }

        private <V, R> KeyedStream<K, R> lookUp(
                String name, Table<K, V> table, BiFunction<T, Optional<V>, Optional<R>> function) {
            var rows = table.input();
            if (!rows.isOrdered) {
                throw new IllegalArgumentException(
                        "\"" + name + "\" joins a stream with a table that has no timestamps, so"
                                + " its results would depend on which is read first: assign timestamps to the table's records. For"
                                + " a finite table that is to be loaded first, use assignTimestamps(row -> 0).inOrder()");
            }
            return process(name, Declaration.of("stream-table join"), rows, new StreamTableJoin<>(function));
        }

        <O> KeyedStream<K, O> process(String name, Declaration declaration, ProcessFunction<K, T, O> function) {
            var builder = new ProcessVertexBuilder(name, function).declaredAs(declare("table", declaration));
            return TimeOrdered.add(builder.ordered(isOrdered), List.of(records));
        }

        <R, O> KeyedStream<K, O> process(
                String name, Declaration declaration, Input<K, R> right, CoProcessFunction<K, T, R, O> function) {
            var builder = new ProcessVertexBuilder(name, function)
                    .declaredAs(right.declare("right table", declare("left table", declaration)));
            return TimeOrdered.add(builder.ordered(isOrdered || right.isOrdered), List.of(records, right.records));
        }

        private Declaration declare(String role, Declaration declaration) {
            return table.map(name -> declaration.derivedFrom(role, name)).orElse(declaration);
        }

        ValueCopier copier() {
            var copier = new ValueCopier();
            records.graph().whenTypesAreKnown(copier::useTypes);
            return copier;
        }
    }
}
