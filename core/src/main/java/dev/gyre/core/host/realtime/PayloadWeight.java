package dev.gyre.core.host.realtime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * About how much of the heap a payload takes that is passed by reference, from a look that is as short as the payload is simple: texts and arrays count by their length, collections by a few of their
 * elements, and a record of numbers is not looked at at all.
 */
public final class PayloadWeight {
    /**
     * To count a message costs more than to pass a small one on. So lighter ones count as this much, and only as often as makes the sum right: of those of 128 bytes one in 32.
     */
    static final int GRAIN_BYTES = InboxMemory.LIGHT_BYTES;

    /** What a message takes besides its payload, or what a client wants done with one. */
    private static final int ENVELOPE_BYTES = 128;

    private static final int OBJECT_BYTES = 16;
    private static final int REFERENCE_BYTES = 8;
    private static final long TEXT_BYTES = 40;
    private static final int ENTRY_BYTES = 32;

    /** Elements of a collection that are looked at. */
    private static final int SAMPLES = 3;

    /** Payloads are rarely deeper, and may refer to themselves. */
    private static final int MAX_DEPTH = 5;

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            return new Shape(type);
        }
    };

    private PayloadWeight() {}

    /** What a message with this payload counts as: nothing for most that are small. */
    public static int drawn(Object payload) {
        long bytes = ENVELOPE_BYTES + bytes(payload);
        if (bytes < GRAIN_BYTES) {
            return ThreadLocalRandom.current().nextInt(GRAIN_BYTES) < bytes ? GRAIN_BYTES : 0;
        }
        return (int) Math.min(bytes, Integer.MAX_VALUE);
    }

    static long bytes(@Nullable Object value) {
        return bytes(value, 0);
    }

    private static long bytes(@Nullable Object value, int depth) {
        if (value == null || depth > MAX_DEPTH) {
            return 0;
        }
        if (value instanceof String text) {
            return TEXT_BYTES + text.length();
        }
        if (value instanceof byte[] array) {
            return (long) OBJECT_BYTES + array.length;
        }
        var shape = SHAPES.get(value.getClass());
        return shape.isContainer ? containerBytes(value, depth) : shape.bytes(value, depth);
    }

    private static long containerBytes(Object value, int depth) {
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

    private static long average(Collection<?> all, int depth) {
        if (all instanceof List<?> list && all instanceof RandomAccess && list.size() > SAMPLES) {
            int last = list.size() - 1; // where the large ones are is anybody's guess
            return average(
                    Arrays.asList(list.get(0), list.get(last / 2), list.get(last))
                            .iterator(),
                    depth);
        }
        return average(all.iterator(), depth);
    }

    private static long average(Iterator<?> all, int depth) {
        long sum = 0;
        int count = 0;
        while (count < SAMPLES && all.hasNext()) {
            sum += bytes(all.next(), depth + 1);
            count++;
        }
        return sum / Math.max(1, count);
    }

    /** What objects of a class take. Looked up by the class: to find that a callback is no kind of container takes longer than all else. */
    private static final class Shape {
        private static final List<Class<?>> CONTAINERS =
                List.of(ByteBuffer.class, Collection.class, Map.class, Optional.class, JsonNode.class);

        private final boolean isContainer;
        private final int own;
        /** They read what a record refers to that may be large. */
        private final Method[] parts;

        Shape(Class<?> type) {
            isContainer = !type.isRecord()
                    && (type.isArray() || CONTAINERS.stream().anyMatch(kind -> kind.isAssignableFrom(type)));
            var components = type.isRecord() ? type.getRecordComponents() : new RecordComponent[0];
            own = OBJECT_BYTES + components.length * REFERENCE_BYTES;
            parts = Arrays.stream(components)
                    .filter(component -> mayBeLarge(component.getType()))
                    .map(RecordComponent::getAccessor)
                    .filter(Method::trySetAccessible)
                    .toArray(Method[]::new);
        }

        private static boolean mayBeLarge(Class<?> type) {
            return !type.isPrimitive() && !type.isEnum() && !Number.class.isAssignableFrom(type);
        }

        long bytes(Object record, int depth) {
            long sum = own;
            for (var part : parts) {
                sum += PayloadWeight.bytes(read(part, record), depth + 1);
            }
            return sum;
        }

        private static @Nullable Object read(Method part, Object record) {
            try {
                return part.invoke(record);
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException(part + " has failed: " + e.getCause(), e);
            }
        }
    }
}
