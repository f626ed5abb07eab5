package dev.gyre.stream.operator;

import dev.gyre.stream.api.EventTime;
import java.util.ArrayDeque;
import java.util.TreeMap;

/**
 * The timers by which tests delay the answers to an {@link AsyncLookup}. They run on the worker's thread and by its clock,
 * so a simulation controls them. The function of a lookup has no parameter for them, and finds them through its thread.
 */
public final class CallTimers {
    private static final ThreadLocal<CallTimers> CURRENT = new ThreadLocal<>();

    private final TreeMap<Long, ArrayDeque<Runnable>> byDeadline = new TreeMap<>();
    private long nowNanos;

    CallTimers() {}

    /**
     * Has {@code task} run after a delay, unless the worker stops first.
     *
     * @throws IllegalStateException if the caller is neither the function of a lookup nor another such task
     */
    public static void after(long delayNanos, Runnable task) {
        var timers = CURRENT.get();
        if (timers == null) {
            throw new IllegalStateException("a simulated call is timed by the worker that makes it: start it in the"
                    + " function of mapAsync, or in a callback of another simulated call");
        }
        timers.byDeadline
                .computeIfAbsent(EventTime.plus(timers.nowNanos, delayNanos), first -> new ArrayDeque<>())
                .add(task);
    }

    /** Runs {@code calls}, which may set timers. */
    void offerTo(long atNanos, Runnable calls) {
        nowNanos = atNanos;
        CURRENT.set(this);
        try {
            calls.run();
        } finally {
            CURRENT.remove();
        }
    }

    /** Runs the timers of the {@link #nextDeadline}, as of that time. */
    void runNext() {
        var due = byDeadline.pollFirstEntry();
        offerTo(due.getKey(), () -> due.getValue().forEach(Runnable::run));
    }

    /** Returns when the next timer is due, or {@link Long#MAX_VALUE} if there is none. */
    long nextDeadline() {
        return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.firstKey();
    }
}
