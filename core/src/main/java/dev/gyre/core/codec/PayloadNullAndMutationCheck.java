package dev.gyre.core.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ValueNode;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The components of a record, for questions about its values: whether one is missing that has to be there, and whether one has changed since it was sent.
 */
public final class PayloadNullAndMutationCheck {
    private static final ClassValue<PayloadNullAndMutationCheck> ALL = new ClassValue<>() {
        @Override
        protected PayloadNullAndMutationCheck computeValue(Class<?> type) {
            return new PayloadNullAndMutationCheck(type);
        }
    };

    private final List<Part> parts;
    private final Part[] required;
    /** Whether all that it refers to can never change, by the types alone. */
    private final boolean isFixed;

    /** @param isRequired it is an object, and not {@code @Nullable} */
    private record Part(String name, Method accessor, boolean isRequired, boolean isFixed) {
        @Nullable Object of(Object value) {
            try {
                return accessor.invoke(value);
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException(
                        "\"" + name + "\" of " + value.getClass().getName() + " cannot be had: " + e.getCause(), e);
            }
        }
    }

    private PayloadNullAndMutationCheck(Class<?> type) {
        List<Part> found = new ArrayList<>();
        for (var component : type.getRecordComponents()) {
            var accessor = component.getAccessor();
            if (accessor.trySetAccessible()) { // else its module is closed to us, and nothing can be asked
                var of = component.getType();
                boolean isRequired = !of.isPrimitive() && !isNullable(component);
                found.add(new Part(component.getName(), accessor, isRequired, isFixed(of)));
            }
        }
        parts = List.copyOf(found);
        required = found.stream().filter(Part::isRequired).toArray(Part[]::new);
        isFixed = parts.stream().allMatch(Part::isFixed);
    }

    private static boolean isFixed(Class<?> type) {
        return type.isPrimitive()
                || type.isEnum()
                || type == String.class
                || (Number.class.isAssignableFrom(type) && type.getName().startsWith("java.lang."));
    }

    private static boolean isNullable(RecordComponent component) {
        return Stream.<AnnotatedElement>of(component, component.getAnnotatedType(), component.getAccessor())
                .anyMatch(RequiredUnlessNullable::marksNullable);
    }

    // ---- what is missing

    /**
     * Refuses a payload without a value where one has to be: no receiver could read it.
     *
     * @throws IllegalArgumentException with the name of the component
     */
    public static void requireComplete(Object payload) {
        for (var part : ALL.get(payload.getClass()).required) {
            if (part.of(payload) == null) {
                throw new IllegalArgumentException("\"" + part.name + "\" of "
                        + payload.getClass().getName()
                        + " is null, and who reads it would refuse it: give it a value, or mark it @Nullable");
            }
        }
    }

    /** As {@link #requireComplete}, for all records in it, too. */
    public static void requireAllComplete(@Nullable Object value) {
        switch (value) {
            case Record record -> {
                requireComplete(record);
                var shape = ALL.get(record.getClass());
                if (!shape.isFixed) {
                    shape.parts.forEach(part -> requireAllComplete(part.isFixed ? null : part.of(record)));
                }
            }
            case Collection<?> all -> all.forEach(PayloadNullAndMutationCheck::requireAllComplete);
            case Map<?, ?> map -> map.values().forEach(PayloadNullAndMutationCheck::requireAllComplete);
            case Optional<?> optional -> optional.ifPresent(PayloadNullAndMutationCheck::requireAllComplete);
            case Object[] all -> Arrays.stream(all).forEach(PayloadNullAndMutationCheck::requireAllComplete);
            case null, default -> {}
        }
    }

    // ---- what has changed

    /** What a value is now, for a later {@link #changed}: the value itself when it can never change. */
    public static @Nullable Object frozen(@Nullable Object value) {
        if (value instanceof String || value instanceof Number || value instanceof ValueNode) {
            return value;
        }
        if (value instanceof Record record) {
            var shape = ALL.get(record.getClass());
            return shape.isFixed ? record : shape.frozenParts(record);
        }
        return switch (value) {
            case Collection<?> all -> frozenAll(all);
            case Map<?, ?> map -> List.of(frozenAll(map.keySet()), frozenAll(map.values()));
            case Optional<?> optional -> frozen(optional.orElse(null));
            case byte[] bytes -> ByteBuffer.wrap(bytes.clone());
            case JsonNode json when json.isContainerNode() -> json.deepCopy();
            case Object array
            when array.getClass().isArray() -> {
                List<@Nullable Object> copy = new ArrayList<>(Array.getLength(array));
                for (int i = 0; i < Array.getLength(array); i++) {
                    copy.add(frozen(Array.get(array, i)));
                }
                yield copy;
            }
            case null, default -> value;
        };
    }

    private List<@Nullable Object> frozenParts(Record record) {
        List<@Nullable Object> copy = new ArrayList<>(parts.size());
        for (var part : parts) {
            copy.add(part.isFixed ? null : frozen(part.of(record)));
        }
        return copy;
    }

    private static List<@Nullable Object> frozenAll(Collection<?> all) {
        List<@Nullable Object> copy = new ArrayList<>(all.size());
        for (var one : all) {
            copy.add(frozen(one));
        }
        return copy;
    }

    /**
     * The component of a payload that is not what it was.
     *
     * @param before what {@link #frozen} has returned then
     * @return nothing when all are
     */
    public static Optional<String> changed(Object payload, @Nullable Object before) {
        if (before instanceof Record) { // only one that cannot change is kept as it is
            return Optional.empty();
        }
        var now = frozen(payload);
        if (now == null || now.equals(before)) {
            return Optional.empty();
        }
        if (payload instanceof Record && now instanceof List<?> values && before instanceof List<?> old) {
            var parts = ALL.get(payload.getClass()).parts;
            for (int i = 0; i < parts.size(); i++) {
                if (!Objects.equals(values.get(i), old.get(i))) {
                    return Optional.of(parts.get(i).name);
                }
            }
        }
        return Optional.of("body");
    }
}
