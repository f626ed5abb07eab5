package dev.gyre.formats;

import dev.gyre.core.types.RecordShape;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A record class as a row of columns: it creates records from values, and takes them apart. */
final class RecordType<T> {
    private static final RecordShape.Cache SHAPES = new RecordShape.Cache(AccessibleObject::trySetAccessible);

    private final Class<T> type;
    private final List<Column> columns;
    private final RecordShape shape;

    /** Describes {@code type}, or throws an {@link IllegalArgumentException} if it cannot be a row. */
    RecordType(Class<T> type) {
        if (!type.isRecord() || shapeOf(type).size() == 0) {
            throw new IllegalArgumentException(type.getName() + " is not a record with at least one component");
        }
        this.type = type;
        this.shape = shapeOf(type);
        this.columns = shape.components().stream().map(Column::of).toList();
        if (!shape.isOpen()) {
            throw new IllegalArgumentException(type.getName() + " is not accessible; add \"opens "
                    + type.getPackageName() + ";\" to the descriptor of " + type.getModule());
        }
        columns.stream().flatMap(column -> column.names().stream()).forEach(this::checkUnique);
    }

    private void checkUnique(String name) {
        var matching = columns.stream().filter(column -> column.matches(name)).toList();
        if (matching.size() > 1) {
            throw new IllegalArgumentException("the columns " + names(matching.stream()) + " of " + name()
                    + " would have the same heading, because letter case and separators are ignored; rename one");
        }
    }

    /** Returns the shape of a record class with the access of this module. */
    static RecordShape shapeOf(Class<?> type) {
        return SHAPES.get(type);
    }

    /** Returns the names of {@code columns} for a message. */
    static String names(Stream<Column> columns) {
        return String.join(", ", columns.map(Column::name).toList());
    }

    String name() {
        return type.getSimpleName();
    }

    List<Column> columns() {
        return columns;
    }

    /** Returns a new record. A constructor that validates its arguments makes the row malformed by throwing. */
    T create(@Nullable Object[] values) {
        try {
            return type.cast(shape.create(values));
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw MalformedRecordException.ofConstructor(type, Objects.requireNonNull(e.getCause()));
        }
    }

    RecordShape shape() {
        return shape;
    }
}
