package dev.gyre.bench.stream;

/**
 * A number that one thread changes with each record, on cache lines of its own. The garbage collector may put a plain
 * field beside one that another thread reads. That halves the speed of any contender, in some JVMs and not in others.
 *
 * <p>HotSpot keeps fields of one size in their order. The middle of an array would do too, but is slower.
 */
@SuppressWarnings("unused") // 128 bytes on either side: processors fetch lines in pairs
final class PaddedCounter {
    private long a0, a1, a2, a3, a4, a5, a6, a7, a8, a9, a10, a11, a12, a13, a14, a15;
    private long value;
    private long b0, b1, b2, b3, b4, b5, b6, b7, b8, b9, b10, b11, b12, b13, b14, b15;

    long get() {
        return value;
    }

    void add(long amount) {
        value += amount;
    }
}
