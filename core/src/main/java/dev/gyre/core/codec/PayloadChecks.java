package dev.gyre.core.codec;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reflective checks that no required component of a payload record is null. An instance caches the accessors of one
 * record class.
 */
public final class PayloadChecks {
    private static final ClassValue<PayloadChecks> ALL = new ClassValue<>() {
        @Override
        protected PayloadChecks computeValue(Class<?> type) {
            return new PayloadChecks(type);
        }
    };

    private final List<Part> parts;
    private final Part[] required;
    /** Whether the types of the components guarantee that the record is immutable. */
    private final boolean isImmutable;

    /** A record component. It is required unless it is primitive, {@code @Nullable}, or checked by Kotlin. */
    private record Part(String name, Method accessor, boolean isRequired, boolean isImmutable) {
        @Nullable Object of(Object value) {
            try {
                return accessor.invoke(value);
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException(
                        "\"" + name + "\" of " + value.getClass().getName() + " cannot be read: " + e.getCause(), e);
            }
        }
    }

    private PayloadChecks(Class<?> type) {
        List<Part> found = new ArrayList<>();
        for (var component : type.getRecordComponents()) {
            var accessor = component.getAccessor();
            if (accessor.trySetAccessible()) { // components in a closed module cannot be checked
                var of = component.getType();
                boolean isRequired = !of.isPrimitive() && !isNullable(component) && !KotlinClasses.includes(type);
                found.add(new Part(component.getName(), accessor, isRequired, isImmutable(of)));
            }
        }
        parts = List.copyOf(found);
        required = found.stream().filter(Part::isRequired).toArray(Part[]::new);
        isImmutable = parts.stream().allMatch(Part::isImmutable);
    }

    private static boolean isImmutable(Class<?> type) {
        return type.isPrimitive()
                || type.isEnum()
                || type == String.class
                || (Number.class.isAssignableFrom(type) && type.getName().startsWith("java.lang."));
    }

    private static boolean isNullable(RecordComponent component) {
        return Stream.<AnnotatedElement>of(component, component.getAnnotatedType(), component.getAccessor())
                .anyMatch(RequiredUnlessNullable::marksNullable);
    }

    /**
     * Checks that no required component of a record is null, since the receiver could not read it.
     *
     * @throws IllegalArgumentException if one is null; the message names it
     */
    public static void requireComplete(Object payload) {
        for (var part : ALL.get(payload.getClass()).required) {
            if (part.of(payload) == null) {
                throw new IllegalArgumentException("\"" + part.name + "\" of "
                        + payload.getClass().getName()
                        + " is null, so it could not be read back: give it a value, or mark it @Nullable");
            }
        }
    }

    /** Applies {@link #requireComplete} to every record that is reachable from {@code value}. */
    public static void requireAllComplete(@Nullable Object value) {
        switch (value) {
            case Record record -> {
                requireComplete(record);
                var shape = ALL.get(record.getClass());
                if (!shape.isImmutable) {
                    shape.parts.forEach(part -> requireAllComplete(part.isImmutable ? null : part.of(record)));
                }
            }
            case Collection<?> all -> all.forEach(PayloadChecks::requireAllComplete);
            case Map<?, ?> map -> map.values().forEach(PayloadChecks::requireAllComplete);
            case Optional<?> optional -> optional.ifPresent(PayloadChecks::requireAllComplete);
            case Object[] all -> Arrays.stream(all).forEach(PayloadChecks::requireAllComplete);
            case null, default -> {}
        }
    }
}
