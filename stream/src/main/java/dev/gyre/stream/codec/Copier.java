package dev.gyre.stream.codec;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.types.Immutability;
import dev.gyre.stream.api.Keyed;
import dev.gyre.stream.api.WindowResult;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Copies}. It follows the structure of a value as serialization does, but produces no
 * bytes except for classes with a codec, and shares every part that is immutable. Instances are thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // only an immutable value is its own copy
final class Copier {
    /** The treatment of objects whose class the job cannot serialize. */
    enum Unknown {
        /** Records are rebuilt and other objects cloned. If that is impossible, the whole value cannot be copied. */
        COPY_OR_FAIL,
        /** Records are rebuilt and other objects cloned. If that is impossible, the object is shared. */
        COPY_OR_SHARE,
        /** The object is shared, with everything that it refers to. */
        SHARE
    }

    /** The class name prefixes of the JDK's immutable collections and entries, most of which are not public. */
    private static final List<String> IMMUTABLE_COLLECTIONS = List.of(
            "java.util.ImmutableCollections$",
            "java.util.Collections$Empty",
            "java.util.Collections$Singleton",
            "java.util.KeyValueHolder",
            "java.util.AbstractMap$SimpleImmutableEntry");

    private static final ClassValue<Boolean> IS_IMMUTABLE_COLLECTION = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return IMMUTABLE_COLLECTIONS.stream().anyMatch(type.getName()::startsWith);
        }
    };

    /** Abandons a copy. It has no stack trace, because it may be thrown for every record. */
    private static final class Impossible extends Exception {
        private static final long serialVersionUID = 1L;

        Impossible() {
            super(null, null, false, false);
        }
    }

    private final Types types;
    private final Unknown unknown;
    private final Consumer<Object> onShared;

    Copier(Types types, Unknown unknown) {
        this(types, unknown, shared -> {});
    }

    /** Creates a copier that passes to {@code onShared} each mutable object that it tries in vain to copy. */
    Copier(Types types, Unknown unknown, Consumer<Object> onShared) {
        this.onShared = onShared;
        this.types = types;
        this.unknown = unknown;
    }

    /** Returns a copy, the value itself if it needs none, or null if it cannot be copied. */
    @Nullable Object tryCopy(Object value) {
        try {
            return copy(value, 0);
        } catch (Impossible e) {
            onShared.accept(value);
            return null;
        }
    }

    /** Returns whether every instance of exactly this class is its own copy. */
    boolean shares(Class<?> type) {
        return Immutability.byFields(type)
                || (unknown == Unknown.SHARE
                        && types.form(type) == null
                        && BuiltIn.of(type) == BuiltIn.NONE
                        && type != Keyed.class
                        && type != WindowResult.class);
    }

    private @Nullable Object part(@Nullable Object value, int depth) throws Impossible {
        return value == null ? null : copy(value, depth + 1);
    }

    private Object copy(Object value, int depth) throws Impossible {
        if (value instanceof Long || value instanceof String || Immutability.is(value.getClass())) {
            return value;
        }
        if (depth > TypeTags.MAX_DEPTH) {
            throw new Impossible(); // probably a cycle
        }
        // The library's wrappers are common and rarely registered, and should not cost reflection.
        if (value instanceof Keyed<?, ?> keyed) {
            var copy = part(keyed.value(), depth);
            return copy == null || copy == keyed.value() ? value : new Keyed<>(keyed.key(), copy);
        }
        if (value instanceof WindowResult<?> result) {
            var copy = part(result.value(), depth);
            return copy == null || copy == result.value()
                    ? value
                    : new WindowResult<>(result.start(), result.end(), copy);
        }
        return switch (types.form(value.getClass())) {
            case null -> unregistered(value, depth);
            case RegisteredRecord form -> record(form, value, depth);
            case RegisteredBean form -> Immutability.byFields(form.type()) ? value : bean(form, value, depth);
            case RegisteredType.Coded form ->
                Immutability.byFields(value.getClass()) ? value : form.codec().copy(value);
            case RegisteredType.Constants form -> value;
        };
    }

    @SuppressWarnings("JavaUtilDate") // programs have such values
    private Object unregistered(Object value, int depth) throws Impossible {
        return switch (BuiltIn.of(value.getClass())) {
            case SCALAR, VALUE, ARRAY ->
                switch (value) {
                    case BitSet bits -> bits.clone();
                    case Date date -> date.clone();
                    default -> array(value, depth);
                };
            case JSON -> ((JsonNode) value).deepCopy();
            case COLLECTION -> collection(value, depth);
            case VIEW -> view(value, depth);
            case NONE -> shares(value.getClass()) ? value : foreign(value, depth);
        };
    }

    private Object foreign(Object value, int depth) throws Impossible {
        var form = RegisteredRecord.ofAny(value.getClass());
        if (form.isPresent()) {
            return record(form.get(), value, depth);
        }
        var clone = cloneOf(value);
        if (clone != null) {
            return clone;
        }
        if (unknown == Unknown.COPY_OR_FAIL) {
            throw new Impossible();
        }
        onShared.accept(value);
        return value;
    }

    private static @Nullable Object cloneOf(Object value) {
        try {
            return value instanceof Cloneable
                    ? value.getClass().getMethod("clone").invoke(value)
                    : null;
        } catch (ReflectiveOperationException e) {
            return null; // clone is not accessible
        }
    }

    /** Allocates nothing unless a component needs a copy. */
    private Object record(RegisteredRecord form, Object record, int depth) throws Impossible {
        @Nullable Object[] values = null;
        for (int component : form.possiblyMutable()) {
            var value = form.value(record, component);
            var copy = part(value, depth);
            if (copy != value) {
                values = values == null ? form.values(record) : values;
                values[component] = copy;
            }
        }
        try {
            return values == null ? record : form.create(values);
        } catch (InvocationTargetException | IllegalArgumentException e) {
            throw new Impossible(); // the constructor does not accept the copies
        }
    }

    private Object bean(RegisteredBean form, Object bean, int depth) throws Impossible {
        var values = new @Nullable Object[form.names().size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = part(form.value(bean, i), depth);
        }
        try {
            return form.create(values);
        } catch (InvocationTargetException e) {
            var cause = RegisteredType.cause(e);
            throw new IllegalArgumentException(
                    "cannot copy a " + form.type().getName() + ", because its constructor threw " + cause, cause);
        }
    }

    private Object array(Object array, int depth) throws Impossible {
        int length = Array.getLength(array);
        if (length == 0) {
            return array;
        }
        var copy = Array.newInstance(array.getClass().getComponentType(), length);
        if (array instanceof Object[] elements) {
            for (int i = 0; i < length; i++) {
                Array.set(copy, i, part(elements[i], depth));
            }
        } else {
            System.arraycopy(array, 0, copy, 0, length);
        }
        return copy;
    }

    private Object view(Object view, int depth) throws Impossible {
        var backing = CollectionProbes.backingOf(view);
        if (backing == null) {
            return collection(view, depth);
        }
        var copy = copy(backing, depth + 1);
        if (copy == backing) {
            return view;
        }
        return view instanceof Set && copy instanceof Map<?, ?> map ? CollectionProbes.setBackedBy(map) : copy;
    }

    private Object collection(Object value, int depth) throws Impossible {
        if (value instanceof Optional<?> optional) {
            var content = optional.orElse(null);
            var copy = part(content, depth);
            return copy == content ? value : Optional.ofNullable(copy);
        }
        if (value instanceof Map.Entry<?, ?> entry) {
            return entry(entry, depth);
        }
        if (IS_IMMUTABLE_COLLECTION.get(value.getClass()) && Immutability.isValue(value)) {
            return value;
        }
        var kind = Container.of(value);
        try {
            return value instanceof Map<?, ?> map
                    ? map(map, kind, depth)
                    : elements((Collection<?>) value, kind, depth);
        } catch (Impossible e) {
            // A queue, for example, of objects that cannot be copied still has a clone that shares them.
            var clone = kind == null || depth > 0 ? null : cloneOf(value);
            if (clone == null) {
                throw e;
            }
            return clone;
        }
    }

    private Object entry(Map.Entry<?, ?> entry, int depth) throws Impossible {
        var key = part(entry.getKey(), depth);
        var value = part(entry.getValue(), depth);
        if (key == entry.getKey() && value == entry.getValue() && IS_IMMUTABLE_COLLECTION.get(entry.getClass())) {
            return entry;
        }
        return entry instanceof AbstractMap.SimpleImmutableEntry
                ? new AbstractMap.SimpleImmutableEntry<@Nullable Object, @Nullable Object>(key, value)
                : new AbstractMap.SimpleEntry<@Nullable Object, @Nullable Object>(key, value);
    }

    @SuppressWarnings("unchecked") // the new collection is of the same kind
    private Object elements(Collection<?> values, @Nullable Container kind, int depth) throws Impossible {
        var copies = new ArrayList<@Nullable Object>(values.size());
        boolean isSame = IS_IMMUTABLE_COLLECTION.get(values.getClass());
        for (var value : values) {
            var copy = part(value, depth);
            isSame &= copy == value;
            copies.add(copy);
        }
        if (kind == null) {
            return isSame ? values : values instanceof Set ? new LinkedHashSet<>(copies) : copies;
        }
        var copy = (Collection<@Nullable Object>) kind.create(kind.argumentOf(values));
        copy.addAll(copies);
        return copy;
    }

    @SuppressWarnings("unchecked") // the new map is of the same kind
    private Object map(Map<?, ?> map, @Nullable Container kind, int depth) throws Impossible {
        var copy = (Map<@Nullable Object, @Nullable Object>)
                (kind == null ? new LinkedHashMap<>() : kind.create(kind.argumentOf(map)));
        boolean isSame = IS_IMMUTABLE_COLLECTION.get(map.getClass());
        for (var entry : map.entrySet()) {
            var key = part(entry.getKey(), depth);
            var value = part(entry.getValue(), depth);
            isSame &= key == entry.getKey() && value == entry.getValue();
            copy.put(key, value);
        }
        return isSame ? map : copy;
    }
}
