package dev.gyre.stream.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Farewell;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.explain.Inspector;
import dev.gyre.core.health.Health;
import dev.gyre.core.log.LogText;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftGroups;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.core.Compaction;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.stream.api.ResultProblem;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.autoscale.AutoscalerSettings;
import dev.gyre.stream.checkpoint.DamagedObjects;
import dev.gyre.stream.checkpoint.PartChecks;
import dev.gyre.stream.checkpoint.SnapshotParts;
import dev.gyre.stream.checkpoint.SnapshotRouter;
import dev.gyre.stream.checkpoint.UnreadableSnapshot;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlEntry;
import dev.gyre.stream.control.ControlInput;
import dev.gyre.stream.control.ControlInput.ProposalOutcome;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Coordinator;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.control.Operation;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.control.Savepoint;
import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.graph.KeyOrder;
import dev.gyre.stream.graph.Lookups;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.UserCode;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.io.LogSource;
import dev.gyre.stream.io.SharedFolders;
import dev.gyre.stream.lookup.StateQueries;
import dev.gyre.stream.metrics.JobMetrics;
import dev.gyre.stream.monitor.Diagnosis;
import dev.gyre.stream.monitor.JobLog;
import dev.gyre.stream.monitor.JobMonitor;
import dev.gyre.stream.monitor.MetricsGraph;
import dev.gyre.stream.monitor.SnapshotWatch;
import dev.gyre.stream.node.JobMessage.Answered;
import dev.gyre.stream.snapshot.SnapshotStores;
import dev.gyre.stream.transport.FrameTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;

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
    private static final Logger log = SafeLogger.of(JobNode.class);

    /** The number of ticks per heartbeat timeout. */
    private static final int TICKS_PER_TIMEOUT = 16;

    /**
     * The size at which the log is compacted, of the tail that stays for slow nodes, and of the log's files. That is
     * several hundred snapshots. The state is small, so Raft's defaults would only take memory and disk.
     */
    private static final int LOG_BYTES = 1 << 20;

    /** The name of the Raft group of a node's only job. */
    public static final String GROUP = "job";

    private final NodeContext<JobMessage, Signal> node;
    private final JobNodeSettings settings;
    private final RaftGroups<?> groups;
    private final String groupName;
    private final RaftService<ControlEntry> raft;
    private final ControlState state;
    private final Coordinator coordinator;
    private final SnapshotRouter stores;
    private final SnapshotParts parts;
    private final WorkerSupervisor supervisor;
    private final Deployment deployment;
    private final CoordinatorConnection connection;
    private final RequestTracker requests;
    private final ReaderMessages readers;
    private final SavepointWriter savepoints;
    private final StateQueries queries;
    private final JobLog jobLog;
    private final InitialSavepoint initialSavepoint;
    private final JobMonitor monitor;
    private final MetricsGraph graph;
    private Optional<AutoscaleDriver> autoscaler = Optional.empty();
    private final Drains drains;
    private final NodeHealth health;
    private final SnapshotWatch snapshotWatch;
    private final StopWaiters stopWaiters;
    private boolean isReadPending;
    private boolean isRefused;
    private boolean isRetryScheduled;

    /** The older snapshot to which a local job returns before its workers begin. */
    private Optional<Long> olderSnapshot = Optional.empty();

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

        /** The pause before an action has passed. */
        record Deferred(Runnable action) implements Signal {}

        /** An event of the job's Raft group. */
        record Decided(RaftEvent<ControlEntry> event) implements Signal {}
    }

    /** Creates the service for a node that has no other Raft groups. */
    public JobNode(NodeContext<JobMessage, Signal> node, JobNodeSettings settings) {
        this(node, settings, RaftGroups.embed(node));
    }

    /**
     * Creates the service.
     *
     * @param groups the node's Raft groups, to which the job's group is added
     */
    public JobNode(NodeContext<JobMessage, Signal> node, JobNodeSettings settings, RaftGroups<?> groups) {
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
            JobNodeSettings settings,
            RaftGroups<?> groups,
            String group,
            JobFlags flags) {
        this.node = node;
        this.settings = settings;
        node.requireRoles(JobRouter::roleOf);
        var inspector = Inspector.of(node);
        if (!inspector.equals(Inspector.NONE)) {
            UserCode.in(settings.plan()).forEach(inspector::runs);
        }
        this.state = new ControlState(settings.plan().groups());
        this.deployment = settings.deployment().create(node, settings, state, group);
        this.coordinator = new Coordinator(state, settings.control(), deployment.together());
        coordinator.nameCluster(node.random().nextLong());
        if (KeyOrder.isKeptIn(settings.plan()) || Lookups.areIn(settings.plan()) || writesFolder(settings.plan())) {
            coordinator.repeatFinalSnapshot();
        }
        this.jobLog = deployment.jobLog(log);
        this.initialSavepoint = new InitialSavepoint(node.nodeId(), state);
        var defaults = RaftSettings.defaults();
        var compaction =
                new Compaction(LOG_BYTES, LOG_BYTES, defaults.compaction().chunkBytes());
        var members = flags.initialMembers(node.nodeId(), node.nodeIds(), settings.controllers());
        var options = RaftOptions.of(EntryCodec.uncheckedJson(ControlEntry.class))
                .named(group)
                .members(members)
                .settings(new RaftSettings(settings.timing(), defaults.limits(), compaction, defaults.leaseDrift()))
                .durability(new RaftOptions.Durability(
                        true, LOG_BYTES, RaftOptions.Durability.defaults().stallTimeout()));
        var withStorage = settings.isDurable() ? options : options.inMemory();
        this.raft = groups.in(node).add(deployment.adapt(withStorage), Signal.Decided::new);
        raft.setResultPolicy(settings.plan().resultPolicy());
        raft.administerInCohort();
        raft.declareOwnState();
        this.groups = groups;
        this.groupName = group;
        var numbered = new NodesView<>(node, deployment::nodes);
        var home = new SnapshotStores.Home(numbered, groups, members, settings.timing(), settings.isDurable());
        this.stores = new SnapshotRouter(
                settings.stores(),
                home,
                deployment instanceof ClusterDeployment,
                settings.plan(),
                state,
                () -> coordinate(new ControlInput.Tick()),
                settings.watcher()::failed,
                this::damaged);
        coordinator.passThrough(stores.gate());
        this.parts = new SnapshotParts(stores);
        this.readers = new ReaderMessages(numbered, state, parts);
        this.savepoints =
                new SavepointWriter(numbered, state, stores, readers, deployment.allowsAnyServer(), this::submit);
        this.queries = new StateQueries(
                settings.plan(), settings.types(), this::latestSnapshot, readers, node::background, node.memoryBytes());
        this.monitor = new JobMonitor(
                numbered,
                settings.plan(),
                settings.control().heartbeatTimeout(),
                deployment.sharedBoard(),
                state,
                deployment::workerId,
                this::isLeader);
        var partChecks = new PartChecks(parts, stores::isInBucket);
        this.connection = new CoordinatorConnection(node, deployment, coordinator, raft, partChecks, monitor);
        this.requests = new RequestTracker(state, connection::forward);
        coordinator.watchConnections(worker -> worker < deployment.nodes().size()
                && node.peers().isConnected(deployment.nodes().get(worker)));
        this.graph = new MetricsGraph(settings.plan());
        this.supervisor = new WorkerSupervisor(
                numbered, settings, deployment, flags.version(), parts, stores, state, monitor.worker(), connection);
        node.timers().every(settings.control().heartbeatTimeout().dividedBy(TICKS_PER_TIMEOUT), new Signal.Tick());
        this.drains = new Drains(state, connection::observe);
        this.snapshotWatch = new SnapshotWatch(
                settings.plan().manifest().job(),
                state,
                settings.control(),
                Health.of(node).addGroup(group + "/snapshots"),
                stores::pollWriting,
                monitor.worker()::progressTowards,
                connection::observe);
        this.health = new NodeHealth(node, state);
        this.stopWaiters = new StopWaiters(
                () -> hasQuorum() && (state.phase() == JobPhase.SUSPENDED || state.phase() == JobPhase.COMPLETE));
        deployment.updateReadiness(supervisor);
        deployment.drainAtShutdown(groups, new DrainTask(flags.drainTimeout()));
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
                return Promises.ok(false); // the leader has been asked, but its decision cannot arrive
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
        deployment.updateReadiness(supervisor);
        return supervisor.isRegistered() ? drains.drain(deployment.workerId()) : Promises.ok(true);
    }

    /** Moves the work of a node that is about to be removed, if it has any. The promise is that of {@link #drain()}. */
    Promise<Boolean> relieve(String other) {
        int worker = state.nodes().indexOf(other);
        return state.takesPart(worker) ? drains.drain(worker) : Promises.ok(true);
    }

    private void damaged(DamagedObjects.Damage damage) {
        readers.report(damage);
    }

    String groupName() {
        return groupName;
    }

    ControlState state() {
        return state;
    }

    /** Returns whether this node has caught up with a leader, and has not lost touch with the majority since. */
    private boolean hasQuorum() {
        return deployment.isolation(supervisor).isEmpty();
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
                stores.pollAcceptedFinding().ifPresent(supervisor::record);
                supervisor.tick();
                if (!state.isAlive(deployment.workerId())) {
                    coordinator.showFinding(Optional.empty()); // the leader updates only those of live workers
                }
                monitor.found(findings());
                monitor.tick();
                snapshotWatch.tick(node.nowNanos());
                autoscaler.ifPresent(driver -> driver.tick(isLeader() && supervisor.hasBegun()));
                readers.tick();
                if (supervisor.hasBegun()) {
                    stores.catalogue().tick(isLeader());
                    stores.watchFolder(isLeader());
                }
                stopWaiters.update(node.nowNanos());
                drains.repeat(deployment.hearsLeader());
                if (isLeader() && stores.gate().notice().isPresent()) {
                    deployment.handOverIfOutdated(raft);
                }
                deployment.updateReadiness(supervisor);
                coordinate(new ControlInput.Tick());
            }
            case Event.Signal(Signal.Deferred(var action)) -> action.run();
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
                coordinator.sawTraffic(deployment.nodes().indexOf(message.src()), node.nowNanos());
                supervisor.transport().receiveLinkMessage(message.src(), link);
            }
            case JobMessage.Reported(var worker, var report, var sources) -> {
                if (isMember(message.src())) {
                    sources.ifPresent(own -> monitor.receiveFromWorker(worker, own));
                    connection.reported(worker, report);
                }
            }
            case JobMessage.Observed(var worker, var observation) -> {
                if (isMember(message.src())) {
                    connection.carryOut(coordinator.observe(worker, observation, node.nowNanos()));
                }
            }
            case JobMessage.Announced(var worker, var announcement) -> {
                if (isMember(message.src())) {
                    connection.carryOut(coordinator.announce(worker, announcement, node.nowNanos()));
                }
            }
            case JobMessage.Solicited(var solicitation, var notice, var sources, var problem) -> {
                coordinator.showFinding(notice.map(text -> new Problem(problem.orElse(Problem.UNCLASSIFIED), text)));
                monitor.receiveFromLeader(sources);
                supervisor.repeat();
            }
            case JobMessage.Asked(var request) -> ask(request, message);
            case JobMessage.JobSavepoint(var folder) ->
                savepoints.write(folder).whenDone(answer -> node.network().reply(message, answer.orThrow()));
            case JobMessage.JobSnapshotInUse(long snapshot) ->
                coordinator.keep(snapshot, node.nowNanos() + ReaderMessages.LEASE.toNanos());
            case JobMessage.JobSnapshotDamaged(long snapshot, var objects, var reason) ->
                parts.damaged().add(new DamagedObjects.Damage(snapshot, objects, reason));
            case JobMessage.JobLastCommit(long snapshot) ->
                node.network().reply(message, supervisor.lastCommit(snapshot));
            case JobMessage.JobLastCommitOk reply -> throw Outcomes.notARequest();
            case JobMessage.ForJob envelope -> throw envelope.undeliverable();
            case JobMessage.Answered reply -> throw Outcomes.notARequest();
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

    /** Makes a local job resume from an older snapshot, if it retains that. Call this right after construction. */
    public JobNode resumingFrom(Optional<Long> snapshot) {
        olderSnapshot = snapshot;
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
        return submit(request).map(Answered::answer);
    }

    /** Submits a request like {@link #ask}, and returns the answer with its code. */
    Promise<Answered> submit(Request request) {
        if (request instanceof Request.Status) {
            return Promises.ok(new Answered(status(request.id()).standing()));
        }
        if (request instanceof Request.Resume resume && resume.olderSnapshot().isPresent()) {
            var refusal = refusalOfOlderSnapshot();
            if (refusal.isPresent()) {
                return Promises.ok(Answered.refused(request.id(), refusal.get()));
            }
        }
        var promise = requests.add(request, node.nowNanos());
        var answer = request instanceof Request.Suspend ? afterLastCommit(promise) : promise;
        retryRequests();
        return answer;
    }

    /** Returns why the job's sources prevent a return to an older snapshot, if they do. */
    private Optional<Problem> refusalOfOlderSnapshot() {
        return settings.plan().vertices().stream()
                .filter(vertex -> vertex.part() instanceof Vertex.Part.Reads(LogSource<?> source))
                .findFirst()
                .map(vertex -> JobProblem.SNAPSHOT_NOT_RETAINED.problem(
                        "source \"" + vertex.name() + "\" keeps no input from before the last snapshot"));
    }

    /** Delays the answer to a suspension until the sinks have committed the output of its snapshot. */
    private Promise<Answered> afterLastCommit(Promise<Answered> logged) {
        return logged.then(outcome -> {
            if (suspendedAt().isPresent()
                    && outcome instanceof Outcome.Ok<Answered>(Answered(Answer.Done done, var problem))) {
                return new SuspensionWait(node, state, deployment.nodes()).confirm(done);
            }
            return Promise.of(outcome);
        });
    }

    /** Returns the snapshot at which the job is suspended, unless it runs or a failure has stopped it. */
    private Optional<CommittedSnapshot> suspendedAt() {
        return state.lastCommitted()
                .filter(last ->
                        state.phase() == JobPhase.SUSPENDED && state.stoppedBy().isEmpty());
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

    /** Returns a promise that succeeds when this node has applied every entry that is committed now. */
    Promise<Long> catchUp() {
        return raft.read();
    }

    /** Returns the status that this node knows now. */
    StatusRecord status(String request) {
        watchLeader();
        boolean isCurrent = hasQuorum();
        if (isCurrent) {
            coordinate(new ControlInput.Tick());
        }
        // A state that is still being replayed may be arbitrarily old.
        var known = isCurrent || supervisor.hasBegun() ? state : new ControlState(state.groups());
        var phase = !isCurrent && known.phase() == JobPhase.RUNNING ? JobPhase.STARTING : known.phase();
        var alive = known.alive().stream()
                .filter(worker -> isCurrent || raft.liveMembers().contains(jobLog.name(worker)))
                .toList();
        var operation = known.operation().filter(any -> isCurrent);
        var findings = findings();
        monitor.found(findings);
        return new StatusRecord(
                request,
                phase,
                known.generation(),
                known.version(),
                known.workers(),
                alive,
                operation.map(Operation::describe),
                known.lastCommitted().map(CommittedSnapshot::snapshot),
                findings.stream().map(Problem::text).toList(),
                sources(),
                known.desiredWorkers().filter(desired -> isCurrent),
                known.workers().stream().map(jobLog::name).toList(),
                alive.stream().map(jobLog::name).toList(),
                leader(),
                isCurrent,
                operation.orElse(null) instanceof Operation.Rescaling,
                snapshotWatch.notice().isPresent(),
                known.stoppedBy().filter(reason -> phase == JobPhase.SUSPENDED),
                isCurrent ? ProgramStatus.all(known) : List.of(),
                findings);
    }

    private List<Problem> findings() {
        var isolation = deployment.isolation(supervisor);
        if (isolation.isPresent()) {
            var recorded = supervisor.hasBegun() ? state.unacknowledged() : List.<Problem>of();
            return Stream.of(isolation.stream().toList(), recorded, health.problems())
                    .flatMap(List::stream)
                    .map(LogText::problem)
                    .toList();
        }
        var notices = new ArrayList<>(coordinator.findings());
        state.stoppedBy().flatMap(UnreadableSnapshot::findingIn).ifPresent(notices::add);
        Stream.concat(state.unacknowledged().stream(), supervisor.unrecordedFindings().stream())
                .distinct()
                .forEach(notices::add);
        notices.addAll(jobLog.exclusions());
        notices.addAll(health.problems());
        health.shortage().ifPresent(notices::add);
        initialSavepoint.notice().ifPresent(notices::add);
        stores.notice().ifPresent(notices::add);
        stores.folderNotice().ifPresent(notices::add);
        parts.damaged().notice().ifPresent(notices::add);
        // A host that keeps no health does not have it among its problems.
        snapshotWatch.notice().filter(overdue -> !notices.contains(overdue)).ifPresent(notices::add);
        notices.addAll(withoutRecorded(supervisor.notices()));
        Stream.concat(savepoints.progress().stream(), queries.progress().stream())
                .forEach(progress -> progress.notice(node.nodeId()).ifPresent(notices::add));
        notices.addAll(withoutRecorded(monitor.notices()));
        settings.watcher().recentFailure().ifPresent(notices::add);
        return LogText.problems(notices);
    }

    /** Leaves out the findings of workers that the status takes from the log instead, until they are acknowledged. */
    private static List<Problem> withoutRecorded(List<Problem> findings) {
        return findings.stream()
                .filter(finding -> !finding.resultImpact().needsAcknowledgement())
                .toList();
    }

    /** Removes the findings of a code from the status. This needs no coordinator, so it works after a failure too. */
    Promise<Answered> acknowledge(String request, String code) {
        var isFound = Stream.of(RaftProblem.values())
                .filter(ofGroup -> ofGroup.id().equals(code))
                .findFirst()
                .map(groups::acknowledge)
                .orElseGet(() -> acknowledgeInLog(code));
        return isFound.map(found -> {
            if (found) {
                log.info("{}: the findings of the code {} have been acknowledged", node.nodeId(), code);
                return new Answered(new Answer.Done(request, "acknowledged " + code));
            }
            var codes = findings().stream()
                    .filter(finding -> finding.resultImpact().needsAcknowledgement())
                    .map(Problem::code)
                    .distinct()
                    .toList();
            var reason = codes.contains(code)
                    ? "the finding \"" + code + "\" is not recorded, and ends with its cause"
                    : "the job has no finding \"" + LogText.truncate(code) + "\" to acknowledge"
                            + (codes.isEmpty() ? "" : ", but it has " + String.join(", ", codes));
            return Answered.refused(request, ResultProblem.NOTHING_TO_ACKNOWLEDGE.problem(reason));
        });
    }

    private Promise<Boolean> acknowledgeInLog(String code) {
        return raft.read()
                .andThen(index -> state.unacknowledged().stream()
                                .anyMatch(finding -> finding.code().equals(code))
                        ? raft.submit(ControlState.acknowledging(code)).map(applied -> true)
                        : Promises.ok(false));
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

    /** Returns the findings as of the last tick or status. Any thread may call this. */
    List<Problem> latestFindings() {
        return monitor.latestFindings();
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
        var known = deployment.nodes();
        for (var name : names) {
            if (!known.contains(name)) {
                var text = name + " is not a node of this job as " + node.nodeId() + " knows it: "
                        + deployment.adviceOnUnknownNode();
                return new Outcome.Failed<>(
                        hasQuorum()
                                ? new RpcError(ErrorCode.NODE_NOT_FOUND, JobProblem.WORKER_UNAVAILABLE.problem(text))
                                : new RpcError(
                                        ErrorCode.TEMPORARILY_UNAVAILABLE,
                                        JobProblem.JOB_LEADER_UNREACHABLE.problem(text)));
            }
        }
        return new Outcome.Ok<>(names.stream().map(known::indexOf).distinct().toList());
    }

    /** Returns the job's graph with {@code metrics} on it, as an SVG document. Any thread may call this. */
    String draw(JobMetrics metrics) {
        return graph.draw(metrics, monitor.failingOperator());
    }

    private void retryRequests() {
        requests.retry(connection.leader(), node.nowNanos());
        if (!requests.isEmpty() && !isRetryScheduled) {
            isRetryScheduled = true;
            node.timers().after(RequestTracker.RETRY_INTERVAL, new Signal.Pursue());
        }
    }

    /** Returns the leader of the job's Raft group, if this node knows one. */
    public Optional<String> leader() {
        return connection.reachableLeader();
    }

    private void watchLeader() {
        connection.leader().ifPresent(id -> deployment.watchLeader(id, raft));
    }

    /**
     * Handles a request from the network. One that a peer has forwarded is not forwarded again and gets no reply,
     * because the peer reads its outcome from the log.
     */
    private void ask(Request request, Message<JobMessage> message) {
        if (node.nodeIds().contains(message.src()) || deployment.nodes().contains(message.src())) {
            coordinate(new ControlInput.Requested(request));
            return;
        }
        var network = node.network();
        Outcomes.reply(network, message, submit(request), answered -> network.reply(message, answered));
    }

    private void handleRaftEvent(RaftEvent<ControlEntry> event) {
        switch (event) {
            case RaftEvent.Committed(var index, var term, var entry, var isOwnProposal) -> {
                var decisions = state.apply(entry);
                decisions.forEach(decision -> {
                    log.debug("{}: {} -> {}", node.nodeId(), entry, decision);
                    if (supervisor.hasBegun()) {
                        jobLog.decided(entry, decision);
                        monitor.decided(entry, decision);
                    }
                    supervisor.apply(decision);
                    if (supervisor.hasBegun() && isLeader()) {
                        deployment.decidedAsLeader(decision);
                    }
                    stores.apply(decision, supervisor.hasBegun(), isLeader());
                    parts.apply(decision, state);
                    settings.watcher().decided(term, decision);
                });
                if (supervisor.hasBegun()) {
                    decisions.forEach(decision -> stores.catalogue().apply(decision, deployment.workerId()));
                    stores.catalogue().tick(isLeader());
                }
                settings.watcher().snapshotTrouble(state.snapshotNotice());
                coordinate(new ControlInput.StateChanged());
                if (isOwnProposal && !ControlState.concernsFindings(entry)) {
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
                connection.leaderChanged(newLeader);
                watchLeader();
                deployment.shareMembers(raft, coordinator);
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
            case RaftEvent.MembershipChanged<ControlEntry> changed -> deployment.shareMembers(raft, coordinator);
        }
    }

    /**
     * Starts the worker's incarnation after a linearizable read, which ensures that all entries from before this node's
     * start have been applied. Decisions replayed until then are history, and must not be carried out.
     */
    private void beginWhenCaughtUp() {
        if (supervisor.hasBegun()
                || isRefused
                || isReadPending
                || connection.leader().isEmpty()
                || deployment.workerId() < 0) {
            return;
        }
        isReadPending = true;
        raft.read().whenDone(outcome -> {
            isReadPending = false; // after a failure, the next tick retries
            if (outcome instanceof Outcome.Ok) {
                reconcileMembers();
                if (awaitsOlderSnapshot()) {
                    return; // the entry leads here again
                }
                isRefused = !settings.watcher().mayBegin(state.lastCommitted(), state.savepoint());
                if (!isRefused) {
                    initialSavepoint.caughtUp();
                    stores.dissolveUnusedReplica();
                    supervisor.begin();
                }
            }
        });
    }

    private boolean awaitsOlderSnapshot() {
        var wanted = olderSnapshot.filter(state.olderSnapshots()::contains);
        wanted.ifPresent(snapshot ->
                coordinate(new ControlInput.Requested(Request.Resume.from(snapshot, "start-" + state.generation()))));
        var last = state.lastCommitted().map(CommittedSnapshot::snapshot);
        if (isLeader() && wanted.isEmpty() && olderSnapshot.isPresent() && !olderSnapshot.equals(last)) {
            log.warn(
                    "{}",
                    JobProblem.SNAPSHOT_NOT_RETAINED.problem("the job ignores the setting of the older snapshot "
                            + olderSnapshot.get() + ", which is not among " + state.olderSnapshots()
                            + ". Choose one of those, or remove the setting if it has taken effect"));
        }
        return wanted.isPresent();
    }

    private boolean isLeader() {
        return connection.isLeader();
    }

    /**
     * Returns whether a node is a member. A removed node receives no decisions, so its reports must not keep it alive.
     */
    private boolean isMember(String id) {
        return !raft.isRunning() || raft.status().core().membership().all().contains(id);
    }

    private void reconcileMembers() {
        if (isLeader()) {
            deployment.reconcileMembers(raft);
        }
    }

    private void coordinate(ControlInput input) {
        connection.coordinate(input);
    }

    /** Returns whether a sink publishes files in a folder. It keeps a mark of each until the following snapshot. */
    private static boolean writesFolder(Plan plan) {
        return plan.vertices().stream()
                .anyMatch(vertex -> vertex.part() instanceof Vertex.Part.Writes writes
                        && SharedFolders.output(writes.sink()).isPresent());
    }
}
