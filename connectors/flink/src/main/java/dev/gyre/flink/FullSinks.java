package dev.gyre.flink;

import dev.gyre.core.log.SafeLogger;
import java.io.IOException;
import java.io.Serial;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.functions.AggregateFunction;
import org.apache.flink.runtime.taskexecutor.GlobalAggregateManager;
import org.slf4j.Logger;

/**
 * One subtask's view of whether some sink behind an exchange has no room until the next checkpoint.
 *
 * <p>Such a sink cannot apply backpressure itself, because the barrier of that checkpoint is queued behind the records
 * that it would refuse. Instead it keeps accepting them, and the job's sources stop reading. Barriers enter the job at
 * the sources whether or not those read, so the checkpoint always gets through.
 *
 * <p>The job manager keeps the set of full subtasks as a global aggregate. Subtasks call it in the background, one
 * request at a time. An entry expires unless it is renewed, so a subtask that has failed cannot stop the job.
 *
 * <p>Confined to the task's thread.
 */
final class FullSinks {
    private static final Logger log = SafeLogger.of(FullSinks.class);

    /** The least time between two requests with the same content, and so about how long a source reads on. */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The life of an entry. A subtask that is too busy to renew it takes no records meanwhile either. */
    private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final GlobalAggregateManager jobManager;
    private final String aggregate;
    private final String subtask;
    private final Executor background;

    private volatile boolean isRequesting;
    private volatile boolean isRegistered;
    private volatile boolean isAnyFull;
    private boolean hasRequested;
    private boolean lastRequest;
    private long requestedNanos;

    /**
     * Keeps the time at which the entry of each full subtask expires, and answers whether there is any. A request is the
     * name of a subtask and whether it is full. It consists of JDK classes, because Flink reads it without the job's jar.
     */
    private static final class Leases
            implements AggregateFunction<Map.Entry<String, Boolean>, Map<String, Long>, Boolean> {
        @Serial
        private static final long serialVersionUID = 1L;

        @Override
        public Map<String, Long> createAccumulator() {
            return new TreeMap<>();
        }

        @Override
        public Map<String, Long> add(Map.Entry<String, Boolean> report, Map<String, Long> leases) {
            long now = System.nanoTime();
            leases.values().removeIf(expiry -> expiry - now <= 0);
            if (report.getValue()) {
                leases.put(report.getKey(), now + LEASE_NANOS);
            } else {
                leases.remove(report.getKey());
            }
            return leases;
        }

        @Override
        public Boolean getResult(Map<String, Long> leases) {
            return !leases.isEmpty();
        }

        @Override
        public Map<String, Long> merge(Map<String, Long> one, Map<String, Long> other) {
            one.putAll(other);
            return one;
        }
    }

    /**
     * Creates a view.
     *
     * @param subtask a name that is unique in the job, and the same after a restart
     * @param background runs the requests, which block
     */
    FullSinks(GlobalAggregateManager jobManager, String job, String subtask, Executor background) {
        this.jobManager = jobManager;
        this.aggregate = job + "/full sinks";
        this.subtask = subtask;
        this.background = background;
    }

    /** Reports whether this subtask is full and refreshes {@link #isAnyFull}, unless that has just been done. */
    void exchange(boolean isFull, long nowNanos) {
        boolean isRecent = hasRequested && isFull == lastRequest && nowNanos - requestedNanos < INTERVAL_NANOS;
        if (isRecent || isRequesting) {
            return;
        }
        hasRequested = true;
        lastRequest = isFull;
        requestedNanos = nowNanos;
        isRequesting = true;
        isRegistered |= isFull;
        background.execute(() -> request(isFull));
    }

    private void request(boolean isFull) {
        try {
            isAnyFull = jobManager.updateGlobalAggregate(
                    aggregate, new SimpleImmutableEntry<>(subtask, isFull), new Leases());
            isRegistered = isFull;
        } catch (IOException e) {
            // Flink itself fails the task if the job manager stays unreachable.
            log.warn("{} could not ask the job manager about full sinks, and will ask again", subtask, e);
        } finally {
            isRequesting = false;
        }
    }

    /** Returns whether the job manager may have this subtask as full, so that it must keep reporting. */
    boolean isRegistered() {
        return isRegistered;
    }

    /** Returns whether some subtask was full when the job manager last answered. */
    boolean isAnyFull() {
        return isAnyFull;
    }
}
