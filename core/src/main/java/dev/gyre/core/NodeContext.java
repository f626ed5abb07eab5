package dev.gyre.core;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * All that a service may use of the world, given to its factory by the host. What is not deterministic comes from here
 * and nowhere else. For the node's thread only.
 *
 * @param <M> the payloads of the service
 * @param <S> its local signals
 */
public interface NodeContext<M, S> {
    /** The id of this node. */
    default String nodeId() {
        return network().nodeId();
    }

    /** The ids of all nodes of the cluster, this one included, in the order that all of them see. */
    default List<String> nodeIds() {
        return network().nodeIds();
    }

    /** The arguments that the node was started with. */
    List<String> arguments();

    /** The network of the service: the same that each {@link Service#step} is given. */
    Network<M> network();

    /** Timers that signal this service. */
    Timers<S> timers();

    /** Signals from this service to itself, each an event of its own after the present one. */
    EventSender<S> signals();

    /**
     * Signals like {@link #signals}, which the service must take without an exception: one ends the node with an {@link InvariantViolation}
     * that names the signal. For what may not be skipped, as an entry of a replicated log.
     */
    EventSender<S> vitalSignals();

    /**
     * A promise with the outcome of another, for a part that promises something to the service around it: what its callbacks throw is answered to
     * the request that is at hand now, as with {@linkplain Network#rpc calls}.
     */
    <T> Promise<T> guarded(Promise<T> promise);

    /**
     * Has work done that blocks, such as a call of a database, on another thread, while the node goes on. Its outcome comes back as an event of this service, on the
     * node's thread; what callbacks throw is answered to the request that is at hand now, as with {@linkplain Network#rpc calls}.
     *
     * <ul>
     *   <li>ok: what the work has returned;
     *   <li>failed: an {@link RpcError} of the work whose code is definite; or, with {@link ErrorCode#TEMPORARILY_UNAVAILABLE}, too much work waits already, and this was not begun;
     *   <li>unknown: the work has thrown something else, or an error that leaves it open what was done.
     * </ul>
     *
     * <p>Works of a node overtake each other. A node that ends in good order waits some seconds for them, then interrupts them; one that is killed does not wait. In a
     * simulation the work is done some virtual time later: so it has to do the same for the same seed, and it fails as often as messages are lost.
     *
     * @param work uses nothing of the node, and nothing that changes meanwhile
     */
    default <T> Promise<T> background(Callable<T> work) {
        return Promise.of(Outcome.attempt(work));
    }

    /** Has something seen to before the node ends in good order. To be called while the node's service is made. Without a host that ends nodes so, nothing comes of it. */
    default void beforeEnd(Farewell farewell) {}

    /**
     * Tells operators a number, which stands until it is told anew. Hosts with metrics publish it as {@code gyre_NAME{of="WHICH"}}; the others do nothing with it.
     *
     * @param name lower-case words with underscores, such as {@code raft_lacking_entries}
     * @param which of several it is about, such as the name of a group
     */
    default void gauge(String name, String which, double value) {}

    /** Returns the metrics and readiness of this node. */
    default Monitoring monitoring() {
        return Monitoring.NONE;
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
     * Sets the function that computes the role required for each request of this service whose type has no {@link
     * Requires} annotation. Call it in the service's factory. The function runs on the node's thread before the request
     * is delivered. What it throws is answered as if the step had thrown it, and the request is not delivered.
     *
     * <pre>{@code
     * node.requireRoles(request -> request instanceof Msg.Query query && query.isReadOnly() ? Role.READ : Role.WRITE);
     * }</pre>
     */
    default void requireRoles(Function<? super M, Role> roleOfRequest) {}

    /** The time since some fixed moment, in nanoseconds; never goes backwards. */
    long nowNanos();

    /** The node's random numbers: in a simulation fixed by the seed. */
    RandomGenerator random();

    /**
     * The node's files: the same for all of its parts. On standard streams they lie in the folder that {@code --data-dir}
     * names, and only last as long as the process when there is none; in a simulation they are on a disk that crashes and fails.
     */
    Storage storage();

    /**
     * How much memory this node may fill, for bounds that follow from it. The same on every machine where a run must be: so hosts that use what their process has say how much that is.
     */
    default long memoryBytes() {
        return 1L << 30;
    }

    /**
     * How many bytes a message may have on this host, as it is written, with all that stands around its payload: a longer one is lost on its way. Hosts that hand messages over as they are have no such
     * limit.
     */
    default int maxMessageBytes() {
        return Integer.MAX_VALUE;
    }

    /**
     * A network on which to call nodes that speak another protocol, such as a key-value service. Only replies come back
     * on it: requests of that protocol are answered by an {@linkplain #embed embedded} service or not at all.
     *
     * @param payloads the sealed interface of that protocol's records, requests and replies
     */
    <P> Network<P> networkFor(Class<P> payloads);

    /**
     * Makes a service a part of this node. Messages of its payloads and its own signals go to it alone. What it has to
     * tell the service around it, it sends as signals, through an {@link EventSender} that its factory takes from here:
     * {@code signals().map(…)}.
     *
     * @param payloads the sealed interface of its payloads, with type names that no other part of this node uses
     * @param factory makes the service
     * @return the service
     * @throws IllegalArgumentException when a type name is taken
     * @throws IllegalStateException when the node runs already: parts are embedded while it is made
     */
    <P, Q, T extends Service<P, Q>> T embed(Class<P> payloads, Function<NodeContext<P, Q>, T> factory);
}
