package dev.gyre.net.client;

import dev.gyre.core.log.SafeLogger;
import dev.gyre.net.channel.HostResolver;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** The event loop of one or more clients, with their resolver. It stops when its last client has released it. Thread-safe. */
public final class ClientThread {
    private static final Logger log = SafeLogger.of(ClientThread.class);
    private static final long SHUTDOWN_SECONDS = 1;

    /** One thread keeps a cluster busy, and the application needs most processors for itself. */
    private static final int MAX_SHARED = Math.ceilDiv(Runtime.getRuntime().availableProcessors(), 4);

    /** Guards itself and the counts of all instances. */
    private static final List<ClientThread> SHARED = new ArrayList<>();

    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("gyre-client", true), NioIoHandler.newFactory());
    private final HostResolver resolver;
    private int clients = 1;

    /** Creates a thread for one client. It closes {@code resolver} when it stops. */
    public ClientThread(HostResolver resolver) {
        this.resolver = resolver;
    }

    /** Returns the least used of the threads that the clients of this JVM share. */
    public static ClientThread shared() {
        synchronized (SHARED) {
            if (SHARED.size() < MAX_SHARED) {
                SHARED.add(new ClientThread(new HostResolver()));
                return SHARED.getLast();
            }
            var chosen = Collections.min(SHARED, Comparator.comparingInt(thread -> thread.clients));
            chosen.clients++;
            return chosen;
        }
    }

    EventLoop loop() {
        return group.next();
    }

    HostResolver resolver() {
        return resolver;
    }

    /** Runs the last task of a client, and stops the thread if it has no other. Waits for both, unless called on it. */
    void release(Runnable lastTask) {
        var done = loop().submit(lastTask);
        done.addListener(task -> {
            if (!task.isSuccess()) {
                log.error("a client could not be closed", task.cause());
            }
        });
        synchronized (SHARED) {
            if (--clients == 0) {
                SHARED.remove(this);
                loop().execute(resolver::close);
                done = group.shutdownGracefully(0, SHUTDOWN_SECONDS, TimeUnit.SECONDS);
            }
        }
        if (!loop().inEventLoop()) {
            done.awaitUninterruptibly();
        }
    }
}
