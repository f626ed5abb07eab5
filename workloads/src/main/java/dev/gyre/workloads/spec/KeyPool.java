package dev.gyre.workloads.spec;

import dev.gyre.core.search.World;
import java.util.random.RandomGenerator;

/**
 * The keys that are in use. Each is drawn twice as often as the next, as in Maelstrom. A key gets the values 1, 2, 3, … up to the maximum
 * number of writes. The write after that goes to a new key, which takes its place, so a full key is still read for a while.
 */
final class KeyPool {
    private final RandomGenerator random;
    private final int writesMax;
    private final long[] keys;
    private final int[] writes;
    private long nextKey;

    KeyPool(RandomGenerator random, World.Keys settings) {
        this.random = random;
        writesMax = settings.writesMax();
        keys = new long[settings.count()];
        writes = new int[settings.count()];
        while (nextKey < keys.length) {
            keys[(int) nextKey] = nextKey++;
        }
    }

    /** A key and a value that has never been written to it. */
    record KeyWrite(long key, long value) {}

    /** Draws an active key. */
    long key() {
        return keys[place()];
    }

    /** Draws an active key and its next value. */
    KeyWrite write() {
        int place = place();
        if (writes[place] == writesMax) {
            keys[place] = nextKey++;
            writes[place] = 0;
        }
        writes[place]++;
        return new KeyWrite(keys[place], writes[place]);
    }

    /** Draws a slot with probability 1/2 for the first, 1/4 for the second, and so on, retrying beyond the last. */
    private int place() {
        int place;
        do {
            place = Long.numberOfTrailingZeros(random.nextLong());
        } while (place >= keys.length);
        return place;
    }
}
