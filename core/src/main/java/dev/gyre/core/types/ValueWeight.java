package dev.gyre.core.types;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A cheap estimate of the heap size of a value that is passed by reference. Strings and arrays are measured by their length,
 * collections are extrapolated from some elements, and records of numbers have a constant size, as have objects of other classes.
 */
public final class ValueWeight {
    private static final int OBJECT_BYTES = 16;
    private static final int REFERENCE_BYTES = 8;
    private static final long TEXT_BYTES = 40;
    private static final int ENTRY_BYTES = 32;

    private static final ClassCache<Shape> SHAPES = new ClassCache<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            return new Shape(type);
        }
    };

    /** The most elements of a collection that are measured. */
    private final int samples;

    /** Limits the recursion, since a value may be cyclic. */
    private final int maxDepth;

    /** The objects that may still be visited before only one element of each collection is. */
    private int visitsLeft = 512;

    private ValueWeight(int samples, int maxDepth) {
        this.samples = samples;
        this.maxDepth = maxDepth;
    }

    /** Returns an estimate that is cheap enough for every message. */
    public static long roughly(@Nullable Object value) {
        return new ValueWeight(3, 5).bytes(value, 0);
    }

    /** Returns an estimate that also finds one large column in a row that is wrapped several times. */
    public static long closely(@Nullable Object value) {
        return new ValueWeight(128, 10).bytes(value, 0);
    }

    private long bytes(@Nullable Object value, int depth) {
        if (value == null || depth > maxDepth) {
            return 0;
        }
        visitsLeft--;
        if (value instanceof String text) {
            return TEXT_BYTES + text.length();
        }
        if (value instanceof byte[] array) {
            return (long) OBJECT_BYTES + array.length;
        }
        var shape = SHAPES.get(value.getClass());
        return shape.isContainer ? containerBytes(value, depth) : shape.bytes(value, depth, this);
    }

    private long containerBytes(Object value, int depth) {
        return switch (value) {
            case ByteBuffer buffer -> OBJECT_BYTES + buffer.capacity();
            case Collection<?> all -> OBJECT_BYTES + all.size() * (REFERENCE_BYTES + average(all, depth));
            case Map<?, ?> map ->
                OBJECT_BYTES + map.size() * (ENTRY_BYTES + average(map.keySet(), depth) + average(map.values(), depth));
            case Optional<?> optional -> OBJECT_BYTES + bytes(optional.orElse(null), depth + 1);
            case TextNode text -> TEXT_BYTES + text.textValue().length();
            case JsonNode json -> OBJECT_BYTES + json.size() * (ENTRY_BYTES + average(json.elements(), depth));
            case Object[] array ->
                OBJECT_BYTES + array.length * (REFERENCE_BYTES + average(Arrays.asList(array), depth));
            default -> OBJECT_BYTES + (long) REFERENCE_BYTES * Array.getLength(value);
        };
    }

    private long average(Collection<?> all, int depth) {
        if (all instanceof List<?> list && all instanceof RandomAccess && list.size() > samples) {
            int last = list.size() - 1; // sample both ends and the middle
            return average(
                    Arrays.asList(list.get(0), list.get(last / 2), list.get(last))
                            .iterator(),
                    depth);
        }
        return average(all.iterator(), depth);
    }

    private long average(Iterator<?> all, int depth) {
        long sum = 0;
        int count = 0;
        while ((count == 0 || (count < samples && visitsLeft > 0)) && all.hasNext()) {
            sum += bytes(all.next(), depth + 1);
            count++;
        }
        return sum / Math.max(1, count);
    }

    /**
     * The layout of a class. It is cached because testing an object against every container type is the most expensive
     * part of an estimate.
     */
    private static final class Shape {
        private static final List<Class<?>> CONTAINERS =
                List.of(ByteBuffer.class, Collection.class, Map.class, Optional.class, JsonNode.class);

        private final boolean isContainer;
        private final int own;
        private final @Nullable RecordShape shape;

        /** The components that may be large. */
        private final int[] parts;

        Shape(Class<?> type) {
            isContainer = !type.isRecord()
                    && (type.isArray() || CONTAINERS.stream().anyMatch(kind -> kind.isAssignableFrom(type)));
            var record = type.isRecord() ? RecordShape.of(type) : null;
            shape = record;
            own = OBJECT_BYTES + (record == null ? 0 : record.size() * REFERENCE_BYTES);
            parts = record == null || !record.isOpen()
                    ? new int[0]
                    : IntStream.range(0, record.size())
                            .filter(i -> mayBeLarge(record.typeOf(i)))
                            .toArray();
        }

        private static boolean mayBeLarge(Class<?> type) {
            return !type.isPrimitive() && !type.isEnum() && !Number.class.isAssignableFrom(type);
        }

        long bytes(Object record, int depth, ValueWeight weight) {
            long sum = own;
            for (int i = 0; shape != null && i < parts.length; i++) {
                sum += weight.bytes(shape.get(record, parts[i]), depth + 1);
            }
            return sum;
        }
    }
}
