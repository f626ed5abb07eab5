package dev.gyre.core.simulation;

import dev.gyre.core.loop.Arrivals;
import java.util.ArrayDeque;
import java.util.Queue;

/** One direction of a link with a limited bandwidth. It transmits one message at a time, in the order of their arrival. */
final class NarrowPipe {
    private static final double NANOS_PER_SECOND = 1e9;

    private final Timeline timeline;
    private final long bytesPerSecond;
    private final Queue<Transmission> queue = new ArrayDeque<>();
    private final Runnable onProgress;
    private long busyUntilNanos;
    private boolean isReporting;

    private record Transmission(Timeline.Handle end, Runnable delivery) {}

    /** @param onProgress runs at intervals while the pipe stays busy, as {@link Arrivals} describes */
    NarrowPipe(Timeline timeline, long bytesPerSecond, Runnable onProgress) {
        if (bytesPerSecond < 1) {
            throw new IllegalArgumentException(
                    "a link's bandwidth must be at least 1 byte per second, but was " + bytesPerSecond);
        }
        this.timeline = timeline;
        this.bytesPerSecond = bytesPerSecond;
        this.onProgress = onProgress;
    }

    /** Runs {@code delivery} when this message and all before it have been transmitted. */
    void transmit(int bytes, Runnable delivery) {
        long nanos = (long) (bytes * NANOS_PER_SECOND / bytesPerSecond);
        busyUntilNanos = Math.max(busyUntilNanos, timeline.nowNanos()) + nanos;
        queue.add(new Transmission(
                timeline.at(busyUntilNanos, () -> queue.remove().delivery.run()), delivery));
        if (!isReporting && busyUntilNanos - timeline.nowNanos() > Arrivals.INTERVAL_NANOS) {
            isReporting = true;
            timeline.after(Arrivals.INTERVAL_NANOS, this::report);
        }
    }

    private void report() {
        isReporting = !queue.isEmpty();
        if (isReporting) {
            onProgress.run();
            timeline.after(Arrivals.INTERVAL_NANOS, this::report);
        }
    }

    /** Delivers all waiting messages now. */
    void flush() {
        while (!queue.isEmpty()) {
            var waiting = queue.remove();
            waiting.end.cancel();
            waiting.delivery.run();
        }
    }
}
