package dev.gyre.replica.thread;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.net.NetClient;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.admin.Promises;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.client.Transport;
import dev.gyre.replica.wire.JsonProtocol;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transport of a client on a real network. The client runs on the thread of its connections, so that a command does
 * not have to wake another.
 */
public final class NetTransport implements Transport, Executor, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NetTransport.class);

    /** How long the client keeps to the public protocol after a member has turned out to know only that. */
    private static final long OUTDATED_NANOS = Duration.ofSeconds(10).toNanos();

    private final NetClient<Wire> client;
    private final ScheduledExecutorService thread;
    private final JsonProtocol json;
    private final Supplier<NetClient<ReplicaProtocol>> jsonClients;
    private @Nullable NetClient<ReplicaProtocol> jsonClient;
    private long outdatedUntilNanos = System.nanoTime();
    private boolean isClosed;

    /** @param jsonClients creates the client for members of earlier releases, if there are any */
    public NetTransport(NetClient<Wire> client, JsonProtocol json, Supplier<NetClient<ReplicaProtocol>> jsonClients) {
        this.client = client;
        this.json = json;
        this.jsonClients = jsonClients;
        thread = client.eventLoop();
    }

    @Override
    public Promise<Wire> call(Wire.Request request, Duration timeout) {
        if (request.group().equals(Wire.MAIN) && nowNanos() - outdatedUntilNanos < 0) {
            return callOutdated(request, timeout);
        }
        return promiseOf(client.call(request, timeout), Runnable::run).then(outcome -> {
            if (!JsonProtocol.isUnsupported(outcome)) {
                return Promise.of(outcome);
            }
            outdatedUntilNanos = nowNanos() + OUTDATED_NANOS;
            return callOutdated(request, timeout);
        });
    }

    private Promise<Wire> callOutdated(Wire.Request request, Duration timeout) {
        var outdated = jsonClient();
        return outdated == null
                ? Promises.unavailable(RaftProblem.CLIENT_CLOSED.problem("the client has been closed"))
                : json.call(request, message -> promiseOf(outdated.call(message, timeout), this));
    }

    private synchronized @Nullable NetClient<ReplicaProtocol> jsonClient() {
        if (jsonClient == null && !isClosed) {
            jsonClient = jsonClients.get();
        }
        return jsonClient;
    }

    private <M> Promise<M> promiseOf(CompletableFuture<Outcome<M>> call, Executor executor) {
        var reply = new Promise<M>();
        var unused = call.thenAcceptAsync(reply::complete, executor).exceptionally(this::report);
        return reply;
    }

    @Override
    public Runnable after(Duration delay, Runnable action) {
        try {
            var timer = thread.schedule(reporting(action), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
            return () -> timer.cancel(false);
        } catch (RejectedExecutionException closed) {
            return () -> {};
        }
    }

    @Override
    public void soon(Runnable action) {
        execute(action);
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public void execute(Runnable action) {
        try {
            thread.execute(reporting(action));
        } catch (RejectedExecutionException closed) {
            log.debug("the client has been closed, so an action is discarded");
        }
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
        NetClient<ReplicaProtocol> outdated;
        synchronized (this) {
            isClosed = true;
            outdated = jsonClient;
        }
        if (outdated != null) {
            outdated.close();
        }
        client.close();
    }
}
