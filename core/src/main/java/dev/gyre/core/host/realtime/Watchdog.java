package dev.gyre.core.host.realtime;

import dev.gyre.core.health.Part;
import dev.gyre.core.health.Section;
import dev.gyre.core.health.Watch;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * The observer of a node's thread. When one turn of the loop takes too long, which usually means that a step blocks, it
 * logs the thread's stack, and the node's health shows the stall.
 *
 * <p>The node counts its turns, and the watchdog's own thread samples the count. That costs the node one store per
 * turn, and no reading of the clock. The watchdog counts samples rather than elapsed time, so a pause of the whole
 * process, such as a garbage collection, is not blamed on a step.
 *
 * <p>When the node has slept through a whole interval, the watchdog sleeps until the node wakes it. The watchdog sets
 * {@code isAsleep} and then reads the progress, while the node writes the progress and then reads {@code isAsleep}. All
 * four accesses are volatile, so at least one of them sees the other's write.
 */
final class Watchdog implements AutoCloseable {
    /** Longer than class loading and compilation make a step on a busy machine, and shorter than most timeouts. */
    static final Duration THRESHOLD = Duration.ofSeconds(1);

    private static final int SAMPLES = 5;

    /** A service that blocks in every step gets one report per this many thresholds. */
    private static final int THRESHOLDS_PER_REPORT = 30;

    private final Logger log;
    private final String nodeId;
    private final Thread node;
    private final Duration threshold;
    private final Watch turns;
    private final Thread thread;

    /** The number of the node's turn, negated while the node is idle. */
    private final AtomicLong progress = new AtomicLong();

    private volatile boolean isAsleep;
    private volatile boolean isClosed;

    // For the node's thread.
    private long turn;

    // For the watchdog's thread.
    private long nextReportNanos = System.nanoTime();
    private long unreported;

    /** Creates a watchdog for the calling thread. It is idle until {@link #resume}. */
    Watchdog(Logger log, String nodeId, String threadName, Duration threshold, Section health) {
        this.log = log;
        this.nodeId = nodeId;
        this.node = Thread.currentThread();
        this.threshold = threshold;
        this.turns = health.watch(
                Part.THREAD,
                "thread",
                seconds -> "the thread of " + nodeId + " has been blocked for " + seconds
                        + " s, so the node handles no messages. Its log shows where");
        this.thread = Thread.ofPlatform().name(threadName).daemon().unstarted(this::watch);
    }

    void start() {
        thread.start();
    }

    /** Notes that the node begins a turn. */
    void beginTurn() {
        progress.setOpaque(++turn);
    }

    /** Notes that the node is about to wait for input. */
    void suspend() {
        progress.setOpaque(-turn);
    }

    /** Notes that the node has stopped waiting. */
    void resume() {
        progress.set(++turn);
        if (isAsleep) {
            LockSupport.unpark(thread);
        }
    }

    private void watch() {
        long last = 0;
        long unchanged = 0;
        while (!isClosed) {
            long current = progress.get();
            unchanged = current == last ? unchanged + 1 : 0;
            last = current;
            turns.sample(current > 0, unchanged == 0);
            if (current <= 0 && unchanged > 0) {
                sleepWhileIdle(current);
            } else {
                if (unchanged == SAMPLES) {
                    report(current);
                }
                awaitNextSample();
            }
        }
        turns.end();
    }

    private void sleepWhileIdle(long idle) {
        isAsleep = true;
        while (progress.get() == idle && !isClosed) {
            park(Long.MAX_VALUE);
        }
        isAsleep = false;
    }

    private void awaitNextSample() {
        long endNanos = System.nanoTime() + threshold.toNanos() / SAMPLES;
        for (long left = endNanos - System.nanoTime(); left > 0 && !isClosed; left = endNanos - System.nanoTime()) {
            park(left);
        }
    }

    private void park(long nanos) {
        if (nanos == Long.MAX_VALUE) {
            LockSupport.park(this);
        } else {
            LockSupport.parkNanos(this, nanos);
        }
        if (Thread.interrupted()) {
            isClosed = true;
        }
    }

    private void report(long blockedTurn) {
        long now = System.nanoTime();
        if (now - nextReportNanos < 0) {
            unreported++;
            return;
        }
        var stack = node.getStackTrace();
        if (progress.get() != blockedTurn) {
            return; // the stack may be that of a later turn
        }
        boolean isSyncing =
                Arrays.stream(stack).anyMatch(frame -> frame.getClassName().equals(SyncScheduler.class.getName()));
        log.warn(
                "{} has been blocked for more than {} ms, and handles no messages or timers meanwhile{}. {}",
                nodeId,
                threshold.toMillis(),
                unreported == 0 ? "" : " (" + unreported + " more times since the last report)",
                isSyncing
                        ? "It is waiting for a sync: check the disk"
                        : "Move blocking work to NodeContext.background(…)",
                new BlockedAt(node.getName(), stack));
        nextReportNanos = now + threshold.toNanos() * THRESHOLDS_PER_REPORT;
        unreported = 0;
    }

    /** Ends the watchdog's thread, and waits for it. */
    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
        try {
            thread.join(threshold.toMillis()); // longer only if it is stuck in a logger
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Carries the stack of the node's thread into the log. It is never thrown. */
    private static final class BlockedAt extends Exception {
        private static final long serialVersionUID = 1L;

        BlockedAt(String threadName, StackTraceElement[] stack) {
            super("the stack of thread " + threadName);
            setStackTrace(stack);
        }
    }
}
