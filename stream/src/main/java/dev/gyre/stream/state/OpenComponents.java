package dev.gyre.stream.state;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The components of a record whose declared class does not determine all that they hold: collections, optionals, type
 * variables, interfaces and other records. A record of primitives and strings has none.
 */
final class OpenComponents {
    private static final ClassValue<Method[]> ACCESSORS = new ClassValue<>() {
        @Override
        protected Method[] computeValue(Class<?> type) {
            return Arrays.stream(type.getRecordComponents())
                    .filter(component -> isOpen(component.getType()))
                    .map(RecordComponent::getAccessor)
                    .filter(Method::trySetAccessible) // the codec rejects an inaccessible record, and says why
                    .toArray(Method[]::new);
        }
    };

    private OpenComponents() {}

    private static boolean isOpen(Class<?> declared) {
        return declared.isRecord()
                || declared == Optional.class
                || !(declared.isPrimitive() || declared.isEnum() || Modifier.isFinal(declared.getModifiers()));
    }

    /** Returns the accessors of a record class's open components. The array must not be changed. */
    static Method[] of(Class<?> record) {
        return ACCESSORS.get(record);
    }

    /**
     * Returns the value of a component.
     *
     * @throws IllegalArgumentException if the accessor throws
     */
    static @Nullable Object read(Method accessor, Object record) {
        try {
            return accessor.invoke(record);
        } catch (IllegalAccessException | InvocationTargetException e) {
            var cause = e.getCause() == null ? e : e.getCause();
            throw new IllegalArgumentException(
                    "the accessor " + accessor.getName() + "() of "
                            + record.getClass().getName() + " threw " + cause,
                    cause);
        }
    }
}
