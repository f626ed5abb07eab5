package dev.gyre.formats.mapping;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.gyre.core.types.Presence;
import dev.gyre.core.types.RecordShape;
import dev.gyre.formats.names.FieldNames;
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

    /**
     * An enum.
     *
     * @param constants for each constant, its name followed by those that annotations give it
     * @param fallback the constant that stands for unknown symbols
     */
    record Choice(Class<?> type, List<List<String>> constants, Optional<Enum<?>> fallback) implements DataType {
        public List<String> names() {
            return constants.stream().map(List::getFirst).toList();
        }
    }

    /** A {@link List}. */
    record ListOf(Slot element) implements DataType {}

    /** A {@link java.util.Map} whose keys are strings. */
    record MapOf(Slot value) implements DataType {}

    /** A record. */
    record Struct(RecordShape shape, List<Field> fields) implements DataType {
        /** Returns the name that {@link JsonTypeName} gives this record, or else its simple name. */
        public String name() {
            return declaredName(shape.type());
        }

        /**
         * Returns whether a type of a schema has this record's name. As in Avro's schema resolution, the namespace is ignored, unless the
         * record declares one. The simple name counts beside another declared name, because derived schemas have it.
         */
        public boolean isNamed(String fullName) {
            return hasName(shape.type(), fullName);
        }
    }

    private static String declaredName(Class<?> type) {
        var declared = type.getAnnotation(JsonTypeName.class);
        return declared == null || declared.value().isEmpty() ? type.getSimpleName() : declared.value();
    }

    private static boolean hasName(Class<?> type, String fullName) {
        var name = declaredName(type);
        var unqualified = Mapping.unqualified(fullName);
        var simple = type.getSimpleName();
        return name.equals(fullName)
                || name.equals(unqualified)
                || (simple.equals(unqualified) && !name.endsWith("." + simple));
    }

    /** One of several records, which is chosen by the name of a schema's type. It describes a sealed interface. */
    record Variants(Class<?> type, List<Struct> members) implements DataType {
        /** Returns the type that is like {@code only}, but fits no type with another name. */
        public static Variants of(Struct only) {
            return new Variants(only.shape().type(), List.of(only));
        }

        public String name() {
            return type.getSimpleName();
        }

        /** Returns whether a type of a schema has the name of the interface, by the rules of {@link Struct#isNamed}. */
        public boolean isNamed(String fullName) {
            return type.isInterface() && hasName(type, fullName);
        }

        /** Returns the record that has the name of a type, or else one of its aliases. */
        Optional<Struct> memberFor(Layout layout) {
            for (var typeName : layout.typeNames()) {
                var named = members.stream()
                        .filter(member -> member.isNamed(typeName))
                        .toList();
                if (named.size() > 1) {
                    throw new SchemaMismatch("several records of " + name() + " match the type " + typeName
                            + "; give each a full name with @JsonTypeName");
                } else if (named.size() == 1) {
                    return Optional.of(named.getFirst());
                }
            }
            return Optional.empty();
        }
    }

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
