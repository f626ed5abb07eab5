package dev.gyre.bench.stream.measure;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * How long records wait for what comes of them: from when a source gives a key until its new state is shown. Of several records of a key that wait, the first counts. Where keys are rare, this tells
 * what {@link OutputPauses} cannot: whether a group is held up, or has nothing to do. For any thread.
 */
final class KeyUpdateLatencies {
    private final AtomicLongArray given;
    private final AtomicLong longest = new AtomicLong();
    private final AtomicLong longestLater = new AtomicLong();
    private volatile long cutNanos = Long.MAX_VALUE;

    KeyUpdateLatencies(int keys) {
        given = new AtomicLongArray(keys);
    }

    /** A source gives a record. */
    void given(int key) {
        if (given.getOpaque(key) == 0) {
            given.compareAndSet(key, 0, System.nanoTime());
        }
    }

    /** What has come of the records of a key is shown. */
    void shown(int key) {
        long since = given.getOpaque(key);
        if (since != 0) {
            given.setOpaque(key, 0);
            long waited = System.nanoTime() - since;
            var most = since > cutNanos ? longestLater : longest;
            if (waited > most.getOpaque()) {
                most.accumulateAndGet(waited, Math::max);
            }
        }
    }

    /** Records that are given from now on do not count for the next {@link #takeLongest}, but for the one after. */
    void cut() {
        cutNanos = System.nanoTime();
    }

    /** The longest wait that has ended since this was asked last, in nanoseconds. */
    long takeLongest() {
        long taken = longest.getAndSet(0);
        cutNanos = Long.MAX_VALUE;
        longest.accumulateAndGet(longestLater.getAndSet(0), Math::max);
        return taken;
    }
}
