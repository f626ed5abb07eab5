package dev.gyre.core.types;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether values are deeply immutable: boxed primitives, strings, times, enums, and records of these. Such a
 * value may be shared where another would have to be copied: by two simulated nodes, by two replicas in one process, or
 * by a job's state and its snapshot.
 */
public final class Immutability {
    /** The JDK's immutable classes outside {@code java.time}. They are named, so that a node need not load them. */
    private static final Set<String> SCALARS = Set.of(
            "java.lang.Boolean",
            "java.lang.Byte",
            "java.lang.Short",
            "java.lang.Integer",
            "java.lang.Long",
            "java.lang.Float",
            "java.lang.Double",
            "java.lang.Character",
            "java.lang.String",
            "java.math.BigInteger",
            "java.math.BigDecimal",
            "java.net.URI",
            "java.util.Currency",
            "java.util.Locale",
            "java.util.OptionalInt",
            "java.util.OptionalLong",
            "java.util.OptionalDouble",
            "java.util.UUID");

    private static final Class<?> FIXED_SHORT_LIST = List.of(0).getClass();
    private static final Class<?> FIXED_LIST = List.of(0, 1, 2).getClass();

    private static final ClassCache<Boolean> BY_COMPONENTS = new ClassCache<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return hasImmutableComponents(type, List.of());
        }
    };

    private static final ClassCache<Boolean> BY_FIELDS = new ClassCache<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return hasImmutableFields(type, List.of());
        }
    };

    private Immutability() {}

    /** Returns whether a class is primitive, an enum, or an immutable class of the JDK that contains no other values. */
    public static boolean isScalar(Class<?> type) {
        return type.isPrimitive()
                || Enum.class.isAssignableFrom(type)
                || SCALARS.contains(type.getName())
                || isOfTime(type);
    }

    /** Clocks are left out, because a program can write its own. */
    private static boolean isOfTime(Class<?> type) {
        return !type.isArray()
                && !type.isInterface()
                && type.getPackageName().equals("java.time")
                && !type.getName().matches(".*(Clock|Exception).*");
    }

    /** Returns whether all instances of exactly this class are known to be deeply immutable. */
    public static boolean is(Class<?> type) {
        return BY_COMPONENTS.get(type);
    }

    /** Returns whether a variable of this type can hold only immutable values. */
    public static boolean isDeclared(Class<?> type) {
        return isDeclared(type, List.of());
    }

    /**
     * Returns whether {@code value} is known to be deeply immutable. That holds for null, for an instance of an
     * {@linkplain #is immutable class}, and for a {@link List#of} list of such values.
     */
    public static boolean isValue(@Nullable Object value) {
        if (value == null || is(value.getClass())) {
            return true;
        }
        if (!(value instanceof List<?> list) || !isFixed(list)) {
            return false;
        }
        for (var element : list) {
            if (!isValue(element)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the list itself is immutable, regardless of its elements. */
    public static boolean isFixed(List<?> list) {
        return list.getClass() == FIXED_SHORT_LIST || list.getClass() == FIXED_LIST;
    }

    /** Returns whether exactly this class, which may be of any kind, has only final fields of immutable classes. */
    public static boolean byFields(Class<?> type) {
        return BY_FIELDS.get(type);
    }

    /** A record that occurs among its {@code enclosing} records is not counted, because its depth has no limit. */
    private static boolean hasImmutableComponents(Class<?> type, List<Class<?>> enclosing) {
        if (!type.isRecord()) {
            return isScalar(type);
        }
        var path = with(enclosing, type);
        return !enclosing.contains(type)
                && Arrays.stream(type.getRecordComponents()).allMatch(part -> isDeclared(part.getType(), path));
    }

    private static boolean isDeclared(Class<?> type, List<Class<?>> enclosing) {
        return (type.isInterface() && type.isSealed())
                ? Arrays.stream(type.getPermittedSubclasses()).allMatch(each -> isDeclared(each, enclosing))
                : (isClosed(type) && hasImmutableComponents(type, enclosing));
    }

    /** Returns whether no program can define a subclass, which could be mutable. */
    private static boolean isClosed(Class<?> type) {
        return Modifier.isFinal(type.getModifiers()) || type.isEnum() || isOfTime(type);
    }

    private static boolean hasImmutableFields(Class<?> type, List<Class<?>> enclosing) {
        if (is(type) || (!type.isArray() && type.getPackageName().equals("java.time"))) {
            return true;
        }
        if (type.isArray() || enclosing.contains(type)) {
            return false;
        }
        var path = with(enclosing, type);
        return ClassModel.instanceFields(type)
                .allMatch(field -> Modifier.isFinal(field.getModifiers())
                        && isClosed(field.getType())
                        && hasImmutableFields(field.getType(), path));
    }

    private static List<Class<?>> with(List<Class<?>> enclosing, Class<?> type) {
        var path = new ArrayList<>(enclosing);
        path.add(type);
        return path;
    }
}
