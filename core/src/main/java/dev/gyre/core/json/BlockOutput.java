package dev.gyre.core.json;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A section of a binary snapshot that is being written. It is stored as its length (8 bytes) and its blocks, each followed by
 * the CRC-32C of the length and of all blocks so far. The methods that write a value return its hash.
 */
final class BlockOutput {
    /** The length of all blocks but the last. They are small enough to be ordinary objects for every collector. */
    static final int BLOCK_BYTES = 1 << 16;

    private static final int INITIAL_BYTES = 256;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final List<byte[]> full = new ArrayList<>();
    private final boolean isKept;
    private byte[] block = new byte[INITIAL_BYTES];
    private int at;
    private long earlierBytes;

    /** @param isKept false if only the hashes are needed */
    BlockOutput(boolean isKept) {
        this.isKept = isKept;
    }

    long position() {
        return earlierBytes + at;
    }

    private void makeRoom() {
        if (block.length < BLOCK_BYTES) {
            block = Arrays.copyOf(block, 2 * block.length);
            return;
        }
        if (isKept) {
            full.add(block);
            block = new byte[BLOCK_BYTES];
        }
        earlierBytes += at;
        at = 0;
    }

    private void writeByte(long value) {
        if (at == block.length) {
            makeRoom();
        }
        block[at++] = (byte) value;
    }

    /** Writes seven bits per byte, the lowest first. */
    void writeUnsigned(long value) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            writeByte(rest | 0x80);
        }
        writeByte(rest);
    }

    long writeSigned(long value) {
        writeUnsigned((value << 1) ^ (value >> 63));
        return value;
    }

    long writeBytes(byte[] bytes) {
        writeUnsigned(bytes.length);
        return writeRaw(bytes);
    }

    /** Writes Latin-1 or UTF-16, as the JVM holds a string. Unlike UTF-8, that preserves unpaired surrogates. */
    long writeText(String text) {
        boolean isLatin1 = isLatin1(text);
        writeUnsigned(2L * text.length() + (isLatin1 ? 0 : 1));
        if (isLatin1) {
            return writeRaw(text.getBytes(StandardCharsets.ISO_8859_1));
        }
        var bytes = new byte[2 * text.length()];
        ByteBuffer.wrap(bytes).asCharBuffer().put(text);
        return ~writeRaw(bytes);
    }

    private static boolean isLatin1(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return false;
            }
        }
        return true;
    }

    private long writeRaw(byte[] bytes) {
        for (int from = 0; from < bytes.length; ) {
            if (at == block.length) {
                makeRoom();
            }
            int length = Math.min(bytes.length - from, block.length - at);
            System.arraycopy(bytes, from, block, at, length);
            from += length;
            at += length;
        }
        long hash = Digest.mix(0, bytes.length);
        int index = 0;
        for (; index <= bytes.length - Long.BYTES; index += Long.BYTES) {
            hash = Digest.mix(hash, (long) LONGS.get(bytes, index));
        }
        long rest = 0;
        for (; index < bytes.length; index++) {
            rest = (rest << Byte.SIZE) | (bytes[index] & 0xff);
        }
        return Digest.mix(hash, rest);
    }

    private List<byte[]> blocks() {
        var all = new ArrayList<>(full);
        all.add(Arrays.copyOf(block, at));
        return all;
    }

    BlockInput toInput() {
        return new BlockInput(position(), blocks()::get);
    }

    long storedBytes() {
        return Long.BYTES + position() + (full.size() + 1L) * Integer.BYTES;
    }

    void writeTo(OutputStream out) throws IOException {
        var checksum = new CRC32C();
        var length = ByteBuffer.allocate(Long.BYTES).putLong(position()).array();
        checksum.update(length);
        out.write(length);
        for (var bytes : blocks()) {
            checksum.update(bytes);
            out.write(bytes);
            out.write(ByteBuffer.allocate(Integer.BYTES)
                    .putInt((int) checksum.getValue())
                    .array());
        }
    }
}
