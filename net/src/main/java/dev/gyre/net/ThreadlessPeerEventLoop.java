package dev.gyre.net;

import dev.gyre.core.host.realtime.SocketPoller;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The event loop of the connections between nodes. It has no thread: the node's runs it between its turns. A thread of its
 * own would have to be woken for each message, on both sides, which takes longer than the message's way.
 *
 * <p>So a node whose step does not end falls silent, and its peers close their connections. Clients and HTTP have other threads.
 */
final class ThreadlessPeerEventLoop extends ManualIoEventLoop implements SocketPoller {
    /** How soon the end of a connection of another event loop is noticed. */
    private static final long LOOK_NANOS = 1_000_000;

    /** Netty adds a time to the clock, so it cannot take "for ever". */
    private static final long MAX_WAIT_NANOS = TimeUnit.HOURS.toNanos(1);

    private volatile boolean isWoken;

    /** @param thread the node's */
    ThreadlessPeerEventLoop(Thread thread) {
        super(thread, NioIoHandler.newFactory());
    }

    @Override
    public void poll() {
        runNow();
    }

    /** The system counts this wait in milliseconds, so it may be up to one longer. */
    @Override
    public void await(long nanos) {
        run(Math.min(nanos, MAX_WAIT_NANOS));
        isWoken = false;
    }

    @Override
    public void wake() {
        if (!inEventLoop()) {
            isWoken = true;
            wakeup();
        }
    }

    @Override
    protected boolean canBlock() {
        return !isWoken;
    }

    /** Serves the connections until something is done or patience ends, and then closes all of them. For the node's thread. */
    void end(Future<?> done, Duration patience) {
        long deadline = System.nanoTime() + patience.toNanos();
        while (!done.isDone() && System.nanoTime() - deadline < 0) {
            await(LOOK_NANOS);
        }
        var ended = shutdownGracefully(0, patience.toNanos(), TimeUnit.NANOSECONDS);
        while (!ended.isDone()) {
            runNow();
        }
    }
}
