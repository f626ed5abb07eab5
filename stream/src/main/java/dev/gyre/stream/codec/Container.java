package dev.gyre.stream.codec;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A kind of collection or map that a plain {@code ArrayList}, {@code LinkedHashSet} or {@code LinkedHashMap} cannot
 * replace, and the way to create an empty one. Adding the elements in iteration order then rebuilds it. That includes a
 * {@code PriorityQueue}: no element moves when a heap is added in that order, so ties are broken as before.
 *
 * @param number identifies the kind in snapshots
 * @param factory creates an empty instance from its {@linkplain #argumentOf argument}
 */
@SuppressWarnings({"JdkObsolete", "unchecked", "rawtypes"}) // programs choose the classes; enums are known at run time
record Container(int number, Class<?> type, Parameter parameter, Function<@Nullable Object, Object> factory) {
    /** The kind of argument that the factory takes. */
    enum Parameter {
        NONE,
        COMPARATOR,
        ENUM_CLASS
    }

    private static final Container LINKED_LIST = plain(0, LinkedList.class, LinkedList::new);
    private static final Container TREE_SET = sorted(1, TreeSet.class, TreeSet::new);
    private static final Container TREE_MAP = sorted(2, TreeMap.class, TreeMap::new);
    private static final Container ACCESS_ORDER =
            plain(3, LinkedHashMap.class, () -> new LinkedHashMap<>(16, 0.75f, true));
    private static final Container ENUM_SET = new Container(
            4, EnumSet.class, Parameter.ENUM_CLASS, type -> EnumSet.noneOf((Class) Objects.requireNonNull(type)));

    /** All kinds, in the order of their numbers. */
    private static final List<Container> ALL = List.of(
            LINKED_LIST,
            TREE_SET,
            TREE_MAP,
            ACCESS_ORDER,
            ENUM_SET,
            new Container(
                    5, EnumMap.class, Parameter.ENUM_CLASS, type -> new EnumMap((Class) Objects.requireNonNull(type))),
            plain(6, ArrayDeque.class, ArrayDeque::new),
            sorted(7, PriorityQueue.class, PriorityQueue::new),
            plain(8, Stack.class, Stack::new),
            plain(9, Vector.class, Vector::new),
            plain(10, Hashtable.class, Hashtable::new),
            plain(11, ConcurrentHashMap.class, ConcurrentHashMap::new),
            plain(12, ConcurrentHashMap.KeySetView.class, ConcurrentHashMap::newKeySet),
            sorted(13, ConcurrentSkipListSet.class, ConcurrentSkipListSet::new),
            sorted(14, ConcurrentSkipListMap.class, ConcurrentSkipListMap::new),
            plain(15, ConcurrentLinkedQueue.class, ConcurrentLinkedQueue::new),
            plain(16, ConcurrentLinkedDeque.class, ConcurrentLinkedDeque::new),
            plain(17, CopyOnWriteArrayList.class, CopyOnWriteArrayList::new),
            plain(18, CopyOnWriteArraySet.class, CopyOnWriteArraySet::new));

    /** The kind that the instances of a built-in class may have, or null. */
    private static final ClassValue<@Nullable Container> BY_CLASS = new ClassValue<>() {
        @Override
        protected @Nullable Container computeValue(Class<?> type) {
            for (var kind : ALL) {
                if (kind.type.isAssignableFrom(type)) {
                    return kind;
                }
            }
            return SortedSet.class.isAssignableFrom(type)
                    ? TREE_SET
                    : SortedMap.class.isAssignableFrom(type) ? TREE_MAP : null;
        }
    };

    private static Container plain(int number, Class<?> type, Supplier<Object> factory) {
        return new Container(number, type, Parameter.NONE, none -> factory.get());
    }

    private static Container sorted(int number, Class<?> type, Function<@Nullable Comparator<Object>, Object> factory) {
        return new Container(number, type, Parameter.COMPARATOR, order -> factory.apply((Comparator<Object>) order));
    }

    static Stream<Class<?>> classes() {
        return ALL.stream().map(Container::type);
    }

    /** Returns the kind of a collection or map of a built-in class, or null if a plain one can replace it. */
    @SuppressWarnings("ReferenceEquality") // kinds are constants
    static @Nullable Container of(Object value) {
        var kind = BY_CLASS.get(value.getClass());
        return kind == ACCESS_ORDER && !CollectionProbes.isAccessOrdered((LinkedHashMap<?, ?>) value) ? null : kind;
    }

    static Container read(BytesIn in) {
        return ALL.get(in.readVarint(0, ALL.size() - 1, "a kind of collection"));
    }

    /** Returns whether {@code value} is restored as a {@code TreeSet} or {@code TreeMap} without a comparator. */
    boolean isNaturalTree(Object value) {
        return (type == TreeSet.class || type == TreeMap.class) && argumentOf(value) == null;
    }

    /** Returns the comparator or the enum class of an instance, or null if it has neither. */
    @Nullable Object argumentOf(Object value) {
        return switch (value) {
            case SortedSet<?> set -> set.comparator();
            case SortedMap<?, ?> map -> map.comparator();
            case PriorityQueue<?> queue -> queue.comparator();
            case EnumSet<?> set -> enumClass(set, set);
            case EnumMap<?, ?> map -> enumClass(map, map.keySet());
            default -> null;
        };
    }

    private static Class<?> enumClass(Object container, Collection<? extends Enum<?>> constants) {
        return constants.isEmpty()
                ? CollectionProbes.enumClassOfEmpty(container)
                : constants.iterator().next().getDeclaringClass();
    }

    /** Returns an empty {@link Collection} or {@link Map} of this kind. */
    Object create(@Nullable Object argument) {
        return factory.apply(argument);
    }
}
