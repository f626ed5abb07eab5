package dev.gyre.core.search;

import dev.gyre.core.harness.StableDice;
import dev.gyre.core.types.ClassCache;
import dev.gyre.core.types.ClassModel;
import dev.gyre.core.types.Origin;
import java.lang.reflect.AccessibleObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node, reduced to what is comparable between runs. It reads the fields of the application's objects, and
 * calls none of their methods. Not thread-safe.
 *
 * <p>Each field near a root gives a <em>trait</em>, which is a hash of its path and of a value from a small set: a boolean,
 * a constant, the class of an object, whether a string is the id of the node, or whether a collection has none, one, two or
 * more elements. A number has too many values for that, so it gives a <em>quantity</em>, of which only the order among the
 * nodes matters.
 */
final class StateShape {
    /** The roles, terms and logs of a protocol are this close to its service. What lies deeper is mostly data. */
    private static final int DEPTH_MAX = 3;

    private static final int VALUES_MAX = 256;
    private static final int SIZE_MAX = 3;
    private static final long ABSENT = -1;
    private static final ClassModel.Cache MODELS = new ClassModel.Cache(AccessibleObject::trySetAccessible, true);

    private static final ClassCache<Optional<ClassModel>> READABLE = new ClassCache<>() {
        @Override
        protected Optional<ClassModel> computeValue(Class<?> type) {
            if (Origin.of(type) != Origin.USER || type.isHidden() || type.isArray()) {
                return Optional.empty();
            }
            try {
                return Optional.of(MODELS.get(type)).filter(ClassModel::isOpen);
            } catch (LinkageError mentionsAnAbsentLibrary) {
                return Optional.empty();
            }
        }
    };

    /** The JDK's other nested collections are views, whose size may be out of date, or be computed by the application. */
    private static final ClassCache<Boolean> HAS_OWN_SIZE = new ClassCache<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return ClassModel.isJdk(type)
                    && (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type))
                    && type.getName().matches("[^$]*|.*ImmutableCollections.(List|Set|Map)(N|1|12)");
        }
    };

    private final String node;
    private final List<Object> visited = new ArrayList<>();
    private final long[] traits = new long[VALUES_MAX];
    private final long[] paths = new long[VALUES_MAX];
    private final long[] quantities = new long[VALUES_MAX];
    private int traitCount;
    private int quantityCount;

    StateShape(String node) {
        this.node = node;
    }

    void clear() {
        visited.clear();
        traitCount = 0;
        quantityCount = 0;
    }

    /** Adds an object of the application. */
    void addRoot(String name, Object root) {
        add(name.hashCode(), root, 0);
    }

    /** Adds the values by which one of Gyre's components describes itself. */
    void addSummary(String name, Map<String, Object> summary) {
        summary.forEach((key, value) -> add(child(name.hashCode(), key.hashCode()), value, 1));
    }

    int quantityCount() {
        return quantityCount;
    }

    /** Compares a quantity with the one that has the same path in another shape. Returns 0 if that has none. */
    int compare(int quantity, StateShape other) {
        // It usually has the same position.
        for (int i = 0; i < other.quantityCount; i++) {
            int position = (quantity + i) % other.quantityCount;
            if (other.paths[position] == paths[quantity]) {
                return Long.compare(quantities[quantity], other.quantities[position]);
            }
        }
        return 0;
    }

    /** Adds a trait that describes a quantity. */
    @SuppressWarnings("EnumOrdinal") // a hash that is not stored
    void addTraitOf(int quantity, Enum<?> description) {
        addTrait(paths[quantity], ABSENT - 1 - description.ordinal());
    }

    /** Returns an array of other traits followed by these. */
    long[] appendTraitsTo(long[] others) {
        var all = Arrays.copyOf(others, others.length + traitCount);
        System.arraycopy(traits, 0, all, others.length, traitCount);
        return all;
    }

    /** Returns the hash of a sequence, given that of its beginning and its last element. */
    static long child(long path, long step) {
        return StableDice.mix(31 * path + step);
    }

    @SuppressWarnings("EnumOrdinal") // a hash that is not stored
    private void add(long path, @Nullable Object value, int depth) {
        switch (value) {
            case null -> addTrait(path, ABSENT);
            case Long number -> addQuantity(path, number);
            case Integer number -> addQuantity(path, number);
            case Boolean flag -> addTrait(path, flag ? 1 : 0);
            case Enum<?> constant -> addTrait(path, constant.ordinal());
            case String text -> addTrait(path, text.equals(node) ? 1 : 0);
            case Optional<?> optional -> add(path, optional.orElse(null), depth);
            case OptionalLong number ->
                number.ifPresentOrElse(it -> addQuantity(path, it), () -> addTrait(path, ABSENT));
            case OptionalInt number ->
                number.ifPresentOrElse(it -> addQuantity(path, it), () -> addTrait(path, ABSENT));
            default -> addObject(path, value, depth);
        }
    }

    @SuppressWarnings("ReferenceEquality") // the application's equals must not run
    private void addObject(long path, Object object, int depth) {
        var model = READABLE.get(object.getClass()).orElse(null);
        if (model == null) {
            addSize(path, object);
            return;
        }
        for (var other : visited) {
            if (other == object) {
                return;
            }
        }
        addTrait(path, object.getClass().getName().hashCode());
        if (depth < DEPTH_MAX) {
            visited.add(object);
            for (int i = 0; i < model.size(); i++) {
                add(child(path, i), model.get(object, i), depth + 1);
            }
        }
    }

    private void addSize(long path, Object object) {
        if (HAS_OWN_SIZE.get(object.getClass())) {
            int size = object instanceof Map<?, ?> map ? map.size() : ((Collection<?>) object).size();
            addTrait(path, Math.min(size, SIZE_MAX));
            addQuantity(path, size);
        }
    }

    private void addTrait(long path, long value) {
        if (traitCount < VALUES_MAX) {
            traits[traitCount++] = child(path, value);
        }
    }

    private void addQuantity(long path, long value) {
        if (quantityCount < VALUES_MAX) {
            paths[quantityCount] = path;
            quantities[quantityCount++] = value;
        }
    }
}
