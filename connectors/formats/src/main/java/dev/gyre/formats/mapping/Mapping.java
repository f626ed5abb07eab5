package dev.gyre.formats.mapping;

import dev.gyre.formats.names.FieldNames;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The conversions between the values of a Java type and those of a schema. They are planned once for each pair. Planning
 * throws a {@link SchemaMismatch}, and a conversion throws an {@link IllegalArgumentException} that names the component.
 */
public final class Mapping {
    private Mapping() {}

    /** A conversion of a value that may be missing. */
    @FunctionalInterface
    interface Step {
        @Nullable Object apply(@Nullable Object value);
    }

    /** Returns the function from the values of {@code layout} to those of {@code type}. */
    public static UnaryOperator<Object> reader(DataType type, Layout layout) {
        return ReadPlan.of(nameOf(type), type, layout);
    }

    /** Returns the function from the values of {@code type} to those of {@code layout}. */
    public static UnaryOperator<Object> writer(DataType type, Layout layout) {
        return WritePlan.of(nameOf(type), type, layout);
    }

    private static String nameOf(DataType type) {
        return type instanceof DataType.Struct struct ? struct.shape().type().getSimpleName() : "the value";
    }

    /** Returns the field that a component stands for. One with exactly the component's name takes precedence. */
    public static Optional<Layout.Field> fieldOf(DataType.Field component, List<Layout.Field> fields) {
        var matching =
                fields.stream().filter(field -> component.matches(field.name())).toList();
        var exact = matching.stream()
                .filter(field -> field.name().equals(component.name()))
                .findFirst();
        if (exact.isEmpty() && matching.size() > 1) {
            throw new SchemaMismatch("the component " + component.name() + " matches the fields " + namesOf(matching)
                    + "; choose one with @JsonProperty");
        }
        return exact.or(() -> matching.stream().findFirst());
    }

    static List<String> namesOf(List<Layout.Field> fields) {
        return fields.stream().map(Layout.Field::name).toList();
    }

    /** Returns the one of {@code names} that equals {@code name}, or else one that differs only in letter case and separators. */
    static Optional<String> closest(String name, List<String> names) {
        var key = FieldNames.key(name);
        return names.contains(name)
                ? Optional.of(name)
                : names.stream()
                        .filter(other -> FieldNames.key(other).equals(key))
                        .findFirst();
    }

    /** Returns a function that applies two others in turn, and whose failures name the component. */
    static UnaryOperator<Object> named(String where, UnaryOperator<Object> first, UnaryOperator<Object> second) {
        return value -> {
            try {
                return second.apply(first.apply(value));
            } catch (RuntimeException e) {
                throw new IllegalArgumentException(where + " is invalid: " + e.getMessage(), e);
            }
        };
    }

    static List<@Nullable Object> each(List<?> values, Step step) {
        var converted = new ArrayList<@Nullable Object>(values.size());
        values.forEach(value -> converted.add(step.apply(value)));
        return converted;
    }

    static Map<String, @Nullable Object> each(Map<?, ?> values, Step step) {
        var converted = new LinkedHashMap<String, @Nullable Object>();
        values.forEach((key, value) -> converted.put(key.toString(), step.apply(value)));
        return converted;
    }
}
