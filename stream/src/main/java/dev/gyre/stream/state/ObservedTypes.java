package dev.gyre.stream.state;

import dev.gyre.core.types.Composite;
import dev.gyre.stream.api.SubKey;
import dev.gyre.stream.codec.TypeShape;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.types.RecordShapes;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A collector of the classes that occur among an operator's keys or values, and inside them. Erasure hides type
 * arguments, so they are inferred from the contents of collections, optionals and records. Values are observed when they
 * are serialized, or read from a snapshot.
 */
public final class ObservedTypes {
    /** The deepest position that is told apart. It bounds the work for recursive and cyclic values. */
    private static final int MAX_DEPTH = 6;

    /** The most positions that are told apart. It bounds the size of the signature of a tree-shaped state. */
    private static final int MAX_POSITIONS = 256;

    /** The number of leading elements of a list key that have positions of their own. The others share one. */
    private static final int TUPLE_LENGTH = 8;

    private static final List<String> TUPLE_POSITIONS =
            IntStream.rangeClosed(0, TUPLE_LENGTH).mapToObj(TypeTree::index).toList();

    private final boolean isOfKeys;
    private final Consumer<Object> listener;

    /** Returns the object to keep as the sample of a value's class. */
    private final UnaryOperator<Object> samples;

    private final Position root = new Position(0);
    /** Stands for all positions in keys beyond the limits, since every record class affects a key's hash. */
    private final Position beyondLimits = new Position(MAX_DEPTH);

    /** What has occurred at any position. */
    private final List<Occurrence> occurrences = new ArrayList<>();

    /** By the name of a map state, the name of the position of its keys. */
    private final Map<String, String> sortKeyPositions = new TreeMap<>();

    private int positions;
    private boolean isIncomplete;

    /** Creates an empty collector for values. */
    public ObservedTypes() {
        this(value -> value);
    }

    /** Creates an empty collector for values that keeps, in place of the first value of each class, what {@code samples} returns for it. */
    public ObservedTypes(UnaryOperator<Object> samples) {
        this(false, value -> {}, samples);
    }

    private ObservedTypes(boolean isOfKeys, Consumer<Object> listener, UnaryOperator<Object> samples) {
        this.samples = samples;
        this.isOfKeys = isOfKeys;
        this.listener = listener;
    }

    /** Returns an empty collector for keys, which treats a list as a tuple. */
    public static ObservedTypes ofKeys() {
        return ofKeys(key -> {});
    }

    /** Returns an empty collector for keys that also passes each key to {@code listener}. */
    public static ObservedTypes ofKeys(Consumer<Object> listener) {
        return new ObservedTypes(true, listener, key -> key);
    }

    /** Records the classes in {@code value}. This is cheap if they are the same as those of the previous value. */
    public void observe(Object value) {
        listener.accept(value);
        root.observe(value);
    }

    /** Records the classes in an entry of a map that has the name {@code state}. Its keys are looked up by equality. */
    public void observeEntry(String state, @Nullable Object key, @Nullable Object value) {
        observe(new NamedState(state, key, value));
    }

    /** Returns a faster way to {@linkplain #observeEntry observe} many entries of one state. */
    StateObserver newStateObserver(String state) {
        return new StateObserver(state);
    }

    /** The positions of one named state, which are looked up when its first entry is observed. */
    final class StateObserver {
        private final String state;
        private @Nullable Position values;
        private @Nullable Position sortKeys;

        private StateObserver(String state) {
            this.state = state;
        }

        void observe(@Nullable Object sortKey, Object value) {
            if (values == null || (sortKey != null && sortKeys == null)) {
                var entry = new NamedState(state, sortKey, value);
                root.observe(entry);
                var parts = root.occurrenceOf(entry).parts;
                values = parts.get(state);
                sortKeys = parts.get(TypeTree.sortKeysOf(state));
                return;
            }
            values.observe(value);
            if (sortKey != null && sortKeys != null) {
                sortKeys.observe(sortKey);
            }
        }
    }

