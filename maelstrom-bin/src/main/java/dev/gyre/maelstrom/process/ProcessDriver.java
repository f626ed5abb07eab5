package dev.gyre.maelstrom.process;

import dev.gyre.core.simulation.Timeline;
import dev.gyre.workloads.engine.NodeEvent;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Drives a run in real time: waits until an action is due or a node event arrives, and passes it to the engine. The engine runs on the calling thread. */
public final class ProcessDriver {
    /** How many lines are read before due actions run. */
    private static final int BATCH = 256;

    private final BlockingQueue<NodeEvent> events;
    private final Timeline timeline;
    private final long watchEveryNanos;
    private final long beganNanos = System.nanoTime();
    private long watchAtNanos;

    /**
     * Creates a driver, and starts the run's clock.
     *
     * @param events the events of all nodes
     * @param watchEveryNanos the interval at which the watcher is called, greater than 0
     */
    public ProcessDriver(BlockingQueue<NodeEvent> events, Timeline timeline, long watchEveryNanos) {
        this.events = events;
        this.timeline = timeline;
        this.watchEveryNanos = watchEveryNanos;
        watchAtNanos = watchEveryNanos;
    }

    /**
     * Advances time and delivers node events until a condition holds. It may be called again with another condition.
     *
     * @param watcher called periodically in the meantime
     */
    public void drive(BooleanSupplier isDone, Consumer<NodeEvent> receiver, Runnable watcher)
            throws InterruptedException {
        timeline.advanceTo(elapsedNanos());
        while (!isDone.getAsBoolean()) {
            timeline.advanceTo(elapsedNanos());
            if (timeline.nowNanos() >= watchAtNanos) {
                watcher.run();
                watchAtNanos = timeline.nowNanos() + watchEveryNanos;
            }
            long until = Math.min(watchAtNanos, timeline.nextNanos().orElse(Long.MAX_VALUE));
            var event = isDone.getAsBoolean() ? null : await(until - elapsedNanos());
            if (event != null) {
                timeline.advanceTo(elapsedNanos());
                for (int i = 0; event != null && i < BATCH; i++) {
                    receiver.accept(event);
                    event = events.poll();
                }
                if (event != null) {
                    receiver.accept(event);
                }
            }
        }
    }

    private @Nullable NodeEvent await(long nanos) throws InterruptedException {
        return nanos <= 0 ? events.poll() : events.poll(nanos, TimeUnit.NANOSECONDS);
    }

    private long elapsedNanos() {
        return System.nanoTime() - beganNanos;
    }
}
