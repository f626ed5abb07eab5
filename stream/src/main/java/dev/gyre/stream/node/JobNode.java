package dev.gyre.stream.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Farewell;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.Timer;
import dev.gyre.core.health.Health;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftGroups;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.stream.autoscale.AutoscalerSettings;
import dev.gyre.stream.checkpoint.Outcomes;
import dev.gyre.stream.checkpoint.PartChecks;
import dev.gyre.stream.checkpoint.SnapshotParts;
import dev.gyre.stream.checkpoint.SnapshotRouter;
import dev.gyre.stream.control.Announcement;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlEntry;
import dev.gyre.stream.control.ControlInput;
import dev.gyre.stream.control.ControlInput.ProposalOutcome;
import dev.gyre.stream.control.ControlOutput;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Coordinator;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.Observation;
import dev.gyre.stream.control.Report;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.control.Savepoint;
import dev.gyre.stream.control.Solicitation;
import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.graph.KeyOrder;
import dev.gyre.stream.graph.Lookups;
import dev.gyre.stream.lookup.StateQueries;
import dev.gyre.stream.metrics.JobMetrics;
import dev.gyre.stream.snapshot.SnapshotStores;
import dev.gyre.stream.transport.FrameTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The service that runs one node of a job. Each node is a member of the job's Raft group and may host a worker.
 *
 * <p>The Raft log is the job's control plane. Every node applies its entries to a {@link ControlState}, which yields
 * the same decisions in the same order everywhere: start a generation, begin or commit a snapshot, rescale. The
 * {@link WorkerSupervisor} carries them out on the local worker, and sends the worker's reports to the leader. There
 * the {@link Coordinator} turns reports, client requests and timeouts into new proposals.
 *
 * <p>Records never pass through the log. Workers exchange them directly, through a {@link FrameTransport}.
 *
 * <p>All methods must be called on the node's thread.
 */
public final class JobNode implements Service<JobMessage, JobNode.Signal> {
    private static final Logger log = LoggerFactory.getLogger(JobNode.class);

    /** The time between two attempts to pass on the leadership, during each of which the job decides nothing. */
    private static final Duration HAND_OVER_PAUSE = Duration.ofSeconds(5);

    /** The number of ticks per heartbeat timeout. */
    private static final int TICKS_PER_TIMEOUT = 16;

    /** The name of the Raft group of a node's only job. */
    public static final String GROUP = "job";

    private final NodeContext<JobMessage, Signal> node;
    private final JobSettings settings;
    private final RaftService<ControlEntry> raft;
    private final ControlState state;
    private final Coordinator coordinator;
    private final SnapshotRouter stores;
    private final SnapshotParts parts;
    private final PartChecks partChecks;
    private final WorkerSupervisor supervisor;
    private final StartupMembership startupMembership;
    private final RequestTracker requests;
    private final SavepointWriter savepoints;
    private final StateQueries queries;
    private final JobLog jobLog;
    private final InitialSavepoint initialSavepoint;
    private final JobMonitor monitor;
    private final MetricsGraph graph;
    private Optional<AutoscaleDriver> autoscaler = Optional.empty();
    private final LeaderWatch leaderWatch;
    private final Drains drains;
    private final NodeHealth health;
    private final SnapshotWatch snapshotWatch;
    private final StopWaiters stopWaiters;
    private Optional<String> leader = Optional.empty();
    private long handOverAtNanos;
    private boolean isReadPending;
    private boolean isRefused;
    private boolean isRetryScheduled;
    private long coordinatorDeadlineNanos = Long.MAX_VALUE;
    private @Nullable Timer coordinatorTimer;

    /** The timers and local events of a {@link JobNode}. */
    public sealed interface Signal {
        /** The worker is due for a step. */
        record Turn() implements Signal {}

        /** The periodic tick that drives heartbeats and timeouts. */
        record Tick() implements Signal {}

        /** A deadline of the coordinator has been reached. */
        record Due() implements Signal {}

        /** A deadline of the frame transport has been reached. */
        record Carry() implements Signal {}

        /** The local coordinator asks the local worker to repeat its reports. */
        record Repeat() implements Signal {}

        /** Pending client requests are due for a retry. */
        record Pursue() implements Signal {}

        /** An event of the job's Raft group. */
        record Decided(RaftEvent<ControlEntry> event) implements Signal {}
    }

