package dev.gyre.stream.codec;

import dev.gyre.core.Internal;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Internal. Decides whether values are deeply immutable: boxed primitives, strings, times, enums, and records of these.
 * A snapshot can capture immutable state by keeping references, whereas other state must be serialized before the next
 * record can modify it.
 *
 * @hidden
 */
@Internal
public final class Unchanging {
    static final Set<Class<?>> KNOWN = Set.of(
            Boolean.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            Character.class,
            String.class,
            BigInteger.class,
            BigDecimal.class,
            UUID.class,
            Instant.class,
            Duration.class,
            LocalDate.class);

    private static final Class<?> FIXED_SHORT_LIST = List.of(0).getClass();
    private static final Class<?> FIXED_LIST = List.of(0, 1, 2).getClass();

    private static final ClassValue<Boolean> CACHE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return isImmutable(type, List.of());
        }
    };

    private static final ClassValue<Boolean> BY_FIELDS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return hasImmutableFields(type, List.of());
        }
    };

    private Unchanging() {}

    /** Returns whether all instances of exactly this class are known to be deeply immutable. */
    public static boolean is(Class<?> type) {
        return CACHE.get(type);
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
    static boolean isFixed(List<?> list) {
        return list.getClass() == FIXED_SHORT_LIST || list.getClass() == FIXED_LIST;
    }

    /**
     * Returns whether a class is immutable. A record that occurs among its {@code enclosing} records is assumed not to
     * be.
     */
    private static boolean isImmutable(Class<?> type, List<Class<?>> enclosing) {
        return type.isPrimitive()
                || Enum.class.isAssignableFrom(type)
                || type == ZoneId.class
                || JdkValues.isImmutable(type)
                || KNOWN.contains(type)
                || CalendarTimes.has(type)
                || (type.isRecord() && !enclosing.contains(type) && hasImmutableComponents(type, enclosing));
    }

    /** Checks all components. Their classes must be final, or they could hold a mutable subclass. */
    private static boolean hasImmutableComponents(Class<?> type, List<Class<?>> enclosing) {
        var path = new ArrayList<>(enclosing);
        path.add(type);
        return Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .allMatch(component -> isClosed(component) && isImmutable(component, path));
    }

    /** Returns whether no program can define a subclass. */
    private static boolean isClosed(Class<?> type) {
        return Modifier.isFinal(type.getModifiers()) || type.isEnum() || type == ZoneId.class;
    }

    /** Returns whether a variable of this type can hold only immutable values. */
    static boolean isDeclared(Class<?> type) {
        return isClosed(type) && is(type);
    }

    /** Returns whether exactly this class, which may be of any kind, has only final fields of immutable classes. */
    static boolean byFields(Class<?> type) {
        return BY_FIELDS.get(type);
    }

    private static boolean hasImmutableFields(Class<?> type, List<Class<?>> enclosing) {
        if (is(type) || type.getPackageName().equals("java.time")) {
            return true;
        }
        if (type.isArray() || enclosing.contains(type)) {
            return false;
        }
        var path = new ArrayList<>(enclosing);
        path.add(type);
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            if (!Arrays.stream(each.getDeclaredFields()).allMatch(field -> isImmutable(field, path))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isImmutable(Field field, List<Class<?>> enclosing) {
        return Modifier.isStatic(field.getModifiers())
                || (Modifier.isFinal(field.getModifiers())
                        && isClosed(field.getType())
                        && hasImmutableFields(field.getType(), enclosing));
    }
}
