package dev.gyre.stream;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.CoProcessFunction;
import dev.gyre.stream.api.ProcessFunction;
import dev.gyre.stream.graph.EventTimeChecks;
import dev.gyre.stream.graph.ProcessVertexBuilder;
import dev.gyre.stream.manifest.Declaration;
import dev.gyre.stream.table.CountWindows;
import dev.gyre.stream.table.FirstPerKey;
import dev.gyre.stream.table.RunningAggregate;
import dev.gyre.stream.table.StreamTableJoin;
import dev.gyre.stream.table.Upserts;
import dev.gyre.stream.table.ValueCopier;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A keyed stream as the input of the built-in functions in {@link dev.gyre.stream.table}. They all take late records
 * unless the application diverts them, and work in time order if there are timestamps.
 */
final class TableInput<K, T> {
    private final TimeOrdered<K, T> records;
    private final boolean isOrdered;

    /** Creates an input that is in time order if it has timestamps. */
    TableInput(KeyedStream<K, T> stream) {
        // A stream that has timestamps only in part counts as ordered, and is then refused.
        this(
                stream.byTime(),
                !EventTimeChecks.generatorsBefore(stream.processInput(2)).isEmpty());
    }

    /** Creates an input that must have timestamps. */
    TableInput(TimeOrdered<K, T> records) {
        this(records, true);
    }

    private TableInput(TimeOrdered<K, T> records, boolean isOrdered) {
        this.records = records.withoutDropping();
        this.isOrdered = isOrdered;
    }

    <V> Table<K, V> asTable(String name, Function<? super T, Optional<V>> toRow) {
        return new Table<>(process(name, Declaration.of("table"), new Upserts<K, T, V>(toRow)));
    }

    <A, R> Table<K, R> aggregate(String name, Aggregate<? super T, A, ? extends R> aggregate) {
        var function = new RunningAggregate<K, T, A, R>(aggregate, copier());
        return new Table<>(process(name, Declaration.of("running aggregate"), function));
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
        var rows = new TableInput<>(table.changes());
        if (!rows.isOrdered) {
            throw new IllegalArgumentException("\"" + name + "\" joins a stream with a table that has no timestamps, so"
                    + " its results would depend on which is read first: assign timestamps to the table's records. For"
                    + " a finite table that is to be loaded first, use assignTimestamps(row -> 0).inOrder()");
        }
        return process(name, Declaration.of("stream-table join"), rows, new StreamTableJoin<>(function));
    }

    /** Checks the result of an application's join function, since null would be taken for the absence of a row. */
    static <R> R joined(R result) {
        return Objects.requireNonNull(result, "the result of a join function must not be null");
    }

    <O> KeyedStream<K, O> process(String name, Declaration declaration, ProcessFunction<K, T, O> function) {
        var builder = new ProcessVertexBuilder(name, function).declaredAs(declaration);
        return TimeOrdered.add(builder.ordered(isOrdered), List.of(records));
    }

    <R, O> KeyedStream<K, O> process(
            String name, Declaration declaration, TableInput<K, R> right, CoProcessFunction<K, T, R, O> function) {
        var builder = new ProcessVertexBuilder(name, function).declaredAs(declaration);
        return TimeOrdered.add(builder.ordered(isOrdered || right.isOrdered), List.of(records, right.records));
    }

    ValueCopier copier() {
        var copier = new ValueCopier();
        records.graph().whenTypesAreKnown(copier::useTypes);
        return copier;
    }
}
