package dev.gyre.stream.exchange;

import dev.gyre.core.types.ClassCache;
import dev.gyre.stream.types.RecordShapes;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The check that the {@code equals} of one record class, or of a class that is used like one, agrees with its components. Keys are routed by their components,
 * so equal keys with different components would each get a state of their own.
 *
 * <p>A record may declare an {@code equals} that does agree, so it is not rejected for that alone, but on evidence:
 *
 * <ul>
 *   <li>One of the first keys differs from a copy that is built from its components, as a snapshot would build it.
 *   <li>One of the first keys equals a variant with another component, such as the same text in upper case.
 *   <li>Two recent keys of this process are equal and have different hashes.
 * </ul>
 *
 * <p>After the first keys, a record with the implicit {@code equals} costs one comparison per key. The fields are racy by
 * design: they hold immutable objects, and at worst a key is examined twice or not at all.
 */
final class KeyEquality {
    /** The number of keys that are copied and varied. A few suffice for most components to have occurred with a value. */
    private static final int PROBED_KEYS = 16;

    /** The number of recent keys that are kept for a class with its own {@code equals}; a power of two. */
    private static final int RECENT_KEYS = 4096;

    private static final ClassCache<KeyEquality> BY_CLASS = new ClassCache<>() {
        @Override
        protected KeyEquality computeValue(Class<?> type) {
            return new KeyEquality(type);
        }
    };

    private final Class<?> type;
    /** By hash code, the latest key. It is empty if the class has the implicit {@code equals}. */
    private final @Nullable Hashed[] recent;

    private int probed;
    private @Nullable String defect;

    private record Hashed(Object key, long hash) {}

    private KeyEquality(Class<?> type) {
        this.type = type;
        this.recent = new Hashed[!type.isRecord() || declaresEquals(type) ? RECENT_KEYS : 0];
    }

    static KeyEquality of(Class<?> type) {
        return BY_CLASS.get(type);
    }

    /** Returns whether the source of a record declares {@code equals}. The compiler makes the implicit one final. */
    private static boolean declaresEquals(Class<?> type) {
        return Arrays.stream(type.getDeclaredMethods())
                .anyMatch(method -> method.getName().equals("equals")
                        && Arrays.equals(method.getParameterTypes(), new Class<?>[] {Object.class})
                        && !Modifier.isFinal(method.getModifiers()));
    }

    /**
     * Checks a key, whose components have the given hash.
     *
     * @throws IllegalArgumentException if this or an earlier key shows that the class is unfit for keys
     */
    void check(Object key, long hash) {
        if (probed < PROBED_KEYS) {
            probed++;
            probe(key);
        }
        if (recent.length > 0) {
            compareWithRecent(key, hash);
        }
        if (defect != null) {
            throw new IllegalArgumentException(type.getName() + " cannot be used as a key, because " + defect
                    + "; keys are compared by their components, so remove the record's own equals and accessors, and"
                    + " normalise the components in its constructor or in the key function");
        }
    }

    private void probe(Object key) {

        var parts = partsOf(key);
        if (create(parts).filter(copy -> !copy.equals(key)).isPresent()) {
            defect = key + " does not equal a copy that is built from its components";
            return;
        }
        for (int i = 0; i < parts.size(); i++) {
            for (var variant : variants(parts.get(i))) {
                var varied = new ArrayList<@Nullable Object>(parts);
                varied.set(i, variant);
                create(varied)
                        .filter(other -> key.equals(other) && !partsOf(other).equals(parts))
                        .ifPresent(other -> foundEqual(key, other));
            }
        }
    }

    private List<@Nullable Object> partsOf(Object key) {
        return Arrays.asList(RecordShapes.ofKey(type).values(key));
    }

    /** Returns a record with the given components, or nothing if its constructor rejects them. */
    private Optional<Object> create(List<@Nullable Object> parts) {
        try {
            return Optional.of(RecordShapes.ofKey(type).create(parts.toArray()));
        } catch (InvocationTargetException | IllegalArgumentException rejected) {
            return Optional.empty();
        }
    }

    /** Returns values that differ from a component in ways that a hand-written {@code equals} tends to ignore. */
    private static List<?> variants(@Nullable Object part) {
        return switch (part) {
            case String text -> List.of(text.toUpperCase(Locale.ROOT), text.toLowerCase(Locale.ROOT), text + " ");
            case Long number -> List.of(number + 1);
            case Integer number -> List.of(number + 1);
            case Double number -> List.of(Math.nextUp(number));
            case Boolean flag -> List.of(!flag);
            case BigDecimal number -> List.of(number.setScale(number.scale() + 1));
            case UUID id -> List.of(new UUID(id.getMostSignificantBits(), ~id.getLeastSignificantBits()));
            case Instant instant -> List.of(Instant.ofEpochSecond(instant.getEpochSecond(), instant.getNano() ^ 1));
            case LocalDate date -> List.of(date.withDayOfMonth(date.getDayOfMonth() == 1 ? 2 : 1));
            case Enum<?> constant -> List.of(constant.getDeclaringClass().getEnumConstants());
            case Optional<?> optional -> List.of(Optional.empty());
            case List<?> list -> List.of(list.reversed());
            case null, default -> List.of();
        };
    }

    private void compareWithRecent(Object key, long hash) {
        int slot = key.hashCode() & (RECENT_KEYS - 1);
        var other = recent[slot];
        if (other == null || other.hash != hash) {
            if (other != null && key.equals(other.key)) {
                foundEqual(other.key, key);
            }
            recent[slot] = new Hashed(key, hash);
        }
    }

    private void foundEqual(Object one, Object other) {
        defect = one + " equals " + other + " although their components differ";
    }
}
