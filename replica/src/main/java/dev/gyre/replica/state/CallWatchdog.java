package dev.gyre.replica.state;

import dev.gyre.core.thread.Alarms;
import dev.gyre.core.thread.ElasticPool;
import dev.gyre.raft.engine.Attempt;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the time of calls in real time. The JVM cannot end a call, so one that is made directly can only be interrupted, and
 * one on a thread of its own can also be abandoned.
 *
 * <p>The calling thread only publishes the number of its call, which an alarm samples. Samples are counted instead of
 * time, so that a pause of the whole process is not blamed on a call. A call that computes is not interrupted: it would hardly
 * notice, and its result would have to be discarded.
 */
final class CallWatchdog {
    private static final int SAMPLES = 5;

    /** The groups of a node share its threads, and so their watchdogs. */
    private static final ThreadLocal<CallWatchdog> OF_THREAD = ThreadLocal.withInitial(CallWatchdog::new);

    /** A thread ends after a second without a call, so that none remains long after the last replica has stopped. */
    private static final ExecutorService ISOLATED = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            1,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().name("gyre-isolated-call-", 0).daemon().factory());

    /** The group whose call is being watched. */
    interface Caller {
        /** Returns how long a call may take before it is overdue. */
        Duration patience();

        /** Runs on another thread when the patience has run out. The call's thread cannot leave the watchdog meanwhile. */
        void overdue();

        /** Runs when an overdue call has ended by itself. */
        void returned();
    }

    private final Thread thread = Thread.currentThread();

    /** The number of the running call, negated once it is overdue, or 0. */
    private final AtomicLong running = new AtomicLong();

    private final AtomicBoolean isSampling = new AtomicBoolean();
    private long calls;
    private @Nullable Caller caller;
    private @Nullable HungCall interruption;

    /** Returns the watchdog of the calling thread. */
    static CallWatchdog ofThisThread() {
        return OF_THREAD.get();
    }

    /**
     * Makes a call on the thread of this watchdog.
     *
     * @throws HungCall if it was interrupted, whatever it has made of that
     */
    <T> T watch(Caller group, Supplier<T> call) {
        long number = ++calls;
        caller = group;
        running.set(number);
        if (!isSampling.get() && isSampling.compareAndSet(false, true)) {
            sampleAfter(group.patience().dividedBy(SAMPLES), 0, 0);
        }
        try {
            return call.get();
        } finally {
            if (!running.compareAndSet(number, 0)) {
                endOverdue(group);
            }
        }
    }

    private synchronized void endOverdue(Caller group) {
        running.set(0);
        var hung = interruption;
        if (hung != null) {
            interruption = null;
            var unused = Thread.interrupted(); // it would close the next file that the node uses
            throw hung;
        }
        group.returned();
    }

    /** Samples until it finds no call running. */
    private void sampleAfter(Duration interval, long last, int unchangedBefore) {
        var unused = Alarms.after(interval.toNanos(), () -> {
            long current = Math.abs(running.get());
            int unchanged = current == last ? unchangedBefore + 1 : 0;
            if (current != 0 && unchanged >= SAMPLES) {
                ElasticPool.CALLBACKS.execute(() -> {
                    intervene(current); // it may wait for a disk
                    sampleAfter(interval, current, SAMPLES);
                });
            } else if (running.get() != 0 || !stopSampling()) {
                sampleAfter(interval, current, unchanged);
            }
        });
    }

    /** Returns false if a call has begun that relies on further samples. */
    private boolean stopSampling() {
        isSampling.set(false);
        return running.get() == 0 || !isSampling.compareAndSet(false, true);
    }

    private synchronized void intervene(long number) {
        if (running.compareAndSet(number, -number)) {
            Objects.requireNonNull(caller).overdue();
        }
        var state = thread.getState();
        if (running.get() == -number && (state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING)) {
            if (interruption == null) {
                interruption = new HungCall(Objects.requireNonNull(caller).patience(), thread.getStackTrace());
            }
            thread.interrupt();
        }
    }

    /**
     * Makes a call on another thread, and waits for it.
     *
     * @throws HungCall if it has not returned within the limit. It has then been interrupted, and may still be running.
     */
    static <T> T isolate(Duration limit, Supplier<T> call) {
        var runner = new AtomicReference<>(Thread.currentThread());
        var result = ISOLATED.submit(() -> {
            runner.set(Thread.currentThread());
            return Attempt.of(call::get);
        });
        try {
            for (int samples = 1; ; samples++) {
                try {
                    return result.get(limit.toNanos() / SAMPLES, TimeUnit.NANOSECONDS)
                            .get();
                } catch (TimeoutException late) {
                    if (samples == SAMPLES) {
                        throw new HungCall(limit, runner.get().getStackTrace());
                    }
                }
            }
        } catch (ExecutionException fatal) {
            throw (Error) Objects.requireNonNull(fatal.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the node has stopped", e);
        } finally {
            result.cancel(true);
        }
    }
}
