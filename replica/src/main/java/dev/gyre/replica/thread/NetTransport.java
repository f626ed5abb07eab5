package dev.gyre.replica.thread;

import dev.gyre.core.Promise;
import dev.gyre.net.NetClient;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.client.Transport;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The transport of a client on a real network, together with the thread on which that client runs. */
public final class NetTransport implements Transport, Executor, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NetTransport.class);

    private final NetClient<ReplicaProtocol> client;
    private final ScheduledThreadPoolExecutor thread;

    public NetTransport(NetClient<ReplicaProtocol> client) {
        this.client = client;
        thread = new ScheduledThreadPoolExecutor(
                1,
                Thread.ofPlatform().daemon().name("gyre-replica-client").factory(),
                new ThreadPoolExecutor.DiscardPolicy());
        thread.setRemoveOnCancelPolicy(true);
    }

    @Override
    public Promise<ReplicaProtocol> call(ReplicaProtocol request, Duration timeout) {
        var reply = new Promise<ReplicaProtocol>();
        var unused = client.call(request, timeout)
                .thenAcceptAsync(reply::complete, this)
                .exceptionally(this::report);
        return reply;
    }

    @Override
    public Runnable after(Duration delay, Runnable action) {
        var timer = thread.schedule(reporting(action), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
        return () -> timer.cancel(false);
    }

    @Override
    public void execute(Runnable action) {
        thread.execute(reporting(action));
    }

    /** The executor would keep an exception in a future that nobody reads. */
    private Runnable reporting(Runnable action) {
        return () -> {
            try {
                action.run();
            } catch (RuntimeException defect) {
                report(defect);
            }
        };
    }

    private @Nullable Void report(Throwable defect) {
        log.error("a task of the replica client has failed", defect);
        return null;
    }

    @Override
    public void close() {
        thread.shutdownNow();
        client.close();
    }
}
