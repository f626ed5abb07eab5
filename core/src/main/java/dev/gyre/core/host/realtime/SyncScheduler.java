package dev.gyre.core.host.realtime;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides on which thread each sync of a node runs. Used on the node's thread only.
 *
 * <p>Passing a sync to another thread and back costs two wake-ups, which take as long as the sync itself on a fast disk.
 * A node that has nothing else to do therefore performs the sync itself. It handles no events meanwhile, so it does this
 * only on a disk that has proved to be fast and steady: the recent syncs were quick, none has stalled for a long time,
 * and no other file work competes for the disk. In all other cases the sync thread takes it, and the node keeps running
 * however long the disk needs.
 *
 * <p>A service cannot tell the difference. Syncs run in order, and complete as separate events.
 */
final class SyncScheduler {
    /** Above this mean duration, the wake-ups are a small part of a sync. */
    static final long FAST_NANOS = 1_000_000;

    /** A sync of this duration counts as a stall. It is still well below an election timeout. */
    static final long STALL_NANOS = 50_000_000;

    /** How long a disk is distrusted after a stall. */
    static final long DISTRUST_NANOS = 60_000_000_000L;

    /** The weight of the history in the moving mean. About as many fast syncs are needed before a disk is trusted. */
    private static final int HISTORY = 16;

    private final BackgroundExecutor thread;
    private final LongSupplier clock;

    /** The sync that was requested in this turn, if it is the only one. */
    private @Nullable Runnable deferred;

    // These are written by the thread that has run a sync. A lost update only drops one sample.
    private volatile long meanNanos = 3 * FAST_NANOS;
    private volatile long distrustedUntilNanos;

    /** @param thread the executor of the syncs that the node does not perform itself; it has a single thread */
    SyncScheduler(BackgroundExecutor thread, LongSupplier clock) {
        this.thread = thread;
        this.clock = clock;
        this.distrustedUntilNanos = clock.getAsLong();
    }

    /** Schedules a sync, which reports its completion through {@link BackgroundExecutor#finished}. */
    void submit(Runnable sync) {
        if (deferred == null && !thread.isBusy() && isDiskFast()) {
            deferred = sync;
        } else {
            endTurn(false);
            thread.submit(() -> measure(sync));
        }
    }

    /**
     * Starts the sync that was deferred in this turn, if any.
     *
     * @param mayBlock whether the node and its disk have nothing else to do
     */
    void endTurn(boolean mayBlock) {
        var sync = deferred;
        if (sync != null) {
            deferred = null;
            if (mayBlock) {
                thread.runHere(() -> measure(sync));
            } else {
                thread.submit(() -> measure(sync));
            }
        }
    }

    /** Returns whether a sync has been requested, and the node has not processed its completion. */
    boolean isBusy() {
        return deferred != null || thread.isBusy();
    }

    private boolean isDiskFast() {
        return meanNanos < FAST_NANOS && clock.getAsLong() - distrustedUntilNanos >= 0;
    }

    private void measure(Runnable sync) {
        long startNanos = clock.getAsLong();
        sync.run();
        long endNanos = clock.getAsLong();
        long tookNanos = endNanos - startNanos;
        if (tookNanos >= STALL_NANOS) {
            distrustedUntilNanos = endNanos + DISTRUST_NANOS;
        }
        long mean = meanNanos;
        meanNanos = mean + (tookNanos - mean) / HISTORY;
    }
}