    /** Creates the service for a node that has no other Raft groups. */
    public JobNode(NodeContext<JobMessage, Signal> node, JobSettings settings) {
        this(node, settings, RaftGroups.embed(node));
    }

    /**
     * Creates the service.
     *
     * @param groups the node's Raft groups, to which the job's group is added
     */
    public JobNode(NodeContext<JobMessage, Signal> node, JobSettings settings, RaftGroups<?> groups) {
        this(node, settings, groups, GROUP, JobFlags.NONE);
    }

    /**
     * Creates the service.
     *
     * @param groups the node's Raft groups, to which the job's group is added
     * @param group the name of that group
     */
    public JobNode(
            NodeContext<JobMessage, Signal> node,
            JobSettings settings,
            RaftGroups<?> groups,
            String group,
            JobFlags flags) {
        this.node = node;
        this.settings = settings;
        node.requireRoles(JobRouter::roleOf);
        this.state = new ControlState(settings.plan().groups());
        this.requests = new RequestTracker(state, this::forward);
        this.startupMembership = new StartupMembership(node, settings);
        this.coordinator = new Coordinator(state, settings.control(), startupMembership.together());
        coordinator.nameCluster(node.random().nextLong());
        if (KeyOrder.isKeptIn(settings.plan()) || Lookups.areIn(settings.plan())) {
            coordinator.repeatFinalSnapshot();
        }
        this.jobLog = new JobLog(log, node.nodeId(), this::nodes, state, settings.startsTogether());
        this.initialSavepoint = new InitialSavepoint(node.nodeId(), state);
        var defaults = RaftSettings.defaults();
        var members = flags.initialMembers(node.nodeId(), node.nodeIds(), settings.controllers());
        var options = RaftOptions.of(EntryCodec.json(ControlEntry.class))
                .named(group)
                .members(members)
                .settings(new RaftSettings(
                        settings.timing(), defaults.limits(), defaults.compaction(), defaults.leaseDrift()));
        var withStorage = settings.isDurable() ? options : options.inMemory();
        // Nodes that share a process never lose their disks separately, so they need no admission of empty disks.
        this.raft = groups.in(node)
                .add(settings.startsTogether() ? withStorage : withStorage.admitting(), Signal.Decided::new);
        var numbered = new NodesView<>(node, this::nodes);
        var home = new SnapshotStores.Home(numbered, groups, members, settings.timing(), settings.isDurable());
        this.stores = new SnapshotRouter(
                settings.stores(),
                home,
                settings.plan(),
                state,
                () -> coordinate(new ControlInput.Tick()),
                settings.watcher()::failed);
        coordinator.passThrough(stores.gate());
        this.handOverAtNanos = node.nowNanos();
        this.parts = new SnapshotParts(stores, this::workerId);
        this.partChecks = new PartChecks(parts, stores::isInBucket, node::nowNanos);
        this.savepoints = new SavepointWriter(numbered, state, stores, settings.startsTogether(), this::ask);
        this.queries = new StateQueries(
                settings.plan(), settings.types(), this::latestSnapshot, node::background, node.memoryBytes());
        this.monitor = new JobMonitor(numbered, settings, state, this::workerId, this::isLeader);
        this.graph = new MetricsGraph(settings.plan());
        this.supervisor = new WorkerSupervisor(
                numbered,
                settings,
                flags.version(),
                parts,
                stores::tryLocation,
                state,
                monitor.worker(),
                this::sendReport,
                observation -> sendObservation(workerId(), observation),
                this::sendAnnouncement,
                delay -> node.timers().after(delay, new Signal.Turn()),
                () -> node.timers().after(Duration.ZERO, new Signal.Carry()));
        node.timers().every(settings.control().heartbeatTimeout().dividedBy(TICKS_PER_TIMEOUT), new Signal.Tick());
        this.leaderWatch = new LeaderWatch(
                node::nowNanos, settings.timing(), settings.control().heartbeatTimeout());
        this.drains = new Drains(state, this::sendObservation);
        this.snapshotWatch = new SnapshotWatch(
                settings.plan().manifest().job(),
                state,
                settings.control(),
                Health.of(node).addGroup(group + "/snapshots"),
                stores::pollWriting,
                monitor.worker()::progressTowards,
                observation -> sendObservation(workerId(), observation));
        this.health = new NodeHealth(node, group, state, supervisor, leaderWatch);
        this.stopWaiters = new StopWaiters(
                () -> hasQuorum() && (state.phase() == JobPhase.SUSPENDED || state.phase() == JobPhase.COMPLETE));
        if (!settings.startsTogether()) {
            health.update();
            groups.beforeShutdown(new DrainTask(flags.drainTimeout()));
        }
    }

