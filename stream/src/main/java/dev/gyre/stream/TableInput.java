package dev.gyre.stream;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.CoProcessFunction;
import dev.gyre.stream.api.ProcessFunction;
import dev.gyre.stream.api.Retention;
import dev.gyre.stream.graph.EventTimeChecks;
import dev.gyre.stream.graph.ProcessVertexBuilder;
import dev.gyre.stream.manifest.Declaration;
import dev.gyre.stream.process.SilentChange;
import dev.gyre.stream.table.CountWindows;
import dev.gyre.stream.table.FinalAggregate;
import dev.gyre.stream.table.FirstPerKey;
import dev.gyre.stream.table.Retained;
import dev.gyre.stream.table.RunningAggregate;
import dev.gyre.stream.table.StreamTableJoin;
import dev.gyre.stream.table.TableCopy;
import dev.gyre.stream.table.Upserts;
import dev.gyre.stream.table.ValueCopier;
import java.time.Duration;
import java.util.List;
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

    /** The table whose changes these records are, if any. */
    private final Optional<Lineage> table;

    /** Whether the records may be wrapped as {@link SilentChange}s. */
    private final boolean isSilent;

    /**
     * The origin of the changes of a table.
     *
     * @param operator the stateful operator that has emitted them
     * @param steps the labels of the steps without state that they have passed since
     */
    record Lineage(String operator, List<String> steps) {}

    /** Creates an input that is in time order if it has timestamps. */
    TableInput(KeyedStream<K, T> stream) {
        this(stream.byTime(), hasAnyTimestamps(stream), Optional.empty(), false);
    }

    /** Creates an input that must have timestamps. */
    TableInput(TimeOrdered<K, T> records) {
        this(records, true, Optional.empty(), false);
    }

    private TableInput(TimeOrdered<K, T> records, boolean isOrdered, Optional<Lineage> table, boolean isSilent) {
        this.records = records.withoutDropping();
        this.isOrdered = isOrdered;
        this.table = table;
        this.isSilent = isSilent;
    }

    /** Returns the input for the changes of a table, or for values that are derived from them. */
    @SuppressWarnings("unchecked") // the operator removes the wrappers before it calls the function
    static <K, T> TableInput<K, T> ofChanges(KeyedStream<K, ?> changes, Optional<Lineage> table, boolean isSilent) {
        changes.graph().registerType(SilentChange.class);
        var unwrapped = (KeyedStream<K, T>) changes;
        return new TableInput<>(unwrapped.byTime().neverSkipped(), hasAnyTimestamps(changes), table, isSilent);
    }

    /** A stream that has timestamps only in part counts as ordered, and is then refused. */
    private static boolean hasAnyTimestamps(KeyedStream<?, ?> stream) {
        return !EventTimeChecks.generatorsBefore(stream.processInput(2)).isEmpty();
    }

    <V> Table<K, V> asTable(String name, Function<? super T, Optional<V>> toRow) {
        var function = new Upserts<K, T, V>(toRow, records.retention().isEmpty());
        return toTable(name, Declaration.of("table"), function);
    }

    <A, R> Table<K, R> aggregate(String name, Aggregate<? super T, A, ? extends R> aggregate) {
        var function = new RunningAggregate<K, T, A, R>(aggregate, copier());
        return toTable(name, Declaration.of("running aggregate"), function);
    }

    /** Returns a copy of the table whose changes these records are. */
    @SuppressWarnings("unchecked") // the records are changes
    <V> Table<K, V> copy(String name, Retention retention) {
        var changes = (TimeOrdered<K, Change<V>>) records.withRetention(retention);
        return new TableInput<>(changes, true, table, isSilent)
                .toTable(name, Declaration.of("table with a retention"), new TableCopy<K, V>());
    }

    <A, R> KeyedStream<K, R> finalAggregate(String name, Aggregate<? super T, A, ? extends R> aggregate) {
        return process(name, Declaration.of("final aggregate"), new FinalAggregate<K, T, A, R>(aggregate, copier()));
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
        return processRetained(name, declaration, new CountWindows<K, T, A, R>(size, slide, aggregate));
    }

    <V, R> KeyedStream<K, R> join(
            String name, Table<K, V> rows, BiFunction<? super T, ? super V, ? extends R> function) {
        return lookUp(name, rows, (record, row) -> row.map(present -> Table.joined(function.apply(record, present))));
    }

    <V, R> KeyedStream<K, R> leftJoin(
            String name, Table<K, V> rows, BiFunction<? super T, Optional<V>, ? extends R> function) {
        return lookUp(name, rows, (record, row) -> Optional.of(Table.joined(function.apply(record, row))));
    }

    private <V, R> KeyedStream<K, R> lookUp(
            String name, Table<K, V> rows, BiFunction<T, Optional<V>, Optional<R>> function) {
        var changes = rows.input();
        if (!changes.isOrdered) {
            throw new IllegalArgumentException("\"" + name + "\" joins a stream with a table that has no timestamps, so"
                    + " its results would depend on which is read first: assign timestamps to the table's records. For"
                    + " a finite table that is to be loaded first, use assignTimestamps(row -> 0).inOrder()");
        }
        return process(name, Declaration.of("stream-table join"), changes, new StreamTableJoin<>(function));
    }

    /** Adds a function that emits the changes of a table, and returns that table. */
    <V> Table<K, V> toTable(String name, Declaration declaration, ProcessFunction<K, T, Change<V>> function) {
        boolean expiresSilently =
                records.retention().filter(Retention::isSilent).isPresent();
        return new Table<>(name, processRetained(name, declaration, function), isSilent || expiresSilently);
    }

    /** Adds a function whose keys expire if the records have a retention. */
    private <O> KeyedStream<K, O> processRetained(
            String name, Declaration declaration, ProcessFunction<K, T, O> function) {
        var retention = records.retention();
        return new TableInput<>(records.withoutRetention(), isOrdered, table, isSilent)
                .process(
                        name,
                        declare(retention, declaration),
                        retention.isPresent() ? new Retained<>(function, retention.get()) : function);
    }

    <O> KeyedStream<K, O> process(String name, Declaration declaration, ProcessFunction<K, T, O> function) {
        var builder = new ProcessVertexBuilder(name, function).declaredAs(declare("table", declaration));
        return TimeOrdered.add(builder.ordered(isOrdered).passingSilence(isSilent), List.of(records));
    }

    <R, O> KeyedStream<K, O> process(
            String name, Declaration declaration, TableInput<K, R> right, CoProcessFunction<K, T, R, O> function) {
        var builder = new ProcessVertexBuilder(name, function)
                .declaredAs(right.declare("right table", declare("left table", declaration)))
                .ordered(isOrdered || right.isOrdered)
                .passingSilence(isSilent || right.isSilent);
        return TimeOrdered.add(builder, List.of(records, right.records));
    }

    /** Adds a retention to a declaration. It may be added, changed and removed. */
    static Declaration declare(Optional<Retention> retention, Declaration declaration) {
        return retention.map(given -> declaration.free("retention", given)).orElse(declaration);
    }

    private Declaration declare(String role, Declaration declaration) {
        return table.map(lineage -> declaration
                        .derivedFrom(role, lineage.operator)
                        .fixedUnlessAccepted(
                                role.replace("table", "input steps"),
                                lineage.steps.isEmpty() ? "none" : String.join(", ", lineage.steps),
                                "the rows that it has stored would be retracted wrongly"))
                .orElse(declaration);
    }

    ValueCopier copier() {
        var copier = new ValueCopier();
        records.graph().whenTypesAreKnown(copier::useTypes);
        return copier;
    }
}
