package dev.gyre.stream.state;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A table of numbers and short texts that are stored as bytes, in rows of equal length within one array. A row thus lies in
 * one or two cache lines, whereas its objects would be spread over the heap. The collector has nothing to trace or copy, and
 * an update needs no write barrier. Records are not packed, because serializing them costs more than that saves.
 *
 * <p>Each row has the same fields. A field is as wide as the longest value that it has had in any row, and begins with a tag.
 */
final class PackedCells {
    /** Longer rows would waste more memory on short values than their objects take. */
    static final int MAX_ROW_BYTES = 96;

    /** The longest text, which is enough for a UUID with a prefix. */
    static final int MAX_TEXT_LENGTH = 47;

    /** The most rows that one array is certain to hold. Further ones stay empty. */
    private static final int MAX_ROWS = Integer.MAX_VALUE / (2 * MAX_ROW_BYTES);

    /** Fields are widened in steps, since that copies all rows. */
    private static final int WIDTH_STEP = 4;

    private static final byte EMPTY = 0;
    private static final byte LONG = -1;
    private static final byte INTEGER = -2;
    private static final byte DOUBLE = -3;

    /** The tag of a text of Latin-1 characters is its length plus this. */
    private static final int TEXT = 1;

    private static final int MAX_LATIN_1 = 0xff;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** By field, its offset within a row. The last element is {@link #rowBytes}. */
    private final int[] starts;

    private int rowBytes;
    private int capacity;
    private byte[] bytes = {};

    /** Creates a table without rows. */
    PackedCells(int fields) {
        this.starts = new int[fields + 1];
    }

    /** Adds empty rows up to a total of {@code rows}. */
    void grow(int rows) {
        if (Math.min(rows, MAX_ROWS) > capacity) {
            capacity = Math.min(rows, MAX_ROWS);
            bytes = Arrays.copyOf(bytes, capacity * rowBytes);
        }
    }

    /** Reads both ends of a row, and returns a number as {@link OrderedStore#prefetch} does. */
    long prefetch(int row) {
        return row < capacity && rowBytes > 0 ? bytes[row * rowBytes] + bytes[(row + 1) * rowBytes - 1] : 0;
    }

    boolean has(int row, int field) {
        return row < capacity && widthOf(field) > 0 && bytes[offsetOf(row, field)] != EMPTY;
    }

    private int widthOf(int field) {
        return starts[field + 1] - starts[field];
    }

    private int offsetOf(int row, int field) {
        return row * rowBytes + starts[field];
    }

    /** Returns a copy of the value in a field that {@linkplain #has has} one. */
    Object get(int row, int field) {
        int at = offsetOf(row, field);
        return switch (bytes[at]) {
            case LONG -> Long.valueOf(bitsAt(at));
            case INTEGER -> Integer.valueOf((int) bitsAt(at));
            case DOUBLE -> Double.valueOf(Double.longBitsToDouble(bitsAt(at)));
            default -> new String(bytes, at + 1, bytes[at] - TEXT, StandardCharsets.ISO_8859_1);
        };
    }

    private long bitsAt(int tagOffset) {
        return (long) LONGS.get(bytes, tagOffset + 1);
    }

    /** Returns whether the value in a field that {@linkplain #has has} one equals {@code value}. */
    boolean matches(int row, int field, Object value) {
        int at = offsetOf(row, field);
        if (value instanceof String text) {
            return text.length() + TEXT == bytes[at] && matchesText(at + 1, text);
        }
        return value instanceof Long number ? bytes[at] == LONG && bitsAt(at) == number : value.equals(get(row, field));
    }

    private boolean matchesText(int from, String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) != (bytes[from + i] & MAX_LATIN_1)) {
                return false;
            }
        }
        return true;
    }

    /** Stores a value and returns true, or empties the field and returns false if the value is null or cannot be packed. */
    boolean set(int row, int field, @Nullable Object value) {
        if (value != null && row < capacity && pack(row, field, value)) {
            return true;
        }
        if (has(row, field)) {
            bytes[offsetOf(row, field)] = EMPTY;
        }
        return false;
    }

    private boolean pack(int row, int field, Object value) {
        // A switch on types would be slower.
        if (value instanceof Long number) {
            return packNumber(row, field, LONG, number);
        } else if (value instanceof String text) {
            return packText(row, field, text);
        } else if (value instanceof Integer number) {
            return packNumber(row, field, INTEGER, number);
        }
        return value instanceof Double number && packNumber(row, field, DOUBLE, Double.doubleToRawLongBits(number));
    }

    private boolean packNumber(int row, int field, byte tag, long bits) {
        if (!hasRoom(field, Long.BYTES)) {
            return false;
        }
        int at = begin(row, field, tag, Long.BYTES);
        LONGS.set(bytes, at, bits);
        return true;
    }

    private boolean packText(int row, int field, String text) {
        if (text.length() > MAX_TEXT_LENGTH || !hasRoom(field, text.length()) || !isLatin1(text)) {
            return false;
        }
        int at = begin(row, field, (byte) (text.length() + TEXT), text.length());
        for (int i = 0; i < text.length(); i++) {
            bytes[at + i] = (byte) text.charAt(i);
        }
        return true;
    }

    private static boolean isLatin1(String text) {
        int allBits = 0;
        for (int i = 0; i < text.length(); i++) {
            allBits |= text.charAt(i);
        }
        return allBits <= MAX_LATIN_1;
    }

    private boolean hasRoom(int field, int length) {
        return rowBytes - widthOf(field) + 1 + length <= MAX_ROW_BYTES;
    }

    /** Makes room for a value and writes its tag. Returns the offset for its bytes, in what may be a new array. */
    private int begin(int row, int field, byte tag, int length) {
        if (1 + length > widthOf(field)) {
            NonInlinedCall.run(() -> widen(field, WIDTH_STEP * Math.ceilDiv(1 + length - widthOf(field), WIDTH_STEP)));
        }
        int at = offsetOf(row, field);
        bytes[at] = tag;
        return at + 1;
    }

    private void widen(int field, int extraBytes) {
        int end = starts[field + 1];
        int newRowBytes = rowBytes + extraBytes;
        var wider = new byte[capacity * newRowBytes];
        for (int row = 0; row < capacity; row++) {
            System.arraycopy(bytes, row * rowBytes, wider, row * newRowBytes, end);
            System.arraycopy(bytes, row * rowBytes + end, wider, row * newRowBytes + end + extraBytes, rowBytes - end);
        }
        for (int later = field + 1; later < starts.length; later++) {
            starts[later] += extraBytes;
        }
        rowBytes = newRowBytes;
        bytes = wider;
    }
}
