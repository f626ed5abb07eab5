package dev.gyre.core.simulation;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The contents of a simulated file in two versions: the visible one, which models the page cache, and the durable one.
 * They differ by the unsynced changes, each of which a crash keeps, drops or tears.
 */
final class SimulatedFileContents {
    /** The unit of atomic writes. A torn write keeps a random subset of its sectors. */
    static final int SECTOR_BYTES = 512;

    private Bytes visible = new Bytes(new byte[0]);
    private final Bytes durable = new Bytes(new byte[0]);
    private final Deque<Change> unsynced = new ArrayDeque<>();
    /** The number of changes that are either durable or permanently lost. */
    private long settled;

    /** An unsynced change. */
    private sealed interface Change {
        record Write(long position, Bytes bytes) implements Change {}

        record Truncate(long size) implements Change {}
    }

    long size() {
        return visible.size;
    }

    void write(long position, byte[] bytes) {
        visible.write(position, bytes, 0, bytes.length);
        unsynced.add(new Change.Write(position, new Bytes(bytes)));
    }

    int read(long position, byte[] into) {
        int count = (int) Math.max(0, Math.min(into.length, visible.size - position));
        System.arraycopy(visible.array, (int) Math.min(position, visible.size), into, 0, count);
        return count;
    }

    void truncate(long size) {
        visible.truncate(size);
        unsynced.add(new Change.Truncate(size));
    }

    boolean hasUnsyncedChanges() {
        return !unsynced.isEmpty();
    }

    /** Returns a mark for {@link #settle} that covers all changes so far. */
    long mark() {
        return settled + unsynced.size();
    }

    /** Makes all changes up to a mark durable. */
    void settle(long mark) {
        settle(mark, this::keep);
    }

    private void settle(long mark, Consumer<Change> fate) {
        while (settled < mark) {
            fate.accept(unsynced.remove());
            settled++;
        }
    }

    /**
     * Fails the sync of all changes up to {@code mark}. Each is kept, dropped or torn, and no later sync writes it
     * again.
     */
    void fail(long mark, RandomGenerator random) {
        settle(mark, change -> resolveRandomly(change, random));
    }

    /** Makes the visible version durable, including changes whose sync has failed. */
    void rewrite() {
        settle(mark(), change -> {});
        durable.truncate(0);
        durable.write(0, visible.array, 0, visible.size);
    }

    /** Simulates a power loss: resolves the unsynced changes according to {@code fate}, and discards the cache. */
    void crash(Fate fate, RandomGenerator random) {
        switch (fate) {
            case KEEP -> settle(mark());
            case DROP -> settle(mark(), change -> {});
            case RANDOM -> fail(mark(), random);
        }
        visible = durable.copy();
    }

    /** The effect of a crash on unsynced changes. */
    enum Fate {
        KEEP,
        DROP,
        RANDOM;

        private static final List<Fate> ALL = List.of(values());

        static Fate draw(RandomGenerator random) {
            return ALL.get(random.nextInt(ALL.size()));
        }
    }

    private void keep(Change change) {
        switch (change) {
            case Change.Write(long position, Bytes bytes) -> durable.write(position, bytes.array, 0, bytes.size);
            case Change.Truncate(long size) -> durable.truncate(size);
        }
    }

    private void resolveRandomly(Change change, RandomGenerator random) {
        switch (Fate.draw(random)) {
            case KEEP -> keep(change);
            case DROP -> {}
            case RANDOM -> tear(change, random);
        }
    }

    private void tear(Change change, RandomGenerator random) {
        if (change instanceof Change.Write(long position, Bytes bytes)) {
            for (int from = 0; from < bytes.size; ) {
                int toBoundary = (int) (SECTOR_BYTES - (position + from) % SECTOR_BYTES);
                int length = Math.min(toBoundary, bytes.size - from);
                if (random.nextBoolean()) {
                    durable.write(position + from, bytes.array, from, length);
                }
                from += length;
            }
        }
    }

    /**
     * Flips a bit in both versions. Zero bytes are skipped if possible, because a preallocated file consists mostly of
     * unused zeros.
     */
    void corrupt(double where, int bit) {
        if (durable.size == 0) {
            return;
        }
        int from = (int) Math.min(durable.size - 1, (long) (where * durable.size));
        int offset = from;
        while (durable.array[offset] == 0 && (offset + 1) % durable.size != from) {
            offset = (offset + 1) % durable.size;
        }
        durable.array[offset] ^= (byte) (1 << bit);
        if (offset < visible.size) {
            visible.array[offset] ^= (byte) (1 << bit);
        }
    }

    /** A growable byte array. Writing beyond the end leaves a gap of zeros, as in a sparse file. */
    private static final class Bytes {
        private byte[] array;
        private int size;

        Bytes(byte[] array) {
            this.array = array;
            this.size = array.length;
        }

        void write(long position, byte[] bytes, int from, int length) {
            int end = Math.toIntExact(position + length);
            if (end > array.length) {
                array = Arrays.copyOf(array, Math.max(end, 2 * array.length));
            }
            System.arraycopy(bytes, from, array, (int) position, length);
            size = Math.max(size, end);
        }

        void truncate(long newSize) {
            if (newSize < size) {
                Arrays.fill(array, (int) newSize, size, (byte) 0);
                size = (int) newSize;
            }
        }

        Bytes copy() {
            return new Bytes(Arrays.copyOf(array, size));
        }
    }
}
