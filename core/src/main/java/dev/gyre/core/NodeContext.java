package dev.gyre.core;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The environment of a service: its identity, network, timers, clock, random numbers and files. The host passes it to
 * the service's {@linkplain ServiceFactory factory}.
 *
 * <pre>{@code
 * static final class Uptime implements Service<Msg, Tick> {
 *     private long seconds;
 *
 *     Uptime(NodeContext<Msg, Tick> node) {
 *         node.timers().every(Duration.ofSeconds(1), new Tick());
 *     }
 *     // …
 * }
 * }</pre>
 *
 * <p>A service must get everything nondeterministic from its context, so that a simulation can control it. The service
 * may keep the context, but may use it, and the objects that it returns, only on the node's thread.
 *
 * @param <M> the payload type of the service
 * @param <S> the signal type of the service
 */
public interface NodeContext<M, S> {
    /** Returns the id of this node, such as {@code n0}. */
    default String nodeId() {
        return network().nodeId();
    }

    /** Returns the ids of the cluster's nodes, including this one, as {@link Network#nodeIds} does. */
    default List<String> nodeIds() {
        return network().nodeIds();
    }

    /**
     * Returns the arguments of the service. In a process, these are the flags that the program has declared and the words
     * after {@code --}, without Gyre's own flags.
     *
     * @see dev.gyre.core.host.Flags
     */
    List<String> arguments();

    /** Returns the service's network, which is the same object that is passed to {@link Service#step}. */
    Network<M> network();

    /** Returns the timers of this service, which deliver a signal to it when they fire. */
    Timers<S> timers();

    /**
     * Returns a sender of signals to this service. Each signal is delivered as a separate event after the current one.
     */
    EventSender<S> signals();

    /**
     * Returns a sender of signals that must not be skipped, such as the entries of a replicated log. It works like
     * {@link #signals}, except that an exception thrown while handling such a signal stops the node with an
     * {@link InvariantViolation} that names the signal.
     */
    EventSender<S> vitalSignals();

    /**
     * Returns a promise that completes with the outcome of {@code promise}, and shields the code that completes it from
     * bugs in the callbacks. The host reports such an exception, and {@link Promise#complete} does not throw it.
     *
     * <p>The promises of {@link Network#rpc}, {@link #background} and {@link #storage} already behave this way. Use
     * this method for promises that you create yourself, for example in an embedded service that returns them to the
     * enclosing service.
     */
    <T> Promise<T> guarded(Promise<T> promise);

    /**
     * Runs blocking work, such as a database query, on another thread, and returns a promise of its result. The node
     * keeps handling events in the meantime.
     *
     * <pre>{@code
     * Promise<Long> rows = node.background(() -> countRowsInDatabase());
     * network.reply(message, rows.map(Msg.Total::new));
     * }</pre>
     *
     * <p>The promise is {@linkplain #guarded guarded}, and is completed on the node's thread with one of these
     * outcomes:
     *
     * <ul>
     *   <li>{@link Outcome.Ok} with the result of the work.
     *   <li>{@link Outcome.Failed} if the work threw a {@linkplain RpcError#isDefinite definite} error, or if it was not started
     *       because too much work is pending ({@link ErrorCode#TEMPORARILY_UNAVAILABLE}).
     *   <li>{@link Outcome.Unknown} if the work threw any other exception. Unless it is an {@link RpcError}, it is
     *       also logged.
     * </ul>
     *
     * <p>Up to 32 tasks of a node run concurrently, and they may finish in any order. A graceful shutdown waits up to
     * five seconds for them and then interrupts them. A node that is killed does not wait for their results.
     *
     * <p>A simulation runs the work on the simulation's thread after a virtual delay, so the work must be deterministic
     * there. It injects an unknown outcome with the same probability as it loses messages.
     *
     * @param work the task; it must not use the context or any state that the service may modify while it runs
     */
    default <T> Promise<T> background(Callable<T> work) {
        return Promise.of(Outcome.attempt(work));
    }

    /**
     * Registers a task that runs before the node shuts down gracefully, such as a transfer of leadership. Call this
     * method from the service's factory. The task does not run if the node is killed.
     */
    default void beforeEnd(Farewell farewell) {}

    /**
     * Sets a gauge, which keeps its value until it is set again. Hosts that export metrics publish it as
     * {@code gyre_NAME{of="WHICH"}}, and other hosts ignore it. {@link #monitoring} also offers counters, timers and
     * help texts.
     *
     * @param name lower-case words joined by underscores, such as {@code queue_length}
     * @param which the instance that the value describes, such as the name of a Raft group
     */
    default void gauge(String name, String which, double value) {}

    /** Returns the metrics and readiness of this node. */
    default Monitoring monitoring() {
        return Monitoring.NONE;
    }

