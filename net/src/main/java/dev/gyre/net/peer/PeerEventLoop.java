package dev.gyre.net.peer;

import dev.gyre.core.host.realtime.SocketPoller;
import io.netty.channel.EventLoop;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The Netty event loop of the connections between nodes. It has no thread of its own: the node's thread runs it between
 * turns. A separate thread would have to be woken for every message, on both sides, which takes longer than the
 * transmission itself.
 *
 * <p>As a consequence, a node whose service blocks stops sending heartbeats, and its peers close their connections.
 * HTTP and all but a few busy clients are served by other threads.
 *
 * <p>A wake-up is a task, because Netty checks for tasks before it blocks, whereas a bare {@code wakeup()} can be lost
 * if it comes just before the wait. {@link ManualIoEventLoop} is final in Netty 4.2.7, so it must not be extended.
 */
public final class PeerEventLoop implements SocketPoller {
    /** How often a shutdown checks for channels of other event loops, whose closing does not wake this one. */
    private static final long SHUTDOWN_POLL_NANOS = 1_000_000;

    /** Netty adds the timeout to the current time, so an unlimited one would overflow. */
    private static final long MAX_WAIT_NANOS = TimeUnit.HOURS.toNanos(1);

    private final ManualIoEventLoop loop;

    /** Keeps a wake-up whose task was run by {@link #poll} for the next {@link #await}. */
    private boolean isWoken;

    /** Creates a loop that only {@code thread} may run. */
    public PeerEventLoop(Thread thread) {
        this.loop = new ManualIoEventLoop(thread, NioIoHandler.newFactory());
    }

    /** Returns the loop, for registering channels and scheduling tasks. */
    public EventLoop eventLoop() {
        return loop;
    }

    @Override
    public void poll() {
        loop.runNow();
    }

    /**
     * Waits for I/O. The operating system counts in milliseconds, so the wait may be up to one millisecond too long.
     */
    @Override
    public void await(long nanos) {
        if (isWoken) {
            loop.runNow();
        } else {
            loop.run(Math.min(nanos, MAX_WAIT_NANOS));
        }
        isWoken = false;
    }

    @Override
    public void wake() {
        if (!loop.inEventLoop()) {
            try {
                loop.execute(() -> isWoken = true);
            } catch (RejectedExecutionException e) {
                // The loop has shut down, and never waits again.
            }
        }
    }

    /**
     * Serves the connections until {@code done} completes or the timeout passes, and then closes all of them. For the
     * node's thread.
     */
    void shutDownAfter(Future<?> done, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!done.isDone() && System.nanoTime() - deadline < 0) {
            await(SHUTDOWN_POLL_NANOS);
        }
        var terminated = loop.shutdownGracefully(0, timeout.toNanos(), TimeUnit.NANOSECONDS);
        while (!terminated.isDone()) {
            loop.runNow();
        }
    }
}
