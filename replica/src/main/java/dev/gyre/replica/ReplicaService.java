package dev.gyre.replica;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.Service;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.StorageException;
import dev.gyre.core.explain.Inspector;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.catalogue.GroupRecord;
import dev.gyre.raft.replicated.Admin;
import dev.gyre.replica.client.ClientCore;
import dev.gyre.replica.client.LocalTransport;
import dev.gyre.replica.lead.FencedLead;
import dev.gyre.replica.lead.NodeTask;
import dev.gyre.replica.node.Member;
import dev.gyre.replica.node.ReplicaNode;
import dev.gyre.replica.state.Codecs;
import dev.gyre.replica.state.Program;
import dev.gyre.replica.wire.Wire;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One replica of a {@link Machine} as a deterministic {@link Service}. {@link Replica} runs this service inside an
 * application. Use it directly to test a machine in the simulator, or to run a server with {@code Node.run}:
 *
 * <pre>{@code
 * var simulation = Simulation.of(ReplicaProtocol.class, ReplicaService.factory(spec));
 * }</pre>
 *
 * <p>It serves the {@link ReplicaProtocol} and the {@link Admin} protocol. A node whose arguments
 * include {@code --cluster-state existing} waits to be added to its group. A simulation compares the states of the
 * replicas, and fails if they differ.
 *
 * <p>The constructor and all methods must be called on the node's thread. The service's signals are actions, which it
 * runs on that thread.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the replies and events
 * @param <S> the class of the machine
 */
public final class ReplicaService<C, R, S extends Machine<C, R>> implements Service<ReplicaProtocol, Runnable> {
    private final NodeContext<ReplicaProtocol, Runnable> node;
    private final ReplicaNode host;
    private final Member<C, R, S> member;
    private final Codecs<C, R> codecs;
    private final ClientCore<C, R> client;

    /**
     * Creates the machine and the replica, which then reads its log and contacts its peers. Call this from the node's
     * service factory.
     *
     * @throws IllegalArgumentException if the machine, its commands or its replies have a type that cannot be stored
     * @throws StorageException if the log on disk cannot be used, for example because it belongs to another node
     * @throws UncheckedIOException if a {@link DiskMachine} cannot continue from its last commit
     */
    public ReplicaService(NodeContext<ReplicaProtocol, Runnable> node, ReplicaSpec<C, R, S> spec) {
        this(node, new ReplicaNode(node), spec.program(), spec);
    }

    private ReplicaService(
            NodeContext<ReplicaProtocol, Runnable> node,
            ReplicaNode host,
            Program<C, R, S> program,
            ReplicaSpec<C, R, S> spec) {
        this(node, host, host.startMain(program, spec.settings(program)), program.codecs());
    }

    private ReplicaService(
            NodeContext<ReplicaProtocol, Runnable> node,
            ReplicaNode host,
            Member<C, R, S> member,
            Codecs<C, R> codecs) {
        this.node = node;
        this.host = host;
        this.member = member;
        this.codecs = codecs.withPolicy(member.resultPolicy());
        client = new ClientCore<>(new LocalTransport(node, this::newServer), member.address(), this.codecs);
    }

    private Function<Wire.Request, Promise<Wire>> newServer() {
        var others = host.newLocalServer();
        return request -> host.refusalIfDropped(request.group())
                .orElseGet(() -> request.group().equals(member.address())
                        ? member.serveLocally(request)
                        : others.apply(request));
    }

    /** Returns a factory of replicas, for a simulation or a host. */
    public static <C, R, S extends Machine<C, R>> ServiceFactory<ReplicaProtocol, Runnable> factory(
            ReplicaSpec<C, R, S> spec) {
        return node -> new ReplicaService<>(node, spec);
    }

    /**
     * Starts a further group in this node, as {@link Replica#addGroup(String, ReplicaSpec)} does, and returns its replica.
     * The node's first service receives the events for both.
     *
     * @since 0.3.0
     */
    public <D, Q, T extends Machine<D, Q>> ReplicaService<D, Q, T> addGroup(String name, ReplicaSpec<D, Q, T> spec) {
        return addGroup(name, spec, Optional.empty());
    }

    <D, Q, T extends Machine<D, Q>> ReplicaService<D, Q, T> addGroup(
            String name, ReplicaSpec<D, Q, T> spec, Optional<List<String>> founders) {
        var program = spec.program();
        return new ReplicaService<>(
                node, host, host.start(name, founders, program, spec.settings(program)), program.codecs());
    }

    /**
     * Makes this node run the groups of a kind, as {@link Replica#hostGroups(String, ReplicaSpec, BiConsumer)} does.
     *
     * @param onStart receives the name and the replica of each group when it starts, on the node's thread
     * @since 0.4.0
     */
    public <D, Q, T extends Machine<D, Q>> void hostGroups(
            String kind, ReplicaSpec<D, Q, T> spec, BiConsumer<String, ReplicaService<D, Q, T>> onStart) {
        var unused = spec.program(); // refuses a machine that cannot be stored
        hostGroups(kind, name -> spec, onStart);
    }

