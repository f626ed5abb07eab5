package dev.gyre.core.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.collect.FreezableMap;
import dev.gyre.core.collect.FreezableSortedMap;
import dev.gyre.core.types.Freezable;
import java.lang.reflect.Array;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A class of collection, map or array that a snapshot can name, and the way to rebuild one. The table of them is
 * closed.
 *
 * @param name the name in snapshots
 * @param behavior what a program can observe of it beyond its items
 * @param type the most specific public type of its instances
 * @param defaultFor the declared types for which Jackson creates this class by itself
 */
record Container(
        String name,
        Behavior behavior,
        Class<?> type,
        boolean isMutable,
        List<Class<?>> defaultFor,
        Function<Recipe, Object> build) {
    /** Two containers with the same behavior, comparator and items are interchangeable. */
    enum Behavior {
        SEQUENCE("a sequence"),
        HASHED("in hash order"),
        INSERTION("in insertion order"),
        ACCESS("in access order"),
        SORTED("sorted"),
        HEAP("a priority queue");

        final String text;

        Behavior(String text) {
            this.text = text;
        }
    }

    /**
     * The inputs from which a container is rebuilt.
     *
     * @param items the elements, or the entries of a map, in iteration order
     * @param capacity the size of a hash table, or the variant of one of the {@link FixedCollections}
     * @param itemType the declared class of the elements, or of the keys of a map
     */
    record Recipe(
            List<@Nullable Object> items, @Nullable Comparator<Object> comparator, int capacity, Class<?> itemType) {}

    /** The size of a hash table that was created without a capacity. */
    static final int INITIAL_CAPACITY = 16;

    private static final Map<Class<?>, Container> BY_CLASS = new LinkedHashMap<>();
    private static final Map<String, Container> BY_NAME = new LinkedHashMap<>();

    private static final List<Container> ALL = new ArrayList<>();
    private static final Container ARRAY = named(new Container(
            "array",
            Behavior.SEQUENCE,
            Object[].class,
            true,
            List.of(),
            recipe -> recipe.items.toArray((Object[]) Array.newInstance(recipe.itemType, 0))));

    private static final Container ACCESS_ORDERED = named(new Container(
            "LinkedHashMap(accessOrder)",
            Behavior.ACCESS,
            LinkedHashMap.class,
            true,
            List.of(),
            recipe -> fill(new LinkedHashMap<>(INITIAL_CAPACITY, 0.75f, true), recipe.items)));

    static {
        registerMutable();
        registerImmutable();
    }

    // The table has to create the classes that users have chosen, and an enum's class is only known at run time.
    @SuppressWarnings({"JdkObsolete", "unchecked", "rawtypes"})
    private static void registerMutable() {
        var sequence = Behavior.SEQUENCE;
        add(ArrayList.class, sequence, recipe -> new ArrayList<>(), List.class, Collection.class, Object.class);
        add(LinkedList.class, sequence, recipe -> new LinkedList<>(), Queue.class, Deque.class);
        add(ArrayDeque.class, sequence, recipe -> new ArrayDeque<>());
        add(Vector.class, sequence, recipe -> new Vector<>());
        add(Stack.class, sequence, recipe -> new Stack<>());
        add(CopyOnWriteArrayList.class, sequence, recipe -> new CopyOnWriteArrayList<>());
        add(ConcurrentLinkedQueue.class, sequence, recipe -> new ConcurrentLinkedQueue<>());
        add(ConcurrentLinkedDeque.class, sequence, recipe -> new ConcurrentLinkedDeque<>());
        add(LinkedBlockingQueue.class, sequence, recipe -> new LinkedBlockingQueue<>());
        add(LinkedBlockingDeque.class, sequence, recipe -> new LinkedBlockingDeque<>());
        add(ArrayNode.class, sequence, recipe -> JsonNodeFactory.instance.arrayNode(), JsonNode.class);

        // Adding the elements of a heap in its iteration order moves none of them, so ties are broken as before.
        add(PriorityQueue.class, Behavior.HEAP, recipe -> new PriorityQueue<>(recipe.comparator));
        add(PriorityBlockingQueue.class, Behavior.HEAP, recipe -> new PriorityBlockingQueue<>(1, recipe.comparator));

        var hashed = Behavior.HASHED;
        add(HashSet.class, hashed, recipe -> allocated(new HashSet<>(recipe.capacity)), Set.class);
        add(HashMap.class, hashed, recipe -> allocated(new HashMap<>(recipe.capacity)));
        add(FreezableMap.class, hashed, recipe -> new FreezableMap<>());
        add(Hashtable.class, hashed, recipe -> new Hashtable<>());
        add(ConcurrentHashMap.class, hashed, recipe -> new ConcurrentHashMap<>(), ConcurrentMap.class);
        add(ConcurrentHashMap.KeySetView.class, hashed, recipe -> ConcurrentHashMap.newKeySet());

        var insertion = Behavior.INSERTION;
        add(LinkedHashSet.class, insertion, recipe -> new LinkedHashSet<>());
        add(CopyOnWriteArraySet.class, insertion, recipe -> new CopyOnWriteArraySet<>());
        add(LinkedHashMap.class, insertion, recipe -> new LinkedHashMap<>(), Map.class, Object.class);
        add(ObjectNode.class, insertion, recipe -> JsonNodeFactory.instance.objectNode(), JsonNode.class);

        var sorted = Behavior.SORTED;
        add(TreeSet.class, sorted, recipe -> new TreeSet<>(recipe.comparator), SortedSet.class, NavigableSet.class);
        add(TreeMap.class, sorted, recipe -> new TreeMap<>(recipe.comparator), SortedMap.class, NavigableMap.class);
        add(ConcurrentSkipListSet.class, sorted, recipe -> new ConcurrentSkipListSet<>(recipe.comparator));
        add(ConcurrentSkipListMap.class, sorted, recipe -> new ConcurrentSkipListMap<>(recipe.comparator));
        add(FreezableSortedMap.class, sorted, recipe -> new FreezableSortedMap<>(recipe.comparator));
        add(EnumMap.class, sorted, recipe -> new EnumMap(recipe.itemType));
        add(EnumSet.class, sorted, recipe -> EnumSet.noneOf((Class) recipe.itemType));
    }

    private static void registerImmutable() {
        addFixed(
                new Container(
                        "Arrays.asList",
                        Behavior.SEQUENCE,
                        List.class,
                        true,
                        List.of(),
                        recipe -> Arrays.asList(recipe.items.toArray())),
                Arrays.asList(1, 2));
        addFixed(
                immutable("List.of", Behavior.SEQUENCE, List.class, FixedCollections::list),
                List.of(),
                List.of(1),
                Collections.emptyList(),
                Collections.singletonList(1),
                Collections.nCopies(1, 1));
        addFixed(
                immutable("Set.of", Behavior.HASHED, Set.class, FixedCollections::set),
                Set.of(),
                Set.of(1),
                Collections.emptySet(),
                Collections.singleton(1));
        addFixed(
                immutable("Map.of", Behavior.HASHED, Map.class, FixedCollections::map),
                Map.of(),
                Map.of(1, 1),
                Collections.emptyMap(),
                Collections.singletonMap(1, 1));
    }

    private static Container immutable(String name, Behavior behavior, Class<?> type, Function<Recipe, Object> build) {
        return new Container(name, behavior, type, false, List.of(), build);
    }

    private static void add(Class<?> type, Behavior behavior, Function<Recipe, Object> empty, Class<?>... defaultFor) {
        Function<Recipe, Object> build = recipe -> fill(empty.apply(recipe), recipe.items);
        BY_CLASS.put(
                type, named(new Container(type.getSimpleName(), behavior, type, true, List.of(defaultFor), build)));
    }

    private static void addFixed(Container container, Object... samples) {
        for (var sample : samples) {
            BY_CLASS.put(sample.getClass(), named(container));
        }
    }

    private static Container named(Container container) {
        BY_NAME.put(container.name, container);
        ALL.add(container);
        return container;
    }

    static @Nullable Container named(String name) {
        return BY_NAME.get(name);
    }

    /** Returns the entry of the table for a value, if its exact class has one. */
    static @Nullable Container of(Object value) {
        return switch (value) {
            case Object[] array -> ARRAY;
            case EnumSet<?> set -> BY_CLASS.get(EnumSet.class);
            case ConcurrentHashMap.KeySetView<?, ?> view when view.getMappedValue() == null -> null; // of another map
            case LinkedHashMap<?, ?> map
            when map.getClass() == LinkedHashMap.class && isAccessOrdered(map) -> ACCESS_ORDERED;
            default -> ofClass(value.getClass());
        };
    }

    /** The read-only collections that Kotlin's standard functions return are restored as their JDK equivalents. */
    private static @Nullable Container ofClass(Class<?> type) {
        var known = BY_CLASS.get(type);
        if (known != null || !type.getName().startsWith("kotlin.")) {
            return known;
        }
        return switch (type.getName()) {
            case "kotlin.collections.EmptyList", "kotlin.collections.builders.ListBuilder" -> named("List.of");
            case "kotlin.collections.EmptySet" -> named("Set.of");
            case "kotlin.collections.EmptyMap" -> named("Map.of");
            case "kotlin.collections.builders.SetBuilder" -> named("LinkedHashSet");
            case "kotlin.collections.builders.MapBuilder" -> named("LinkedHashMap");
            default -> null;
        };
    }

    /** Returns whether Jackson by itself reads a value of the declared type as this container. */
    boolean isDefaultFor(Class<?> declared) {
        return defaultFor.contains(declared)
                || (declared == type && !type.isInterface() && behavior != Behavior.ACCESS && !isFreezable())
                || (declared.isArray() && type.isArray());
    }

    /** Returns the container that Jackson creates for a declared type, if there is one for maps or for collections. */
    static Optional<Container> declaredAs(Class<?> declared, boolean isMap) {
        return ALL.stream()
                .filter(one ->
                        one.isMap() == isMap && (one.isFreezable() ? one.type == declared : one.isDefaultFor(declared)))
                .findFirst();
    }

    boolean isFreezable() {
        return Freezable.class.isAssignableFrom(type);
    }

    /** Returns the freezable map that corresponds to this standard map. */
    Container freezable() {
        return Objects.requireNonNull(
                ofClass(behavior == Behavior.SORTED ? FreezableSortedMap.class : FreezableMap.class));
    }

    /** Returns the standard map that corresponds to this freezable map. */
    Container standard() {
        return Objects.requireNonNull(ofClass(behavior == Behavior.SORTED ? TreeMap.class : HashMap.class));
    }

    boolean isMap() {
        return Map.class.isAssignableFrom(type) || type == ObjectNode.class;
    }

    /** Returns whether a container may change. One of an unknown class is assumed to. */
    static boolean canChange(Object container) {
        var known = ofClass(container.getClass());
        return known == null || known.isMutable;
    }

    /** Adds items one by one, because the bulk methods would resize a hash table in advance. */
    @SuppressWarnings("unchecked") // the items were read as the types that the container is declared with
    static Object fill(Object container, List<@Nullable Object> items) {
        for (var item : items) {
            if (container instanceof ArrayNode array) {
                array.add((JsonNode) item);
            } else if (container instanceof ObjectNode object && item instanceof Map.Entry<?, ?> entry) {
                object.set((String) entry.getKey(), (JsonNode) entry.getValue());
            } else if (container instanceof Map<?, ?> map && item instanceof Map.Entry<?, ?> entry) {
                ((Map<Object, Object>) map).put(entry.getKey(), entry.getValue());
            } else {
                ((Collection<@Nullable Object>) container).add(item);
            }
        }
        return container;
    }

    /** There is no getter for the order, so this tries it on a copy. */
    @SuppressWarnings("unchecked") // the copy is emptied first
    private static boolean isAccessOrdered(LinkedHashMap<?, ?> map) {
        var probe = (LinkedHashMap<Object, Object>) map.clone();
        probe.clear();
        probe.put(1, 1);
        probe.put(2, 2);
        probe.put(1, 1);
        return probe.firstEntry().getKey().equals(2);
    }

    /** A table is allocated on first use, and its size cannot be seen before. */
    private static Object allocated(Set<Object> set) {
        set.add(0);
        set.clear();
        return set;
    }

    private static Object allocated(Map<Object, Object> map) {
        map.put(0, 0);
        map.clear();
        return map;
    }
}
