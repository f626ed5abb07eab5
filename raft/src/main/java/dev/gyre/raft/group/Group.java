package dev.gyre.raft.group;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.ResultPolicy;
import dev.gyre.core.RpcError;
import dev.gyre.core.SimulationHooks;
import dev.gyre.core.Storage;
import dev.gyre.core.health.Part;
import dev.gyre.core.log.LogText;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftLoad;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftStatus;
import dev.gyre.raft.apply.ApplyQueue;
import dev.gyre.raft.apply.OwnEntries;
import dev.gyre.raft.apply.PendingReads;
import dev.gyre.raft.apply.Proposer;
import dev.gyre.raft.apply.SnapshotSampler;
import dev.gyre.raft.apply.Snapshotter;
import dev.gyre.raft.apply.StoredState;
import dev.gyre.raft.bootstrap.DeferredMessages;
import dev.gyre.raft.bootstrap.JoiningReplica;
import dev.gyre.raft.bootstrap.MessageFilter;
import dev.gyre.raft.bootstrap.ParticipationGuard;
import dev.gyre.raft.bootstrap.PendingChange;
import dev.gyre.raft.core.Answer;
import dev.gyre.raft.core.Input;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.MembershipState;
import dev.gyre.raft.core.Message;
import dev.gyre.raft.core.Notice;
import dev.gyre.raft.core.Output;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.RaftCore;
import dev.gyre.raft.core.ReadOutcome;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.core.Status;
import dev.gyre.raft.proposal.AdmissionControl;
import dev.gyre.raft.proposal.BatchThrottle;
import dev.gyre.raft.proposal.ProposalRouter;
import dev.gyre.raft.shared.EventLoop;
import dev.gyre.raft.shared.FoundingRule;
import dev.gyre.raft.shared.LogMemoryBudget;
import dev.gyre.raft.shared.SharedResources;
import dev.gyre.raft.shared.StateBudget;
import dev.gyre.raft.storage.LogStorage;
import dev.gyre.raft.storage.SnapshotReader;
import dev.gyre.raft.storage.SnapshotWriter;
import dev.gyre.raft.wire.OwnEntry;
import dev.gyre.raft.wire.Proposal;
import dev.gyre.raft.wire.ProposalCodec;
import dev.gyre.raft.wire.RaftWire;
import dev.gyre.raft.wire.RaftWire.Beat;
import dev.gyre.raft.wire.RaftWire.RaftAppend;
import dev.gyre.raft.wire.RaftWire.RaftForward;
import dev.gyre.raft.wire.RaftWire.RaftForwardFailed;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeatAck;
import dev.gyre.raft.wire.RaftWire.RaftReadIndex;
import dev.gyre.raft.wire.WireMessages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One replica of a Raft group. It feeds inputs to the {@link RaftCore}, and carries out each {@link Output} in the
 * order that the core prescribes.
 *
 * <p>This class only connects its collaborators. Each has its own state, and reports back through return values or a
 * small interface, which the inner classes at the end of this file implement. Who should lead is decided by the
 * {@link LeadershipPolicy}, and changes of the members are managed by {@link MembershipChanges}.
 *
 * <pre>
 *   propose ─► ProposalRouter ─┐              ┌─► CommitNoticeCoalescer ─► Outbox
 *   read ────► PendingReads ───┤              │                              ▲
 *   message ─► MessageFilter ──┼─► RaftCore ──┼─► LogWriter ─► DeferredSends ┘  (after the fsync)
 *   timer ───► TickTimer ──────┘              └─► ApplyQueue ─► the enclosing service
 * </pre>
 *
 * <p>Work that is cheaper in batches waits for the end of the node's turn: proposals and reads go to the core together,
 * and everything written in the turn is synced once. See {@link EventLoop}.
 *
 * <p>A group exists before its log has been read. Until {@link #start} it has no core: proposals fail, reads wait, and
 * messages are deferred. After {@link #stop} the core is no longer stepped, and all requests are refused.
 *
 * @param <E> the type of the replicated values
 */
public final class Group<E> implements JoiningReplica<E> {
    private static final Logger log = SafeLogger.of(Group.class);

    /** A node is not ready if it has not heard its leader for this many election timeouts. */
    private static final int LEADER_SILENCE_TIMEOUTS = 4;

    /** Nor is it ready if it trails its leader by more than this many election timeouts. */
    private static final int LAG_TIMEOUTS = 20;

    /** A leader that is in doubt is challenged again after this many election timeouts. */
    private static final int CHALLENGE_TIMEOUTS = 3;

    /** A stop waits this long for a service that has never provided a snapshot to begin one. Its state is small. */
    private static final Duration FIRST_SNAPSHOT_PATIENCE = Duration.ofMillis(250);

    /** The same for any other service, which leaves the rest of the default stop timeout for writing. */
    private static final Duration SNAPSHOT_PATIENCE = Duration.ofSeconds(3);

    private static final Problem NOT_RUNNING = RaftProblem.GROUP_STARTING.problem("the log is still being read");

    /** The parts of a group that exist only after its log has been read. */
    private record Running<E>(
            RaftCore<Proposal<E>> core,
            HeartbeatFastPath<Proposal<E>> fastPath,
            MessageFilter filter,
            ProposalRouter<E> proposals,
            DamageReporter damageReporter) {}

    private final RaftOptions<E> options;
    private final SharedResources shared;
    private final EventLoop loop;
    private final String label;
    private final Runnable onLeadershipChange;
    private final Runnable endTurnTask = this::endTurn;
    private final WireMessages<E> wire;
    private final GroupMetrics metrics;
    private final Readiness readiness;
    private final GroupHealth health;
    private final LeadershipPolicy leadershipPolicy;
    private final Supplier<Storage> files;
    private final ResultFindings results;
    private final SimulationHooks hooks;
    private final BatchThrottle batchThrottle;
    private final LogMemoryBudget.Share memoryShare;
    private final PendingReads reads;
    private final MembershipChanges membershipChanges;
    private final LogWriter<Proposal<E>> logWriter;
    private final CommitNoticeCoalescer<Proposal<E>> commitNotices;
    private final DeferredSends<Proposal<E>> deferredSends;
    private final Snapshotter<E> snapshotter;
    private final PauseTolerance pauses;
    private final TickTimer tickTimer;
    private final Quiescence quiescence;
    private final ApplyQueue<E> applyQueue;
    private final AdmissionControl admission;
    private final DiskGuard diskGuard;
    private final DeferredMessages earlyMessages = new DeferredMessages();

    private final List<Snapshot> snapshotsBeingCopied = new ArrayList<>();
    private final List<Consumer<Snapshot>> awaitingSnapshot = new ArrayList<>();

    private @Nullable Running<E> running;
    private @Nullable SelfPersistence selfPersistence;

    /** Exists only in a simulation. */
    private @Nullable SnapshotSampler sampler;

    private Notice.LeadershipChanged leadership = new Notice.LeadershipChanged(RoleName.FOLLOWER, 0, Optional.empty());
    private Supplier<Optional<Problem>> nodeCheck = Optional::empty;
    private Supplier<Promise<?>> storeAtStop = this::askForLastSnapshot;

    /** Whether the service stores its state at a stop without further events, and whether that has ended their delivery. */
    private boolean mayEndDelivery;

    private boolean hasDeliveryEnded;
    private boolean isProbed;

    /** Whether the service decides itself which of its entries may use the reserve of the disk. */
    private boolean mayUseReserve;

    /** Whether the state may be wrong, so that this replica must not pass it on, and had better not lead. */
    private boolean isWithholding;

    /** The end of the log with which this replica has started. */
    private Position recovered = new Position(0, 0);

    private boolean awaitsTurnEnd;

    private boolean isStopped;

    /** The end of the log at the start. Another program may have written the entries up to it. */
    private long lastStoredIndex;

    private final MemberPrograms programs;
    private long acknowledgedArrivalNanos;

    /**
     * Creates a group that waits for {@link #start}.
     *
     * @param files returns the files of a durable group, once it has started
     * @param policyFlags applies the operator's settings to the program's policy
     * @param events sends an event to the enclosing service as a signal
     * @param onLeadershipChange runs whenever the role, the term or the known leader changes
     */
    public Group(
            RaftOptions<E> options,
            SharedResources shared,
            Supplier<Storage> files,
            UnaryOperator<ResultPolicy> policyFlags,
            Consumer<RaftEvent<E>> events,
            Runnable onLeadershipChange) {
        this.options = options;
        this.shared = shared;
        this.files = files;
        this.isProbed = shared.isProbed();
        this.results = new ResultFindings(policyFlags, this::findingsStored);
        this.loop = shared.loop();
        this.label = loop.nodeId() + " " + options.group();
        this.onLeadershipChange = onLeadershipChange;
        var monitoring = shared.monitoring();
        var census = shared.census();
        var timing = options.settings().timing();
        this.wire = new WireMessages<>(options.group(), options.codec());
        this.programs = new MemberPrograms(
                loop.nodeId(),
                options.codec(),
                (member, program) -> send(member, new RaftForwardFailed(name(), program)));
        this.metrics = new GroupMetrics(monitoring, shared.isMetered(), options.group(), census.groups());
        this.health = new GroupHealth(shared.health(), loop.nodeId(), options, loop.nowNanos());
        this.readiness = new Readiness(
                monitoring,
                health.readiness(),
                this::read,
                electionTimeouts(LAG_TIMEOUTS),
                shared.health().stallTimeoutNanos());
        if (loop.nowNanos() - shared.nodeStartNanos() < shared.health().stallTimeoutNanos()) {
            readiness.awaitCatchUp(); // it is not known yet whether the group has a log
        }
        this.leadershipPolicy = new LeadershipPolicy(
                loop.nodeId(),
                options.group(),
                new LeaderDoubt(health.commitLimitNanos(), electionTimeouts(CHALLENGE_TIMEOUTS)),
                shared.health().stallTimeoutNanos(),
                loop.nowNanos(),
                new LeadingReplica());
        this.hooks = SimulationHooks.of(shared.node());
        this.batchThrottle = new BatchThrottle(census);
        this.memoryShare = shared.memoryBudget().share(this::compactLog);
        this.reads = new PendingReads(options.settings().limits().maxWaitingReads());
        this.membershipChanges = new MembershipChanges(loop.nodeId(), options.group(), new ChangingReplica());
        this.logWriter = new LogWriter<>(label, loop, options.durability().stallTimeout(), new LogListener());
        this.commitNotices = new CommitNoticeCoalescer<>(loop, census, shared.delayedTasks(), this::sendFromCore);
        this.deferredSends = new DeferredSends<Proposal<E>>(this::sendFromCore);
        this.snapshotter = new Snapshotter<>(label, loop, logWriter, events, health.snapshots());
        this.pauses = new PauseTolerance(timing, shared.node().peers(), loop::random);
        this.tickTimer = new TickTimer(
                options.group(), timing, loop, census, shared.liveness(), pauses, shared.firstElections(), this::tick);
        this.quiescence = new Quiescence(timing, loop, census, shared.liveness(), new SleepingReplica());
        this.applyQueue = new ApplyQueue<>(label, loop, census, timing, events, new ApplyListener(events));
        this.admission = new AdmissionControl(options, loop, shared.memoryBudget(), applyQueue);
        this.diskGuard = new DiskGuard(label, loop, shared.diskBudget(), logWriter, new StoringReplica());
    }

    private long electionTimeouts(int count) {
        return count * options.settings().timing().electionTimeoutMaxNanos();
    }

    // ---- starting

    @Override
    public void start(LogStorage<Proposal<E>> storage, PersistedState<Proposal<E>> state) {
        if (isStopped) {
            return;
        }
        long term = state.hardState().term();
        log.info(
                "{}: starting in term {} with entries up to {}, {}",
                label,
                term,
                state.snapshot().last().index() + state.entries().size(),
                options.durability().isDurable() ? "in the node's files" : "IN MEMORY: a restart loses the log");
        logWriter.start(storage);
        if (options.durability().isDurable()) {
            results.open(files.get());
        }
        if (!state.entries().isEmpty() || state.snapshot().last().index() > 0) {
            readiness.awaitCatchUp();
        }
        var core = createCore(storage, state);
        recovered = core.status().last();
        var damageReporter = new DamageReporter(label, shared.monitoring(), name(), storage.damages());
        damageReporter.reportLoss(core.lastIndex(), storage.lacksUpTo());
        var filter = MessageFilter.start(shared, options, core, storage, state, logWriter, new GuardedReplica());
        var proposals = new ProposalRouter<>(options, loop, admission, this::send, new ProposalListener(), term);
        running = new Running<>(core, new HeartbeatFastPath<>(core), filter, proposals, damageReporter);
        prepareForSelfPersistence();
        if (options.durability().isDurable()) {
            diskGuard.start();
        }
        leadership = core.status().leadership();
        if (state.snapshot().last().index() > 0) {
            applyQueue.addRestore(state.snapshot());
        }
        tickTimer.start(core.status().membership().voters(), core.nextDeadlineNanos());
        memoryShare.update(core.logMemoryBytes());
        earlyMessages.take().forEach(early -> receive(early.from(), early.message()));
        requestTurnEnd();
    }

    private RaftCore<Proposal<E>> createCore(LogStorage<Proposal<E>> storage, PersistedState<Proposal<E>> state) {
        var core = new RaftCore<Proposal<E>>(
                loop.nodeId(),
                options.settings(),
                proposal -> proposal.bytes().length,
                loop.random(),
                state,
                loop.nowNanos());
        core.recordFounders();
        lastStoredIndex = core.status().last().index();
        core.packWith(
                new ProposalCodec<>(options.codec()), shared.memoryBudget().blocks());
        var lacksUpTo = storage.lacksUpTo();
        if (lacksUpTo.index() > 0) {
            if (storage.knowsMembers()) {
                core.lacksNoMembersUpTo(lacksUpTo);
            } else {
                core.lacksUpTo(lacksUpTo);
            }
        }
        return core;
    }

    private void stopUnlessAccepted(Problem problem) {
        results.stopAt(problem).ifPresent(reason -> {
            throw reason;
        });
        log.error("{}", problem);
        results.reportLoss(problem);
    }

    /** The service may call {@link #persistsItself} before or after the log has been read. */
    private void prepareForSelfPersistence() {
        if (running != null && selfPersistence != null) {
            running.core.persistsItself(selfPersistence.stored().index());
            var stored = selfPersistence.stored();
            running.filter.beforeEntering(number -> stored.checkGroup(number).ifPresent(this::stopUnlessAccepted));
            logWriter.archive().ifPresent(running.core::archiveIn);
        }
    }

    @Override
    public boolean isRunning() {
        return running != null && !isStopped;
    }

    public boolean isStopped() {
        return isStopped;
    }

    private Running<E> running() {
        if (running == null) {
            throw new IllegalStateException(label + ": the log is still being read; check isRunning() first");
        }
        return running;
    }

    // ---- queries. Those that need the core throw IllegalStateException unless the group is running.

    public String name() {
        return options.group();
    }

    MemberPrograms programs() {
        return programs;
    }

    public RaftOptions<E> options() {
        return options;
    }

    /** Returns the role, the term and the known leader. Before the start, that is a follower without a leader. */
    public Notice.LeadershipChanged leadership() {
        return leadership;
    }

    @Override
    public Status coreStatus() {
        return running().core.status();
    }

    @Override
    public Set<String> knownMembers() {
        return running().filter.knownMembers();
    }

    /** See {@code RaftService.liveMembers}. */
    public SortedSet<String> liveMembers() {
        if (!isRunning()) {
            return new TreeSet<>();
        }
        boolean isLeaderSlow =
                leadership.leader().filter(shared.liveness()::isSlowAndAlive).isPresent();
        return running().filter.liveMembers(quiescence.isAsleep() || isLeaderSlow);
    }

    MembershipState membership() {
        return running().core.membership();
    }

    /** Returns whether this node knows of a change of the members that has not ended. */
    public boolean isChangingMembers() {
        var members = membership();
        return !members.isSettled()
                || members.latest().isJoint()
                || running().core.isChangingMembers()
                || running().filter.inheritedChange().isPresent();
    }

    /** See {@code RaftService.addresses}. */
    public SortedMap<String, String> addresses() {
        return running().filter.addresses();
    }

    /** See {@code RaftService.status}. */
    public RaftStatus status() {
        var proposals = running().proposals;
        var counts = new RaftStatus.Counts(
                metrics.elections(),
                metrics.leaderships(),
                proposals.proposedCount(),
                proposals.forwardedCount(),
                applyQueue.appliedCount(),
                logWriter.syncCount(),
                logWriter.syncNanosMax(),
                logWriter.snapshotCount(),
                applyQueue.restoredCount());
        return new RaftStatus(
                coreStatus(),
                applyQueue.appliedIndex(),
                proposals.openCount(),
                reads.count(),
                options.durability().isDurable(),
                counts);
    }

    /** See {@code RaftService.load}. */
    public RaftLoad load() {
        return admission.load();
    }

    /** See {@code RaftService.lacksUpTo}. */
    public Position lacksUpTo() {
        return running == null ? Position.START : running.core.lacksUpTo();
    }

    /** See {@code RaftService.findings}. */
    public List<Problem> findings() {
        return Stream.concat(groupFindings().stream(), health.hostProblems().stream())
                .map(LogText::problem)
                .toList();
    }

    /** See {@link GroupInternals#groupFindings}. */
    List<Problem> groupFindings() {
        return isStopped
                ? List.of()
                : Stream.concat(ownProblems().stream(), health.stalls().stream())
                        .toList();
    }

    StateBudget stateBudget() {
        return shared.stateBudget();
    }

    DiskGuard diskGuard() {
        return diskGuard;
    }

    /** Lets proposals pass while the disks are full, because the service refuses its clients' writes itself, or has none. */
    public void allowUseOfReserve() {
        mayUseReserve = true;
    }

    GroupHealth health() {
        return health;
    }

    public ResultFindings results() {
        return results;
    }

    /** See {@link GroupInternals#files}. */
    Storage files() {
        return files.get();
    }

    Position recovered() {
        return recovered;
    }

    int groupsOfNode() {
        return shared.census().groups();
    }

    /** See {@link GroupInternals#probeReadiness}. */
    void probeReadiness() {
        isProbed = true;
    }

    /** See {@link GroupInternals#withholdState}. */
    void withholdState(boolean isWithheld) {
        isWithholding = isWithheld;
    }

    private void findingsStored() {
        if (isProbed && !isStopped) {
            health.publish(this::ownProblems, loop.nowNanos(), true);
        }
        requestTurnEnd();
    }

    /** Adds a problem that only the other groups of the node can reveal. */
    public void checkBy(Supplier<Optional<Problem>> check) {
        nodeCheck = check;
    }

    private List<Problem> ownProblems() {
        var problems = new ArrayList<>(running == null ? List.<Problem>of() : running.filter.problems());
        problems.addAll(
                membershipChanges.problems(this::liveMembers, shared.node().peers()::addressOf));
        nodeCheck.get().ifPresent(problems::add);
        diskGuard.problem().ifPresent(problems::add);
        problems.addAll(results.problems());
        for (var damage : logWriter.damages()) {
            problems.add(RaftProblem.LOG_DAMAGED.problem(
                    damage + ". The next snapshot replaces the damaged data; check the disk"));
        }
        return problems;
    }

    /** Returns whether a value exceeds the size limit for entries. */
    public boolean isTooLarge(E value) {
        return options.codec().encode(value).length > ProposalRouter.maxEntryBytes(options);
    }

    // ---- requests of the enclosing service

    /** See {@code RaftService.propose}. */
    public void propose(E value) {
        quiescence.wake();
        var parts = running;
        var refusal = refusal();
        if (parts == null) {
            applyQueue.add(new RaftEvent.ProposalFailed<>(
                    value, refusal.orElse(NOT_RUNNING).text()));
        } else if (refusal.isPresent()) {
            applyQueue.addAhead(
                    new RaftEvent.ProposalFailed<>(value, refusal.get().text()));
        } else {
            parts.proposals.propose(value, Proposer.BY_EVENTS);
        }
        requestTurnEnd();
    }

    /** See {@code RaftService.submit}. */
    public Promise<Long> submit(E value) {
        var refusal = isRunning() || isStopped ? refusal() : Optional.of(NOT_RUNNING);
        if (refusal.isPresent()) {
            return unavailable(refusal.get());
        }
        quiescence.wake();
        var promise = new Promise<Long>();
        running().proposals.propose(value, new Proposer.ByPromise(promise));
        requestTurnEnd();
        return promise;
    }

    /** See {@code RaftService.holdDelivery}. */
    public void holdDelivery(Promise<?> until) {
        applyQueue.hold(until);
    }

    /** See {@link GroupInternals#redeliver}. */
    void redeliver(long afterIndex, Runnable first) {
        withStoredSnapshot(snapshot -> {
            applyQueue.addSignal(first);
            if (afterIndex < snapshot.last().index()) {
                applyQueue.addRestore(snapshot);
            }
            applyQueue.addEntries(running().core.appliedAfter(afterIndex));
            requestTurnEnd();
        });
    }

    /** Passes the latest snapshot to an action, once its file can be read. One from the leader has to be synced first. */
    private void withStoredSnapshot(Consumer<Snapshot> action) {
        var core = running().core;
        if (core.isRestoring()) {
            awaitingSnapshot.add(action);
        } else {
            action.accept(core.snapshot());
        }
    }

    /** See {@link GroupInternals#willingMembers}. */
    Set<String> willingMembers() {
        var willing = liveMembers();
        willing.removeIf(shared.liveness()::isDraining);
        willing.removeIf(diskGuard::shouldFollow);
        return willing;
    }

    /** See {@link GroupInternals#number}. */
    public long number() {
        return running().filter.groupNumber();
    }

    /** Returns the {@link #number} once it is final. */
    public OptionalLong certainNumber() {
        return running == null ? OptionalLong.empty() : running.filter.certainGroupNumber();
    }

    /** Returns the rule by which this node may found further groups, if this is its main group. */
    public FoundingRule ruleForFurtherGroups() {
        return running == null ? new FoundingRule.Postponed() : running.filter.ruleForFurtherGroups();
    }

    /** Returns why this node has to send its clients elsewhere, if it has to. */
    Optional<Problem> refusal() {
        if (isStopped) {
            return Optional.of(stoppedReason());
        }
        return running == null ? Optional.empty() : running.filter.refusal();
    }

    /** See {@code RaftService.read}. */
    public Promise<Long> read() {
        var refusal = refusal();
        if (refusal.isPresent()) {
            return unavailable(refusal.get());
        }
        quiescence.wake();
        requestTurnEnd();
        return reads.add(loop.nowNanos() + options.proposals().timeout().toNanos());
    }

    /** See {@code RaftService.snapshot}. */
    public Promise<Long> snapshot(long index, SnapshotWriter writer) {
        var parts = running;
        if (parts == null || index > applyQueue.appliedIndex()) {
            throw new IllegalArgumentException("cannot take a snapshot at entry " + index
                    + ": the last entry delivered to the service is " + applyQueue.appliedIndex());
        }
        if (isStopped) {
            return Promise.of(new Outcome.Ok<>(index));
        }
        var sampled = sampler == null ? Optional.<Promise<Long>>empty() : sampler.take(number(), index, writer);
        if (sampled.isPresent()) {
            return sampled.get();
        }
        if (selfPersistence != null && selfPersistence.awaitsCheckpoint()) {
            return selfPersistence.saveCheckpoint(
                    parts.core, index, writer, checkpoint -> step(new Input.CheckpointTaken<>(checkpoint)));
        }
        if (index <= parts.core.status().snapshot().last().index() || snapshotter.covers(index)) {
            return Promise.of(new Outcome.Ok<>(index));
        }
        var saved =
                snapshotter.own().save(index, writer, whole -> snapshotter.save(parts.core.snapshotAt(index), whole));
        if (saved.isEmpty()) {
            snapshotter.answered();
            return Promise.of(new Outcome.Ok<>(index));
        }
        var written = saved.get();
        if (written.isDone()) {
            memoryShare.tookCheapSnapshot();
        }
        return written;
    }

    /** See {@link GroupInternals#discardEvents}. */
    void discardEvents() {
        applyQueue.discardAll();
    }

    Snapshotter<E> snapshotter() {
        return snapshotter;
    }

    /** See {@link GroupInternals#submit}. */
    @SuppressWarnings("unchecked") // see OwnEntry.beside
    Promise<Long> submitOwn(OwnEntry entry) {
        return submit((E) entry);
    }

    /** See {@link GroupInternals#stateIndex}. */
    long stateIndex() {
        return applyQueue.stateIndex();
    }

    boolean isSelfPersisted() {
        return selfPersistence != null;
    }

    /** See {@link GroupInternals#askForSnapshot}. */
    void askForSnapshot() {
        if (isRunning() && !snapshotter.isWriting()) {
            applyQueue.addSnapshotRequest();
            requestTurnEnd();
        }
    }

    /** See {@link GroupInternals#readSnapshot}. */
    <T> Promise<T> readSnapshot(SnapshotReader<T> reader) {
        var result = new Promise<T>();
        withStoredSnapshot(snapshot -> {
            snapshotsBeingCopied.add(snapshot);
            logWriter.load(snapshot, reader).whenDone(outcome -> {
                snapshotsBeingCopied.remove(snapshot);
                result.complete(outcome);
            });
        });
        return result;
    }

    /** Sets the sampler through which a simulation compares the snapshots of this group, or removes it. */
    public void sampleSnapshotsBy(Optional<SnapshotSampler> replacement) {
        sampler = replacement.orElse(null);
    }

    /** See {@code RaftService.persistsItself}. */
    public void persistsItself(long appliedIndex, long groupNumber, Runnable checkpointNeeded) {
        var stored = StoredState.of(
                label, appliedIndex, groupNumber, options.durability().isDurable());
        selfPersistence = new SelfPersistence(
                stored, checkpointNeeded, applyQueue, logWriter, () -> deleteOldSnapshots(running()));
        prepareForSelfPersistence();
    }

    /** See {@code RaftService.persisted}. */
    public void persisted(long index) {
        if (selfPersistence == null) {
            throw new IllegalStateException(label + ": call persistsItself before persisted");
        }
        selfPersistence.persisted(index);
        cutLog();
    }

    private void cutLog() {
        if (running != null && !isStopped && selfPersistence != null && selfPersistence.cutLog(running.core)) {
            snapshotter.answered();
            memoryShare.tookCheapSnapshot();
        }
    }

    /** See {@code RaftService.restoreBy}. */
    public <T> void restoreBy(SnapshotReader<T> reader, ObjLongConsumer<? super T> consumer) {
        snapshotter.restoreBy(reader, consumer);
    }

    @Override
    public Promise<Membership> changeMembership(Membership target) {
        var refusal = refusal();
        return refusal.isPresent() ? unavailable(refusal.get()) : membershipChanges.changeTo(target);
    }

    MembershipChanges membershipChanges() {
        return membershipChanges;
    }

    @Override
    public boolean wasRemoved(String node) {
        return running().filter.wasRemoved(node);
    }

    @Override
    public OptionalLong renewLearner(String learner) {
        if (!isRunning() || !running().core.mayRenew(learner)) {
            return OptionalLong.empty();
        }
        running().filter.forgetFloor(learner); // before the no-op carries the roster to the learner
        return step(new Input.RenewLearner<>(learner)).orElseThrow() instanceof Answer.Accepted noOp
                ? OptionalLong.of(noOp.firstIndex())
                : OptionalLong.empty();
    }

    /** See {@code RaftService.transferLeadership}. */
    public Promise<String> transferLeadership(String target) {
        return leadershipPolicy.transferTo(target);
    }

    private static <T> Promise<T> unavailable(Problem reason) {
        return Promise.of(Outcome.of(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, reason)));
    }

    // ---- maintenance

    /** Verifies the next file of a running group's log, and returns the number of bytes read. */
    public Promise<Long> scrub() {
        return logWriter.scrub();
    }

    /** Requests a snapshot ahead of schedule, and limits the covered log that is retained for slow followers. */
    private void compactLog(long retainedBytes) {
        var parts = running;
        if (parts != null
                && !isStopped
                && applyQueue.appliedIndex()
                        > parts.core.status().snapshot().last().index()) {
            parts.core.retainAtMost(retainedBytes);
            requestSnapshot(parts.core.logMemoryBytes());
            requestTurnEnd();
        }
    }

    private void requestSnapshot(long logBytes) {
        if (snapshotter.request(logBytes)) {
            applyQueue.addSnapshotRequest();
            if (sampler != null) {
                sampler.logRequested(selfPersistence != null);
            }
        }
    }

    // ---- shutting down

    /** Hands the leadership over, if there is a successor. Proposals made meanwhile wait for the new leader. */
    public void handOverLeadership() {
        leadershipPolicy.handOver();
    }

    public boolean isHandingOver() {
        return leadershipPolicy.isHandingOver();
    }

    /** Stops accepting proposals once any hand-over has ended, and returns whether no proposal or read is open. */
    public boolean tryClose() {
        var parts = running;
        if (parts == null) {
            return true;
        }
        if (isHandingOver()) {
            return false;
        }
        parts.proposals.close();
        return parts.proposals.openCount() == 0 && reads.count() == 0;
    }

    /** Asks the leader about the last entries of a follower, which the next start would otherwise have to apply. */
    public void learnLastCommits() {
        if (isRunning()
                && options.durability().isDurable()
                && leadership.role() == RoleName.FOLLOWER
                && leadership.leader().isPresent()
                && running().core.lastIndex() > running().core.commitIndex()) {
            var unused = read(); // tryClose waits for it
        }
    }

    /** Replaces the request for a snapshot at a graceful stop with an action, whose promise ends the wait for that snapshot. */
    public void storeAtStopBy(Supplier<Promise<?>> action) {
        storeAtStop = action;
        mayEndDelivery = true;
    }

    /** Begins a snapshot of all that has been delivered, and returns the test of whether the stop need no longer wait for it. */
    public BooleanSupplier storeState() {
        if (mayEndDelivery) {
            hasDeliveryEnded = true;
            applyQueue.hold(
                    new Promise<>()); // the next program would have to repeat an entry that follows the snapshot
        }
        long index = applyQueue.stateIndex();
        BooleanSupplier isCovered =
                () -> !isRunning() || running().core.snapshot().last().index() >= index;
        if (isCovered.getAsBoolean()
                || selfPersistence != null
                || !options.durability().isDurable()) {
            return () -> true;
        }
        var attempt = storeAtStop.get();
        return () -> attempt.isDone() || isCovered.getAsBoolean();
    }

    /** The promise completes only if the service seems to ignore such requests. Otherwise its snapshot ends the wait. */
    private Promise<?> askForLastSnapshot() {
        applyQueue.addSnapshotRequest();
        requestTurnEnd();
        var ignored = new Promise<Boolean>();
        long index = applyQueue.stateIndex();
        boolean isFirst = running().core.snapshot().last().index() == 0 && !applyQueue.isHeld();
        loop.stoppedTimer(() -> {
                    if (!snapshotter.covers(index)) {
                        ignored.complete(new Outcome.Ok<>(true));
                    }
                })
                .reset(isFirst ? FIRST_SNAPSHOT_PATIENCE : SNAPSHOT_PATIENCE);
        return ignored;
    }

    /** Returns whether the enclosing service has processed all events of this group. */
    public boolean isDrained() {
        return hasDeliveryEnded || applyQueue.isEmpty();
    }

    /** Reports all open proposals as failed or unknown, and fails all reads. */
    public void abandonRequests() {
        if (running != null) {
            running.proposals.abandonAll();
        }
        reads.abandonAll();
        applyQueue.drain();
    }

    /**
     * Stops this replica for good, and abandons its open requests. The caller must pass it no more messages. Events
     * that are already queued are still delivered, and work on files that has begun runs to its end.
     */
    public void stop() {
        isStopped = true;
        loop.cancelTimers();
        results.close();
        health.stop();
        commitNotices.stop();
        quiescence.stop();
        batchThrottle.leadershipChanged();
        memoryShare.release();
        diskGuard.stop();
        if (leadership.role() != RoleName.FOLLOWER || leadership.leader().isPresent()) {
            leadership = new Notice.LeadershipChanged(RoleName.FOLLOWER, leadership.term(), Optional.empty());
            applyQueue.add(new RaftEvent.LeaderChanged<>(RoleName.FOLLOWER, leadership.term(), Optional.empty()));
        }
        membershipChanges.abandon(stoppedReason().text());
        leadershipPolicy.abandon(stoppedReason().text());
        abandonRequests();
    }

    /** Takes this group out of the node's health, because it is about to stop. */
    public void withdrawHealth() {
        health.stop();
    }

    private Problem stoppedReason() {
        return RaftProblem.GROUP_STOPPED.problem(
                "the group \"" + name() + "\" has been stopped at " + loop.nodeId() + "; ask another node");
    }

    // ---- messages

    /** Handles a message. Returns false if it is refused because its sender is not a member. */
    public boolean receive(String src, RaftWire.OfGroup message) {
        var verdict = running == null
                ? MessageFilter.Verdict.PASS
                : running.filter.check(src, message, quiescence.isAsleep());
        if (verdict == MessageFilter.Verdict.PASS) {
            dispatch(src, message);
        }
        return verdict != MessageFilter.Verdict.REFUSED;
    }

    /**
     * Handles a coalesced heartbeat or acknowledgement, which may also put the group to sleep or wake it.
     *
     * @param deliver passes it on as an ordinary message
     */
    public void receiveBeat(String src, Beat beat, Runnable deliver) {
        if (isRunning() && running().filter.isKnownMember(src)) {
            quiescence.receive(src, beat, deliver);
        } else {
            deliver.run();
        }
    }

    /**
     * Takes note that data from a peer is still arriving, behind which its heartbeats or acknowledgements may be waiting.
     * That counts as a sign of life in both directions. It does so for a limited time only, because the data may belong
     * to another service, or be too slow to be of any use.
     */
    public void arriving(String src) {
        var parts = running;
        long now = loop.nowNanos();
        if (parts == null || isStopped || quiescence.isAsleep() || parts.filter.isCoreSuspended()) {
            return;
        }
        long interval = options.settings().timing().heartbeatIntervalNanos();
        long silence = parts.filter.leaderSilenceNanos();
        var sign = parts.core.signOfLife(src);
        if (leadership.role() == RoleName.LEADER) {
            sign.ifPresent(this::step);
        } else if (sign.isPresent()
                && silence > interval
                && silence < health.commitLimitNanos()
                && now - acknowledgedArrivalNanos >= interval) {
            acknowledgedArrivalNanos = now;
            step(sign.get());
            send(src, new RaftHeartbeatAck(name(), leadership.term(), 0));
        }
    }

    private void dispatch(String src, RaftWire.OfGroup message) {
        var parts = running;
        var ack = parts == null ? null : parts.fastPath.acknowledgeRepeated(src, message, loop.nowNanos());
        if (ack != null) {
            send(src, ack);
            return;
        }
        admission.observe(message);
        if (message instanceof RaftForward || message instanceof RaftReadIndex) {
            commitNotices.hasClients(src);
        }
        switch (message) {
            case RaftForward forward when parts != null -> parts.proposals.receiveForward(src, forward, leadership);
            case RaftForwardFailed notice when notice.program() != null -> programs.receive(src, notice.program());
            case RaftForwardFailed notice
            when notice.tickets().isEmpty() && notice.toProblem().is(RaftProblem.DISK_FULL) ->
                diskGuard.reported(src, notice.reason());
            case RaftWire.RaftSnapshot dropped
            when !diskGuard.fitsSnapshot(
                    dropped.chunk().snapshot().sizeBytes() - dropped.chunk().offset()) -> {}
            case RaftForwardFailed failure
            when parts != null -> {
                parts.proposals.receiveFailure(failure);
                requestTurnEnd();
            }
            case RaftForward dropped -> {} // the sender retries, as if the network had lost it
            case RaftForwardFailed dropped -> {}
            case RaftWire.RaftTimeoutNow dropped when isWithholding -> {}
            case RaftAppend append when admission.shouldDrop(append) -> {} // the leader sends it again
            case RaftAppend append when parts != null -> receiveAppend(parts, src, append);
            default -> {
                var decoded = decode(src, message);
                if (parts == null) {
                    earlyMessages.add(src, message);
                } else {
                    step(new Input.Received<>(decoded));
                }
            }
        }
        if (parts != null
                && (logWriter.hasUnsynced()
                        || batchThrottle.isDue(parts.proposals.queuedCount())
                        || reads.hasWaiting())) {
            requestTurnEnd();
        }
    }

    private void receiveAppend(Running<E> parts, String src, RaftAppend append) {
        Message<Proposal<E>> decoded;
        try {
            decoded = wire.toCore(src, loop.nodeId(), append);
        } catch (IllegalArgumentException e) {
            parts.filter.cannotDecode(src, append.term()); // without the codec's message, which may quote the entry
            throw malformed(src, e);
        }
        readiness.leaderCommitted(append.commit());
        if (decoded instanceof Message.AppendEntries<Proposal<E>> whole
                && !whole.entries().isEmpty()) {
            int count = diskGuard.acceptedOf(whole.entries());
            if (count == 0) {
                return;
            }
            if (count < whole.entries().size()) {
                decoded = new Message.AppendEntries<>(
                        whole.from(),
                        whole.to(),
                        whole.term(),
                        whole.previous(),
                        whole.commitIndex(),
                        whole.entries().subList(0, count));
            }
        }
        step(new Input.Received<>(decoded));
    }

    private Message<Proposal<E>> decode(String src, RaftWire.OfGroup message) {
        try {
            return wire.toCore(src, loop.nodeId(), message);
        } catch (IllegalArgumentException e) {
            throw malformed(src, e);
        }
    }

    private static RpcError malformed(String src, IllegalArgumentException cause) {
        return new RpcError(ErrorCode.MALFORMED_REQUEST, "malformed message from " + src + ": " + cause.getMessage());
    }

    private void sendFromCore(Message<Proposal<E>> message) {
        send(message.to(), running().filter.toWire(message, wire));
    }

    private void send(String dest, RaftWire.OfGroup message) {
        shared.outbox().send(dest, message, quiescence.isQuiet());
    }

    // ---- time

    private void tick() {
        var parts = running();
        long now = loop.nowNanos();
        diskGuard.tick(now);
        boolean isSkipped = quiescence.skipsTick();
        checkProgress(parts, isSkipped);
        if (isSkipped) {
            if (metrics.isExported()) {
                metrics.updateGauges(status(), true);
            }
            if (isProbed && (health.hasService() || applyQueue.isHeld())) {
                tickTimer.arm(now + GroupHealth.PUBLISH_INTERVAL_NANOS); // neither wakes the group when it changes
            }
            return;
        }
        logWriter.restIfIdle();
        parts.damageReporter.update(logWriter.damages(), lackingEntries(parts.core));
        parts.proposals.expire(now, leadership.role());
        parts.proposals.resend(leadership, now);
        if (parts.proposals.takeSkipCheck(now)) {
            abandonSkippedWhenCaughtUp(parts.proposals);
        }
        if (!reads.isEmpty()) {
            if (reads.hasSubmitted() && leadership.role() == RoleName.FOLLOWER) {
                leadershipPolicy.askedLeader(now); // the core repeats its request
            }
            reads.expire(now, admission::readTimeoutReason);
        }
        admission.checkCaughtUp();
        membershipChanges.resumeInherited();
        if (selfPersistence != null) {
            cutLog();
            selfPersistence.tendCheckpoint(parts.core, !diskGuard.hasJustFailed(now));
        }
        boolean lacksRoom = diskGuard.shouldFollow(loop.nodeId());
        if (lacksRoom && leadership.role() == RoleName.LEADER && diskGuard.takeHandOver(now)) {
            leadershipPolicy.handOver();
        }
        refusal().ifPresent(parts.proposals::failQueued);
        parts.core.doubtLeader(leadershipPolicy.doubtsLeader(now));
        if (leadershipPolicy.takeChallenge(now) && !parts.filter.isCoreSuspended()) {
            step(new Input.ChallengeLeader<>());
        }
        if (parts.filter.isCoreSuspended()) {
            tickTimer.arm(now + options.settings().timing().electionTimeoutMinNanos());
        } else if (tickTimer.shouldTickCore(
                leadership, parts.core.nextDeadlineNanos(), parts.filter.leaderSilenceNanos())) {
            if (leadership.role() == RoleName.LEADER
                    && parts.filter.refreshRoster(!shared.census().hasManyGroups())) {
                step(new Input.AppendNoOp<>());
            }
            if (leadership.role() == RoleName.LEADER) {
                parts.filter.forEachSilence((member, nanos) -> excuseIfPausing(member, nanos, parts.core));
            }
            parts.core.avoidLeadership(lacksRoom
                    || isWithholding
                    || shared.liveness().isDraining()
                    || leadershipPolicy.avoidsLeading(now));
            step(new Input.Tick<>());
        } else {
            tickTimer.arm(parts.core.nextDeadlineNanos());
        }
        updateMonitoring();
        requestTurnEnd();
    }

    private void excuseIfPausing(String member, long silenceNanos, RaftCore<Proposal<E>> core) {
        if (pauses.excuses(member, silenceNanos)) {
            core.signOfLife(member).ifPresent(this::step);
        }
    }

    private void checkProgress(Running<E> parts, boolean isAsleep) {
        long commit = parts.core.commitIndex();
        long applied = applyQueue.appliedIndex();
        long now = loop.nowNanos();
        health.sampleCommits(!isAsleep && leadership.leader().isPresent() ? parts.core.lastIndex() : 0, commit, now);
        health.sampleDeliveries(applyQueue.isHeld() || (!isAsleep && applied < commit), applied);
        if (isProbed) {
            health.publish(this::ownProblems, now, isAsleep);
        }
        leadershipPolicy.sampleApplying(!isAsleep && health.hasStalled(Part.APPLY), now);
    }

    /**
     * Abandons the proposals that are still missing after a read, which delivers the entries that follow the snapshot. If
     * the read fails, they are abandoned too, because an unknown outcome is always correct.
     */
    private void abandonSkippedWhenCaughtUp(ProposalRouter<E> proposals) {
        // A read completes in the middle of a delivery, whose next entries would overtake the outcomes.
        read().whenDone(outcome -> loop.signal(() -> {
            proposals.abandonSkipped();
            requestTurnEnd();
        }));
    }

    private static long lackingEntries(RaftCore<?> core) {
        long end = core.lacksUpTo().index();
        return end == 0 ? 0 : Math.max(1, end - core.status().last().index());
    }

    private void updateMonitoring() {
        if (isProbed && !isStopped) {
            var filter = running().filter;
            boolean hearsLeader = filter.hearsLeader(electionTimeouts(LEADER_SILENCE_TIMEOUTS));
            if (metrics.isExported()) {
                metrics.updateGauges(status(), hearsLeader);
            }
            var obstacle = filter.obstacle()
                    .or(() -> hearsLeader
                            ? Optional.empty()
                            : Optional.of(RaftProblem.NO_LEADER.problem("no leader is known")));
            readiness.update(obstacle, applyQueue.appliedIndex(), loop.nowNanos());
        }
    }

    private void requestTurnEnd() {
        if (!awaitsTurnEnd) {
            awaitsTurnEnd = true;
            loop.atTurnEnd(endTurnTask);
        }
    }

    private void endTurn() {
        awaitsTurnEnd = false;
        var parts = running;
        if (parts != null && !isStopped) {
            if (batchThrottle.isDue(parts.proposals.queuedCount()) && !isHandingOver()) {
                parts.proposals.flush(
                        leadership, batch -> step(new Input.Propose<>(batch)).orElseThrow());
            }
            if (reads.hasWaiting() && leadership.leader().isPresent()) {
                leadershipPolicy.askedLeader(loop.nowNanos());
                reads.flush(ticket -> step(new Input.Read<>(ticket)));
            }
            if (results.stored().isDone()) { // a truncation or a snapshot may erase the evidence of a finding
                logWriter.sync();
            }
        }
        applyQueue.drain();
    }

    /** Lets the writer of a sample run when the service has handled the events so far. */
    private void finishSample() {
        if (sampler != null && sampler.mayHaveWriter()) {
            loop.signal(sampler::finishWriting);
        }
    }

    // ---- stepping the core

    /** Steps the core and returns its answer, if it gives one. Does nothing unless the group is running. */
    private Optional<Answer> step(Input<Proposal<E>> input) {
        var parts = running;
        if (parts == null || isStopped) {
            return Optional.empty();
        }
        quiescence.beforeStep(input);
        long nowNanos = loop.nowNanos();
        if (sampler != null && sampler.isOverdue(nowNanos)) {
            finishSample();
        }
        var output = parts.fastPath.step(input, nowNanos);
        if (!output.isEmpty()) {
            carryOut(parts, output);
        }
        memoryShare.update(parts.core.logMemoryBytes());
        tickTimer.arm(parts.core.nextDeadlineNanos());
        return output.answer();
    }

    // This uses loops rather than lambdas. Most lists are empty, and until the optimizing compiler has run, each
    // capturing lambda costs a call into the JVM.
    private void carryOut(Running<E> parts, Output<Proposal<E>> output) {
        if (output.write().isPresent() && output.write().get().truncateFrom() > 0) {
            beforeTruncating(parts.filter, output.write().get().truncateFrom());
        }
        parts.filter.stepped(output);
        batchThrottle.stepped(output);
        for (var message : output.send()) {
            commitNotices.send(message);
        }
        for (var chunk : output.chunks()) {
            // If the snapshot is withheld or has been deleted meanwhile, nothing is sent and the core retries.
            logWriter
                    .readChunk(chunk.snapshot(), chunk.offset(), chunk.lengthBytes())
                    .filter(bytes -> !isWithholding)
                    .ifPresent(bytes -> sendFromCore(chunk.with(bytes)));
        }
        if (output.write().isPresent()) {
            shared.diskBudget().spend(logWriter.write(output.write().get()));
        }
        deferredSends.add(output.afterToken(), output.sendWhenDurable());
        if (output.restore().isPresent()) {
            applyQueue.addRestore(output.restore().get());
        }
        applyQueue.addEntries(output.committed());
        for (var read : output.reads()) {
            readDecided(read);
        }
        for (var notice : output.notices()) {
            noticed(parts, notice);
        }
        if (!output.notices().isEmpty()) {
            membershipChanges.noticesEnded(parts.core.isChangingMembers());
        }
        if (output.restore().isPresent()) {
            while (!awaitingSnapshot.isEmpty()) {
                awaitingSnapshot.removeFirst().accept(output.restore().get());
            }
            // A slow follower may receive one snapshot after another without ever taking one itself.
            deleteOldSnapshots(parts);
        }
        applyQueue.drainAfterStep();
    }

    /** Stops the node if it is about to discard committed entries, or reports their loss if the policy accepts it. */
    private void beforeTruncating(MessageFilter filter, long from) {
        if (from > filter.committedIndex()) {
            return;
        }
        var entries = from + " to " + filter.committedIndex();
        var cause = ". Probably another node was started on an old copy of its folder";
        var stop = results.stopAt(RaftProblem.COMMITTED_ENTRIES_LOST.problem(label + ": the leader has other entries in"
                + " place of the committed entries " + entries + ", of which this node may have the only copy" + cause
                + ". Continuing would lose acknowledged writes. To keep them, and lose the later writes instead, stop"
                + " all nodes and run \"maelstrom raft-recover\" on this node's folder alone"));
        if (stop.isPresent()) {
            throw stop.get();
        }
        var loss = RaftProblem.COMMITTED_ENTRIES_LOST.problem(loop.nodeId() + " has DISCARDED THE COMMITTED ENTRIES "
                + entries + ", because the leader has others in their place. Acknowledged writes are lost" + cause
                + ". Repair the data, and run \"raft-admin acknowledge committed-entries-lost\"");
        log.error("{}: {}", label, loss);
        results.reportLoss(loss);
        filter.discardedFrom(from);
    }

    /** Stops the node at an entry that its program would not read as it was written, or reports that if the policy accepts it. */
    private void beforeIgnoring(long index, String reason) {
        var stop = results.stopAt(RaftProblem.ENTRY_FIELD_IGNORED.problem(
                label + ": the entry at index " + index + " would lose a value: " + reason));
        if (stop.isPresent()) {
            throw stop.get();
        }
        var problem = RaftProblem.ENTRY_FIELD_IGNORED.problem(
                loop.nodeId() + " has applied an entry without one of its values: " + reason
                        + ". If the other nodes have that value, start this one on an empty folder. Then run \"raft-admin acknowledge entry-field-ignored\"");
        if (results.report(problem, index)) {
            log.warn("{}: {}", label, problem);
            applyQueue.hold(results.stored()); // a machine that persists itself is not given the entry twice
        }
    }

    private void deleteOldSnapshots(Running<E> parts) {
        var inUse = new ArrayList<>(parts.core.snapshotsInUse());
        inUse.addAll(applyQueue.pendingRestores());
        inUse.addAll(snapshotsBeingCopied);
        logWriter.deleteSnapshotsExcept(inUse);
    }

    private void readDecided(ReadOutcome outcome) {
        var promises = reads.decided(outcome);
        if (outcome instanceof ReadOutcome.Ready ready && !promises.isEmpty()) {
            leadershipPolicy.trustLeader(); // unlike a leader that confirms only reads that have expired
            applyQueue.addReads(promises, ready.index());
        }
    }

    private void noticed(Running<E> parts, Notice notice) {
        parts.proposals.noticed(notice);
        membershipChanges.noticed(notice);
        leadershipPolicy.noticed(notice);
        if ((notice instanceof Notice.LeadershipChanged || notice instanceof Notice.MembershipChanged)
                && !results.policy().accepted().contains(RaftProblem.ENTRY_FIELD_IGNORED.id())) {
            programs.meet(parts.core.status().membership().all());
        }
        switch (notice) {
            case Notice.LeadershipChanged changed -> leadershipChanged(changed);
            case Notice.MembershipChanged(long index, var members) ->
                applyQueue.add(new RaftEvent.MembershipChanged<>(index, members, false));
            case Notice.MembershipSettled(long index, var members) ->
                applyQueue.add(new RaftEvent.MembershipChanged<>(index, members, true));
            case Notice.SnapshotWanted(long bytes) -> requestSnapshot(bytes);
            default -> {} // the outcomes of proposals and admin operations, which are handled above
        }
    }

    private void leadershipChanged(Notice.LeadershipChanged changed) {
        if (changed.term() != leadership.term()) {
            leadershipPolicy.trustLeader();
            running().core.doubtLeader(false);
            diskGuard.termChanged();
        }
        leadership = changed;
        if (selfPersistence != null && changed.role() == RoleName.LEADER) {
            selfPersistence.elected(running().core);
        }
        var leader = changed.leader();
        quiescence.wake();
        batchThrottle.leadershipChanged();
        onLeadershipChange.run();
        tickTimer.leadershipChanged(leader.isPresent());
        metrics.leadershipChanged(changed);
        hooks.leads(name(), changed.role() == RoleName.LEADER);
        loop.signal(this::updateMonitoring);
        log.info("{}: {} of term {}, leader {}", label, changed.role(), changed.term(), leader.orElse("not known"));
        applyQueue.add(new RaftEvent.LeaderChanged<>(changed.role(), changed.term(), leader));
        requestTurnEnd();
    }

    // ---- callbacks of the collaborators

    private final class LogListener implements LogWriter.Listener {
        @Override
        public void requestSync() {
            requestTurnEnd();
        }

        @Override
        public void synced(long token, List<Snapshot> snapshots, long durationNanos) {
            metrics.recordSync(durationNanos);
            deferredSends.release(token);
            step(new Input.Persisted<>(token));
            for (var snapshot : snapshots) {
                step(new Input.SnapshotTaken<>(snapshot));
            }
            var parts = running();
            if (batchThrottle.isDue(parts.proposals.queuedCount())) {
                requestTurnEnd();
            }
            if (!snapshots.isEmpty()) {
                deleteOldSnapshots(parts);
            }
        }

        @Override
        public void stalled() {
            step(new Input.StorageStalled<>());
        }

        @Override
        public void damaged() {
            quiescence.wake();
            compactLog(Long.MAX_VALUE);
        }

        @Override
        public void writing(Promise<Snapshot> snapshot) {
            diskGuard.writing(snapshot);
        }
    }

    private final class ApplyListener implements ApplyQueue.Listener<E> {
        private final Consumer<RaftEvent<E>> events;

        ApplyListener(Consumer<RaftEvent<E>> events) {
            this.events = events;
        }

        @Override
        public void requestingSnapshot() {
            finishSample();
        }

        @Override
        public void delivered(long index) {
            finishSample();
            // The request bypasses the queue, so that it does not change the size of a round.
            if (sampler != null && selfPersistence == null && !snapshotter.isWriting() && sampler.request(index)) {
                events.accept(new RaftEvent.SnapshotRequested<>(index));
            }
        }

        @Override
        public @Nullable Proposer claim(Proposal<E> proposal) {
            return running().proposals.claim(proposal);
        }

        @Override
        public void delivering(long index, Proposal<E> proposal) {
            var unread = options.codec().unreadIn(proposal.bytes());
            if (unread.isPresent()) {
                var unused = proposal.value(); // the codec refuses a renamed component, which has another remedy
                beforeIgnoring(
                        index,
                        "it has " + unread.get()
                                + ". If other nodes read it, upgrade this node. If it was removed on purpose, name it in @JsonIgnoreProperties on the class");
            }
            if (index <= lastStoredIndex) {
                options.codec().lossIn(proposal.bytes()).ifPresent(loss -> beforeIgnoring(index, loss));
            }
        }

        @Override
        public OwnEntries ownEntries() {
            return snapshotter.own();
        }

        @Override
        public void termReached(long term) {
            running().proposals.termReached(term);
        }

        @Override
        public void snapshotReached(long term) {
            running().proposals.snapshotReached(term);
            if (sampler != null) {
                sampler.restored(applyQueue.appliedIndex());
            }
        }

        @Override
        public Promise<Runnable> load(Snapshot snapshot) {
            return snapshotter.load(snapshot);
        }

        @Override
        public void requestDrain() {
            requestTurnEnd();
        }
    }

    private final class ProposalListener implements ProposalRouter.Listener<E> {
        @Override
        public Optional<Problem> refusalOf(byte[] value) {
            var refusal = mayUseReserve || OwnEntry.isIn(value) ? Optional.<Problem>empty() : diskGuard.refusal();
            if (refusal.isEmpty() && leadership.role() != RoleName.LEADER) {
                refusal = diskGuard.exhaustion();
            }
            return refusal.isPresent() ? refusal : programs.refusalOf(value);
        }

        @Override
        public Optional<Problem> refusalOfEntries(long bytes) {
            return diskGuard.refusalOfEntries(bytes);
        }

        @Override
        public void report(RaftEvent<E> outcome) {
            applyQueue.add(outcome);
        }

        @Override
        public void reportAhead(RaftEvent<E> outcome) {
            applyQueue.addAhead(outcome);
        }

        @Override
        public void reportAhead(Promise<Long> promise, RpcError error) {
            applyQueue.addAhead(promise, error);
        }

        @Override
        public void applied(long proposedNanos) {
            if (metrics.isExported()) {
                metrics.recordProposal(loop.nowNanos() - proposedNanos);
            }
        }
    }

    private final class LeadingReplica implements LeadershipPolicy.Replica {
        @Override
        public boolean leads() {
            return leadership.role() == RoleName.LEADER;
        }

        @Override
        public Status flush() {
            endTurn();
            return coreStatus();
        }

        @Override
        public Set<String> willingMembers() {
            return Group.this.willingMembers();
        }

        @Override
        public Optional<RpcError> refusal() {
            return Group.this.refusal().map(reason -> new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, reason));
        }

        @Override
        public Optional<Answer> transfer(String target) {
            return step(new Input.TransferLeadership<>(target));
        }
    }

    private final class StoringReplica implements DiskGuard.Replica {
        @Override
        public Storage files() {
            return files.get();
        }

        @Override
        public Membership membership() {
            return Group.this.membership().latest();
        }

        @Override
        public Set<String> liveMembers() {
            return Group.this.liveMembers();
        }

        @Override
        public long snapshotBytes() {
            return running().core.snapshot().sizeBytes();
        }

        @Override
        public long logBytes() {
            return running().core.appliedBytes();
        }

        @Override
        public void report(String member, String reason) {
            send(member, new RaftForwardFailed(name(), List.of(), reason, RaftProblem.DISK_FULL.id()));
        }

        @Override
        public void requestSnapshot() {
            compactLog(Long.MAX_VALUE);
        }

        @Override
        public void wake() {
            quiescence.wake();
        }
    }

    private final class ChangingReplica implements MembershipChanges.Replica {
        @Override
        public Optional<Answer> begin(Membership target) {
            return step(new Input.ChangeMembership<>(target));
        }

        @Override
        public Optional<PendingChange> pending() {
            return isRunning() ? PendingChange.of(running().core) : Optional.empty();
        }

        @Override
        public Optional<PendingChange> inherited() {
            return isRunning()
                            && leadership.role() == RoleName.LEADER
                            && !running().core.isChangingMembers()
                    ? running().filter.inheritedChange()
                    : Optional.empty();
        }

        @Override
        public void resume(PendingChange change) {
            step(new Input.ResumeChange<>(change.target(), change.before(), change.remainingNanos()));
        }

        @Override
        public void cancel(String reason) {
            step(new Input.CancelChange<>(reason));
        }
    }

    private final class GuardedReplica implements ParticipationGuard.Replica {
        @Override
        public void send(String dest, RaftWire.OfGroup message) {
            Group.this.send(dest, message);
        }

        @Override
        public void deliver(String src, RaftWire.OfGroup message) {
            dispatch(src, message);
        }

        @Override
        public void resumed(List<DeferredMessages.Deferred> messages) {
            messages.forEach(deferred -> loop.signal(() -> receive(deferred.from(), deferred.message())));
            step(new Input.Resumed<>());
        }

        @Override
        public void hastenElection() {
            step(new Input.HastenElection<>());
        }

        @Override
        public void removed(long index, Membership members) {
            applyQueue.add(new RaftEvent.MembershipChanged<>(index, members, true));
            requestTurnEnd();
        }
    }

    private final class SleepingReplica implements Quiescence.Replica {
        @Override
        public Notice.LeadershipChanged leadership() {
            return leadership;
        }

        @Override
        public Status status() {
            return coreStatus();
        }

        @Override
        public boolean needsTicks() {
            var parts = running();
            boolean hasRequests = parts.proposals.openCount() > 0 || reads.count() > 0;
            return hasRequests
                    || (isProbed && !readiness.isReady())
                    || membershipChanges.isPending()
                    || leadershipPolicy.isTransferring()
                    || !applyQueue.isEmpty()
                    || !logWriter.isAtRest()
                    || diskGuard.needsTicks()
                    || (selfPersistence != null && !selfPersistence.isIdle())
                    || !parts.filter.problems().isEmpty();
        }

        @Override
        public boolean isLastInputHeartbeatOf(String leader) {
            return running().fastPath.isLastInputHeartbeatOf(leader);
        }

        @Override
        public void resumeFollowing(String leader, long heardNanos) {
            running().filter.heardLeader();
            running().fastPath.repeatHeartbeat(heardNanos);
            send(leader, new RaftHeartbeatAck(name(), leadership.term(), 0));
        }

        @Override
        public void resumeTicks() {
            tickTimer.arm(loop.nowNanos());
        }
    }
}
