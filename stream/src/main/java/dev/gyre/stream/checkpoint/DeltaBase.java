package dev.gyre.stream.checkpoint;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;

/**
 * The bytes of a section, against which later versions are encoded as <em>deltas</em>. It serves positions, whose structure
 * only their source knows. A delta is a sequence of steps: new bytes with their length, and then the offset and the length of a
 * range of the base. Ranges are found as in rsync, through the hashes of the base's blocks.
 */
final class DeltaBase {
    /** Longer than what the entries of a position usually have in common, and shorter than a few of them. */
    private static final int BLOCK_BYTES = 64;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final byte[] base;

    /** By hash, the offset of a block. A block that is missing after a collision costs only a few bytes of a delta. */
    private int[] offsets = {};

    DeltaBase(byte[] base) {
        this.base = base;
    }

    boolean isEqualTo(byte[] bytes) {
        return Arrays.equals(base, bytes);
    }

    /** Returns the delta that leads to {@code target}, or empty if it would be longer than {@code maxBytes}. */
    Optional<byte[]> deltaTo(byte[] target, long maxBytes) {
        index();
        var delta = new BytesOut();
        int encoded = 0;
        for (int at = 0; at + BLOCK_BYTES <= target.length && delta.size() + at - encoded <= maxBytes; ) {
            int from = offsets[slotOf(target, at)];
            int mismatch = Arrays.mismatch(base, from, base.length, target, at, target.length);
            int length = mismatch < 0 ? target.length - at : mismatch;
            if (length < BLOCK_BYTES) {
                at++;
                continue;
            }
            for (; at > encoded && from > 0 && base[from - 1] == target[at - 1]; length++) {
                at--;
                from--;
            }
            writeStep(Arrays.copyOfRange(target, encoded, at), from, length, delta);
            at += length;
            encoded = at;
        }
        writeStep(Arrays.copyOfRange(target, encoded, target.length), 0, 0, delta);
        return delta.size() <= maxBytes ? Optional.of(delta.toBytes()) : Optional.empty();
    }

    private static void writeStep(byte[] added, int from, int length, BytesOut delta) {
        delta.writeBytes(added);
        delta.writeVarint(from);
        delta.writeVarint(length);
    }

    private void index() {
        if (offsets.length == 0) {
            offsets = new int[4 * Integer.highestOneBit(base.length / BLOCK_BYTES + 1)];
            for (int at = 0; at + BLOCK_BYTES <= base.length; at += BLOCK_BYTES) {
                offsets[slotOf(base, at)] = at;
            }
        }
    }

    private int slotOf(byte[] bytes, int from) {
        long hash = 0;
        for (int at = from; at < from + BLOCK_BYTES; at += Long.BYTES) {
            hash = Long.rotateLeft((hash ^ (long) LONGS.get(bytes, at)) * 0x9e3779b97f4a7c15L, Integer.SIZE);
        }
        return (int) ((hash * 0x9e3779b97f4a7c15L) >>> Integer.SIZE) & (offsets.length - 1);
    }

    /**
     * Returns the bytes that a delta leads to.
     *
     * @throws dev.gyre.stream.codec.CodecException if the delta does not fit this base
     */
    byte[] apply(BytesIn delta) {
        var target = new BytesOut();
        while (delta.remaining() > 0) {
            var added = delta.readBytes();
            target.append(added, 0, added.length);
            int from = delta.readVarint(0, base.length, "an offset");
            target.append(base, from, delta.readVarint(0, base.length - from, "a length"));
        }
        return target.toBytes();
    }
}
