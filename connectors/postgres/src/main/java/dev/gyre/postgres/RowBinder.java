package dev.gyre.postgres;

import dev.gyre.core.types.Presence;
import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.RawRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Converts rows with one list of columns to changes. A row that is not a valid record is rejected, and counts as absent. */
final class RowBinder<T> {
    private static final int ABSENT = -1;

    private final Capture<T> capture;
    private final List<String> columns;
    private final List<RowType.Component> components;

    /** For each component, the index of its column, or {@link #ABSENT} in a row from before that column was added. */
    private final int[] indexes;

    private final int[] keyIndexes;

    RowBinder(Capture<T> capture, CapturedTable table, List<String> columns) {
        this.capture = capture;
        this.columns = columns;
        this.components = capture.type().components();
        var ordinary = table.columns().stream().map(CapturedTable.Column::name).toList();
        this.indexes = components.stream()
                .mapToInt(component -> IntStream.range(0, columns.size())
                        .filter(i -> component.matches(columns.get(i)))
                        .boxed()
                        // A row may include a generated column whose name matches too.
                        .max(Comparator.comparing(i -> ordinary.contains(columns.get(i))))
                        .orElse(ABSENT))
                .toArray();
        this.keyIndexes = table.key().stream()
                .mapToInt(column -> columns.indexOf(column.name()))
                .toArray();
    }

    /** Returns the texts of a row's key. */
    List<String> key(@Nullable String[] row) {
        var key = new ArrayList<String>(keyIndexes.length);
        for (int index : keyIndexes) {
            if (index == ABSENT) {
                throw capture.loss("a column of its primary key was renamed before its earlier changes had been read");
            }
            key.add(Objects.requireNonNull(row[index]));
        }
        return key;
    }

    /** Adds the change between two rows of one key to {@code step}, unless their records are equal. */
    void convert(@Nullable String @Nullable [] before, @Nullable String @Nullable [] after, Step<T> step) {
        // An invalid old row was rejected when it was new.
        var old = before == null ? Optional.<T>empty() : record(before, invalid -> {});
        var current = after == null
                ? Optional.<T>empty()
                : record(
                        after,
                        invalid -> step.reject(
                                RawRecord.of("key " + key(after) + " of " + capture, describe(after)), invalid));
        Change.between(old, current).ifPresent(step::emit);
    }

    private Optional<T> record(@Nullable String[] row, Consumer<IllegalArgumentException> onInvalid) {
        try {
            @Nullable Object[] values = new Object[indexes.length];
            for (int i = 0; i < values.length; i++) {
                values[i] = value(components.get(i), indexes[i], row);
            }
            return Optional.of(capture.type().create(values));
        } catch (IllegalArgumentException e) {
            onInvalid.accept(e);
            return Optional.empty();
        }
    }

    private @Nullable Object value(RowType.Component component, int index, @Nullable String[] row) {
        var text = index == ABSENT ? null : row[index];
        if (text == null) {
            if (component.presence() != Presence.REQUIRED) {
                return component.presence() == Presence.OPTIONAL ? Optional.empty() : null;
            }
            var advice = "; declare the component " + component.name() + " Optional or @Nullable";
            if (index == ABSENT) {
                throw capture.failure("has changes from before one of its columns was added or renamed" + advice);
            }
            throw new IllegalArgumentException("column " + columns.get(index) + " is null" + advice);
        }
        try {
            var value = component.conversion().parser().apply(text);
            return component.presence() == Presence.OPTIONAL ? Optional.of(value) : value;
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "column " + columns.get(index) + " is no "
                            + component.type().getTypeName() + ": " + e.getMessage(),
                    e);
        }
    }

    private String describe(@Nullable String[] row) {
        return IntStream.range(0, row.length)
                .mapToObj(i -> columns.get(i) + " = " + row[i])
                .collect(Collectors.joining(", "));
    }
}
