package dev.gyre.formats;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A record class as a row of columns: it creates records from values, and takes them apart. */
final class RecordType<T> {
    private final Class<T> type;
    private final List<Column> columns;
    private final Constructor<T> constructor;
    private final List<Method> accessors;

    /** Describes {@code type}, or throws an {@link IllegalArgumentException} if it cannot be a row. */
    RecordType(Class<T> type) {
        if (!type.isRecord() || type.getRecordComponents().length == 0) {
            throw new IllegalArgumentException(type.getName() + " is not a record with at least one component");
        }
        var components = List.of(type.getRecordComponents());
        this.type = type;
        this.columns = components.stream().map(Column::of).toList();
        this.accessors = components.stream()
                .map(component -> accessible(type, component.getAccessor()))
                .toList();
        try {
            this.constructor = accessible(
                    type,
                    type.getDeclaredConstructor(
                            components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new)));
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(type.getName() + " has no canonical constructor", e);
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

    private static <A extends AccessibleObject> A accessible(Class<?> type, A member) {
        if (!member.trySetAccessible()) {
            throw new IllegalArgumentException(type.getName() + " is not accessible; add \"opens "
                    + type.getPackageName() + ";\" to the descriptor of " + type.getModule());
        }
        return member;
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
            return constructor.newInstance(values);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw new MalformedRecordException("the constructor of " + name() + " threw " + e.getCause(), e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(name() + " cannot be created", e);
        }
    }

    @Nullable Object get(T record, int column) {
        try {
            return accessors.get(column).invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(accessors.get(column) + " failed", e);
        }
    }
}
