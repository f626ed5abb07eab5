package dev.gyre.stream.disk;

import dev.gyre.core.types.Immutability;

/**
 * The serialized size of the values in one place, as far as samples can tell it. Small immutable values, such as numbers and
 * records of a few strings, are then serialized only when they are written, and not to measure each of them.
 */
final class TypicalSize {
    /** The size up to which a value is small. The overhead of its row is as large. */
    static final int MAX_BYTES = 128;

    private static final int VALUES_PER_SAMPLE = 16;

    /** The class of the last sample, if that was small and immutable. */
    private Class<?> type = Void.class;

    private int bytes;
    private int unmeasured;

    /** Returns whether a value may be assumed to have the size {@link #bytes}. If not, the caller has to measure it. */
    boolean isKnown(Object value) {
        return value.getClass() == type && ++unmeasured < VALUES_PER_SAMPLE;
    }

    /** Takes a sample, and returns whether it is small and immutable. */
    boolean measured(Object value, int size) {
        boolean isTypical = size <= MAX_BYTES && Immutability.is(value.getClass());
        type = isTypical ? value.getClass() : Void.class;
        bytes = size;
        unmeasured = 0;
        return isTypical;
    }

    int bytes() {
        return bytes;
    }
}
