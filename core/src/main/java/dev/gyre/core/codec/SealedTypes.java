package dev.gyre.core.codec;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.util.ClassUtil;
import dev.gyre.core.types.ClassCache;
import dev.gyre.core.types.ClassModel;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The closed hierarchies whose values name their class in the field {@code type}: sealed interfaces, and the
 * sealed interfaces and sealed classes of Kotlin. An enum constant has no fields, so it is an array of the two names.
 */
public final class SealedTypes {
    private static final ClassCache<Boolean> IS_OF_KOTLIN = new ClassCache<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return type.isSealed()
                    && !type.isEnum()
                    && KotlinClasses.includes(type)
                    && !leavesOf(type).allMatch(Class::isRecord)
                    && ClassUtil.findRawSuperTypes(type, Object.class, true).stream()
                            .noneMatch(SealedTypes::hasOwnMapping)
                    && KotlinClasses.module().isPresent();
        }
    };

    private static final ClassCache<Map<String, Class<?>>> BY_NAME = new ClassCache<>() {
        @Override
        protected Map<String, Class<?>> computeValue(Class<?> type) {
            Map<String, Class<?>> byName = new LinkedHashMap<>();
            if (isOfKotlin(type) || leavesOf(type).anyMatch(Class::isEnum)) {
                leavesOf(type).distinct().forEach(leaf -> add(leaf, byName));
            } else {
                PayloadTypes.ofParts(type).byName().forEach((name, one) -> byName.put(name, one.payloadClass()));
            }
            return Collections.unmodifiableMap(byName);
        }
    };

    private SealedTypes() {}

    /** Returns whether a type is the root of such a hierarchy. */
    public static boolean includes(Class<?> type) {
        return (type.isInterface() && type.isSealed()) || isOfKotlin(type);
    }

    /** Returns whether a type is the root of a hierarchy with Kotlin classes that are not records. */
    public static boolean isOfKotlin(Class<?> type) {
        return IS_OF_KOTLIN.get(type);
    }

    /**
     * Returns the classes of a hierarchy by their names in JSON.
     *
     * @throws IllegalArgumentException if one is not supported, or two have the same name
     */
    public static Map<String, Class<?>> byName(Class<?> root) {
        return BY_NAME.get(root);
    }

    static Stream<Class<?>> leavesOf(Class<?> type) {
        return type.isSealed() && !type.isEnum()
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(SealedTypes::leavesOf)
                : Stream.of(type);
    }

    private static boolean hasOwnMapping(Class<?> type) {
        return type.isAnnotationPresent(JsonTypeInfo.class) || type.isAnnotationPresent(JsonDeserialize.class);
    }

    private static void add(Class<?> leaf, Map<String, Class<?>> byName) {
        if (!Modifier.isFinal(leaf.getModifiers()) && !leaf.isEnum()) {
            throw new IllegalArgumentException(leaf.getName() + " is part of a sealed hierarchy, but may have"
                    + " subclasses that cannot be read back: make it final or sealed");
        }
        if (ClassModel.instanceFields(leaf).anyMatch(field -> field.getName().equals(PayloadType.FIELD))) {
            throw new IllegalArgumentException("\"type\" of " + leaf.getName() + " has a reserved name: its"
                    + " JSON already has a field \"type\", which names the class. Rename the property");
        }
        var name = PayloadTypes.nameOf(leaf);
        var other = byName.putIfAbsent(name, leaf);
        if (other != null) {
            throw PayloadTypes.sameName(leaf, other, name);
        }
    }
}
