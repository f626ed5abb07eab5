package dev.gyre.core.types;

import com.fasterxml.jackson.databind.util.ClassUtil;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.temporal.Temporal;
import java.util.BitSet;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A sum of the estimated sizes of values. The estimate depends only on the values, and so is the same in every process.
 * A value counts for no less than about its JSON, so that a node which can hold a state can also hold its backup. Not
 * thread-safe.
 */
public final class Footprint {
    /** A {@code String} and the header of its array, or an empty collection. */
    private static final int HOLDER_BYTES = 48;

    /** The header of an object, or the place of an item in its collection. */
    private static final int OBJECT_BYTES = 16;

    /** A deeper value counts as mutable. This bounds the stack, and ends cycles. */
    private static final int MAX_DEPTH = 64;

    private static final int[] EXTRA_JSON_BYTES =
            IntStream.range(0, 0x100).map(Footprint::extraJsonBytes).toArray();

    private enum Kind {
        SCALAR,
        FIXED_COLLECTION,
        FINAL_FIELDS,
        MUTABLE
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Structure(Kind kind, int primitives, Field[] references) {
        Structure(Kind kind) {
            this(kind, 0, new Field[0]);
        }
    }

    private static final ClassCache<Structure> STRUCTURES = new ClassCache<>() {
        @Override
        protected Structure computeValue(Class<?> type) {
            return structureOf(type);
        }
    };

    private static final ClassCache<Integer> NAME_BYTES = new ClassCache<>() {
        @Override
        protected Integer computeValue(Class<?> type) {
            return ClassModel.instanceFields(type)
                    .mapToInt(field -> field.getName().length())
                    .sum();
        }
    };

    private long dataBytes;
    private long overheadBytes;
    private long mutableValues;

    private static Structure structureOf(Class<?> type) {
        if (Immutability.isScalar(type)) {
            return new Structure(Kind.SCALAR);
        }
        if ((Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type))) {
            return new Structure(CollectionKind.isFixed(type) ? Kind.FIXED_COLLECTION : Kind.MUTABLE);
        }
        for (Class<?> owner = type; owner != Object.class && owner != Record.class; owner = owner.getSuperclass()) {
            if (owner.isArray() || ClassUtil.isJDKClass(owner)) {
                return new Structure(Kind.MUTABLE);
            }
        }
        var fields = ClassModel.instanceFields(type).toList();
        if (!fields.stream().allMatch(field -> Modifier.isFinal(field.getModifiers()) && open(field))) {
            return new Structure(Kind.MUTABLE);
        }
        var references =
                fields.stream().filter(field -> !field.getType().isPrimitive()).toArray(Field[]::new);
        return new Structure(Kind.FINAL_FIELDS, fields.size() - references.length, references);
    }

    /** Makes a member accessible. Jackson does it, because a user's module may be open to Jackson alone. */
    public static boolean open(java.lang.reflect.Member member) {
        try {
            ClassUtil.checkAndFixAccess(member, true);
            return true;
        } catch (IllegalArgumentException closedModule) {
            return false;
        }
    }

    /** Returns whether nothing that is reachable from a value can change. */
    public static boolean isImmutable(@Nullable Object value) {
        return value == null || Immutability.is(value.getClass()) || new Footprint().addParts(value, 0);
    }

    /** Returns the estimated heap. */
    public long heapBytes() {
        return dataBytes + overheadBytes;
    }

    /** Returns the bytes of the texts and numbers alone, which is about the length of a snapshot. */
    public long dataBytes() {
        return dataBytes;
    }

    /** Returns whether {@link #addValue} has left out a value, because it may change. */
    public boolean hasMutableValues() {
        return mutableValues != 0;
    }

    /** Adds a value with all its parts if it is deeply immutable, and otherwise only counts it. */
    public void addValue(@Nullable Object value) {
        long data = dataBytes;
        long overhead = overheadBytes;
        if (!addParts(value, 0)) {
            dataBytes = data;
            overheadBytes = overhead;
            mutableValues++;
        }
    }

