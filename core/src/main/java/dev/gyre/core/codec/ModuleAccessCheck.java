package dev.gyre.core.codec;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Whether Jackson can reach the records of a module. On the class path it always can. On the module path a package that is closed would otherwise
 * be noticed at the first message that carries one of its records, in the middle of a node's work.
 */
final class ModuleAccessCheck {
    private final Set<Class<?>> seen = new HashSet<>();

    private ModuleAccessCheck() {}

    /**
     * Checks a record, and the records that are its components.
     *
     * @throws IllegalArgumentException when Jackson cannot reach one of them; tells what to add to which {@code module-info}
     */
    static void check(Class<?> type) {
        if (type.getModule().isNamed()) {
            new ModuleAccessCheck().visit(type);
        }
    }

    private void visit(Class<?> type) {
        if (!type.getModule().isNamed() || !seen.add(type)) {
            return;
        }
        if (type.isSealed()) {
            Arrays.stream(type.getPermittedSubclasses()).forEach(this::visit);
        }
        if (type.isRecord()) {
            if (!isReachable(type)) {
                throw new IllegalArgumentException(closed(type));
            }
            Arrays.stream(type.getRecordComponents())
                    .map(RecordComponent::getGenericType)
                    .flatMap(ModuleAccessCheck::classes)
                    .forEach(this::visit);
        }
    }

    private static boolean isReachable(Class<?> type) {
        var jackson = ObjectMapper.class.getModule();
        var module = type.getModule();
        return module.isOpen(type.getPackageName(), jackson)
                || (Modifier.isPublic(type.getModifiers()) && module.isExported(type.getPackageName(), jackson));
    }

    private static String closed(Class<?> type) {
        return type.getName() + " cannot be written or read as JSON, because its package is closed: add \"opens "
                + type.getPackageName() + ";\" to the module-info.java of "
                + type.getModule().getName();
    }

    /** The classes that a type names: of {@code List<Item>} both. */
    private static Stream<Class<?>> classes(Type type) {
        return switch (type) {
            case Class<?> one when one.isArray() -> classes(one.getComponentType());
            case Class<?> one -> Stream.of(one);
            case ParameterizedType generic ->
                Stream.concat(
                        classes(generic.getRawType()),
                        Arrays.stream(generic.getActualTypeArguments()).flatMap(ModuleAccessCheck::classes));
            default -> Stream.empty();
        };
    }
}