    /** The drain of a node that shuts down gracefully. */
    private final class DrainTask implements Farewell {
        private final Duration timeout;

        DrainTask(Duration timeout) {
            this.timeout = timeout;
        }

        @Override
        public Promise<?> begin(boolean isReceiving) {
            var drained = drain();
            if (!isReceiving) {
                return Promise.of(new Outcome.Ok<>(false)); // the leader has been asked, but its decision cannot arrive
            }
            return drained;
        }

        @Override
        public Duration farewellTimeout() {
            return timeout;
        }
    }

    /**
     * Moves this node's work to other nodes, and takes no more until it restarts.
     *
     * @return a promise of true when the job no longer needs this node's worker, or of false if there is no quorum
     */
    public Promise<Boolean> drain() {
        supervisor.leave();
        watchLeader();
        health.update();
        return supervisor.isRegistered() ? drains.drain(workerId()) : Promise.of(new Outcome.Ok<>(true));
    }

    /** Moves the work of a node that is about to be removed, if it has any. The promise is that of {@link #drain()}. */
    Promise<Boolean> relieve(String other) {
        int worker = state.nodes().indexOf(other);
        return state.takesPart(worker) ? drains.drain(worker) : Promise.of(new Outcome.Ok<>(true));
    }

    /** Returns the nodes in the order of their worker numbers, which a cluster keeps in its log. */
    private List<String> nodes() {
        return settings.startsTogether() ? node.nodeIds() : state.nodes();
    }

    /** Returns the number of this node's worker, or -1 until the log has given it one. */
    private int workerId() {
        return nodes().indexOf(node.nodeId());
    }

    String nameOf(int worker) {
        return jobLog.name(worker);
    }

    ControlState state() {
        return state;
    }

    /** Returns whether this node has caught up with a leader, and has not lost touch with the majority since. */
    boolean hasQuorum() {
        return settings.startsTogether() || health.isolation().isEmpty();
    }

    @Override
    public void step(Event<JobMessage, Signal> event, Network<JobMessage> network) {
        switch (event) {
            case Event.Received(var message) -> receive(message);
            case Event.Signal(Signal.Turn()) -> supervisor.stepWorker();
            case Event.Signal(Signal.Carry()) -> supervisor.transport().tick();
            case Event.Signal(Signal.Repeat()) -> supervisor.repeat();
            case Event.Signal(Signal.Tick()) -> {
                watchLeader();
                beginWhenCaughtUp();
                reconcileMembers();
                supervisor.tick();
                monitor.tick();
                snapshotWatch.tick(node.nowNanos());
                autoscaler.ifPresent(driver -> driver.tick(isLeader() && supervisor.hasBegun()));
                savepoints.renewLease();
                if (supervisor.hasBegun()) {
                    parts.tick(state, node.nowNanos());
                }
                stopWaiters.update(node.nowNanos());
                if (!settings.startsTogether()) {
                    drains.repeat(leaderWatch.hasQuorum());
                    handOverIfOutdated();
                    health.update();
                }
                coordinate(new ControlInput.Tick());
            }
            case Event.Signal(Signal.Due()) -> coordinate(new ControlInput.Tick());
            case Event.Signal(Signal.Pursue()) -> {
                isRetryScheduled = false;
                retryRequests();
            }
            case Event.Signal(Signal.Decided(var decided)) -> handleRaftEvent(decided);
            case Event.EndOfInput() -> supervisor.close();
        }
    }

