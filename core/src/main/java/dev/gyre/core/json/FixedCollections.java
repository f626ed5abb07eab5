package dev.gyre.core.json;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The JDK's read-only collections, which differ in how they treat null and calls that would change nothing: {@code Map.of().get(null)}
 * throws, whereas {@code Collections.emptyMap().get(null)} does not.
 *
 * <p>A snapshot names them all {@code List.of}, {@code Set.of} or {@code Map.of}, and tells them apart by a <em>variant</em>. That is
 * stored in the place of a hash table's size, which earlier releases ignore for these names, so they can still read the snapshot.
 * Without a variant, a list is like that of {@code Stream.toList}. The numbers are a stored format. They are below
 * {@link Container#INITIAL_CAPACITY}, the least that a reader supplies if nothing is stored.
 */
final class FixedCollections {
    /** A collection from {@code Collections.empty…} or {@code Collections.singleton…}. */
    private static final int SMALL = 1;

    /** A list from {@code Collections.nCopies}. */
    private static final int COPIES = 2;

    /** A list from {@code List.of}, which refuses to search for null. */
    private static final int STRICT = 3;

    private static final ClassValue<Integer> VARIANTS = new ClassValue<>() {
        @Override
        protected Integer computeValue(Class<?> type) {
            return switch (type.getName()) {
                case "java.util.Collections$EmptyList",
                        "java.util.Collections$EmptySet",
                        "java.util.Collections$EmptyMap",
                        "java.util.Collections$SingletonList",
                        "java.util.Collections$SingletonSet",
                        "java.util.Collections$SingletonMap",
                        "kotlin.collections.EmptySet",
                        "kotlin.collections.EmptyMap" -> SMALL;
                case "java.util.Collections$CopiesList" -> COPIES;
                case "java.util.ImmutableCollections$List12", "java.util.ImmutableCollections$ListN" -> STRICT;
                default -> 0;
            };
        }
    };

    private FixedCollections() {}

    /** Returns the variant of a container, or null if its name says it all. */
    @SuppressWarnings("ReferenceEquality") // Stream.toList has the class of List.of, but is not its own copy
    static @Nullable Integer variantOf(Object container) {
        int variant = VARIANTS.get(container.getClass());
        if (variant == STRICT && container instanceof List<?> list) {
            return !hasNull(list) && List.copyOf(list) == list ? STRICT : null;
        }
        return variant == 0 ? null : variant;
    }

    private static boolean hasNull(List<?> items) {
        for (var item : items) {
            if (item == null) {
                return true;
            }
        }
        return false;
    }

    static Object list(Container.Recipe recipe) {
        var items = recipe.items();
        return switch (recipe.capacity()) {
            case SMALL -> items.isEmpty() ? Collections.emptyList() : Collections.singletonList(items.getFirst());
            case COPIES -> Collections.nCopies(items.size(), items.isEmpty() ? null : items.getFirst());
            case STRICT -> List.copyOf(items);
            default -> items.stream().toList();
        };
    }

    /** Rebuilds a set. One with null is a singleton, although release 0.4.0 stores no variant for it. */
    static Object set(Container.Recipe recipe) {
        var items = recipe.items();
        if (items.size() == 1 && (recipe.capacity() == SMALL || items.getFirst() == null)) {
            return Collections.singleton(items.getFirst());
        }
        return items.isEmpty() && recipe.capacity() == SMALL ? Collections.emptySet() : Set.copyOf(items);
    }

    /** Rebuilds a map. One with null is a singleton, although release 0.4.0 stores no variant for it. */
    static Object map(Container.Recipe recipe) {
        var entries = recipe.items().toArray(new Map.Entry<?, ?>[0]);
        if (entries.length == 1 && (recipe.capacity() == SMALL || entries[0].getValue() == null)) {
            return Collections.singletonMap(entries[0].getKey(), entries[0].getValue());
        }
        return entries.length == 0 && recipe.capacity() == SMALL ? Collections.emptyMap() : Map.ofEntries(entries);
    }
}
