package dev.gyre.stream.codec;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;

/** The byte in front of a column of objects. Columns pass between the workers of a job, and are never stored. */
final class ColumnTags {
    /** One value after the other, as {@link ValueWriter} writes them. */
    static final byte VALUES = 0;

    /** All are of {@link Long}: {@link PackedLongs}. */
    static final byte LONGS = 1;

    /** All are strings of Latin-1: their lengths as {@link PackedLongs}, then a byte for each character. */
    static final byte LATIN1 = 2;

    /** The very same strings as in an earlier column, as keys mostly are: its number among the columns of {@link #LATIN1}. */
    static final byte SAME_STRINGS = 3;

    /** All are records of one class: its name and layout, then a column for each component. */
    static final byte RECORDS = 4;

    /** Fewer rows are written as {@link #VALUES}: a job that only trickles then never compiles a {@link RecordTransposer}. */
    static final int MIN_ROWS = 16;

    /** Records that lie deeper are written as {@link #VALUES}. A column of a few bytes can stand for many objects, so their number needs a bound. */
    static final int MAX_DEPTH = 3;

    private ColumnTags() {}

    /** A view of bytes as numbers, in the order in which most machines only have to copy them. */
    static IntBuffer ints(byte[] bytes, int at, int count) {
        return ByteBuffer.wrap(bytes, at, count * Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .asIntBuffer();
    }
}