    private void receive(Message<JobMessage> message) {
        switch (message.payload()) {
            case JobMessage.Framed(var from, var frame) ->
                supervisor.transport().receiveFrame(message.src(), from, frame);
            case JobMessage.Linked(var link) -> {
                coordinator.sawTraffic(nodes().indexOf(message.src()), node.nowNanos());
                supervisor.transport().receiveLinkMessage(message.src(), link);
            }
            case JobMessage.Reported(var worker, var report, var sources) -> {
                if (isMember(message.src())) {
                    sources.ifPresent(own -> monitor.receiveFromWorker(worker, own));
                    reported(worker, report);
                }
            }
            case JobMessage.Observed(var worker, var observation) -> {
                if (isMember(message.src())) {
                    carryOut(coordinator.observe(worker, observation, node.nowNanos()));
                }
            }
            case JobMessage.Announced(var worker, var announcement) -> {
                if (isMember(message.src())) {
                    carryOut(coordinator.announce(worker, announcement, node.nowNanos()));
                }
            }
            case JobMessage.Solicited(var solicitation, var notice, var sources) -> {
                coordinator.showNotice(notice);
                monitor.receiveFromLeader(sources);
                supervisor.repeat();
            }
            case JobMessage.Asked(var request) -> ask(request, message);
            case JobMessage.JobSavepoint(var folder) ->
                savepoints
                        .write(folder)
                        .whenDone(answer -> node.network().reply(message, new JobMessage.Answered(answer.orThrow())));
            case JobMessage.JobSnapshotInUse(long snapshot) ->
                coordinator.keep(snapshot, node.nowNanos() + SavepointWriter.LEASE.toNanos());
            case JobMessage.ForJob envelope -> throw envelope.undeliverable();
            case JobMessage.Answered answered ->
                throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, and cannot be sent as a request");
            case JobMessage.Woken() -> {
                settings.onWoken().run();
                wake();
            }
        }
    }

    /**
     * Makes the job start from {@code savepoint}, if present, unless it has run before. Call this right after
     * construction.
     */
    public JobNode startingFrom(Optional<Savepoint> savepoint) {
        savepoint.ifPresent(coordinator::startFrom);
        savepoint.ifPresent(initialSavepoint::named);
        return this;
    }

    /**
     * Declares, if {@code why} is present, that the savepoint which the program names cannot be read. A job that has run
     * before does not need it. Any other does not start. Call this right after construction.
     */
    public JobNode withoutSavepoint(Optional<String> why) {
        why.ifPresent(reason -> {
            coordinator.lackSavepoint();
            initialSavepoint.missing(reason);
        });
        return this;
    }

    /** Makes the job scale itself, if {@code policy} is present. Call this right after construction. */
    public JobNode autoscaled(Optional<AutoscalerSettings> policy) {
        autoscaler = policy.map(present -> new AutoscaleDriver(node, present, state, monitor, this::ask));
        return this;
    }

    /** Schedules a step of the worker, because a source has more records or a sink has room again. */
    public void wake() {
        supervisor.scheduleStep();
    }

    /**
     * Submits a client's request. This is the one implementation of all job requests, however they reach the node. A
     * status request is answered from local state; any other is forwarded to the leader.
     *
     * @return the answer; a failed outcome if the request was certainly not started, and an unknown one if there is no
     *     answer within a minute
     */
    public Promise<Answer> ask(Request request) {
        if (request instanceof Request.Status) {
            return Promise.of(new Outcome.Ok<>(standing(request.id())));
        }
        var promise = requests.add(request, node.nowNanos());
        retryRequests();
        return promise;
    }

    /** Returns the reader of the job's committed state. */
    public StateQueries queries() {
        return queries;
    }

    /** Returns the snapshot from which the job would recover, after a linearizable read of the log. */
    private Promise<Optional<StateQueries.Snapshot>> latestSnapshot() {
        return raft.read()
                .map(index -> state.lastCommitted()
                        .or(() -> state.savepoint().map(Savepoint::snapshot))
                        .map(last -> new StateQueries.Snapshot(last, parts.storeToRestoreFrom(state, node))));
    }

