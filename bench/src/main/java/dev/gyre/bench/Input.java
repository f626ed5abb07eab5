package dev.gyre.bench;

import java.io.Serializable;
import java.util.function.Consumer;

/**
 * A generated input that any engine can read from any position. With <i>n</i> partitions, each reads every <i>n</i>th
 * position.
 *
 * @param <T> the record type
 */
public interface Input<T> extends Serializable {
    /** Returns the number of positions. */
    long length();

    /** Passes the record at a position to {@code out}, if there is one. */
    void read(long position, Consumer<? super T> out);

    /** Returns whether a position may be read yet. A reader that is refused asks again later. */
    default boolean isAvailable(long position) {
        return true;
    }

    /**
     * Reads up to {@code max} positions of a partition.
     *
     * @return the next position of the partition, which is {@code from} if that is not available or beyond the end
     */
    default long readBatch(long from, int partitions, int max, Consumer<? super T> out) {
        long end = Math.min(length(), from + (long) max * partitions);
        long position = from;
        for (; position < end && isAvailable(position); position += partitions) {
            read(position, out);
        }
        return position;
    }

    /** Returns a well-distributed hash of a number, by the SplitMix64 function. */
    static long mix(long number) {
        long bits = (number + 1) * 0x9E3779B97F4A7C15L;
        bits = (bits ^ (bits >>> 30)) * 0xBF58476D1CE4E5B9L;
        bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
        return bits ^ (bits >>> 31);
    }
}
