package dev.gyre.stream.local;

import dev.gyre.stream.control.Decision;
import java.time.Duration;
import java.util.Collections;
import java.util.TreeMap;

/**
 * The short wait at the start of a resumed job, during which incompatible state can still be reported by
 * {@code LocalJob.start}.
 *
 * <p>Whether the program's key types match those of the restored state is known only with the first records. So the
 * starting thread waits until every worker has either passed records to all operators with restored state, or has been
 * idle for a while. A mismatch that shows later is reported to the threads that await the job. Thread-safe.
 */
final class RestoreCheck {
    /** The longest wait. Some operators may never get a record. */
    static final Duration MAX_WAIT = Duration.ofSeconds(1);

    /** A worker that is idle for this long has no records in flight, which take microseconds within a process. */
    private static final Duration QUIET = Duration.ofMillis(50);

    private static final long NANOS_PER_MILLI = 1_000_000;

    /** By worker of the current generation, when it passed the check, or when it will if it stays idle. */
    private final TreeMap<Integer, Long> passedNanos = new TreeMap<>();

    private long generation;
    private boolean isOver;

    /** Follows a decision of the coordinator. Decisions of earlier runs are replayed first. */
    synchronized void apply(Decision decision) {
        switch (decision) {
            case Decision.GenerationStarted started -> begin(started);
            case Decision.Resumed resumed -> awaitNextGeneration();
            case Decision.Completed completed -> end();
            case Decision.Suspended suspended -> end();
            default -> {}
        }
    }

    /** Forgets the current generation, which is about to be replaced. */
    synchronized void awaitNextGeneration() {
        passedNanos.clear();
        isOver = false;
    }

    private void begin(Decision.GenerationStarted started) {
        generation = started.generation();
        passedNanos.clear();
        started.assignment().workers().forEach(worker -> passedNanos.put(worker, Long.MAX_VALUE));
        isOver = started.snapshot().isEmpty();
        notifyAll();
    }

    /** Ends the wait. */
    synchronized void end() {
        isOver = true;
        notifyAll();
    }

    /** Records the result of a worker's step. */
    synchronized void stepped(long ofGeneration, int worker, boolean isUnverified, boolean isBusy, long nowNanos) {
        if (ofGeneration == generation && passedNanos.containsKey(worker)) {
            long before = passedNanos.getOrDefault(worker, Long.MAX_VALUE);
            long quietNanos = isBusy ? Long.MAX_VALUE : Math.min(before, nowNanos + QUIET.toNanos());
            passedNanos.put(worker, isUnverified ? quietNanos : Math.min(before, nowNanos));
            notifyAll();
        }
    }

    /** Blocks until all workers have passed the check or the job has stopped, for at most {@link #MAX_WAIT}. */
    synchronized void await() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + MAX_WAIT.toNanos();
        for (long now = System.nanoTime(); !isOver && now < deadlineNanos; now = System.nanoTime()) {
            long last = passedNanos.isEmpty() ? Long.MAX_VALUE : Collections.max(passedNanos.values());
            if (last <= now) {
                return;
            }
            wait(Math.max(1, (Math.min(last, deadlineNanos) - now) / NANOS_PER_MILLI));
        }
    }
}
