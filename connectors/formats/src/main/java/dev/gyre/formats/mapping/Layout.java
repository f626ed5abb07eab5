package dev.gyre.formats.mapping;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A type in a schema of some format, with the functions that take the values of that format's library apart and put them
 * together. A missing value is null, and is never passed to a function.
 */
public sealed interface Layout {
    /**
     * A single value.
     *
     * @param decode returns a value of the class of {@code kind}
     * @param encode takes such a value, and throws if the format cannot hold it
     */
    record Single(Scalar kind, UnaryOperator<Object> decode, UnaryOperator<Object> encode) implements Layout {
        /** Creates the layout of values that the library represents as {@code kind} does. */
        public Single(Scalar kind) {
            this(kind, value -> value, value -> value);
        }
    }

    /** One of several names. */
    record Choice(List<String> names, Function<Object, String> decode, Function<String, Object> encode)
            implements Layout {}

    /** A list. */
    record ListOf(Layout element, Function<Object, List<?>> decode, Function<List<@Nullable Object>, Object> encode)
            implements Layout {}

    /** A map, whose keys are converted with {@link Object#toString}. */
    record MapOf(
            Layout value, Function<Object, Map<?, ?>> decode, Function<Map<String, @Nullable Object>, Object> encode)
            implements Layout {}

    /**
     * Named fields.
     *
     * @param fields is called on demand, because a schema may contain itself
     * @param create takes one value for each field
     */
    record Struct(Supplier<List<Field>> fields, Function<List<@Nullable Object>, Object> create) implements Layout {}

    /**
     * A field.
     *
     * @param fallback what to write if the record has no such component
     */
    record Field(String name, Layout layout, Optional<Object> fallback, Function<Object, @Nullable Object> get) {}

    /** A value that may be missing. */
    record OrNull(Layout present) implements Layout {}

    /** A value that is always missing, as in a column whose type its writer could not infer. */
    record Nothing() implements Layout {}

    /** A type that no Java type is mapped to. */
    record Unsupported(String description) implements Layout {}
}
