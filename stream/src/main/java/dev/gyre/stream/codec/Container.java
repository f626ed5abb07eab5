package dev.gyre.stream.codec;

import dev.gyre.core.types.ClassCache;
import dev.gyre.core.types.CollectionKind;
import dev.gyre.core.types.CollectionProbes;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A kind of collection or map that a plain {@code ArrayList}, {@code LinkedHashSet} or {@code LinkedHashMap} cannot
 * replace, with its number in snapshots.
 */
record Container(int number, CollectionKind kind) {
    /** The kind of argument that a new instance needs. */
    enum Parameter {
        NONE,
        COMPARATOR,
        ENUM_CLASS
    }

    /** The kinds in the order of their numbers. */
    private static final List<CollectionKind> KINDS = List.of(
            CollectionKind.LINKED_LIST,
            CollectionKind.TREE_SET,
            CollectionKind.TREE_MAP,
            CollectionKind.ACCESS_ORDERED_MAP,
            CollectionKind.ENUM_SET,
            CollectionKind.ENUM_MAP,
            CollectionKind.ARRAY_DEQUE,
            CollectionKind.PRIORITY_QUEUE,
            CollectionKind.STACK,
            CollectionKind.VECTOR,
            CollectionKind.HASHTABLE,
            CollectionKind.CONCURRENT_HASH_MAP,
            CollectionKind.CONCURRENT_HASH_SET,
            CollectionKind.SKIP_LIST_SET,
            CollectionKind.SKIP_LIST_MAP,
            CollectionKind.CONCURRENT_QUEUE,
            CollectionKind.CONCURRENT_DEQUE,
            CollectionKind.COPY_ON_WRITE_LIST,
            CollectionKind.COPY_ON_WRITE_SET);

    private static final List<Container> ALL =
            KINDS.stream().map(kind -> new Container(KINDS.indexOf(kind), kind)).toList();

    private static final Container ACCESS_ORDER = ALL.get(KINDS.indexOf(CollectionKind.ACCESS_ORDERED_MAP));

    private static final ClassCache<@Nullable Container> BY_CLASS = new ClassCache<@Nullable Container>() {
        @Override
        protected @Nullable Container computeValue(Class<?> type) {
            int number = KINDS.indexOf(CollectionKind.replacing(type));
            return number < 0 ? null : ALL.get(number);
        }
    };

    static Stream<Class<?>> classes() {
        return ALL.stream().map(Container::type);
    }

    /** Returns the kind of a collection or map of a built-in class, or null if a plain one can replace it. */
    static @Nullable Container of(Object value) {
        return value instanceof LinkedHashMap && CollectionKind.of(value) == CollectionKind.ACCESS_ORDERED_MAP
                ? ACCESS_ORDER
                : BY_CLASS.get(value.getClass());
    }

    static Container read(BytesIn in) {
        return ALL.get(in.readVarint(0, ALL.size() - 1, "a kind of collection"));
    }

    Class<?> type() {
        return kind.type();
    }

    Parameter parameter() {
        if (kind == CollectionKind.ENUM_SET || kind == CollectionKind.ENUM_MAP) {
            return Parameter.ENUM_CLASS;
        }
        boolean compares = kind.order() == CollectionKind.Order.SORTED || kind.order() == CollectionKind.Order.HEAP;
        return compares ? Parameter.COMPARATOR : Parameter.NONE;
    }

    /** Returns whether {@code value} is restored as a {@code TreeSet} or {@code TreeMap} without a comparator. */
    boolean isNaturalTree(Object value) {
        return (kind == CollectionKind.TREE_SET || kind == CollectionKind.TREE_MAP) && argumentOf(value) == null;
    }

    /** Returns the comparator or the enum class of an instance, or null if it has neither. */
    @Nullable Object argumentOf(Object value) {
        return parameter() == Parameter.ENUM_CLASS
                ? CollectionProbes.enumClassOf(value)
                : CollectionKind.comparatorOf(value);
    }

    /** Returns an empty {@link Collection} or {@link Map} of this kind. */
    Object create(@Nullable Object argument) {
        return kind.create(
                argument instanceof Class<?> constants
                        ? new CollectionKind.Arguments(null, CollectionKind.INITIAL_CAPACITY, constants)
                        : CollectionKind.Arguments.orderedBy((Comparator<?>) argument));
    }
}
