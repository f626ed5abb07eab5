package dev.gyre.replica.thread;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Timers that fire although the thread of a node is blocked. They share one platform thread, which runs no code of the
 * application, and ends when no timer is pending.
 */
final class Alarms {
    private static final ScheduledThreadPoolExecutor EXECUTOR = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("gyre-alarms").factory());

    static {
        EXECUTOR.setRemoveOnCancelPolicy(true);
        EXECUTOR.setKeepAliveTime(1, TimeUnit.SECONDS);
        EXECUTOR.allowCoreThreadTimeOut(true);
    }

    private Alarms() {}

    /** Runs an action after a delay. The action must neither block nor throw. */
    static Future<?> after(long nanos, Runnable action) {
        return EXECUTOR.schedule(action, nanos, TimeUnit.NANOSECONDS);
    }
}