    /**
     * Makes this node run the groups of a kind, each with the definition that a function returns for its name.
     *
     * @since 0.4.0
     */
    public <D, Q, T extends Machine<D, Q>> void hostGroups(
            String kind,
            Function<String, ReplicaSpec<D, Q, T>> specs,
            BiConsumer<String, ReplicaService<D, Q, T>> onStart) {
        host.catalogue().host(kind, name -> onStart.accept(name, addGroup(name, specs.apply(name))));
    }

    /**
     * Creates a group in the cluster, as {@link Replica#createGroup} does.
     *
     * @since 0.4.0
     */
    public Promise<Boolean> createGroup(String name, String kind, String... founders) {
        return node.guarded(host.catalogue().create(name, kind, List.of(founders)));
    }

    /**
     * Deletes a group in the whole cluster, as {@link Replica#dropGroup} does.
     *
     * @since 0.4.0
     */
    public Promise<Boolean> dropGroup(String name) {
        return node.guarded(host.catalogue().drop(name));
    }

    /**
     * Returns a promise of the names of the cluster's further groups, in ascending order.
     *
     * @since 0.4.0
     */
    public Promise<List<String>> groups() {
        return node.guarded(host.catalogue()
                .list()
                .map(all -> all.values().stream()
                        .filter(group -> !group.dropped())
                        .map(GroupRecord::name)
                        .toList()));
    }

    /** Returns the client through which this node submits commands of its own, with all roles. */
    public NodeClient<C, R> client() {
        return new NodeClient<>(client, Inspector.of(node));
    }

    /**
     * Reads the machine, as {@link Replica#read} does, but without retries: the promise fails with
     * {@link ErrorCode#TEMPORARILY_UNAVAILABLE} if no leader confirms the read in time.
     */
    public <T> Promise<T> read(Function<? super S, ? extends T> reader) {
        return Promise.fallible(node.guarded(member.<T>read(reader)
                .then(result -> Promise.of(result.flatMap(
                        attempt -> Outcome.attempt(() -> attempt.get().value()))))));
    }

    /**
     * Registers a listener for this node's leadership. It receives a {@linkplain Lead#fencingToken fencing token} when
     * the node has been elected and has applied all earlier commands, and an empty value when the node learns that it
     * is no longer the leader. If the node is already leading, the listener is called before this method returns.
     * Unlike a task of {@link #whileLeading}, it has no deadline, so two nodes may have a token at the same time.
     */
    public void onLeadership(Consumer<OptionalLong> listener) {
        member.onLeadership(listener);
    }

    /**
     * Runs a deterministic task whenever this replica becomes the leader, with the guarantees of
     * {@link Replica#whileLeading}. The task starts when the replica has applied all commands of earlier leaders, and their
     * tasks have stopped or passed their {@linkplain Lead deadline}.
     *
     * <pre>{@code
     * ServiceFactory<ReplicaProtocol, Runnable> factory = node -> {
     *     var replica = new ReplicaService<>(node, SPEC);
     *     replica.whileLeading(lead -> lead.submit(new Announce(lead.fencingToken())));
     *     // …
     *     return replica;
     * };
     * }</pre>
     *
     * @see NodeLead
     * @since 0.5.0
     */
    public void whileLeading(NodeLead.Task<C, R> task) {
        var runner = new NodeTask<>(
                node,
                client.transport(),
                Objects.requireNonNull(task, "task"),
                period -> new FencedLead<>(node, period, member, codecs),
                this::whyNotLeading);
        member.lease().add(runner);
    }

    String whyNotLeading() {
        return leader().map(leader -> leader.equals(node.nodeId())
                        ? "the machine has halted, or was rolled back or restored"
                        : leader + " leads")
                .orElse(node.nodeId() + " has stepped down or lost its majority, and knows no leader");
    }

    /** Returns the id of the leader, as far as this node knows. */
    public Optional<String> leader() {
        return member.leader();
    }

    /** Returns the conditions at this node that need an operator's attention, as {@link Replica#problems} does. */
    public List<String> problems() {
        return findings().stream().map(Problem::text).toList();
    }

    /**
     * Returns the {@link #problems} with their codes, which are those of {@link RaftProblem} and {@link NodeProblem}.
     *
     * @since 0.4.0
     */
    public List<Problem> findings() {
        return member.admin().findings();
    }

    /** Returns the Raft group, for its status and its members. Do not propose to it, or give it snapshots. */
    public RaftService<?> raft() {
        return member.raft();
    }

    /** Handles a message or runs an action. Only the host calls this method. */
    @Override
    public void step(Event<ReplicaProtocol, Runnable> event, Network<ReplicaProtocol> network) {
        switch (event) {
            case Event.Received(var message) -> host.receive(message, network);
            case Event.Signal(var action) -> action.run();
            case Event.EndOfInput() -> host.shutDown();
        }
    }

    ReplicaNode host() {
        return host;
    }

    Member<C, R, S> member() {
        return member;
    }

    ClientCore<C, R> clientCore() {
        return client;
    }

    NodeContext<ReplicaProtocol, Runnable> node() {
        return node;
    }
}
