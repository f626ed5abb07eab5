package dev.gyre.formats;

import java.lang.reflect.RecordComponent;
import java.util.Optional;
import java.util.stream.Stream;

/** Whether a component of a record may lack a value, and how it then shows this. */
enum Presence {
    REQUIRED,

    /** The component is an {@link Optional}. */
    OPTIONAL,

    /** The component has an annotation named {@code Nullable}, of any library. */
    NULLABLE;

    static Presence of(RecordComponent component) {
        if (component.getType() == Optional.class) {
            return OPTIONAL;
        }
        boolean isNullable = Stream.of(component.getAnnotatedType(), component.getAccessor())
                .flatMap(annotated -> Stream.of(annotated.getAnnotations()))
                .anyMatch(annotation ->
                        annotation.annotationType().getSimpleName().equals("Nullable"));
        return isNullable && !component.getType().isPrimitive() ? NULLABLE : REQUIRED;
    }
}