    /** Returns the status in the form that the coordinator has, with this node's notices. */
    Answer.Standing standing(String request) {
        watchLeader();
        var isolation = health.isolation().filter(notice -> !settings.startsTogether());
        if (isolation.isPresent()) {
            return isolatedStatus(request, isolation.get());
        }

        var output = coordinator.step(new ControlInput.Requested(new Request.Status(request)), node.nowNanos());
        carryOut(output);
        return output.answers().stream()
                .filter(answer ->
                        answer instanceof Answer.Standing && answer.request().equals(request))
                .map(answer -> ((Answer.Standing) answer).with(notices()))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the status of a node without a leader. A state that is still being replayed may be arbitrarily old. */
    private Answer.Standing isolatedStatus(String id, String notice) {
        var none = List.<Integer>of();
        if (!supervisor.hasBegun()) {
            return new Answer.Standing(
                    id, JobPhase.STARTING, 0, 0, none, none, Optional.empty(), Optional.empty(), List.of(notice));
        }
        var reachable = raft.liveMembers();
        return new Answer.Standing(
                id,
                state.phase() == JobPhase.RUNNING ? JobPhase.STARTING : state.phase(),
                state.generation(),
                state.version(),
                state.workers(),
                state.alive().stream()
                        .filter(worker -> reachable.contains(nameOf(worker)))
                        .toList(),
                Optional.empty(),
                state.lastCommitted().map(CommittedSnapshot::snapshot),
                Stream.concat(Stream.of(notice), health.problems().stream()).toList());
    }

    private List<String> notices() {
        var notices = new ArrayList<>(jobLog.exclusions());
        notices.addAll(health.problems());
        health.shortage().ifPresent(notices::add);
        initialSavepoint.notice().ifPresent(notices::add);
        stores.notice().ifPresent(notices::add);
        // A host that keeps no health does not have it among its problems.
        snapshotWatch.notice().filter(overdue -> !notices.contains(overdue)).ifPresent(notices::add);
        notices.addAll(supervisor.notices());
        notices.addAll(monitor.notices());
        return notices;
    }

    /** Returns the status of each source over all workers. A node that is cut off knows only its own worker. */
    public List<SourceStatus> sources() {
        return monitor.sources().sources();
    }

    /** Returns the metrics over all workers. A node that is cut off knows only its own worker. */
    public JobMetrics metrics() {
        return monitor.metrics();
    }

    /** Returns the metrics if all nodes are in this process. Any thread may call this. */
    Optional<JobMetrics> sharedMetrics() {
        return monitor.sharedMetrics();
    }

    Diagnosis diagnosis() {
        return monitor.diagnosis();
    }

    boolean isSnapshotOverdue() {
        return snapshotWatch.notice().isPresent();
    }

    /** Returns a promise of whether the job has stopped, which completes when it has or after a few seconds. */
    Promise<Boolean> awaitStop() {
        return stopWaiters.add(node.nowNanos());
    }

    SavepointWriter savepoints() {
        return savepoints;
    }

    /** Returns the numbers of the workers at some nodes, or an error if one of them is unknown. */
    Outcome<List<Integer>> numbersOf(List<String> names) {
        var known = nodes();
        for (var name : names) {
            if (!known.contains(name)) {
                return new Outcome.Failed<>(new RpcError(
                        hasQuorum() ? ErrorCode.NODE_NOT_FOUND : ErrorCode.TEMPORARILY_UNAVAILABLE,
                        name + " is not a node of this job as " + node.nodeId() + " knows it: "
                                + (settings.startsTogether() ? "" : "add it with add_node, or ") + "specify some of "
                                + known));
            }
        }
        return new Outcome.Ok<>(names.stream().map(known::indexOf).distinct().toList());
    }

    /** Returns the job's graph with {@code metrics} on it, as an SVG document. Any thread may call this. */
    String draw(JobMetrics metrics) {
        return graph.draw(metrics);
    }

    private void retryRequests() {
        requests.retry(leader, node.nowNanos());
        if (!requests.isEmpty() && !isRetryScheduled) {
            isRetryScheduled = true;
            node.timers().after(RequestTracker.RETRY_INTERVAL, new Signal.Pursue());
        }
    }

    private void forward(String leaderId, Request request) {
        if (leaderId.equals(node.nodeId())) {
            coordinate(new ControlInput.Requested(request));
        } else {
            node.network().send(leaderId, new JobMessage.Asked(request));
        }
    }

    /** Returns the leader of the job's Raft group, if this node knows one. */
    public Optional<String> leader() {
        return leader.filter(id -> settings.startsTogether() || id.equals(node.nodeId()) || leaderWatch.hasQuorum());
    }

    private void watchLeader() {
        if (!settings.startsTogether()
                && leader.isPresent()
                && (isLeader() || raft.liveMembers().contains(leader.get()))) {
            leaderWatch.heard();
        }
    }

    /**
     * Handles a request from the network. One that a peer has forwarded is not forwarded again and gets no reply,
     * because the peer reads its outcome from the log.
     */
    private void ask(Request request, Message<JobMessage> message) {
        if (node.nodeIds().contains(message.src()) || nodes().contains(message.src())) {
            coordinate(new ControlInput.Requested(request));
            return;
        }
        var network = node.network();
        Outcomes.reply(
                network, message, ask(request), answer -> network.reply(message, new JobMessage.Answered(answer)));
    }

    /**
     * Passes a report to the coordinator, after checking that any snapshot part that it names can be found from here.
     */
    private void reported(int worker, Report report) {
        partChecks.verify(worker, report, verified -> coordinate(new ControlInput.Reported(worker, verified)));
    }

    /** Sends a report to the leader. Without a leader it is dropped; the next leader solicits it again. */
    private void sendReport(Report report) {
        if (leader().isEmpty()) {
            return;
        }
        if (leader.get().equals(node.nodeId())) {
            reported(supervisor.id(), report);
        } else {
            var sources = report instanceof Report.Alive ? monitor.reportForLeader() : Optional.<MetricsReport>empty();
            node.network().send(leader.get(), new JobMessage.Reported(supervisor.id(), report, sources));
        }
    }

    /** Sends an observation about a worker to the leader, like a report. */
    private void sendObservation(int worker, Observation observation) {
        if (isLeader()) {
            carryOut(coordinator.observe(worker, observation, node.nowNanos()));
        } else {
            leader().ifPresent(id -> node.network().send(id, new JobMessage.Observed(worker, observation)));
        }
    }

    /** Sends an announcement to the leader, like a report. */
    private void sendAnnouncement(Announcement announcement) {
        if (isLeader()) {
            carryOut(coordinator.announce(workerId(), announcement, node.nowNanos()));
        } else {
            leader.ifPresent(id -> node.network().send(id, new JobMessage.Announced(workerId(), announcement)));
        }
    }

    private void handleRaftEvent(RaftEvent<ControlEntry> event) {
        switch (event) {
            case RaftEvent.Committed(var index, var term, var entry, var isOwnProposal) -> {
                var decisions = state.apply(entry);
                decisions.forEach(decision -> {
                    log.debug("{}: {} -> {}", node.nodeId(), entry, decision);
                    if (supervisor.hasBegun()) {
                        jobLog.decided(entry, decision);
                        monitor.decided(decision);
                    }
                    supervisor.apply(decision);
                    if (supervisor.hasBegun() && isLeader()) {
                        startupMembership.apply(decision);
                    }
                    stores.apply(decision, supervisor.hasBegun(), isLeader());
                    parts.apply(decision, state, supervisor.hasBegun());
                    settings.watcher().decided(term, decision);
                });
                settings.watcher().snapshotTrouble(state.snapshotNotice());
                coordinate(new ControlInput.StateChanged());
                if (isOwnProposal) {
                    coordinate(new ControlInput.ProposalEnded(ProposalOutcome.COMMITTED));
                }
                requests.completeAnswered();
                stopWaiters.update(node.nowNanos());
                drains.stateChanged();
                beginWhenCaughtUp();
            }
            case RaftEvent.ProposalFailed<ControlEntry> failed ->
                coordinate(new ControlInput.ProposalEnded(ProposalOutcome.FAILED));
            case RaftEvent.ProposalUnknown<ControlEntry> unknown ->
                coordinate(new ControlInput.ProposalEnded(ProposalOutcome.UNKNOWN));
            case RaftEvent.LeaderChanged(var role, var term, var newLeader) -> {
                leader = newLeader;
                watchLeader();
                shareMembers();
                coordinate(role == RoleName.LEADER ? new ControlInput.Leads() : new ControlInput.Follows());
                beginWhenCaughtUp();
                supervisor.repeat();
                retryRequests();
            }
            case RaftEvent.SnapshotRequested(var index) -> raft.snapshot(index, state.encode());
            case RaftEvent.RestoreSnapshot(var index, var term, var bytes) -> {
                state.restore(bytes);
                supervisor.controlStateRestored();
                drains.stateChanged();
                coordinate(new ControlInput.StateChanged());
            }
            case RaftEvent.MembershipChanged<ControlEntry> changed -> shareMembers();
        }
    }

    /**
     * Starts the worker's incarnation after a linearizable read, which ensures that all entries from before this node's
     * start have been applied. Decisions replayed until then are history, and must not be carried out.
     */
    private void beginWhenCaughtUp() {
        if (supervisor.hasBegun() || isRefused || isReadPending || leader.isEmpty() || workerId() < 0) {
            return;
        }
        isReadPending = true;
        raft.read().whenDone(outcome -> {
            isReadPending = false; // after a failure, the next tick retries
            if (outcome instanceof Outcome.Ok) {
                reconcileMembers();
                isRefused = !settings.watcher().mayBegin(state.lastCommitted(), state.savepoint());
                if (!isRefused) {
                    initialSavepoint.caughtUp();
                    stores.dissolveUnusedReplica();
                    supervisor.begin();
                }
            }
        });
    }

    private boolean isLeader() {
        return leader.equals(Optional.of(node.nodeId()));
    }

    /**
     * Returns whether a node is a member. A removed node receives no decisions, so its reports must not keep it alive.
     */
    private boolean isMember(String id) {
        return !raft.isRunning() || raft.status().core().membership().all().contains(id);
    }

    /** Passes the members of a cluster to the coordinator, which gives each a worker number. */
    private void shareMembers() {
        if (!settings.startsTogether() && raft.isRunning()) {
            coordinator.setNodes(
                    node.nodeIds(), raft.status().core().membership().all());
        }
    }

    /**
     * Passes the leadership to a node with the job's program, if this one has another and cannot update the job's bucket. Only
     * the nodes of a new program may have the credentials for its bucket.
     */
    private void handOverIfOutdated() {
        if (!isLeader()
                || stores.gate().notice().isEmpty()
                || state.hasCurrentProgram(workerId())
                || node.nowNanos() - handOverAtNanos < 0) {
            return;
        }
        handOverAtNanos = node.nowNanos() + HAND_OVER_PAUSE.toNanos();
        state.alive().stream()
                .filter(state::hasCurrentProgram)
                .map(this::nameOf)
                .filter(id -> raft.liveMembers().contains(id))
                .filter(raft.status().core().membership()::isVoter)
                .findFirst()
                .ifPresent(successor -> raft.transferLeadership(successor)
                        .whenDone(outcome -> log.info(
                                "{}: passing the leadership to {}, which runs the job's program: {}",
                                node.nodeId(),
                                successor,
                                outcome)));
    }

    private void reconcileMembers() {
        if (isLeader()) {
            startupMembership.reconcile(raft);
        }
    }

    private void coordinate(ControlInput input) {
        carryOut(coordinator.step(input, node.nowNanos()));
    }

    private void carryOut(ControlOutput output) {
        output.propose().ifPresent(raft::propose);
        if (output.read()) {
            raft.read()
                    .whenDone(outcome -> coordinate(
                            outcome instanceof Outcome.Ok
                                    ? new ControlInput.ReadDone()
                                    : new ControlInput.ReadFailed()));
        }
        output.solicit().ifPresent(this::solicit);
        output.notices().forEach(notice -> log.warn("{}: {}", node.nodeId(), notice));
        scheduleCoordinator(output.wakeAt());
    }

    private void solicit(Solicitation solicitation) {
        var sources = monitor.reportForFollowers();
        for (int worker : solicitation.workers()) {
            if (worker == supervisor.id()) {
                node.signals().send(new Signal.Repeat());
            } else if (worker < nodes().size()) {
                node.network()
                        .send(
                                nodes().get(worker),
                                new JobMessage.Solicited(solicitation, coordinator.notice(), sources));
            }
        }
    }

    /**
     * Sets the coordinator's timer. An unchanged deadline is not set again, even if it has passed: the coordinator is
     * then waiting for something other than time.
     */
    private void scheduleCoordinator(long atNanos) {
        if (atNanos != coordinatorDeadlineNanos) {
            coordinatorDeadlineNanos = atNanos;
            if (coordinatorTimer != null) {
                coordinatorTimer.cancel();
            }
            if (atNanos < Long.MAX_VALUE) {
                coordinatorTimer =
                        node.timers().after(Duration.ofNanos(Math.max(0, atNanos - node.nowNanos())), new Signal.Due());
            }
        }
    }
}
