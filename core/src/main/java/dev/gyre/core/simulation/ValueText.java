package dev.gyre.core.simulation;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Short descriptions of the values that break an invariant. */
final class ValueText {
    /** About two lines of a console. */
    private static final int CHARS_MAX = 240;

    private ValueText() {}

    static String of(@Nullable Object value) {
        var bracketed = Arrays.deepToString(new @Nullable Object[] {value});
        return Wording.abridged(bracketed.substring(1, bracketed.length() - 1), CHARS_MAX);
    }

    /** Lists the simple fields of a service and the sizes of its collections. */
    static String ofService(Object service) {
        var fields = new StringJoiner(", ");
        for (Class<?> type = service.getClass(); type != null; type = type.getSuperclass()) {
            for (var field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !field.isSynthetic() && field.trySetAccessible()) {
                    summary(field, service).ifPresent(text -> fields.add(field.getName() + "=" + text));
                }
            }
        }
        return "{" + of(fields) + "}";
    }

    private static Optional<String> summary(Field field, Object service) {
        try {
            return switch (field.get(service)) {
                case null -> Optional.of("null");
                case Collection<?> all -> Optional.of(Wording.count(all.size(), "element"));
                case Map<?, ?> map -> Optional.of(Wording.count(map.size(), "key"));
                case Object value ->
                    Optional.of(value).filter(ValueText::isSimple).map(ValueText::of);
            };
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " was made accessible but cannot be read", e);
        }
    }

    private static boolean isSimple(Object value) {
        return value instanceof Number || value instanceof Boolean || value instanceof String || value instanceof Enum;
    }
}