    private boolean addParts(@Nullable Object value, int depth) {
        if (value == null) {
            return true;
        }
        if (value instanceof String text) {
            addText(text);
            return true;
        }
        if (depth > MAX_DEPTH) {
            return false;
        }
        if (value instanceof Optional<?> optional) {
            addObject();
            return addParts(optional.orElse(null), depth + 1);
        }
        var structure = STRUCTURES.get(value.getClass());
        return switch (structure.kind) {
            case SCALAR -> {
                addLeaf(value);
                yield true;
            }
            case FIXED_COLLECTION -> addItems(value, depth + 1);
            case FINAL_FIELDS -> addFields(value, structure, depth + 1);
            case MUTABLE -> false;
        };
    }

    private boolean addItems(Object container, int depth) {
        var items = container instanceof Map<?, ?> map ? map.values() : (Collection<?>) container;
        addContainer(items.size());
        return addAll(items, depth) && (!(container instanceof Map<?, ?> map) || addAll(map.keySet(), depth));
    }

    private boolean addAll(Collection<?> items, int depth) {
        for (var item : items) {
            if (!addParts(item, depth)) {
                return false;
            }
        }
        return true;
    }

    private boolean addFields(Object value, Structure structure, int depth) {
        addInstance(value.getClass());
        addNumbers(structure.primitives);
        for (var field : structure.references) {
            try {
                if (!addParts(field.get(value), depth)) {
                    return false;
                }
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(field + " was made accessible", e);
            }
        }
        return true;
    }

    /** Adds a value that has no parts, whether or not it may change. */
    public void addLeaf(Object value) {
        if (value instanceof String text) {
            addText(text);
        } else if (value instanceof Long || value instanceof Integer) {
            addNumbers(1);
        } else {
            switch (value) {
                case CharSequence text -> addText(text.toString());
                case byte[] bytes -> addData(4L * bytes.length / 3); // Base64
                case ByteBuffer bytes -> addData(bytes.remaining());
                case BitSet bits -> addData(bits.length() / Byte.SIZE);
                case BigInteger number -> addData(number.bitLength() / Byte.SIZE);
                case BigDecimal number -> addLeaf(number.unscaledValue());
                case URI uri -> addText(uri.toString());
                case Object array
                when array.getClass().isArray() -> addData((long) Long.BYTES * Array.getLength(array));
                case UUID id -> addNumbers(2);
                case Temporal time -> addNumbers(2);
                default -> addNumbers(1);
            }
        }
    }

    /** One character outside Latin-1 doubles the heap of the whole string. */
    private void addText(String text) {
        long jsonBytes = text.length();
        long heapBytes = text.length();
        for (int i = PlainText.knownPrefix(text); i < text.length(); i++) {
            char next = text.charAt(i);
            if (next < EXTRA_JSON_BYTES.length) {
                jsonBytes += EXTRA_JSON_BYTES[next];
            } else {
                jsonBytes += extraJsonBytes(next);
                heapBytes = 2L * text.length();
            }
        }
        addData(Math.max(jsonBytes, heapBytes));
    }

    /** Returns the bytes that a character takes in JSON beyond the first. */
    private static int extraJsonBytes(int character) {
        return switch (character) {
            case '"', '\\', '\n', '\r', '\t' -> 1;
            default ->
                character < ' ' || Character.isSurrogate((char) character)
                        ? 5
                        : character < 0x80 ? 0 : character < 0x800 ? 1 : 2;
        };
    }

    private void addData(long bytes) {
        dataBytes += bytes;
        overheadBytes += HOLDER_BYTES;
    }

    private void addNumbers(long count) {
        dataBytes += count * Long.BYTES;
        overheadBytes += count * Long.BYTES;
    }

    /** Adds an object with the names of its fields, but without their values. */
    public void addInstance(Class<?> type) {
        overheadBytes += OBJECT_BYTES + NAME_BYTES.get(type);
    }

    /** Adds a wrapper without its content, or the place of one item in a collection. */
    public void addObject() {
        overheadBytes += OBJECT_BYTES;
    }

    /** Adds a collection or a map without the content of its items. */
    public void addContainer(long items) {
        overheadBytes += HOLDER_BYTES + items * OBJECT_BYTES;
    }

    /** Adds another sum. */
    public void add(Footprint other) {
        dataBytes += other.dataBytes;
        overheadBytes += other.overheadBytes;
        mutableValues += other.mutableValues;
    }

    /** Changes the sign of this sum. */
    public void negate() {
        dataBytes = -dataBytes;
        overheadBytes = -overheadBytes;
        mutableValues = -mutableValues;
    }
}