    /** Records the classes that {@code other} has recorded. The listener is not called, since there are no values. */
    public void addAll(ObservedTypes other) {
        isIncomplete |= other.isIncomplete;
        root.addAll(other.root);
        beyondLimits.addAll(other.beyondLimits);
    }

    /** Records that there are also values from a snapshot, which were restored without being read. */
    public void markIncomplete() {
        isIncomplete = true;
    }

    /** Returns whether the signature of the restored snapshot may have further types. */
    public boolean isIncomplete() {
        return isIncomplete;
    }

    /** Returns a number that rises whenever a class occurs at a position for the first time. */
    int version() {
        return occurrences.size();
    }

    Position root() {
        return root;
    }

    /**
     * Returns whether the message of a {@link ClassCastException} names one of the observed classes as the actual
     * class.
     */
    boolean isSourceOf(String failedCast) {
        return occurrences.stream()
                .anyMatch(each -> failedCast.startsWith("class " + each.type.getName() + " cannot be cast"));
    }

    /** Returns the serialized names of the observed types, at all positions. */
    TypeTree tree(Types types) {
        var tree = new TypeTree();
        root.addTo(tree, types);
        return tree;
    }

    /** Returns the number of components of each observed record class, by its serialized name. */
    SortedMap<String, Integer> records(Types types) {
        var records = new TreeMap<String, Integer>();
        for (var each : occurrences) {
            if (each.isTuple && each.type != SubKey.class) {
                var name = types.nameOf(each.sample);
                if (!each.type.isRecord()) {
                    requireNoCodec(each.type, types.shapes().get(name));
                }
                records.put(name, RecordShapes.partsOf(each.type).size());
            }
        }
        return records;
    }

    /** The hash of a key depends on its fields, and a snapshot would not show a change of those that a codec hides. */
    private static void requireNoCodec(Class<?> key, @Nullable TypeShape shape) {
        if (shape != null && shape.kind() == TypeShape.Kind.CODEC) {
            throw new IllegalArgumentException(key.getName() + " cannot be used as a key, because it has a codec;"
                    + " register it without one, or use a record of its parts as the key");
        }
    }

    /** A place in a key or a value at which objects of several classes may occur. */
    final class Position {
        private final int depth;
        private final List<Occurrence> seen = new ArrayList<>();
        private @Nullable Occurrence last;

        private Position(int depth) {
            this.depth = depth;
        }

        List<Occurrence> occurrences() {
            return seen;
        }

        private void observe(Object value) {
            var occurrence = last;
            if (occurrence == null || occurrence.type != value.getClass()) {
                occurrence = occurrenceOf(value);
                last = occurrence;
            }
            if (occurrence.hasParts) {
                occurrence.observeParts(value);
            }
        }

        private void addAll(Position other) {
            for (var each : other.seen) {
                var own = occurrenceOf(each.sample);
                each.parts.forEach((name, inner) -> {
                    var position = own.position(name);
                    if (position != null) {
                        position.addAll(inner);
                    }
                });
            }
        }

        private Occurrence occurrenceOf(Object value) {
            for (var each : seen) {
                if (each.type == value.getClass()) {
                    return each;
                }
            }
            var first = new Occurrence(samples.apply(value), depth);
            seen.add(first);
            occurrences.add(first);
            return first;
        }

        private void addTo(TypeTree tree, Types types) {
            for (var each : seen) {
                var name = each.name(types);
                tree.add(name);
                each.parts.forEach((position, inner) -> inner.addTo(tree.add(name, position), types));
            }
        }
    }

    /** One class at one position, with the first object of it and the positions inside it. */
    final class Occurrence {

        private final Object sample;
        private final Class<?> type;
        private final int depth;

        /** For a record, the components whose declared class does not determine all that they hold. */
        private final int[] openComponents;

        /** The positions of those components, as far as they have been looked up. */
        private final @Nullable Position[] componentPositions;

        /** Whether another object of this class may contain classes that have not occurred yet. */
        private boolean hasParts;

        private final boolean isTuple;
        private final SortedMap<String, Position> parts = new TreeMap<>();

