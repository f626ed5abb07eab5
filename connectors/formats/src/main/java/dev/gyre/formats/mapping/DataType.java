package dev.gyre.formats.mapping;

import dev.gyre.core.types.Presence;
import dev.gyre.core.types.RecordShape;
import dev.gyre.formats.names.FieldNames;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A Java type whose values a format with a schema can hold. */
public sealed interface DataType {
    /**
     * Describes a class.
     *
     * @throws IllegalArgumentException if it is not supported, or has a component that is not
     */
    static DataType of(Class<?> type) {
        return TypeAnalysis.describe(type);
    }

    /** A single value. The precision and the scale matter only for a decimal. */
    record Single(Scalar kind, int precision, int scale) implements DataType {}

    /** An enum. */
    record Choice(Class<?> type) implements DataType {
        public List<String> names() {
            return Arrays.stream(type.getEnumConstants())
                    .map(constant -> ((Enum<?>) constant).name())
                    .toList();
        }
    }

    /** A {@link List}. */
    record ListOf(Slot element) implements DataType {}

    /** A {@link java.util.Map} whose keys are strings. */
    record MapOf(Slot value) implements DataType {}

    /** A record. */
    record Struct(RecordShape shape, List<Field> fields) implements DataType {}

    /**
     * A component of a record.
     *
     * @param names the name that is written, followed by the aliases that are also read
     */
    record Field(List<String> names, Slot slot) {
        boolean matches(String other) {
            return new FieldNames(names).matches(other);
        }

        public String name() {
            return names.getFirst();
        }
    }

    /** A place for a value, which may be allowed to be empty. */
    record Slot(DataType type, Presence presence) {
        public boolean isRequired() {
            return presence == Presence.REQUIRED;
        }

        /** Returns what the place holds if it has {@code value}, or null for none. */
        @Nullable Object wrap(@Nullable Object value) {
            return presence == Presence.OPTIONAL ? Optional.ofNullable(value) : value;
        }

        /** Returns the value in what the place holds, or null for none. */
        static @Nullable Object unwrap(@Nullable Object held) {
            return held instanceof Optional<?> optional ? optional.orElse(null) : held;
        }
    }
}
