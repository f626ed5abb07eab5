package dev.gyre.core.json;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.ClassUtil;
import dev.gyre.core.codec.DeepStack;
import dev.gyre.core.codec.Json;
import dev.gyre.core.types.Footprint;
import dev.gyre.core.types.Freezable;
import dev.gyre.core.types.Immutability;
import dev.gyre.core.types.RecordShape;
import java.lang.reflect.Array;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes a copy of a state that later changes do not affect, in two steps. The first, during which the state must not change, shares
 * what is immutable, freezes the freezable maps, and notes the content of everything else in arrays. The second builds collections
 * and objects from those arrays, on any thread.
 *
 * <p>It gives up at the first value that it cannot prove to have copied completely.
 */
final class Freezer {
    /** Noting a mutable object costs about as much as encoding it, so a copy of many would not shorten the pause. */
    private static final int MAX_MUTABLE_OBJECTS = 1 << 14;

    /** From this size on, examining the declared type of the items is cheaper than examining each. */
    private static final int MANY_ITEMS = 256;

    private static final Object IN_PROGRESS = new Object();

    private static final class NotFreezable extends Exception {
        private static final long serialVersionUID = 1L;
    }

    /** A part of the copy that the second step builds, once. */
    private static final class Deferred {
        private final Supplier<Object> builder;
        private @Nullable Object built;

        Deferred(Supplier<Object> builder) {
            this.builder = builder;
        }
    }

    private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>();
    private final List<Freezable> maps = new ArrayList<>();
    private final Class<?> rootType;
    private final boolean includesTransients;
    private boolean hasSharing;
    private boolean hasComputingConstructor;
    private int depth;

    private Freezer(Class<?> rootType, boolean includesTransients) {
        this.rootType = rootType;
        this.includesTransients = includesTransients;
    }

    /**
     * Takes the first step, and returns the second.
     *
     * @param includesTransients whether the copy is for a codec of the application, which may read any field
     */
    @SuppressWarnings("unchecked") // the copy has the class of the state
    static <S> Optional<Supplier<S>> freeze(S state, boolean includesTransients) {
        var freezer = new Freezer(state.getClass(), includesTransients);
        try {
            var copy = freezer.copy(state, null);
            freezer.requireSharingPreserved();
            return Optional.of(() -> (S) Objects.requireNonNull(build(copy)));
        } catch (NotFreezable e) {
            return Optional.empty();
        }
    }

    private static void require(boolean condition) throws NotFreezable {
        if (!condition) {
            throw new NotFreezable();
        }
    }

    private void requireSharingPreserved() throws NotFreezable {
        require(!(hasSharing && hasComputingConstructor));
        for (var map : maps) {
            for (var outer = map.enclosing(); outer != null; outer = outer.enclosing()) {
                require(!(copies.get(outer) instanceof Freezable)); // which has its own version of that map
            }
        }
    }

    private static @Nullable Object build(@Nullable Object copy) {
        if (!(copy instanceof Deferred deferred)) {
            return copy;
        }
        if (deferred.built == null) {
            deferred.built = deferred.builder.get();
        }
        return deferred.built;
    }

    private @Nullable Object copy(@Nullable Object value, @Nullable JavaType declared) throws NotFreezable {
        if (value == null || Footprint.isImmutable(value) || value instanceof Logger) {
            return value;
        }
        var earlier = copies.putIfAbsent(value, IN_PROGRESS);
        if (earlier != null) {
            require(!IN_PROGRESS.equals(earlier));
            hasSharing = true;
            return earlier;
        }
        require(copies.size() <= MAX_MUTABLE_OBJECTS && ++depth <= DeepStack.SHALLOW_LEVELS);
        var copy = copyMutable(value, declared);
        depth--;
        copies.put(value, copy);
        return copy;
    }

