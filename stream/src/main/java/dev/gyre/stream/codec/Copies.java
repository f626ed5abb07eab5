package dev.gyre.stream.codec;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Copies of a value that a user gives once and many need: the keys of a fold, say. What never changes stands for itself, so that numbers and texts cost nothing. A collection is copied with what
 * it holds, and becomes what a snapshot would make of it; so it may be changed. For any thread, as long as nobody changes the value.
 */
public final class Copies {
    /** Collections that refuse to be changed: there is no name for them but this. */
    private static final List<String> CLOSED = List.of(
            "java.util.ImmutableCollections$", "java.util.Collections$Empty", "java.util.Collections$Singleton");

    /** How a record is taken apart and made; none of one that cannot be looked into. */
    private static final ClassValue<Optional<RegisteredRecord>> RECORDS = new ClassValue<>() {
        @Override
        protected Optional<RegisteredRecord> computeValue(Class<?> type) {
            try {
                return Optional.of(new RegisteredRecord(type.getSimpleName(), type, 0));
            } catch (IllegalArgumentException e) {
                return Optional.empty();
            }
        }
    };

    /** Whether objects of a class have nothing that changes, by the fields that they are declared to have. */
    private static final ClassValue<Boolean> ARE_FIXED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return isFixed(type, List.of());
        }
    };

    private Copies() {}

    /**
     * A value that changes with nothing that the given one has: a copy, or the value itself if it never changes; absent when it may change and cannot be copied.
     */
    public static Optional<Object> of(Object value) {
        var type = value.getClass();
        if (Unchanging.is(type) || value instanceof Enum<?>) {
            return Optional.of(value);
        }
        return switch (value) {
            case Optional<?> optional ->
                optional.isEmpty() ? Optional.of(optional) : of(optional.get()).map(Optional::of);
            case Collection<?> collection when BuiltInTypeCheck.has(type) -> collection(collection);
            case Map<?, ?> map when BuiltInTypeCheck.has(type) -> map(map);
            case Map.Entry<?, ?> entry when BuiltInTypeCheck.has(type) -> entry(entry);
            default -> type.isArray() ? array(value) : type.isRecord() ? tuple(value) : other(value);
        };
    }

    /** The same, but the value itself when it cannot be copied. */
    public static Object orSame(Object value) {
        // A function may fall back on null, whatever its types say.
        return value == null ? value : of(value).orElse(value);
    }

    /** Copies of all; absent when there is none of one. */
    private static Optional<List<@Nullable Object>> all(Collection<?> values) {
        var copies = new ArrayList<@Nullable Object>(values.size());
        for (var value : values) {
            var copy = value == null ? Optional.empty() : of(value);
            if (value != null && copy.isEmpty()) {
                return Optional.empty();
            }
            copies.add(copy.orElse(null));
        }
        return Optional.of(copies);
    }

    private static boolean isClosed(Object collection) {
        return CLOSED.stream().anyMatch(collection.getClass().getName()::startsWith);
    }

    @SuppressWarnings("ReferenceEquality") // a copy that is the same object says that it never changes
    private static boolean areSame(Collection<?> values, List<@Nullable Object> copies) {
        int i = 0;
        for (var value : values) {
            if (value != copies.get(i++)) {
                return false;
            }
        }
        return true;
    }

    private static Optional<Object> collection(Collection<?> values) {
        return all(values).map(copies -> {
            if (isClosed(values) && areSame(values, copies)) {
                return values;
            }
            return switch (values) {
                case SortedSet<?> sorted -> {
                    @SuppressWarnings("unchecked") // it has sorted the same
                    var copy = new TreeSet<>((SortedSet<Object>) sorted);
                    copy.clear();
                    copy.addAll(copies);
                    yield copy;
                }
                case Set<?> set -> new LinkedHashSet<>(copies);
                default -> copies;
            };
        });
    }

    private static Optional<Object> map(Map<?, ?> map) {
        var keys = all(map.keySet());
        var values = all(map.values());
        return keys.isEmpty() || values.isEmpty() ? Optional.empty() : Optional.of(map(map, keys.get(), values.get()));
    }

    private static Object map(Map<?, ?> map, List<@Nullable Object> keys, List<@Nullable Object> values) {
        if (isClosed(map) && areSame(map.keySet(), keys) && areSame(map.values(), values)) {
            return map;
        }
        var copy = emptyLike(map);
        for (int i = 0; i < keys.size(); i++) {
            copy.put(keys.get(i), values.get(i));
        }
        return copy;
    }

    @SuppressWarnings("unchecked") // it has sorted the same
    private static Map<@Nullable Object, @Nullable Object> emptyLike(Map<?, ?> map) {
        return map instanceof SortedMap<?, ?> sorted
                ? new TreeMap<@Nullable Object, @Nullable Object>((Comparator<@Nullable Object>) sorted.comparator())
                : new LinkedHashMap<@Nullable Object, @Nullable Object>();
    }

    private static Optional<Object> entry(Map.Entry<?, ?> entry) {
        return all(Arrays.asList(entry.getKey(), entry.getValue()))
                .map(copies -> new java.util.AbstractMap.SimpleEntry<>(copies.get(0), copies.get(1)));
    }

    private static Optional<Object> array(Object array) {
        int length = Array.getLength(array);
        if (length == 0) {
            return Optional.of(array);
        }
        var copy = Array.newInstance(array.getClass().getComponentType(), length);
        if (!(array instanceof Object[] objects)) {
            System.arraycopy(array, 0, copy, 0, length);
            return Optional.of(copy);
        }
        return all(Arrays.asList(objects)).map(copies -> {
            System.arraycopy(copies.toArray(), 0, copy, 0, length);
            return copy;
        });
    }

    private static Optional<Object> tuple(Object tuple) {
        return RECORDS.get(tuple.getClass()).flatMap(form -> {
            var values = new ArrayList<@Nullable Object>();
            for (int i = 0; i < form.names().size(); i++) {
                values.add(form.value(tuple, i));
            }
            return all(values).flatMap(copies -> areSame(values, copies) ? Optional.of(tuple) : made(form, copies));
        });
    }

    private static Optional<Object> made(RegisteredRecord form, List<@Nullable Object> values) {
        try {
            return Optional.of(form.create(values.toArray()));
        } catch (InvocationTargetException | IllegalArgumentException e) {
            return Optional.empty(); // it wants other classes than the copies have
        }
    }

    /** Of a class that nobody has told us of: it may say itself how it is copied. */
    private static Optional<Object> other(Object value) {
        if (ARE_FIXED.get(value.getClass())) {
            return Optional.of(value);
        }
        if (value instanceof Cloneable) {
            try {
                return Optional.ofNullable(value.getClass().getMethod("clone").invoke(value));
            } catch (ReflectiveOperationException e) {
                return Optional.empty(); // for others than its own class
            }
        }
        return Optional.empty();
    }

    private static boolean isFixed(Class<?> type, List<Class<?>> around) {
        if (Unchanging.is(type) || type.getPackageName().equals("java.time")) {
            return true;
        }
        if (type.isArray() || around.contains(type)) {
            return false;
        }
        var here = new ArrayList<>(around);
        here.add(type);
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            if (!Arrays.stream(each.getDeclaredFields()).allMatch(field -> isFixed(field, here))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isFixed(Field field, List<Class<?>> around) {
        var type = field.getType();
        return Modifier.isStatic(field.getModifiers())
                || (Modifier.isFinal(field.getModifiers())
                        && (Modifier.isFinal(type.getModifiers()) || type.isEnum())
                        && isFixed(type, around));
    }
}
