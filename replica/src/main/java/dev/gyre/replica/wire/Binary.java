package dev.gyre.replica.wire;

import dev.gyre.replica.ReplicaProtocol;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/** The elements of the binary formats. Numbers are big-endian, and a length precedes bytes, texts and lists. */
public final class Binary {
    /** Writes something. */
    @FunctionalInterface
    public interface Writer<T> {
        void write(T value, DataOutput out) throws IOException;
    }

    /** A growing array, which is not copied at the end if its size was predicted exactly. */
    private static final class Buffer extends OutputStream {
        private byte[] bytes;
        private int size;

        Buffer(int capacity) {
            bytes = new byte[capacity];
        }

        private int reserve(int count) {
            int start = size;
            size = Math.addExact(size, count);
            if (size > bytes.length) {
                bytes = Arrays.copyOf(
                        bytes, Math.clamp(2L * bytes.length, size, Math.max(size, Integer.MAX_VALUE - 8)));
            }
            return start;
        }

        @Override
        public void write(int next) {
            int at = reserve(1);
            bytes[at] = (byte) next;
        }

        @Override
        public void write(byte[] source, int from, int length) {
            int at = reserve(length);
            System.arraycopy(source, from, bytes, at, length);
        }
    }

    private Binary() {}

    /** Returns what a writer writes, which is expected to take {@code size} bytes. */
    public static <T> byte[] encode(T value, int size, Writer<T> writer) {
        var buffer = new Buffer(size);
        try {
            writer.write(value, new DataOutputStream(buffer));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return buffer.size == buffer.bytes.length ? buffer.bytes : Arrays.copyOf(buffer.bytes, buffer.size);
    }

    /**
     * Returns what a reader reads from all of the bytes.
     *
     * @param what names the bytes in an error
     * @throws IllegalArgumentException if they are too few or too many
     */
    public static <T> T decode(String what, byte[] bytes, Function<ByteBuffer, T> reader) {
        var in = ByteBuffer.wrap(bytes);
        try {
            T value = reader.apply(in);
            if (in.hasRemaining()) {
                throw new IllegalArgumentException(what + " has " + in.remaining() + " bytes too many");
            }
            return value;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException(what + " is truncated after " + bytes.length + " bytes", e);
        }
    }

    /** Writes seven bits per byte, the lowest first. The highest bit of a byte says that another follows. */
    public static void writeVarLong(long value, DataOutput out) throws IOException {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            out.writeByte((int) rest | 0x80);
        }
        out.writeByte((int) rest);
    }

    public static int varLongBytes(long value) {
        return Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(value | 1), 7);
    }

    public static long readVarLong(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("a number has more than 64 bits");
    }

    public static void writeBytes(byte[] bytes, DataOutput out) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    public static byte[] readBytes(ByteBuffer in) {
        var bytes = new byte[requireRemaining(in.getInt(), in)];
        in.get(bytes);
        return bytes;
    }

    /** Writes Latin-1, or else UTF-16 after a negative length. UTF-8 could not carry an unpaired surrogate. */
    public static void writeText(String text, DataOutput out) throws IOException {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                out.writeInt(-text.length());
                out.writeChars(text);
                return;
            }
        }
        writeBytes(text.getBytes(StandardCharsets.ISO_8859_1), out);
    }

    public static String readText(ByteBuffer in) {
        int length = in.getInt();
        if (length >= 0) {
            var bytes = new byte[requireRemaining(length, in)];
            in.get(bytes);
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
        var chars = new char[requireRemaining(-2L * length, in) / 2];
        for (int i = 0; i < chars.length; i++) {
            chars[i] = in.getChar();
        }
        return new String(chars);
    }

    public static <T> void writeList(Collection<T> items, Writer<T> writer, DataOutput out) throws IOException {
        out.writeInt(items.size());
        for (var item : items) {
            writer.write(item, out);
        }
    }

    /** Reads a list, each of whose items takes at least one byte. */
    public static <T> List<T> readList(Function<ByteBuffer, T> reader, ByteBuffer in) {
        int count = requireRemaining(in.getInt(), in);
        var items = new ArrayList<T>(Math.min(count, ReplicaProtocol.WINDOW));
        for (int i = 0; i < count; i++) {
            items.add(reader.apply(in));
        }
        return items;
    }

    /** Checks a length before anything of that size is allocated, because the bytes may come from a client. */
    private static int requireRemaining(long length, ByteBuffer in) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return (int) length;
    }
}
