package dev.gyre.core.audit;

import dev.gyre.core.SimulationProblem;
import dev.gyre.core.explain.ValueText;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the static fields that change during a run, among those that the application's code reads. Comparing values, and
 * not declarations, spares constants that merely have a mutable type. Not thread-safe.
 */
final class StaticFields {
    /** Bounds the cost of reading a large table. Its size is compared too. */
    private static final int CHARS_MAX = 4_000;

    private final Map<Field, String> initial = new LinkedHashMap<>();
    private final Set<Field> changed = new LinkedHashSet<>();

    /** Remembers the present value of an accessible field, unless it is watched already. */
    void watch(Field field) {
        initial.computeIfAbsent(field, StaticFields::read);
    }

    /** Takes note of the fields that have changed by now. One that serves as a lock may be as it was when the run ends. */
    void compare() {
        initial.forEach((field, before) -> {
            if (!changed.contains(field) && !read(field).equals(before)) {
                changed.add(field);
            }
        });
    }

    void sumUp(Observations observations) {
        compare();
        for (var field : changed) {
            var name = field.getDeclaringClass().getName() + "." + field.getName();
            observations.add(
                    SimulationProblem.STATIC_STATE_SHARED.problem("the static field " + name + " changed during a run."
                            + " All simulated nodes share it, whereas each process would have its own. Keep state in"
                            + " a field of the service"),
                    name,
                    true);
        }
    }

    private static String read(Field field) {
        try {
            var value = field.get(null);
            if (!(value instanceof Enum<?> constant)) {
                return textOf(value);
            }
            var text = new StringBuilder(constant.name());
            for (var part : constant.getDeclaringClass().getDeclaredFields()) {
                if (!Modifier.isStatic(part.getModifiers()) && part.trySetAccessible()) {
                    text.append(' ').append(textOf(part.get(constant)));
                }
            }
            return text.toString();
        } catch (IllegalAccessException | LinkageError unreadable) {
            return ""; // its class cannot be initialized, so no node has used it
        }
    }

    private static String textOf(@Nullable Object value) {
        int size = value instanceof Map<?, ?> map ? map.size() : value instanceof Collection<?> all ? all.size() : 0;
        return size + " " + ValueText.of(value, CHARS_MAX);
    }
}
