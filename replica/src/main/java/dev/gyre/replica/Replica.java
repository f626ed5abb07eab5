package dev.gyre.replica;

import dev.gyre.admin.Cluster;
import dev.gyre.core.NodeContext;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.host.HostHandle;
import dev.gyre.core.host.LocalHost;
import dev.gyre.core.host.Readiness;
import dev.gyre.core.log.FailureText;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.core.thread.ElasticPool;
import dev.gyre.net.ClusterState;
import dev.gyre.net.NetNode;
import dev.gyre.net.NetOptions;
import dev.gyre.net.NetSettings;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.engine.Attempt;
import dev.gyre.raft.group.Promises;
import dev.gyre.raft.membership.NodeChange;
import dev.gyre.raft.replicated.Admin;
import dev.gyre.replica.client.ClientCore;
import dev.gyre.replica.thread.Fallbacks;
import dev.gyre.replica.thread.FutureBridge;
import dev.gyre.replica.thread.LeaderThread;
import dev.gyre.replica.thread.RunningNode;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One replica of a {@link Machine}, embedded in an application. Start one in each of three or five processes. Together
 * they serve commands as long as a majority of them can reach each other.
 *
 * <pre>{@code
 * try (var replica = Replica.start(settings, Counter.class, Counter::new)) {
 *     CompletableFuture<Long> reply = replica.submit(new Add(5));
 *     long total = replica.read(counter -> counter.total).join();
 *     replica.whileLeading(lead -> runScheduler(lead.fencingToken()));
 *     // …
 * }
 * }</pre>
 *
 * <p>A replica is also a {@linkplain ReplicaClient client} of its group, with all roles. Any replica accepts commands,
 * and applies each exactly once. Other programs connect to the same port with a {@code ReplicaClient}, with
 * {@linkplain ReplicaProtocol JSON lines}, or with the command {@code raft-admin}.
 *
 * <p>This class is thread-safe, but a machine must not call it. The replica's threads are daemons, so an application
 * that has nothing else to do must wait for {@link #ended}.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the replies and events
 * @param <S> the class of the machine
 */
public final class Replica<C, R, S extends Machine<C, R>> extends ReplicaClient<C, R> implements HostHandle {
    private static final Logger log = SafeLogger.of(Replica.class);

    /** How long {@link #close} waits for each task of the leader before it lets another process lead. */
    private static final Duration TASK_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration READ_RETRY_DELAY = Duration.ofMillis(50);

    private final String nodeId;
    private final RunningNode node;
    private final FutureBridge bridge;
    private final ReplicaService<C, R, S> service;
    private final CompletableFuture<Void> ended;
    private final List<LeaderThread> tasks = new ArrayList<>();
    private boolean isClosing;

    private Replica(String nodeId, RunningNode node, FutureBridge bridge, ReplicaService<C, R, S> service) {
        super(bridge, service.clientCore(), ClientCore.DEFAULT_TIMEOUT, node.stop());
        this.nodeId = nodeId;
        this.node = node;
        this.bridge = bridge;
        this.service = service;
        ended = node.ended()
                .whenCompleteAsync(
                        (done, failure) -> {
                            var reason = stopped(failure);
                            bridge.end(reason);
                            stopTasks(reason.text());
                            if (service.member().address().equals(Wire.MAIN)) {
                                service.host().close();
                            }
                        },
                        ElasticPool.CALLBACKS);
    }

    private static <C, R, S extends Machine<C, R>> Replica<C, R, S> of(
            String nodeId, RunningNode node, ReplicaService<C, R, S> service) {
        var bridge = new FutureBridge(node.loop(), service.clientCore().transport(), service.host()::isInsideMachine);
        return new Replica<>(nodeId, node, bridge, service);
    }

    /** Creates the service on the node's thread, and hands it to the thread that starts the node. */
    private static final class Startup<C, R, S extends Machine<C, R>>
            implements ServiceFactory<ReplicaProtocol, Runnable> {
        private final ReplicaSpec<C, R, S> spec;
        private volatile @Nullable ReplicaService<C, R, S> service;

        Startup(ReplicaSpec<C, R, S> spec) {
            this.spec = spec;
        }

        @Override
        public Service<ReplicaProtocol, Runnable> create(NodeContext<ReplicaProtocol, Runnable> context) {
            service = new ReplicaService<>(context, spec);
            return service();
        }

        ReplicaService<C, R, S> service() {
            return Objects.requireNonNull(service);
        }
    }

    /**
     * Starts a replica on the network, with the {@linkplain ReplicaSpec#of default definition} of a machine and without
     * client authentication. See {@link #start(NetSettings, NetOptions, ReplicaSpec)}.
     */
    public static <C, R, S extends Machine<C, R>> Replica<C, R, S> start(
            NetSettings settings, Class<S> type, Supplier<S> factory) {
        return start(settings, ReplicaSpec.of(type, factory));
    }

    /**
     * Starts a replica on the network, without client authentication unless its
     * {@linkplain NetSettings#fromCommandLine command line} asks for it. See {@link #start(NetSettings, NetOptions, ReplicaSpec)}.
     */
    public static <C, R, S extends Machine<C, R>> Replica<C, R, S> start(
            NetSettings settings, ReplicaSpec<C, R, S> spec) {
        return start(settings, NetOptions.DEFAULT, spec);
    }

    /**
     * Starts a replica on the network, and returns when its port is open. It does not wait for the other members;
     * requests do.
     *
     * <p>If the system property {@code gyre.training} names a file of commands, this method instead performs a training
     * run for the JVM's AOT cache, which uses neither the settings nor the options, and then ends the process.
     *
     * @param settings the id and the peers of this node, and its {@linkplain NetSettings#dataIn data folder}, unless it
     *     runs {@linkplain NetSettings#inMemory in memory}. By default, the node listens at its own address among the peers
     * @param options for the first start of the founders, the {@linkplain NetOptions#withClusterState cluster state} must be
     *     new. Otherwise a node with an empty folder recovers its place in the group, or waits for {@link #addMember}
     * @throws IllegalArgumentException if the settings or the options are unusable
     * @throws IllegalStateException if the port cannot be bound, there is no data folder, or the machine or its log cannot be opened
     */
    public static <C, R, S extends Machine<C, R>> Replica<C, R, S> start(
            NetSettings settings, NetOptions options, ReplicaSpec<C, R, S> spec) {
        ReplicaTraining.runIfRequested(
                spec, (own, trained) -> launch(own, NetOptions.DEFAULT.withClusterState(ClusterState.NEW), trained));
        return launch(settings, options, spec);
    }

    private static <C, R, S extends Machine<C, R>> Replica<C, R, S> launch(
            NetSettings settings, NetOptions options, ReplicaSpec<C, R, S> spec) {
        var startup = new Startup<>(spec);
        var node = RunningNode.of(NetNode.start(listening(settings), options, ReplicaProtocol.class, startup));
        return of(settings.nodeId(), node, startup.service());
    }

    /** Returns settings that listen where the peers expect this node, unless they name a port of their own. */
    private static NetSettings listening(NetSettings settings) {
        var own = settings.peers().get(settings.nodeId());
        return own != null && settings.listen().port() == 0 ? settings.listeningAt(own.toString()) : settings;
    }

    /**
     * Starts a replica on a host whose nodes all run in this JVM, for example in an integration test.
     *
     * @param id one of the host's {@linkplain LocalHost#nodeIds ids}
     * @throws IllegalStateException if that node is already running, or the machine or its log cannot be opened
     */
    public static <C, R, S extends Machine<C, R>> Replica<C, R, S> start(
            LocalHost host, String id, ReplicaSpec<C, R, S> spec) {
        var startup = new Startup<>(spec);
        host.start(id, ReplicaProtocol.class, startup);
        return of(id, RunningNode.of(host, id), startup.service());
    }

    /**
     * Makes this node run the {@linkplain #createGroup created} groups of a kind of which it is a member, now and in the
     * future. Call this at every node, after each start. The groups start when the node has reached a majority of the cluster.
     *
     * @param kind 1 to 64 ASCII letters, digits, {@code _} and {@code -}
     * @throws IllegalArgumentException if the kind is malformed or already hosted, or the machine cannot be stored
     * @throws IllegalStateException if the node has stopped
     * @since 0.4.0
     */
    public <D, Q, T extends Machine<D, Q>> void hostGroups(String kind, ReplicaSpec<D, Q, T> spec) {
        host(kind, spec, (name, started) -> {});
    }

    /**
     * Hosts a kind like {@link #hostGroups(String, ReplicaSpec)}, for a program that reads the machines or has tasks for their leaders.
     *
     * @param onStart receives the name and the replica of each group that starts at this node, on a thread where it may block. The
     *     replica {@linkplain #ended ends} when the group is dropped. Closing it stops the group at this node until the next start.
     * @since 0.4.0
     */
    public <D, Q, T extends Machine<D, Q>> void hostGroups(
            String kind, ReplicaSpec<D, Q, T> spec, BiConsumer<String, Replica<D, Q, T>> onStart) {
        host(kind, spec, (name, started) -> {
            var replica = replicaOf(started);
            ElasticPool.CALLBACKS.execute(() -> onStart.accept(name, replica));
        });
    }

    private <D, Q, T extends Machine<D, Q>> void host(
            String kind, ReplicaSpec<D, Q, T> spec, BiConsumer<String, ReplicaService<D, Q, T>> onStart) {
        var unused = startOnNode("the groups of the kind \"" + kind + "\"", () -> {
            service.hostGroups(kind, spec, onStart);
            return kind;
        });
    }

    /**
     * Creates a further group in the cluster, with a machine, a log and a leader of its own. Call this at any one node. The
     * cluster remembers the group until it is {@linkplain #dropGroup dropped}, and never founds it again, even if all its logs are lost.
     *
     * <p>The call can safely be repeated. The future fails with {@link RaftProblem#GROUP_EXISTS} if the name belongs to another kind,
     * and with {@link RaftProblem#GROUP_BEING_DELETED} if a node has yet to delete an earlier group of this name.
     *
     * @param name 1 to 64 ASCII letters, digits, {@code _} and {@code -}, other than {@code raft}
     * @param kind a kind that this node and the founders {@linkplain #hostGroups(String, ReplicaSpec) host}
     * @param founders the first members, which are by default all present voters of the main group
     * @return a future that succeeds when the group has been founded. Its value is true for at most one call, and false if the group was found to exist.
     * @since 0.4.0
     */
    public CompletableFuture<Boolean> createGroup(String name, String kind, String... founders) {
        var copy = founders.clone();
        return bridge.call(() -> service.createGroup(name, kind, copy));
    }

    /**
     * Deletes a further group with all its data, at every member of the main group. A node that is down does so when it
     * returns. A program that still {@linkplain #addGroup(String, ReplicaSpec) adds} the name afterwards creates a new, empty group.
     *
     * @return a future of whether the group was found, which succeeds when the nodes that are alive have deleted it
     * @since 0.4.0
     */
    public CompletableFuture<Boolean> dropGroup(String name) {
        return bridge.call(() -> service.dropGroup(name));
    }

    /**
     * Returns a future of the names of the cluster's further groups, in ascending order.
     *
     * @since 0.4.0
     */
    public CompletableFuture<List<String>> groups() {
        return bridge.call(service::groups);
    }

    /**
     * Starts a further group in this replica's node, with a machine, a log and a leader of its own. The groups of a node
     * share its port, its connections and its syncs, so it can have a thousand. Commands of different groups are not
     * ordered relative to each other.
     *
     * <p>Add the group at each of its members, and again after every start; a {@linkplain #createGroup created} group needs
     * neither. A group that the cluster does not know yet is founded by the present voters of the main group, of which a
     * majority must be running. Closing the result stops only that group at this node, and keeps its files.
     * Closing the node's first replica stops all its groups.
     *
     * <p>A node that has entered the cluster on an empty folder may have lost the group's log. It helps to found the group
     * only after all founders and all members of the main group have reported that they have no log of it.
     *
     * @param name 1 to 64 ASCII letters, digits, {@code _} and {@code -}, other than {@code raft}
     * @return the replica of that group. Other programs reach it with {@link Cluster#withGroup}.
     * @throws IllegalArgumentException if the name is malformed or in use, or the machine cannot be stored
     * @throws IllegalStateException if the machine or its log cannot be opened, or the node has stopped
     * @since 0.3.0
     */
    public <D, Q, T extends Machine<D, Q>> Replica<D, Q, T> addGroup(String name, ReplicaSpec<D, Q, T> spec) {
        return addGroup(name, spec, Optional.empty());
    }

    /**
     * Starts a further group like {@link #addGroup(String, ReplicaSpec)}, which only the given nodes found. Any other
     * node waits to be {@linkplain #addMember added}.
     *
     * @param founders the ids of nodes, which must be the same at each of them
     * @since 0.3.0
     */
    public <D, Q, T extends Machine<D, Q>> Replica<D, Q, T> addGroup(
            String name, ReplicaSpec<D, Q, T> spec, List<String> founders) {
        return addGroup(name, spec, Optional.of(List.copyOf(founders)));
    }

    private <D, Q, T extends Machine<D, Q>> Replica<D, Q, T> addGroup(
            String name, ReplicaSpec<D, Q, T> spec, Optional<List<String>> founders) {
        return startOnNode("the group \"" + name + "\"", () -> replicaOf(service.addGroup(name, spec, founders)));
    }

    /** Returns the handle of a further group that has just been added. It runs on the node's thread. */
    private <D, Q, T extends Machine<D, Q>> Replica<D, Q, T> replicaOf(ReplicaService<D, Q, T> added) {
        var part = node.part(() -> service.host().stop(added.member()));
        service.host().ended(added.member()).whenDone(stopped -> part.ended().complete(null));
        return of(nodeId, part, added);
    }

    private <T> T startOnNode(String what, Supplier<T> start) {
        try {
            // Without a timeout, because a machine may take long to open, and would then run without a handle.
            return bridge.call(() -> Promise.of(new Outcome.Ok<>(start.get()))).join();
        } catch (CompletionException e) {
            var cause = Objects.requireNonNullElse(e.getCause(), e);
            throw cause instanceof IllegalArgumentException
                    ? new IllegalArgumentException(cause.getMessage(), cause)
                    : new IllegalStateException(what + " cannot start: " + cause.getMessage(), cause);
        }
    }

    /**
     * Returns a future of the names of the further groups that have a log at this node, running or not.
     *
     * @since 0.3.0
     */
    public CompletableFuture<List<String>> storedGroups() {
        return inspect(service.host()::storedGroups);
    }

    /**
     * Deletes the log and the machine's folder of a further group at this node, where its replica must have been closed.
     * The cluster forgets a group that was {@linkplain #addGroup(String, ReplicaSpec) added} when a majority of its voters has
     * done so; {@link #dropGroup} deletes any group everywhere. Unless the future succeeds, call this again.
     *
     * @return a future of whether this node had a log of that group
     * @since 0.3.0
     */
    public CompletableFuture<Boolean> deleteGroup(String name) {
        return bridge.call(() -> service.host().delete(name));
    }

    /**
     * Reads this replica's machine, once it includes every command that was acknowledged before this call. Nothing is
     * written to the log. If no leader confirms the read within 30 seconds, the future fails with an {@link RpcError}.
     *
     * @param reader runs while no command is applied, on the same threads as {@link Machine#apply}. It must not change
     *     the machine or wait for this replica, and must copy any mutable part that it returns. Whatever it throws
     *     fails the future.
     */
    public <T extends @Nullable Object> CompletableFuture<T> read(Function<? super S, ? extends T> reader) {
        return this.<T>readIndexed(reader).thenApply(Indexed::value);
    }

    /**
     * Reads the machine like {@link #read}, and also returns the index from which a watch can keep the result current.
     *
     * @since 0.3.0
     */
    public <T extends @Nullable Object> CompletableFuture<Indexed<T>> readIndexed(
            Function<? super S, ? extends T> reader) {
        return bridge.call(() -> this.<T>readInTime(reader), ClientCore.DEFAULT_TIMEOUT)
                .thenApply(Attempt::get);
    }

    /** Ends a read at its deadline, which a single attempt may outlast. */
    private <T extends @Nullable Object> Promise<Attempt<Indexed<T>>> readInTime(
            Function<? super S, ? extends T> reader) {
        var timeout = ClientCore.DEFAULT_TIMEOUT;
        return this.<T>readUntil(service.node().nowNanos() + timeout.toNanos(), reader)
                .withTimeout(service.node(), timeout)
                .then(outcome -> outcome instanceof Outcome.Unknown
                        ? Promises.unavailable(
                                whyNotRead().prefixed("the machine was not read within " + timeout + ": "))
                        : Promise.of(outcome));
    }

    private Problem whyNotRead() {
        return readiness().obstacles().stream()
                .findFirst()
                .orElseGet(() ->
                        RaftProblem.GROUP_BUSY.problem("it is still busy with earlier calls, or with this reader"));
    }

    private <T extends @Nullable Object> Promise<Attempt<Indexed<T>>> readUntil(
            long deadlineNanos, Function<? super S, ? extends T> reader) {
        var result = new Promise<Attempt<Indexed<T>>>();
        service.member().<T>read(reader).whenDone(outcome -> {
            if (outcome instanceof Outcome.Failed
                    && service.node().nowNanos() - deadlineNanos < 0
                    && !bridge.isEnded()) {
                service.node()
                        .timers()
                        .after(
                                READ_RETRY_DELAY,
                                () -> this.<T>readUntil(deadlineNanos, reader).whenDone(result::complete));
            } else {
                result.complete(outcome);
            }
        });
        return result;
    }

    /**
     * Runs a task whenever this replica becomes the leader, and returns immediately. The task starts when the replica
     * has applied all commands of earlier leaders, and their tasks have returned or passed their {@linkplain Lead deadline}.
     * It runs on a thread of its own, which is interrupted when the replica is deposed, misses its own deadline, or
     * stops. It does not start again before it has returned.
     *
     * @throws IllegalStateException if the replica has been closed or has stopped
     */
    public void whileLeading(Lead.Task task) {
        var thread = new LeaderThread(nodeId, task, bridge::execute, service::whyNotLeading);
        synchronized (tasks) {
            if (isClosing) {
                throw new IllegalStateException(nodeId + " has stopped, and will not lead again");
            }
            tasks.add(thread);
            thread.start();
        }
        bridge.execute(() -> service.member().lease().add(thread));
    }

    /** Returns a future of the id of the leader, as far as this replica knows. */
    public CompletableFuture<Optional<String>> leader() {
        return inspect(service::leader);
    }

    /**
     * Returns a future of the conditions at this replica that need an operator's attention, such as a damaged file or
     * a member whose state differs. Each element says what is wrong and what to do.
     */
    public CompletableFuture<List<String>> problems() {
        return findings().thenApply(found -> found.stream().map(Problem::text).toList());
    }

    /**
     * Returns whether this replica can serve its group, which needs a leader, and its {@link #findings} of up to a second ago.
     *
     * @since 0.5.0
     */
    @Override
    public Readiness readiness() {
        var end = node.ended();
        return end.isDone()
                ? new Readiness(
                        List.of(end.handle((done, failure) -> stopped(failure)).join()), List.of())
                : service.member().readiness();
    }

    private Problem stopped(@Nullable Throwable failure) {
        return RaftProblem.GROUP_STOPPED.problem(
                nodeId + " has stopped" + (failure == null ? "" : ": " + failure.getMessage()));
    }

    /**
     * Returns the {@link #problems} with their codes, which are those of {@link RaftProblem} and {@link NodeProblem}.
     *
     * @since 0.4.0
     */
    public CompletableFuture<List<Problem>> findings() {
        return Fallbacks.orElse(inspect(service::findings), service.member()::findingsIfBlocked);
    }

    /**
     * Removes a problem with results from this replica's {@link #findings}, where it otherwise stays even after a restart. It
     * returns if it occurs again. At the node's first replica, this covers all groups of the node. To reach all members, use
     * {@link dev.gyre.admin.AdminClient#acknowledge}.
     *
     * @return a future of whether this replica had the problem, which succeeds when the acknowledgement is durable
     * @since 0.5.0
     */
    public CompletableFuture<Boolean> acknowledge(RaftProblem code) {
        return bridge.call(() -> service.member().admin().acknowledge(code));
    }

    /** Returns a future of the members that this replica {@linkplain RaftService#liveMembers believes to be alive}. */
    public CompletableFuture<SortedSet<String>> liveMembers() {
        return inspect(() -> service.raft().liveMembers());
    }

    private <T> CompletableFuture<T> inspect(Supplier<T> value) {
        return bridge.call(() -> Promise.of(new Outcome.Ok<>(value.get())), ClientCore.DEFAULT_TIMEOUT);
    }

    /**
     * Adds a node that was started with {@code --cluster-state existing} as a voter of this group. Any member accepts the
     * request. To add it to all groups, use {@link #addNode}.
     *
     * @param address the {@code host:port} at which the node listens
     * @return a future that succeeds when the node has caught up and the change is committed
     */
    public CompletableFuture<Void> addMember(String id, String address) {
        return administer(new Admin.AddMember(id, Optional.of(address)));
    }

    /**
     * Removes a member, which need not be running. The future succeeds when the change is committed. The node's first replica
     * removes it from all groups, and last from the main group. A further group gets another node in its place, if there is one
     * that runs the group. After an unknown outcome, call this again.
     */
    public CompletableFuture<Void> removeMember(String id) {
        return bridge.call(() -> service.member().admin().removeMember(id)).thenRun(() -> {});
    }

    /**
     * Adds a node like {@link #addMember} to the main group, and then to the jobs and groups that have all other nodes or are
     * short of voters. After an unknown outcome, call this again, at any member.
     *
     * @since 0.5.0
     */
    public CompletableFuture<Void> addNode(String id, String address) {
        return changeNode(NodeChange.adding(id, Optional.of(address)));
    }

    /**
     * Puts a node that was started with {@code --cluster-state existing} in the place of another, which need not be running, in
     * all groups. After an unknown outcome, call this again, at any member.
     *
     * @throws IllegalArgumentException if the two ids are equal
     * @since 0.5.0
     */
    public CompletableFuture<Void> replaceNode(String oldId, String newId, String address) {
        return changeNode(NodeChange.replacing(oldId, newId, Optional.of(address)));
    }

    private CompletableFuture<Void> changeNode(NodeChange change) {
        return bridge.call(() -> service.host().nodeChanges().change(change)).thenRun(() -> {});
    }

    private CompletableFuture<Void> administer(Admin request) {
        return bridge.call(() -> service.member().admin().serveOrFail(request)).thenRun(() -> {});
    }

    /**
     * Makes this replica hand over its leadership, and keeps it from leading until {@link #undrain} or a restart; see
     * {@link RaftService#drain}. This concerns all groups of the node. The future succeeds when it no longer leads.
     */
    public CompletableFuture<Void> drain() {
        return bridge.call(() -> service.raft().drain()).thenRun(() -> {});
    }

    /** Lets this replica lead again after {@link #drain}. */
    public void undrain() {
        bridge.execute(() -> service.raft().undrain());
    }

    /**
     * Returns the node on which this replica runs, for its addresses, its connections and its metrics.
     *
     * @throws IllegalStateException if the replica runs on a {@link LocalHost}
     */
    public NetNode<ReplicaProtocol, Runnable> netNode() {
        return node.net().orElseThrow(() -> new IllegalStateException(nodeId + " runs on a LocalHost"));
    }

    /**
     * Returns a future that completes when the replica has stopped and closed its machine: normally after
     * {@link #close}, and exceptionally, with the cause, if it has failed. A replica cannot be restarted; start a new one.
     */
    @Override
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    private List<LeaderThread> stopTasks(String reason) {
        synchronized (tasks) {
            isClosing = true;
            tasks.forEach(task -> task.stop(reason));
            return List.copyOf(tasks);
        }
    }

    /**
     * Shuts the replica down like {@link #close}, but waits for at most {@code timeout}. The shutdown then continues, and is forced when
     * the node's own {@linkplain NetSettings#stopTimeout() stop timeout} has passed.
     *
     * @since 0.5.0
     */
    @Override
    public boolean stop(Duration timeout) {
        var closed = CompletableFuture.runAsync(this::close, ElasticPool.CALLBACKS);
        try {
            closed.thenCompose(done -> ended).get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            log.warn(
                    "{} has not stopped gracefully within {}",
                    nodeId,
                    timeout,
                    e.getCause() == null ? null : FailureText.forLog(e.getCause()));
            return false;
        }
    }

    /**
     * Shuts the replica down gracefully, and waits for that. It first interrupts the leader's tasks and waits up to five
     * seconds for each, then hands over its leadership, and finally takes a snapshot, or commits and closes a {@link DiskMachine}. Calling
     * this again has no effect.
     */
    @Override
    public void close() {
        try {
            for (var task : stopTasks("the replica is being closed")) {
                if (!task.awaitEnd(TASK_TIMEOUT)) {
                    log.warn("{}: a leader's task has ignored its interrupt for {}", nodeId, TASK_TIMEOUT);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // A task that closes its own replica has just been interrupted, which would cut the shutdown short.
        boolean isInterrupted = Thread.interrupted();
        super.close();
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