        private Occurrence(Object sample, int depth) {
            this.sample = sample;
            this.type = sample.getClass();
            this.depth = depth;
            this.isTuple = type.isRecord() || (isOfKeys && RecordShapes.isTuple(type));
            this.openComponents = isTuple ? openComponents(RecordShapes.partsOf(type)) : new int[0];
            this.componentPositions = new Position[openComponents.length];
            // A program's own collection class has a codec, which is responsible for its content.
            boolean isContainer = (isOfKeys || type.getClassLoader() == null)
                    && (sample instanceof Collection || sample instanceof Map || sample instanceof Optional);
            this.hasParts = isContainer || openComponents.length > 0;
        }

        private int[] openComponents(Composite shape) {
            int size = shape.isOpen() ? shape.size() : 0; // the codec rejects an inaccessible record, and says why
            return IntStream.range(0, size).filter(i -> isOpen(shape.typeOf(i))).toArray();
        }

        private boolean isOpen(Class<?> declared) {
            return declared.isRecord()
                    || (isOfKeys && RecordShapes.isTuple(declared))
                    || declared == Optional.class
                    || !(declared.isPrimitive() || declared.isEnum() || Modifier.isFinal(declared.getModifiers()));
        }

        Object sample() {
            return sample;
        }

        SortedMap<String, Position> parts() {
            return parts;
        }

        String name(Types types) {
            return switch (sample) {
                case SubKey<?, ?> key -> TypeTree.SUB_KEY;
                case NamedState state -> TypeTree.STATES;
                default -> types.nameOf(sample);
            };
        }

        private void observeParts(Object value) {
            switch (value) {
                case NamedState(var name, var sortKey, var content) -> {
                    observePart(name, content);
                    if (sortKey != null) {
                        observePart(sortKeyPositions.computeIfAbsent(name, TypeTree::sortKeysOf), sortKey);
                    }
                }
                case Record record -> observeComponents(record);
                case Optional<?> optional -> observePart(TypeTree.ELEMENT, optional.orElse(null));
                case List<?> tuple
                when isOfKeys -> {
                    int index = 0;
                    for (var part : tuple) {
                        observePart(TUPLE_POSITIONS.get(Math.min(index++, TUPLE_LENGTH)), part);
                    }
                }
                case Set<?> set -> observeAll(TypeTree.MEMBER, set);
                case Collection<?> elements -> observeAll(TypeTree.ELEMENT, elements);
                case Map<?, ?> map -> {
                    observeAll(TypeTree.MEMBER, map.keySet());
                    observeAll(TypeTree.VALUE, map.values());
                }
                default -> {
                    if (isTuple) {
                        observeComponents(value);
                    }
                }
            }
        }

        private void observeComponents(Object record) {
            boolean isComplete = true;
            var shape = RecordShapes.partsOf(type);
            for (int i = 0; i < openComponents.length; i++) {
                int component = openComponents[i];
                if (componentPositions[i] == null) {
                    componentPositions[i] = position(shape.name(component));
                }
                var position = componentPositions[i];
                var part = shape.get(record, component);
                if (position != null && part != null) {
                    position.observe(part);
                }
                var last = position == null ? null : position.last;
                isComplete &=
                        last != null && last.type == shape.typeOf(component) && last.type.isRecord() && !last.hasParts;
            }
            hasParts = !isComplete;
        }

        private void observePart(String name, @Nullable Object part) {
            var position = position(name);
            if (position != null && part != null) {
                position.observe(part);
            }
        }

        private void observeAll(String name, Collection<?> elements) {
            var position = position(name);
            if (position != null) {
                for (var element : elements) {
                    if (element != null) {
                        position.observe(element);
                    }
                }
            }
        }

        /** Returns a position inside this class, or null if what is there need not be observed. */
        private @Nullable Position position(String name) {
            var position = parts.get(name);
            if (position == null && depth < MAX_DEPTH && positions < MAX_POSITIONS) {
                positions++;
                position = new Position(depth + 1);
                parts.put(name, position);
            }
            return position == null && isOfKeys ? beyondLimits : position;
        }
    }
}
