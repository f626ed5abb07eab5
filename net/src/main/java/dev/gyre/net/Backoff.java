package dev.gyre.net;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** How long to wait before the next attempt to connect: longer after each failure, and never the same for two nodes. For one thread. */
final class Backoff {
    /** A peer that has just ended may be back in a moment. */
    static final Duration FIRST = Duration.ofMillis(50);

    /** A node that restarts without its data and peers waits less than a second for its cluster to connect to it. */
    static final Duration MAX = Duration.ofMillis(500);

    private final RandomGenerator random;
    private long nextMillis = FIRST.toMillis();

    Backoff(RandomGenerator random) {
        this.random = random;
    }

    /** The next wait: between half of what it would be without chance, and all of it. */
    long nextMillis() {
        long most = nextMillis;
        nextMillis = Math.min(2 * most, MAX.toMillis());
        return most / 2 + random.nextLong(most / 2 + 1);
    }

    /** An attempt has succeeded. */
    void reset() {
        nextMillis = FIRST.toMillis();
    }
}
