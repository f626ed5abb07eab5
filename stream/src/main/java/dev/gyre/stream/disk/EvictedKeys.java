package dev.gyre.stream.disk;

import static dev.gyre.stream.rows.RowsReference.RANGE_BYTES;

import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * A Bloom filter of the rows that have left a cache. It spares most new keys a read, in which RocksDB would take
 * microseconds to ask the filter of each of its files.
 *
 * <p>The filter grows by adding a stage of twice the size whenever the last one is full, so it never needs the keys again.
 * Within a stage, all bits of a key are in one word. A key cannot be removed. When the {@link CacheBudget} has no room for
 * another stage, the filter releases all its memory and reports every key as possibly present.
 */
final class EvictedKeys {
    private static final int FIRST_STAGE_WORDS = 8;

    /** With five bits for each of five keys in a word, a full stage is wrong for about one absent key in a hundred. */
    private static final int KEYS_PER_WORD = 5;

    private static final int BITS_PER_KEY = 5;

    /** The bits of a hash that it takes to select one bit of a word. */
    private static final int INDEX_BITS = 6;

    private static final long[][] NO_STAGES = {};

    private final CacheBudget budget;
    private long[][] stages = NO_STAGES;
    private long bytes;

    /** The number of keys that the last stage can still take. */
    private long room;

    private boolean hasOverflowed;

    EvictedKeys(CacheBudget budget) {
        this.budget = budget;
    }

    /** Returns false only if the key has not been added since the last {@link #clear}. */
    boolean mayContain(byte[] rowKey) {
        return hasOverflowed || contains(hash(rowKey));
    }

    void add(byte[] rowKey) {
        long hash = hash(rowKey);
        if (hasOverflowed || contains(hash) || (room == 0 && !grow())) {
            return;
        }
        var stage = stages[stages.length - 1];
        stage[word(hash, stage)] |= bits(hash);
        room--;
    }

    /** Reports every key as possibly present from now on. */
    void addAll() {
        clear();
        hasOverflowed = true;
    }

    /** Removes all keys, and releases the memory. */
    void clear() {
        budget.releaseFilter(bytes);
        stages = NO_STAGES;
        bytes = 0;
        room = 0;
        hasOverflowed = false;
    }

    private boolean contains(long hash) {
        long bits = bits(hash);
        for (var stage : stages) {
            if ((stage[word(hash, stage)] & bits) == bits) {
                return true;
            }
        }
        return false;
    }

    private boolean grow() {
        long words = (long) FIRST_STAGE_WORDS << stages.length;
        if (words > Integer.MAX_VALUE || !budget.reserveFilter(words * Long.BYTES)) {
            addAll();
            return false;
        }
        bytes += words * Long.BYTES;
        room = words * KEYS_PER_WORD;
        stages = Arrays.copyOf(stages, stages.length + 1);
        stages[stages.length - 1] = new long[(int) words];
        return true;
    }

    private static int word(long hash, long[] stage) {
        return (int) (hash >>> Integer.SIZE) & (stage.length - 1);
    }

    private static long bits(long hash) {
        long bits = 0;
        for (int i = 0; i < BITS_PER_KEY; i++) {
            bits |= 1L << (hash >>> (i * INDEX_BITS)); // a shift uses only the lowest six bits of its distance
        }
        return bits;
    }

    /** Spreads a checksum over 64 bits. A checksum alone is linear, so similar keys would get similar bits. */
    private static long hash(byte[] rowKey) {
        var crc = new CRC32C();
        crc.update(rowKey, RANGE_BYTES, rowKey.length - RANGE_BYTES); // the range changes when a group moves
        long hash = crc.getValue() * 0xbf58476d1ce4e5b9L;
        hash = (hash ^ (hash >>> 32)) * 0x94d049bb133111ebL;
        return hash ^ (hash >>> 32);
    }
}
