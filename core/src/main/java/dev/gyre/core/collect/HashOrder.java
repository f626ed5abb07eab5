package dev.gyre.core.collect;

import dev.gyre.core.types.ClassCache;
import dev.gyre.core.types.ClassModel;
import dev.gyre.core.types.Footprint;
import dev.gyre.core.types.Immutability;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Currency;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The order of the keys of a {@link FreezableMap}: by a hash that is the same in every process, and then by value. It does
 * not depend on the history of the map, and colliding keys cost only further comparisons.
 */
final class HashOrder {
    private static final Field[] SCALAR = {};

    /** The components of a record, none for a scalar, or empty for a class that cannot be a key. */
    private static final ClassCache<Optional<Field[]>> PARTS = new ClassCache<>() {
        @Override
        protected Optional<Field[]> computeValue(Class<?> type) {
            if (Immutability.isScalar(type)) {
                return Optional.of(SCALAR);
            }
            // The compiler makes the implicit methods of a record final.
            boolean equalsByComponents = type.isRecord()
                    && Arrays.stream(type.getDeclaredMethods())
                            .noneMatch(method ->
                                    method.getName().equals("equals") && !Modifier.isFinal(method.getModifiers()));
            var fields = ClassModel.instanceFields(type)
                    .sorted(Comparator.comparing(Field::getName))
                    .toArray(Field[]::new);
            return equalsByComponents && Arrays.stream(fields).allMatch(Footprint::open)
                    ? Optional.of(fields)
                    : Optional.empty();
        }
    };

    private HashOrder() {}

    /** @throws ClassCastException if the key has no hash that is the same in every process */
    static int hash(@Nullable Object key) {
        if (key == null || key instanceof String || key instanceof Long || key instanceof Integer) {
            return Objects.hashCode(key);
        }
        var parts = partsOf(key);
        if (key instanceof Record) {
            int hash = 0;
            for (var part : parts) {
                hash = hash * 0x9e3779b9 + hash(valueOf(part, key));
            }
            return hash;
        }
        if (key instanceof Enum<?> constant) {
            return constant.name().hashCode();
        }
        return key instanceof Currency ? key.toString().hashCode() : key.hashCode();
    }

    /** Orders two keys that have the same hash. */
    @SuppressWarnings("unchecked") // both have the same class
    static int compare(@Nullable Object one, @Nullable Object other) {
        if (Objects.equals(one, other)) {
            return 0;
        }
        if (one == null || other == null) {
            return one == null ? -1 : 1;
        }
        if (one.getClass() != other.getClass()) {
            return one.getClass().getName().compareTo(other.getClass().getName());
        }
        int order = 0;
        if (one instanceof Record) {
            for (var part : partsOf(one)) {
                order = order != 0 ? order : compare(valueOf(part, one), valueOf(part, other));
            }
        } else if (one instanceof Comparable) {
            order = ((Comparable<Object>) one).compareTo(other);
        }
        return order != 0 ? order : one.toString().compareTo(other.toString());
    }

    private static Field[] partsOf(Object key) {
        return PARTS.get(key.getClass())
                .orElseThrow(() -> new ClassCastException("a " + key.getClass().getName()
                        + " cannot be a key of a FreezableMap, because its hash may differ between processes. Use"
                        + " strings, numbers, enums, UUIDs, times or records of these, or a FreezableSortedMap"));
    }

    private static @Nullable Object valueOf(Field part, Object key) {
        try {
            return part.get(key);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(part + " was made accessible", e);
        }
    }
}
