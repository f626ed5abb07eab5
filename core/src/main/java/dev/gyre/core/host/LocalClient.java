package dev.gyre.core.host;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Network;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.host.realtime.InboxMemory;
import dev.gyre.core.host.realtime.PayloadWeight;
import dev.gyre.core.log.SafeLogger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * A client through which application and test threads call the nodes of a {@link LocalHost}.
 *
 * <pre>{@code
 * var client = host.client(Msg.class);
 * Outcome<Msg> outcome = client.call("n1", new Msg.Add(5), TIMEOUT).join();
 * }</pre>
 *
 * <p>This class is thread-safe. Each client has its own thread, which completes the futures. Dependent actions that
 * block must use the {@code …Async} methods of the future, or they hold up all other replies.
 *
 * <p>Each call wakes two threads. A load generator that should saturate the nodes is better written as a node.
 *
 * @param <M> the sealed interface of the requests and replies
 */
public final class LocalClient<M> implements AutoCloseable {
    /**
     * The maximum number of pending calls per client. Further calls fail immediately, so that a node that is down
     * cannot fill the heap.
     */
    public static final int MAX_CALLS = 1 << 16;

    /** Leaves room for two replies to every pending call. */
    static final int INBOX_MESSAGES = 2 * MAX_CALLS;

    private static final Logger log = SafeLogger.of(LocalClient.class);

    private final PayloadTypes<M> types;
    private final LocalNode<M, Void> node;
    private final Network<M> network;
    private final Runnable end;
    private final Map<Long, CompletableFuture<Outcome<M>>> pending = new ConcurrentHashMap<>();
    private final AtomicLong lastCall = new AtomicLong();
    private final AtomicInteger pendingCount = new AtomicInteger();
    /** The memory budget for payloads that the client's thread has not sent yet. */
    private final InboxMemory.Part budget = InboxMemory.OF_PROCESS.part();

    private final AtomicLong dropped = new AtomicLong();
    private volatile boolean isClosed;

    /**
     * Creates a client that runs on a node of its own.
     *
     * @param network the network of that node, for use on its thread
     * @param end stops the node
     */
    LocalClient(PayloadTypes<M> types, LocalNode<M, Void> node, Network<M> network, Runnable end) {
        this.types = types;
        this.node = node;
        this.network = network;
        this.end = end;
    }

    /** Returns the id that nodes see as the sender of this client's messages. */
    public String id() {
        return node.id();
    }

    /**
     * Sends a request and returns a future of its outcome. The request is not retried. The future never completes
     * exceptionally. Its value is the node's reply, which may be an error, or one of these:
     *
     * <ul>
     *   <li>{@link Outcome.Failed} with {@link ErrorCode#NODE_NOT_FOUND} if the host does not know {@code dest}.
     *   <li>{@link Outcome.Failed} with {@link ErrorCode#TEMPORARILY_UNAVAILABLE} if the node's inbox is full, or this
     *       client has too many pending calls.
     *   <li>{@link Outcome.Failed} with {@link ErrorCode#ABORT} if this client is closed.
     *   <li>{@link Outcome.Unknown} with {@link ErrorCode#TIMEOUT} if no reply arrives in time, or the client is closed
     *       while waiting. A call to a node that is down ends this way.
     * </ul>
     *
     * <p>Late and duplicate replies are dropped.
     *
     * @param dest the id of the node
     * @param timeout how long to wait for the reply
     * @throws IllegalArgumentException if {@code timeout} is not positive, or {@code payload} is not part of this
     *     client's protocol
     */
    public CompletableFuture<Outcome<M>> call(String dest, M payload, Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("the timeout of a call must be positive, but was " + timeout);
        }
        types.of(payload);
        if (isClosed) {
            return failed(ErrorCode.ABORT, "this client is closed");
        }
        if (pendingCount.incrementAndGet() > MAX_CALLS) {
            pendingCount.decrementAndGet();
            return failed(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    id() + " already has " + MAX_CALLS + " calls waiting for replies");
        }
        var future = new CompletableFuture<Outcome<M>>();
        long number = lastCall.incrementAndGet();
        pending.put(number, future);
        var answer = future.whenComplete((outcome, cancelled) -> {
            pending.remove(number);
            pendingCount.decrementAndGet();
        });
        if (!perform(payload, () -> network.rpc(dest, payload, timeout).whenDone(future::complete))) {
            future.complete(Outcome.of(new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    NodeProblem.NODE_OVERLOADED.problem("the send queue of " + id() + " takes too much memory"))));
        }
        if (isClosed) {
            abandon(future);
        }
        return answer;
    }

    /**
     * Sends a one-way message. It is dropped if the node is down or overloaded, or if messages are submitted faster
     * than the client's thread can send them.
     *
     * @throws IllegalArgumentException if {@code payload} is not part of this client's protocol
     */
    public void send(String dest, M payload) {
        types.of(payload);
        if (!perform(payload, () -> network.send(dest, payload))) {
            long count = dropped.incrementAndGet();
            if (Long.bitCount(count) == 1) { // log at each power of two
                log.warn("the send queue of {} is full: {} messages dropped so far", id(), count);
            }
        }
    }

    /**
     * Schedules {@code action} on the client's thread, and returns false if {@code payload} exceeds the memory budget.
     */
    private boolean perform(M payload, Runnable action) {
        int weight = PayloadWeight.sample(payload);
        if (!budget.tryReserve(weight)) {
            return false;
        }
        node.perform(() -> {
            budget.release(weight);
            action.run();
        });
        return true;
    }

    private static <M> CompletableFuture<Outcome<M>> failed(ErrorCode code, String text) {
        return CompletableFuture.completedFuture(Outcome.of(new RpcError(code, text)));
    }

    private void abandon(CompletableFuture<Outcome<M>> future) {
        future.complete(
                new Outcome.Unknown<>(new RpcError(ErrorCode.TIMEOUT, id() + " was closed before the reply came")));
    }

    /** Stops the client's thread. Pending calls complete with {@link Outcome.Unknown}. */
    @Override
    public void close() {
        isClosed = true;
        end.run();
        budget.close();
        List.copyOf(pending.values()).forEach(this::abandon);
    }
}
