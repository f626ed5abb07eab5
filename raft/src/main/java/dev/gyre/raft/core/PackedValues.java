package dev.gyre.raft.core;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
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

    /** Blocks of this size come from the pool, and return to it. */
    private static final int MAX_BLOCK_BYTES = BlockPool.BLOCK_BYTES;

    /** A larger value would waste much of a block, and its objects are few for its size. */
    private static final int MAX_VALUE_BYTES = MAX_BLOCK_BYTES / 8;

    /** Values of one term, each preceded by its length. */
    static final class Block {
        private final ByteBuffer bytes;
        private final long term;
        private long lastIndex;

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
    private final BlockPool pool;
    private final ArrayDeque<Block> blocks = new ArrayDeque<>();

    PackedValues(ValuePacker<E> packer, BlockPool pool) {
        this.packer = packer;
        this.pool = pool;
    }

    /** Returns the block to {@link #add} an entry to, or null if the entry is too large to be packed. */
    @Nullable Block blockFor(Entry.Data<E> entry) {
        int needed = Integer.BYTES + packer.sizeBytes(entry.value());
        if (needed > MAX_VALUE_BYTES) {
            return null;
        }
        var last = blocks.peekLast();
        if (last != null && last.term == entry.term() && last.bytes.remaining() >= needed) {
            return last;
        }
        int doubled = last == null ? MIN_BLOCK_BYTES : 2 * last.bytes.position();
        var array = doubled < MAX_BLOCK_BYTES ? new byte[Math.max(doubled, needed)] : pool.take();
        blocks.add(new Block(array, entry.term()));
        return blocks.getLast();
    }

    /** Copies the value of an entry to the {@linkplain Block#nextPosition end} of its block. */
    void add(Block block, Entry.Data<E> entry) {
        packer.write(entry.value(), block.bytes.putInt(packer.sizeBytes(entry.value())));
        block.lastIndex = entry.index();
    }

    E read(Block block, int position) {
        return packer.read(block.bytes.duplicate().limit(end(block, position)).position(position + Integer.BYTES));
    }

    private static int end(Block block, int position) {
        return position + Integer.BYTES + block.bytes.getInt(position);
    }

    /** Releases the blocks that have no entry after {@code index}. */
    void dropUpTo(long index) {
        while (!blocks.isEmpty() && blocks.getFirst().lastIndex <= index) {
            var array = blocks.removeFirst().bytes.array();
            if (array.length == MAX_BLOCK_BYTES) {
                pool.release(array);
            }
        }
    }
}
