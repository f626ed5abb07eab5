package dev.gyre.raft.apply;

import dev.gyre.core.Promise;
import dev.gyre.raft.shared.EventLoop;
import java.util.function.LongConsumer;

/** The holds with which the enclosing service pauses delivery while it applies entries on another thread. */
final class Holds {
    private final EventLoop loop;
    private final LongConsumer onRelease;
    private int count;
    private long sinceNanos;

    /** @param onRelease receives the length of the pause, in nanoseconds, when the last open hold ends */
    Holds(EventLoop loop, LongConsumer onRelease) {
        this.loop = loop;
        this.onRelease = onRelease;
    }

    /** Opens a hold, which ends when {@code until} completes with any outcome. */
    void add(Promise<?> until) {
        if (until.isDone()) {
            return;
        }
        if (count++ == 0) {
            sinceNanos = loop.nowNanos();
        }
        until.whenDone(outcome -> {
            if (--count == 0) {
                onRelease.accept(loop.nowNanos() - sinceNanos);
            }
        });
    }

    boolean isAnyOpen() {
        return count > 0;
    }

    /** Returns how long the current pause has lasted, or 0 if there is none. */
    long openNanos() {
        return count > 0 ? loop.nowNanos() - sinceNanos : 0;
    }
}