    /**
     * Returns the object of the given type that the host keeps for Gyre's own services, if there is one.
     *
     * @hidden
     * @since 0.6.0
     */
    @Internal
    default <T> Optional<T> facility(Class<T> type) {
        return Optional.empty();
    }

    /** Returns the members of the cluster and their addresses. */
    default PeerDirectory peers() {
        return PeerDirectory.NONE;
    }

    /** Returns the sender of the request that the node is serving, as {@link Network#principal} does. */
    default Optional<Principal> principal() {
        return network().principal();
    }

    /**
     * Sets the function that computes the required role for requests whose type has no {@link Requires} annotation.
     * Call this method from the service's factory.
     *
     * <pre>{@code
     * node.requireRoles(request -> switch (request) {
     *     case Sql.Query query -> query.isReadOnly() ? Role.READ : Role.WRITE;
     *     case Sql.Internal internal -> Role.MEMBER;
     * });
     * }</pre>
     *
     * <p>The function runs on the node's thread before the request is delivered. If it throws, the request is answered
     * as if {@link Service#step} had thrown, and is not delivered.
     */
    default void requireRoles(Function<? super M, Role> roleOfRequest) {}

    /**
     * Returns the node's monotonic time in nanoseconds. As with {@link System#nanoTime}, the origin is arbitrary: only
     * differences are meaningful, and values from different nodes or from before a restart cannot be compared.
     */
    long nowNanos();

    /**
     * Returns the node's time of day, in nanoseconds since 1970-01-01T00:00:00Z. Unlike {@link #nowNanos}, it can jump in
     * either direction, and it agrees with that of other nodes only as well as their clocks are synchronized. A
     * simulation begins at 2025-01-01T00:00:00Z, and its clock faults move this clock in both directions.
     */
    default long wallClockNanos() {
        return nowNanos();
    }

    /**
     * Returns a trigger that any thread may run, and that has {@code task} run on the node's thread as a separate
     * event. Use it to wake the node from the callback of an asynchronous client. The trigger never blocks: all its runs
     * before the task begins lead to one run of the task. It has no effect once the node has stopped.
     *
     * <p>A simulation has only one thread, on which the trigger must be run.
     *
     * @throws UnsupportedOperationException if this context does not belong to one of Gyre's hosts
     */
    default Runnable crossThreadTrigger(Runnable task) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot be woken by other threads");
    }

    /**
     * Returns the node's random generator. In a simulation its values are determined by the seed. It is not
     * cryptographically secure.
     */
    RandomGenerator random();

    /**
     * Returns the node's files, which all services on the node share. A process keeps them under the folder that
     * {@code --data-dir} names, or in memory if there is none. A simulation keeps them on a simulated disk that can
     * fail.
     *
     * @throws StorageException if the data folder cannot be used, for example because another process has locked it
     */
    Storage storage();

    /**
     * Returns the amount of memory available to this node in bytes, for sizing buffers and caches. Real hosts return
     * the JVM's maximum heap size, even if several nodes share the JVM. A simulation returns 1 GiB, so that a run does
     * not depend on the machine.
     */
    default long memoryBytes() {
        return 1L << 30;
    }

    /**
     * Returns the maximum size of an encoded message on this host in bytes, including its envelope. A larger message is
     * not delivered. Hosts that pass messages by reference return {@link Integer#MAX_VALUE}.
     */
    default int maxMessageBytes() {
        return Integer.MAX_VALUE;
    }

    /**
     * Returns a network for calling nodes that use another protocol, such as a key-value service. Only replies are
     * received through it. To handle requests of that protocol, {@linkplain #embed embed} a service.
     *
     * @param payloads the sealed interface of that protocol's requests and replies
     */
    <P> Network<P> networkFor(Class<P> payloads);

    /**
     * Creates another service as a part of this node, and returns it. Call this method from the factory of the
     * enclosing service.
     *
     * <pre>{@code
     * Counter counter = node.embed(Msg.class, (NodeContext<Msg, Void> part) -> new Counter());
     * }</pre>
     *
     * <p>The embedded service has its own context. Messages of its protocol, its timers and its signals are delivered
     * to it alone. It shares the node's thread and files, so the enclosing service can call its methods directly. To
     * let it send signals to the enclosing service, pass {@code signals().map(…)} to its constructor.
     *
     * @param payloads the sealed interface of the embedded service's payloads
     * @param factory creates the embedded service from its context
     * @throws IllegalArgumentException if another service on this node has a message type with the same wire name
     * @throws IllegalStateException if the node has already started
     */
    <P, Q, T extends Service<P, Q>> T embed(Class<P> payloads, Function<NodeContext<P, Q>, T> factory);
}
