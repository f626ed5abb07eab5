package dev.gyre.core.codec;

import dev.gyre.core.types.PlainText;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A growable byte buffer for output lines. Not thread-safe. */
public final class LineWriteBuffer extends OutputStream {
    /** The capacity retained after draining, so that a burst of large lines does not hold memory forever. */
    private static final int KEPT_BYTES = 1 << 18;

    /** Numbers up to this one are written without allocating a string. */
    private static final long MAX_SHORT_DECIMAL = 999_999_999_999_999_999L;

    private byte[] bytes;
    private int size;

    /** Creates a buffer with room for a few typical lines. */
    public LineWriteBuffer() {
        this(1 << 12);
    }

    LineWriteBuffer(int capacity) {
        bytes = new byte[capacity];
    }

    @Override
    public void write(int b) {
        ensure(1);
        bytes[size++] = (byte) b;
    }

    @Override
    public void write(byte[] source, int from, int length) {
        ensure(length);
        System.arraycopy(source, from, bytes, size, length);
        size += length;
    }

    @Override
    public void write(byte[] source) {
        write(source, 0, source.length);
    }

    /** Appends {@code text} if it is ASCII and needs no JSON escaping. Otherwise appends nothing and returns false. */
    @SuppressWarnings("deprecation") // the only way to copy a Latin-1 string's bytes without allocating
    boolean writePlain(String text) {
        int length = text.length();
        ensure(length);
        text.getBytes(0, length, bytes, size);
        // The copy has only the low byte of each character. Comparing it is faster than a loop over the characters.
        if (PlainText.end(bytes, size, size + length) < size + length
                || !text.equals(new String(bytes, size, length, StandardCharsets.ISO_8859_1))) {
            return false;
        }
        size += length;
        return true;
    }

    /** Writes a number in decimal. */
    void writeDecimal(long number) {
        if (number < 0 || number > MAX_SHORT_DECIMAL) {
            write(Long.toString(number).getBytes(StandardCharsets.US_ASCII));
            return;
        }
        int digits = decimalLength(number);
        ensure(digits);
        long rest = number;
        for (int i = size + digits - 1; i >= size; i--) {
            bytes[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        size += digits;
    }

    /** Returns the number of bytes that {@link #writeDecimal} writes. */
    static int decimalLength(long number) {
        if (number < 0 || number > MAX_SHORT_DECIMAL) {
            return Long.toString(number).length();
        }
        int digits = 1;
        for (long power = 10; power <= number; power *= 10) {
            digits++;
        }
        return digits;
    }

    /** Returns the number of buffered bytes. */
    public int size() {
        return size;
    }

    /** Discards all bytes after the first {@code newSize}. */
    public void truncate(int newSize) {
        size = Math.min(size, newSize);
    }

    /** Writes the buffered bytes to {@code out}, flushes it, and empties the buffer. */
    public void drainTo(OutputStream out) throws IOException {
        out.write(bytes, 0, size);
        out.flush();
        size = 0;
        if (bytes.length > KEPT_BYTES) {
            bytes = new byte[KEPT_BYTES];
        }
    }

    /** Returns the buffered bytes and empties the buffer. */
    public byte[] drain() {
        var drained = Arrays.copyOf(bytes, size);
        size = 0;
        return drained;
    }

    /** Returns the buffered bytes, without a copy if they fill the buffer. The buffer must not be used afterwards. */
    byte[] finish() {
        return size == bytes.length ? bytes : drain();
    }

    private void ensure(int more) {
        if (bytes.length - size < more) {
            int wanted = Math.addExact(size, more);
            bytes = Arrays.copyOf(
                    bytes, Math.max(wanted, bytes.length > Integer.MAX_VALUE / 2 ? wanted : bytes.length * 2));
        }
    }
}