    private Object copyMutable(Object value, @Nullable JavaType declared) throws NotFreezable {
        if (value instanceof Freezable map) {
            maps.add(map);
            if (!map.footprint().hasMutableValues()) {
                return map.freezeShallow();
            }
        }
        var wrapper = Wrapper.of(value);
        if (wrapper != null) {
            var content = copy(Wrapper.contentOf(value), wrapper.isView() ? declared : null);
            return new Deferred(() -> wrapper.wrap().apply(build(content)));
        }
        var items = Contents.itemsOf(value);
        if (items != null) {
            return copyContainer(value, items, declared);
        }
        if (value instanceof JsonNode node) {
            require(!node.isBinary() && !node.isPojo());
            return node;
        }
        return Members.isJdk(value.getClass()) ? copyLeaf(value) : copyObject(value);
    }

    @SuppressWarnings({"JavaUtilDate", "UnnecessaryStringBuilder"}) // users' states may have them
    private static Object copyLeaf(Object value) throws NotFreezable {
        if (value.getClass().isArray()) {
            int length = Array.getLength(value);
            var copy = Array.newInstance(value.getClass().getComponentType(), length);
            System.arraycopy(value, 0, copy, 0, length);
            return copy;
        }
        return switch (value) {
            case AtomicLong number -> new AtomicLong(number.get());
            case AtomicInteger number -> new AtomicInteger(number.get());
            case AtomicBoolean flag -> new AtomicBoolean(flag.get());
            case StringBuilder text -> new StringBuilder(text);
            case BitSet bits -> bits.clone();
            case Date date -> date.clone();
            case Random random
            when random.getClass() == Random.class ->
                Json.MAPPER.convertValue(Json.MAPPER.valueToTree(random), Random.class);
            default -> throw new NotFreezable();
        };
    }

    private static boolean holdsOnlyImmutables(@Nullable JavaType container) {
        return container != null
                && container.isContainerType()
                && Immutability.isDeclared(container.getContentType().getRawClass())
                && (container.getKeyType() == null
                        || Immutability.isDeclared(container.getKeyType().getRawClass()));
    }

    @SuppressWarnings("unchecked") // the comparator has ordered these items before
    private Object copyContainer(Object value, Collection<?> items, @Nullable JavaType declared) throws NotFreezable {
        var container = Container.of(value);
        if (container == null || Contents.isBounded(value)) {
            throw new NotFreezable();
        }
        int count = items.size();
        boolean isMap = container.isMap();
        boolean isShallow = count >= MANY_ITEMS && holdsOnlyImmutables(declared);
        var keys = new @Nullable Object[isMap ? count : 0];
        var values = isMap ? new @Nullable Object[count] : items.toArray(new @Nullable Object[0]);
        if (isMap) {
            split(value, keys, values);
        }
        for (int i = 0; !isShallow && i < values.length; i++) {
            require(!isMap || Footprint.isImmutable(keys[i]));
            values[i] = copy(values[i], null);
        }
        var comparator = (Comparator<Object>) Contents.comparatorOf(value);
        int capacity =
                Objects.requireNonNullElse(Contents.unusualCapacity(value, count), Contents.usualCapacity(count));
        var itemType = Objects.requireNonNullElse(value.getClass().getComponentType(), Object.class);
        Object ofEnum =
                value instanceof EnumMap<?, ?> map ? map.clone() : value instanceof EnumSet<?> set ? set.clone() : null;
        return new Deferred(() -> {
            List<@Nullable Object> all = new AbstractList<@Nullable Object>() {
                @Override
                public @Nullable Object get(int at) {
                    return isMap ? Contents.entry(keys[at], build(values[at])) : build(values[at]);
                }

                @Override
                public int size() {
                    return values.length;
                }
            };
            var copy = ofEnum != null
                    ? Container.fill(ofEnum, all)
                    : container.build().apply(new Container.Recipe(all, comparator, capacity, itemType));
            if (copy instanceof Collection<?> elements && !haveSamePlaces(elements, all, container)) {
                throw refused("an element of a " + container.name() + " has changed since it was hashed or sorted");
            }
            return copy;
        });
    }

