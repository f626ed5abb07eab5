package dev.gyre.stream.exchange;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reflective access to the components of one record class that is used as a key. Thread-safe. */
final class RecordComponents {
    private static final ClassValue<RecordComponents> BY_CLASS = new ClassValue<>() {
        @Override
        protected RecordComponents computeValue(Class<?> type) {
            return new RecordComponents(type);
        }
    };

    private final Class<?> type;
    private final Method[] accessors;
    private final KeyEquality equality;

    private RecordComponents(Class<?> type) {
        this.type = type;
        this.accessors = Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getAccessor)
                .toArray(Method[]::new);
        Arrays.stream(accessors).forEach(Method::trySetAccessible); // read() reports what stays inaccessible
        this.equality = new KeyEquality(type);
    }

    static RecordComponents of(Class<?> type) {
        return BY_CLASS.get(type);
    }

    KeyEquality equality() {
        return equality;
    }

    /** Returns the components of a record, in declaration order. */
    List<@Nullable Object> read(Record key) {
        try {
            var parts = new ArrayList<@Nullable Object>(accessors.length);
            for (var accessor : accessors) {
                parts.add(accessor.invoke(key));
            }
            return parts;
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new IllegalArgumentException(
                    "the components of the key " + type.getName()
                            + " cannot be read; open its package to dev.gyre.stream in module-info.java",
                    e);
        }
    }

    /** Returns a record with the given components, or nothing if its constructor rejects them or is inaccessible. */
    Optional<Record> create(List<@Nullable Object> parts) {
        try {
            var constructor = type.getDeclaredConstructor(
                    Arrays.stream(accessors).map(Method::getReturnType).toArray(Class<?>[]::new));
            return constructor.trySetAccessible()
                    ? Optional.of((Record) constructor.newInstance(parts.toArray()))
                    : Optional.empty();
        } catch (ReflectiveOperationException | IllegalArgumentException rejected) {
            return Optional.empty();
        }
    }
}
