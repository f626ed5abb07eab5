package dev.gyre.postgres;

import dev.gyre.core.types.Presence;
import dev.gyre.core.types.RecordShape;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A record class whose components stand for columns. */
final class RowType<T> {
    private static final RecordShape.Cache SHAPES = new RecordShape.Cache(AccessibleObject::trySetAccessible);

    private final Class<T> type;
    private final RecordShape shape;
    private final List<Component> components;

    /** A component of the record. {@code type} is that of its value, without an {@code Optional}. */
    record Component(String name, Type type, Presence presence, TextValues.Conversion conversion) {
        boolean matches(String column) {
            return column.replace("_", "").equalsIgnoreCase(name.replace("_", ""));
        }
    }

    /** Describes {@code type}, or throws an {@link IllegalArgumentException} if it cannot be a row. */
    RowType(Class<T> type) {
        if (!type.isRecord()) {
            throw new IllegalArgumentException(type.getName() + " is not a record");
        }
        this.type = type;
        this.shape = SHAPES.get(type);
        if (!shape.isOpen()) {
            throw new IllegalArgumentException(type.getName() + " is not accessible; add \"opens "
                    + type.getPackageName() + ";\" to the descriptor of " + type.getModule());
        }
        this.components = shape.components().stream().map(RowType::describe).toList();
    }

    private static Component describe(RecordComponent component) {
        var presence = Presence.of(component);
        var value = presence == Presence.OPTIONAL && component.getGenericType() instanceof ParameterizedType optional
                ? optional.getActualTypeArguments()[0]
                : component.getGenericType();
        var conversion = TextValues.to(value)
                .orElseThrow(() -> new IllegalArgumentException("the component " + component.getName()
                        + " has the unsupported type " + value.getTypeName() + "; a String can hold any column"));
        return new Component(component.getName(), value, presence, conversion);
    }

    List<Component> components() {
        return components;
    }

    /** Returns why the rows of a table cannot become such records, worded to follow the table's name. */
    Optional<String> misfit(List<CapturedTable.Column> columns) {
        for (var component : components) {
            var matching = columns.stream()
                    .filter(column -> component.matches(column.name()))
                    .toList();
            var named = type.getSimpleName() + "." + component.name();
            if (matching.size() != 1) {
                return Optional.of("has " + (matching.isEmpty() ? "no column" : "several columns") + " for " + named
                        + ". Its columns, other than generated ones, are "
                        + columns.stream().map(CapturedTable.Column::name).toList());
            }
            var column = matching.getFirst();
            if (!component.conversion().accepts(column.type())) {
                return Optional.of(
                        "has the column " + column.name() + " of type " + column.type() + ", whose values do not fit "
                                + named + " of type " + component.type().getTypeName());
            }
        }
        return Optional.empty();
    }

    /** Creates a record, or throws an {@link IllegalArgumentException} if its constructor refuses the values. */
    T create(@Nullable Object[] values) {
        try {
            return type.cast(shape.create(values));
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw new IllegalArgumentException(
                    "the constructor of " + type.getSimpleName() + " threw " + e.getCause(), e);
        }
    }
}
