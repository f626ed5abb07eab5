package dev.gyre.stream.codec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * A growable buffer to which a {@link Codec} appends values. {@link BytesIn} reads them back. Fixed-width numbers are
 * written in big-endian order.
 *
 * <p>The buffer has a maximum size. A write that would exceed it throws a {@link CodecException}, and leaves the bytes
 * of earlier writes in place. This class is not thread-safe.
 */
public final class BytesOut {
    /** The largest possible size of a buffer, just under 2 GiB: the length of an array that every JVM can allocate. */
    public static final int MAX_BYTES = Integer.MAX_VALUE - 64;

    private static final int FIRST_BYTES = 256;

    /** The length from which two temporary copies of a string take less time than a loop over its characters. */
    private static final int MIN_BULK_CHARS = 24;

    /** The length above which such copies would need too much memory. */
    private static final int MAX_BULK_CHARS = 1 << 16;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final int maxBytes;
    private byte[] bytes;
    private int size;

    /** Creates an empty buffer that can grow to {@link #MAX_BYTES}. */
    public BytesOut() {
        this(FIRST_BYTES, MAX_BYTES);
    }

    /**
     * Creates an empty buffer with a maximum size.
     *
     * @param firstBytes the initial capacity, at least 0
     * @param maxBytes the maximum size, from {@code firstBytes} to {@link #MAX_BYTES}
     * @throws IllegalArgumentException if either is out of range
     */
    public BytesOut(int firstBytes, int maxBytes) {
        if (firstBytes < 0 || maxBytes < firstBytes || maxBytes > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "the initial capacity and the maximum size must satisfy 0 <= capacity <= maximum <= " + MAX_BYTES
                            + ", but were " + firstBytes + " and " + maxBytes);
        }
        this.bytes = new byte[firstBytes];
        this.maxBytes = maxBytes;
    }

    /** Returns the number of bytes in the buffer. */
    public int size() {
        return size;
    }

    /**
     * Discards the content and keeps the capacity. A codec must not call this method, because its buffer holds other
     * values too.
     */
    public void clear() {
        size = 0;
    }

    /** Returns a read-only view of the content, which is valid until the buffer is modified. */
    public ByteBuffer buffer() {
        return ByteBuffer.wrap(bytes, 0, size).slice().asReadOnlyBuffer();
    }

    /** Returns a copy of the content. */
    public byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }

    /** Returns the CRC-32C checksum of the content from offset {@code from} to the end. */
    public int crc32c(int from) {
        var crc = new CRC32C();
        crc.update(bytes, from, size - from);
        return (int) crc.getValue();
    }

    /** Appends the low 8 bits of {@code value}. */
    public void writeByte(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
    }

    /** Appends an {@code int} as 4 bytes. */
    public void writeInt(int value) {
        reserve(Integer.BYTES);
        INTS.set(bytes, size, value);
        size += Integer.BYTES;
    }

    /**
     * Overwrites the 4 bytes at offset {@code at}: for example, with a length that was not known in advance.
     *
     * @throws IndexOutOfBoundsException if these bytes have not been written yet
     */
    public void setInt(int at, int value) {
        INTS.set(bytes, Objects.checkFromIndexSize(at, Integer.BYTES, size), value);
    }

    /** Appends a {@code long} as 8 bytes. */
    public void writeLong(long value) {
        reserve(Long.BYTES);
        LONGS.set(bytes, size, value);
        size += Long.BYTES;
    }

    /** Appends a {@code double} as 8 bytes, preserving the bits of a NaN. */
    public void writeDouble(double value) {
        writeLong(Double.doubleToRawLongBits(value));
    }

    /**
     * Appends an unsigned number as a varint: 1 to 10 bytes of 7 bits each, least significant first. Small numbers take
     * few bytes; a negative one takes 10, so use {@link #writeZigzag} for those.
     */
    public void writeVarint(long value) {
        reserve((Long.SIZE + 6 - Long.numberOfLeadingZeros(value | 1)) / 7);
        byte[] to = bytes;
        int at = size;
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            to[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        to[at++] = (byte) rest;
        size = at;
    }

    /** Appends a byte followed by a varint. */
    void writeTagged(byte tag, long value) {
        byte[] to = bytes;
        int at = size;
        if (to.length - at <= BytesIn.MAX_VARINT) {
            writeByte(tag);
            writeVarint(value);
            return;
        }
        to[at++] = tag;
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            to[at++] = (byte) (rest | 0x80);
        }
        to[at] = (byte) rest;
        size = at + 1;
    }

    /** Appends a byte followed by a string, if that is short ASCII and there is room for it, and returns whether it has. */
    @SuppressWarnings("deprecation") // this copy is right for ASCII, and needs no temporary array
    boolean writeShortAscii(byte tag, String text) {
        int length = text.length();
        int at = size;
        if (length >= MIN_BULK_CHARS || bytes.length - at < length + 2) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (text.charAt(i) > Byte.MAX_VALUE) {
                return false;
            }
        }
        bytes[at] = tag;
        bytes[at + 1] = (byte) length;
        text.getBytes(0, length, bytes, at + 2);
        size = at + 2 + length;
        return true;
    }

    /** Appends a signed number as a zigzag-encoded varint, which is short for numbers near zero. */
    public void writeZigzag(long value) {
        writeVarint((value << 1) ^ (value >> 63));
    }

    /** Appends the length of {@code value} as a varint, followed by its bytes. */
    public void writeBytes(byte[] value) {
        writeVarint(value.length);
        append(value, 0, value.length);
    }

    /** Appends {@code length} bytes of {@code from}, starting at {@code offset}, without a length prefix. */
    public void append(byte[] from, int offset, int length) {
        reserve(length);
        System.arraycopy(from, offset, bytes, size, length);
        size += length;
    }

    /**
     * Appends the encoded length of {@code text} as a varint, followed by the text in UTF-8. An unpaired surrogate,
     * which standard UTF-8 cannot represent, is written as three bytes, so every string is restored exactly.
     *
     * @param text the string, not null
     */
    public void writeString(String text) {
        int before = size;
        boolean isBulk = text.length() >= MIN_BULK_CHARS && text.length() <= MAX_BULK_CHARS;
        if (!(isBulk ? writeAsciiInBulk(text) : writeAscii(text))) {
            size = before;
            long length = LosslessUtf8.length(text);
            writeVarint(length);
            reserve(length);
            LosslessUtf8.encode(text, bytes, size);
            size += (int) length;
        }
    }

    /** Appends a string on the assumption that it is ASCII, as most are, and returns whether it was. */
    private boolean writeAscii(String text) {
        int length = text.length();
        writeVarint(length);
        reserve(length);
        byte[] to = bytes;
        int at = size;
        int bits = 0;
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            bits |= c;
            to[at + i] = (byte) c;
        }
        size = at + length;
        return bits < 0x80;
    }

    /** Like {@link #writeAscii}, but with methods of the JDK that handle many characters per instruction. */
    private boolean writeAsciiInBulk(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        // The length alone does not tell, since an unpaired surrogate has become a question mark.
        boolean isAscii = utf8.length == text.length() && new String(utf8, StandardCharsets.ISO_8859_1).equals(text);
        if (isAscii) {
            writeBytes(utf8);
        }
        return isAscii;
    }

    /** Appends {@code count} bytes for the caller to fill in through {@link #array}, and returns their index. */
    int claim(long count) {
        reserve(count);
        int from = size;
        size += (int) count;
        return from;
    }

    /** Discards the content from {@code offset} on. */
    void truncate(int offset) {
        size = offset;
    }

    /** Returns the backing array, which is valid until the next write. Bytes beyond {@link #size} are undefined. */
    byte[] array() {
        return bytes;
    }

    private void reserve(long count) {
        if (bytes.length - size < count) {
            grow(size + count);
        }
    }

    private void grow(long needed) {
        if (needed > maxBytes) {
            throw new CodecException(
                    "output buffer",
                    size,
                    "the data needs more than " + maxBytes + " bytes, which is the maximum size of this buffer");
        }
        bytes = Arrays.copyOf(bytes, (int) Math.max(needed, Math.min(2L * bytes.length, maxBytes)));
    }
}