    private static void split(Object map, @Nullable Object[] keys, @Nullable Object[] values) {
        var entries = new BiConsumer<@Nullable Object, @Nullable Object>() {
            private int index;

            @Override
            public void accept(@Nullable Object key, @Nullable Object value) {
                keys[index] = key;
                values[index++] = value;
            }
        };
        if (map instanceof ObjectNode node) {
            node.properties().forEach(entry -> entries.accept(entry.getKey(), entry.getValue()));
        } else {
            ((Map<?, ?>) map).forEach(entries);
        }
    }

    private static boolean haveSamePlaces(Collection<?> copy, List<@Nullable Object> original, Container container) {
        return container.behavior() == Container.Behavior.HASHED
                ? copy.size() == original.size()
                : Arrays.equals(copy.toArray(), original.toArray());
    }

    private Object copyObject(Object value) throws NotFreezable {
        var type = value.getClass();
        var members = Members.of(type);
        require(Part.isComposite(value) && !members.hasOwnForm() && !members.hasOuterInstance());
        // An object of a library may stand for data outside the heap.
        require(!includesTransients || type.getProtectionDomain().equals(rootType.getProtectionDomain()));
        var fields = new ArrayList<>(members.all());
        List<@Nullable Object> contents = new ArrayList<>();
        for (var field : members.all()) {
            require(!field.isCustom() || Footprint.isImmutable(field.get(value)));
            contents.add(copy(field.get(value), field.type()));
        }
        boolean isComputed = Bean.hasComputingConstructor(type);
        for (var field : members.transients()) {
            fields.add(field);
            contents.add(copyTransient(field, value, isComputed || Bean.hasComputingGetter(type)));
        }
        hasComputingConstructor |= isComputed;
        return new Deferred(() -> {
            contents.replaceAll(Freezer::build);
            if (type.isRecord()) {
                return buildRecord(type, fields, contents);
            }
            var copy = Creation.construct(Creation.allocator(type), new Object[0]);
            for (int i = 0; i < fields.size(); i++) {
                fields.get(i).set(copy, contents.get(i));
            }
            return copy;
        });
    }

    /** @param mayBeUsed whether code of the owner runs on the copy, and could fill a cache that the original has too */
    private @Nullable Object copyTransient(Members.Member field, Object owner, boolean mayBeUsed) throws NotFreezable {
        var value = field.get(owner);
        if (value == null || !(includesTransients || mayBeUsed)) {
            return value;
        }
        require(includesTransients
                || value instanceof Logger
                || Contents.itemsOf(value) != null
                || Footprint.isImmutable(value));
        try {
            return copy(value, field.type());
        } catch (ConcurrentModificationException | IndexOutOfBoundsException e) {
            throw new NotFreezable(); // a collaborator that other threads change
        }
    }

    private Object buildRecord(Class<?> type, List<Members.Member> fields, List<@Nullable Object> contents) {
        var record = RecordShape.of(type);
        var names = record.names();
        var arguments = new @Nullable Object[record.size()];
        for (int i = 0; i < fields.size(); i++) {
            arguments[names.indexOf(fields.get(i).name())] = contents.get(i);
        }
        ClassUtil.checkAndFixAccess(record.constructor(), true);
        int checked =
                Bean.hasComputingConstructor(type) ? Members.of(type).all().size() : 0;
        var before = contents.stream().limit(checked).map(Freezer::digestOf).toList();
        var copy = Creation.construct(record.constructor(), arguments);
        for (int i = 0; i < checked; i++) {
            var given = contents.get(i);
            if (before.get(i) != digestOf(given)
                    || Comparison.between(given, fields.get(i).get(copy)).isPresent()) {
                throw refused("the constructor of " + type.getName() + " changes \""
                        + fields.get(i).name() + "\"");
            }
        }
        return copy;
    }

    private static long digestOf(@Nullable Object copy) {
        boolean isFrozen = copy instanceof Freezable map && !map.footprint().hasMutableValues();
        return copy == null || isFrozen ? 0 : StateImage.digestOf(copy);
    }

    private IllegalArgumentException refused(String reason) {
        return new IllegalArgumentException(StateCodec.refusal(rootType, reason));
    }
}
