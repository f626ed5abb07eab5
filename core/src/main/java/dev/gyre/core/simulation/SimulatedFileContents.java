package dev.gyre.core.simulation;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A file as programs see it, and as it is on the platter: what lies between are the changes that no sync has covered, each of
 * which a crash keeps, drops or tears.
 */
final class SimulatedFileContents {
    /** Disks write whole sectors: a torn write is one of which some sectors arrived. */
    static final int SECTOR_BYTES = 512;

    private Bytes seen = new Bytes(new byte[0]);
    private final Bytes durable = new Bytes(new byte[0]);
    private final Deque<Change> unsynced = new ArrayDeque<>();
    /** How many changes were settled: made durable, or lost for good. */
    private long settled;

    /** A change of the contents. */
    private sealed interface Change {
        record Write(long position, Bytes bytes) implements Change {}

        record Truncate(long size) implements Change {}
    }

    long size() {
        return seen.size;
    }

    void write(long position, byte[] bytes) {
        seen.write(position, bytes, 0, bytes.length);
        unsynced.add(new Change.Write(position, new Bytes(bytes)));
    }

    int read(long position, byte[] into) {
        int count = (int) Math.max(0, Math.min(into.length, seen.size - position));
        System.arraycopy(seen.array, (int) Math.min(position, seen.size), into, 0, count);
        return count;
    }

    void truncate(long size) {
        seen.truncate(size);
        unsynced.add(new Change.Truncate(size));
    }

    /** A mark for {@link #settle}: all changes so far. */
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

    /** A sync of all changes up to a mark fails: each of them is on the platter or not, and no later sync will tell. */
    void fail(long mark, RandomGenerator random) {
        settle(mark, change -> gamble(change, random));
    }

    /** The power goes: the changes that no sync covered are kept, dropped or torn, and the cache is gone. */
    void crash(Fate fate, RandomGenerator random) {
        switch (fate) {
            case KEEP -> settle(mark());
            case DROP -> settle(mark(), change -> {});
            case GAMBLE -> fail(mark(), random);
        }
        seen = durable.copy();
    }

    /** What becomes of the changes that a crash meets. */
    enum Fate {
        KEEP,
        DROP,
        GAMBLE;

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

    private void gamble(Change change, RandomGenerator random) {
        switch (Fate.draw(random)) {
            case KEEP -> keep(change);
            case DROP -> {}
            case GAMBLE -> tear(change, random);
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
     * Flips a bit of what is durable, and of what is seen. Zeros that were written ahead are passed over, as long as there is anything
     * else: in a large file there is little but these.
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
        if (offset < seen.size) {
            seen.array[offset] ^= (byte) (1 << bit);
        }
    }

    /** Bytes that grow. What is written beyond the end leaves zeros before it, as file systems do. */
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
