package dev.gyre.core.loop;

import dev.gyre.core.Timer;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The timers of a node, ordered by deadline and then by the order in which they were set. */
final class TimerQueue {
    /** The deadline that means no timer is set. */
    static final long NEVER = Long.MAX_VALUE;

    private final LongSupplier clock;
    private final Consumer<String> threadCheck;
    private final LoopObserver observer;
    private final TimerHeap<Entry> entries = new TimerHeap<>();

    /**
     * Creates an empty queue.
     *
     * @param threadCheck receives the name of each timer method that is called, and throws if the thread is wrong
     */
    TimerQueue(LongSupplier clock, Consumer<String> threadCheck, LoopObserver observer) {
        this.clock = clock;
        this.threadCheck = threadCheck;
        this.observer = observer;
    }

    Timer after(Duration delay, Runnable action) {
        return new Entry(nanos(delay, 0), false, action);
    }

    Timer every(Duration period, Runnable action) {
        return new Entry(nanos(period, 1), true, action);
    }

    private static long nanos(Duration delay, long minNanos) {
        long nanos;
        try {
            nanos = delay.toNanos();
        } catch (ArithmeticException e) {
            nanos = delay.isNegative() ? -1 : NEVER;
        }
        if (nanos < minNanos) {
            throw new IllegalArgumentException(
                    "a timer's " + (minNanos == 0 ? "delay must not be negative" : "period must be positive")
                            + ", but was " + delay);
        }
        return nanos;
    }

    /** Returns the deadline of the next timer, or {@link #NEVER}. */
    long nextDeadline() {
        var first = entries.first();
        return first == null ? NEVER : first.deadline();
    }

    /**
     * Fires the due timers, and runs {@code afterEach} after each one. A timer that is set in the meantime waits for
     * the next call even if it is already due. Timers that keep setting each other therefore cannot starve the node's
     * messages.
     */
    void runDue(Runnable afterEach) {
        var first = entries.first();
        if (first == null) {
            return;
        }
        long now = clock.getAsLong();
        long next = entries.nextSequence();
        while (first != null && first.deadline() <= now && first.sequence() < next) {
            entries.remove(first);
            run(first, now);
            afterEach.run();
            first = entries.first();
        }
    }

    private void run(Entry due, long now) {

        if (due.isPeriodic) {
            long missed = (now - due.deadline()) / due.delay;
            entries.add(due, saturatedAdd(due.deadline() + missed * due.delay, due.delay));
        }
        observer.timerFired(due);
        due.action.run();
    }

    private static long saturatedAdd(long a, long b) {
        long sum = a + b;
        return ((a ^ sum) & (b ^ sum)) < 0 ? NEVER : sum;
    }

    private final class Entry extends TimerHeap.Entry implements Timer {
        private final boolean isPeriodic;
        private final Runnable action;
        private long delay;

        Entry(long delay, boolean isPeriodic, Runnable action) {
            this.delay = delay;
            this.isPeriodic = isPeriodic;
            this.action = action;
            reset();
        }

        @Override
        public void cancel() {
            threadCheck.accept("Timer.cancel");
            entries.remove(this);
        }

        @Override
        public void reset() {
            threadCheck.accept("Timer.reset");
            entries.remove(this);
            entries.add(this, saturatedAdd(clock.getAsLong(), delay));
            observer.timerSet(this, delay);
        }

        @Override
        public void reset(Duration newDelay) {
            delay = nanos(newDelay, isPeriodic ? 1 : 0);
            reset();
        }
    }
}
