package dev.gyre.stream;

import dev.gyre.stream.control.Decision;
import java.time.Duration;
import java.util.Collections;
import java.util.TreeMap;

/**
 * How a job begins that goes on from what an earlier life has left. Whether the types of its keys are those of the state there is known with the first records. So who starts it waits for a moment: until each
 * worker has had records at all operators with such a state, or has had nothing to do for a while. What comes to light later is told by {@link LocalJob#await}.
 *
 * <p>For any thread.
 */
final class RestoredTypesCheckWaiter {
    /** Nobody waits longer, also not for records that never reach an operator. */
    static final Duration BOUND = Duration.ofSeconds(1);

    /** What a worker does not get within this time is not on its way: in one process that takes microseconds. */
    private static final Duration QUIET = Duration.ofMillis(50);

    private static final long NANOS_A_MILLI = 1_000_000;

    /** Of the generation that counts: when each worker has passed, or will have if it has nothing to do until then. */
    private final TreeMap<Integer, Long> passedNanos = new TreeMap<>();

    private long generation;
    private boolean isOver;

    /** The job is decided about; also what was decided for earlier lives comes here, before all else. */
    synchronized void follow(Decision decision) {
        switch (decision) {
            case Decision.GenerationStarted started -> begin(started);
            case Decision.Resumed resumed -> {
                passedNanos.clear();
                isOver = false;
            }
            case Decision.Completed completed -> end();
            case Decision.Suspended suspended -> end();
            default -> {}
        }
    }

    private void begin(Decision.GenerationStarted started) {
        generation = started.generation();
        passedNanos.clear();
        started.assignment().workers().forEach(worker -> passedNanos.put(worker, Long.MAX_VALUE));
        isOver = started.snapshot().isEmpty();
        notifyAll();
    }

    /** There is nothing more to wait for. */
    synchronized void end() {
        isOver = true;
        notifyAll();
    }

    /** A worker has had a turn. */
    synchronized void turned(long in, int worker, boolean isOnTrial, boolean isBusy, long nowNanos) {
        if (in == generation && passedNanos.containsKey(worker)) {
            long before = passedNanos.getOrDefault(worker, Long.MAX_VALUE);
            long quietNanos = isBusy ? Long.MAX_VALUE : Math.min(before, nowNanos + QUIET.toNanos());
            passedNanos.put(worker, isOnTrial ? quietNanos : Math.min(before, nowNanos));
            notifyAll();
        }
    }

    /** Waits until the job has shown that it can go on, or has ended; for {@link #BOUND} at most. */
    synchronized void await() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + BOUND.toNanos();
        for (long now = System.nanoTime(); !isOver && now < deadlineNanos; now = System.nanoTime()) {
            long last = passedNanos.isEmpty() ? Long.MAX_VALUE : Collections.max(passedNanos.values());
            if (last <= now) {
                return;
            }
            wait(Math.max(1, (Math.min(last, deadlineNanos) - now) / NANOS_A_MILLI));
        }
    }
}
