package dev.gyre.raft.core;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The values of applied entries, copied into large arrays.
 *
 * <p>An entry stays in the log until a snapshot covers it, in case a follower needs it, but few are ever read again. As
 * objects, they would all survive the young generation, and the collector would spend more time on copying them than the
 * node spends on replicating them. Once packed, the objects of an entry die young. The arrays are reused after a
 * snapshot, so a busy log leaves no garbage in the old generation either.
 */
final class PackedValues<E> {
    /** Blocks start at this size and double, so that a small log takes little memory. */
    private static final int MIN_BLOCK_BYTES = 1 << 10;

    /** Blocks of this size are reused. */
    private static final int MAX_BLOCK_BYTES = RaftCore.PACKED_BLOCK_BYTES;

    /** A larger value may continue in the next blocks, because it would otherwise waste much of one. */
    private static final int MAX_CONTIGUOUS_BYTES = MAX_BLOCK_BYTES / 8;

    /** The collector does not copy arrays that are much larger. */
    private static final int MAX_VALUE_BYTES = 512 << 10;

    /** Values of one term, each preceded by its length. */
    static final class Block {
        private final ByteBuffer bytes;
        private final long term;
        private long lastIndex;

        /** The block in which the last value continues, if it does. */
        private @Nullable Block continuation;

        private Block(byte[] array, long term) {
            this.bytes = ByteBuffer.wrap(array);
            this.term = term;
        }

        long term() {
            return term;
        }

        /** Returns the position that the next value will have. */
        int nextPosition() {
            return bytes.position();
        }
    }

    private final ValuePacker<E> packer;
    private final Queue<byte[]> spares;
    private final ArrayDeque<Block> blocks = new ArrayDeque<>();

    PackedValues(ValuePacker<E> packer, Queue<byte[]> spares) {
        this.packer = packer;
        this.spares = spares;
    }

    /** Returns the block to {@link #add} an entry to, or null if the entry is too large to be packed. */
    @Nullable Block blockFor(Entry.Data<E> entry) {
        int needed = Integer.BYTES + packer.sizeBytes(entry.value());
        if (needed > MAX_VALUE_BYTES) {
            return null;
        }
        var last = blocks.peekLast();
        int contiguous = needed > MAX_CONTIGUOUS_BYTES ? Integer.BYTES : needed;
        if (last != null && last.term == entry.term() && last.bytes.remaining() >= contiguous) {
            return last;
        }
        int doubled = last == null ? MIN_BLOCK_BYTES : 2 * last.bytes.position();
        return addBlock(Math.max(doubled, needed), entry.term());
    }

    /** Returns what the log keeps of an entry that is too large to be packed. */
    Entry.Data<E> compact(Entry.Data<E> entry) {
        return new Entry.Data<>(entry.index(), entry.term(), packer.compact(entry.value()), entry.sizeBytes());
    }

    private Block addBlock(int desiredBytes, long term) {
        var spare = desiredBytes < MAX_BLOCK_BYTES ? null : spares.poll();
        blocks.add(new Block(spare != null ? spare : new byte[Math.min(desiredBytes, MAX_BLOCK_BYTES)], term));
        return blocks.getLast();
    }

    /** Copies the value of an entry to the {@linkplain Block#nextPosition end} of its block. */
    void add(Block block, Entry.Data<E> entry) {
        int size = packer.sizeBytes(entry.value());
        block.lastIndex = entry.index();
        if (block.bytes.putInt(size).remaining() >= size) {
            packer.write(entry.value(), block.bytes);
            return;
        }
        var value = ByteBuffer.allocate(size);
        packer.write(entry.value(), value);
        var current = block;
        for (int written = 0; written < size; ) {
            if (!current.bytes.hasRemaining()) {
                var next = addBlock(Math.max(size - written, 2 * current.bytes.capacity()), entry.term());
                next.lastIndex = entry.index();
                current.continuation = next;
                current = next;
            }
            int count = Math.min(size - written, current.bytes.remaining());
            current.bytes.put(value.array(), written, count);
            written += count;
        }
    }

    E read(Block block, int position) {
        int size = block.bytes.getInt(position);
        int start = position + Integer.BYTES;
        int available = block.bytes.capacity() - start;
        if (size <= available) {
            return packer.read(block.bytes.slice(start, size));
        }
        var value = ByteBuffer.allocate(size).put(block.bytes.array(), start, available);
        for (var current = block; value.hasRemaining(); ) {
            current = Objects.requireNonNull(current.continuation);
            value.put(current.bytes.array(), 0, Math.min(value.remaining(), current.bytes.capacity()));
        }
        return packer.read(value.flip());
    }

    /** Releases the blocks that have no entry after {@code index}. */
    void dropUpTo(long index) {
        while (!blocks.isEmpty() && blocks.getFirst().lastIndex <= index) {
            var array = blocks.removeFirst().bytes.array();
            if (array.length == MAX_BLOCK_BYTES) {
                spares.offer(array);
            }
        }
    }
}
