package dev.gyre.replica.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.NodeContext;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.ResultPolicy;
import dev.gyre.core.Role;
import dev.gyre.core.RpcError;
import dev.gyre.core.SimulationHooks;
import dev.gyre.core.explain.Inspector;
import dev.gyre.core.host.Readiness;
import dev.gyre.core.loop.Gate;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.admin.AdministeredGroup;
import dev.gyre.raft.admin.GroupRequest;
import dev.gyre.raft.admin.SessionAdmin;
import dev.gyre.raft.comparison.ComparedMember;
import dev.gyre.raft.comparison.HashComparison;
import dev.gyre.raft.engine.Attempt;
import dev.gyre.raft.engine.Checksum;
import dev.gyre.raft.engine.Control;
import dev.gyre.raft.engine.Engine;
import dev.gyre.raft.engine.State;
import dev.gyre.raft.engine.StateQuota;
import dev.gyre.raft.group.Promises;
import dev.gyre.raft.replicated.ReplicaFlags;
import dev.gyre.replica.Indexed;
import dev.gyre.replica.Machine;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.state.Entry;
import dev.gyre.replica.state.ExceptionReporter;
import dev.gyre.replica.state.MachineStorage;
import dev.gyre.replica.state.Program;
import dev.gyre.replica.state.ReplicatedMachine;
import dev.gyre.replica.wire.Format;
import dev.gyre.replica.wire.JsonProtocol;
import dev.gyre.replica.wire.Owner;
import dev.gyre.replica.wire.Wire;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One member of a replicated state machine. It assembles the parts, and routes requests and Raft's events to them.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the replies and events
 * @param <S> the class of the machine
 */
public final class Member<C, R, S extends Machine<C, R>> {
    /** The quota counts a machine and its snapshot. The rest is for the copy that verifies that, and for the log. */
    private static final int DEFAULT_QUOTA_HEAP_SHARE = 3;

    /** The node's side of a group. */
    interface Host {
        /** Adds the Raft group to the node. */
        RaftService<Entry> addRaft(RaftOptions<Entry> options, Consumer<RaftEvent<Entry>> events);

        /** Makes that group available to operators. */
        AdministeredGroup administer(RaftService<?> raft, RaftOptions<?> options, Supplier<List<Problem>> problems);
    }

    /** Where a request comes from. */
    enum Origin {
        /** A client in this node, which has all roles. */
        LOCAL,

        /** A client whose request has been authorized. */
        CLIENT,

        /** Another member. Its request is not forwarded, so that members who disagree on the leader do not loop. */
        MEMBER
    }

    private final String address;
    private final String group;
    private final MemberSettings settings;
    private final OwnerNames owners;
    private final JsonProtocol json;
    private final ReplicatedMachine<C, R, S> machine;
    private final RaftService<Entry> raft;
    private final AdministeredGroup admin;
    private final Engine engine;
    private final Meters meters;
    private final GroupClock clock;
    private final Throttle throttle;
    private final Applier applier;
    private final HashComparison hashes;
    private final Leadership leadership;
    private final Recovery recovery;
    private final Admission<C> admission;
    private final Members members;
    private final Watches watches;
    private final QueryRunner queries;
    private boolean isStopped;

    /**
     * Adds a Raft group to a node, and starts to apply its log to a machine.
     *
     * @param address the name of the group in requests
     * @param sharesNode returns whether the node runs other groups of a replica, a job or a service
     * @throws IOException if a machine on disk cannot continue from its last commit
     */
    Member(
            NodeContext<ReplicaProtocol, Runnable> node,
            Host host,
            SteadyClock steady,
            OwnerNames owners,
            String address,
            RaftOptions<Entry> options,
            Program<C, R, S> program,
            MachineStorage<C, R, S> storage,
            MemberSettings settings,
            BooleanSupplier sharesNode)
            throws IOException {
        this.address = address;
        this.settings = settings;
        this.owners = owners;
        group = options.group();
        var hooks = SimulationHooks.of(node);
        json = program.codecs().json();
        machine = storage.replicated();
        raft = host.addRaft(options, this::onRaftEvent);
        raft.setResultPolicy(settings.resultPolicy());
        raft.internals().probeReadiness();
        admin = host.administer(raft, options, this::ownProblems);
        var quota = new StateQuota(quotaBytes(node, storage, settings), storage.state()::measure, node::nowNanos);
        try {
            engine = new Engine(
                    group,
                    raft,
                    admin,
                    storage.state(),
                    quota,
                    new Driver(node, program.type(), storage.hashesSnapshots()));
        } catch (IOException | RuntimeException e) {
            raft.internals().discardEvents(); // a log that was cut would otherwise stop the whole node
            throw e;
        }
        meters = new Meters(node.monitoring(), group);
        clock = new GroupClock(steady);

        // Other versions of the program may represent the same state differently.
        var name = "the machine of " + group + " in version " + program.version();
        throttle = new Throttle(node::nowNanos);
        applier = new Applier(raft, engine, storage, quota, throttle, hooks, name);
        members = new Members(node, raft, address);
        // Drawn once, because the first entry of an attempt to lead may still be committed after a second attempt.
        long newGroup = node.random().nextLong(1, 1L << 53);
        leadership = new Leadership(
                node,
                raft,
                engine,
                applier,
                clock,
                address,
                members,
                term -> leaderOf(term, newGroup, node, members),
                options);
        applier.onChange(this::stateChanged);
        boolean rollsBack = settings.rollsBack().orElse(hooks.equals(SimulationHooks.NONE));
        if (rollsBack && storage.state() instanceof State.InMemory) {
            var folder = options.durability().isDurable() ? node.storage().folder() : Optional.<Path>empty();
            machine.guard().enable(node, group, engine.stallTimeout(), folder, sharesNode);
        }
        var inspector = Inspector.of(node);
        inspector.hosts("state(" + group + ")", () -> isStopped ? Optional.empty() : storage.inspectable());
        var reporter = new ExceptionReporter(inspector);
        machine.reportTo(reporter, rollsBack, node.monitoring());
        recovery = new Recovery(
                node, raft, engine, machine, applier, members, leadership, throttle, group, address, rollsBack);
        var traits = new ComparedMember.Traits(program.version(), storage.shape(), storage.hasCanonicalHash());
        hashes = new HashComparison(raft, admin, engine, new Compared(), traits);
        applier.onChange(hashes::scheduleBatch);
        admission = new Admission<>(
                address,
                program,
                machine,
                engine,
                quota,
                applier,
                throttle,
                reporter,
                raft.internals().programs());
        queries = new QueryRunner(node, engine, members, machine.guard().movesQueries());
        watches = new Watches(
                node, machine, engine, applier, meters.gauge("replica_watches", "Watches that wait at this node."));
        admin.refuseBy(index -> serve(new Wire.Refuse(address, index), Origin.CLIENT));
        admin.manageSessions(new AdministeredSessions());
        program.codecs().commands().prepare();
        program.codecs().replies().prepare();
    }

    private static long quotaBytes(NodeContext<?, ?> node, MachineStorage<?, ?, ?> storage, MemberSettings settings) {
        long usual = storage.state() instanceof State.OnDisk ? 0 : node.memoryBytes() / DEFAULT_QUOTA_HEAP_SHARE;
        return ReplicaFlags.of(node).quotaOr(settings.quotaBytes().orElse(usual), usual);
    }

    private Leader leaderOf(long term, long newGroup, NodeContext<?, Runnable> node, Members members) {
        var summary = applier.summary();
        clock.applied(summary.timeNanos(), false);
        return new Leader(
                node, engine, applier, members, hashes, settings, new Stamps(node, clock, summary, term, newGroup));
    }

    private final class Driver implements Engine.Driver {
        private final NodeContext<?, Runnable> node;
        private final Class<?> machineClass;
        private final boolean hashesSnapshots;

        Driver(NodeContext<?, Runnable> node, Class<?> machineClass, boolean hashesSnapshots) {
            this.node = node;
            this.machineClass = machineClass;
            this.hashesSnapshots = hashesSnapshots;
        }

        @Override
        public boolean announceSnapshot() {
            boolean isAnnounced = isCurrent();
            if (isAnnounced) {
                node.signals()
                        .send(() -> leadership.serving().ifPresent(leader -> leader.announceSnapshot(hashesSnapshots)));
            }
            return isAnnounced;
        }

        @Override
        public Promise<Control.Result> propose(Control control) {
            return serve(new Wire.Step(address, control), Origin.CLIENT).map(reply -> ((Wire.StepOk) reply).result());
        }

        @Override
        public void restored(long index) {
            applier.refresh();
        }

        @Override
        public void checkpointDelayed() {
            recovery.rollBackIfHalted();
        }

        @Override
        public void repliesChanged(long index, Checksum given) {
            hashes.repliesChanged(index, given);
        }

        @Override
        public Promise<?> confirmReplies() {
            return hashes.confirmReplies();
        }

        @Override
        public Class<?> machineClass() {
            return machineClass;
        }
    }

    private final class Compared implements ComparedMember {
        @Override
        public long appliedIndex() {
            return recovery.report(settings.version()).logIndex();
        }

        @Override
        public Promise<?> proposeNothing() {
            return leadership.forward(new Wire.Close(address, 0), true);
        }

        @Override
        public boolean hasFailedCall() {
            return recovery.report(settings.version()).haltedAt().isPresent();
        }

        @Override
        public Promise<Long> history() {
            return applier.historyOfLastEntry();
        }

        /** Sends the hash in the form that release 0.5.0 compares. */
        @Override
        public void hashed(long index, int version, long hash) {
            members.others()
                    .forEach(member -> members.send(member, new ReplicaProtocol.StateHash(index, version, hash)));
        }

        @Override
        public void stoppedServing() {
            leadership.restart();
        }

        @Override
        public boolean tryReplace(Consumer<Runnable> replacement) {
            return recovery.tryReplace(replacement);
        }
    }

    private final class AdministeredSessions implements SessionAdmin {
        @Override
        public Promise<List<GroupRequest.SessionUse>> list() {
            return serve(new Wire.ListSessions(address), Origin.CLIENT)
                    .map(reply -> ((Wire.SessionList) reply).sessions());
        }

        @Override
        public Promise<?> end(long session) {
            return Promises.andThen(engine.readCurrent(() -> machine.isOpen(session)), isOpen -> {
                if (!isOpen.get()) {
                    throw new RpcError(
                            ErrorCode.PRECONDITION_FAILED, "the group " + group + " has no open session " + session);
                }
                return serve(new Wire.Close(address, session), Origin.CLIENT);
            });
        }
    }

    private Promise<Wire> listSessions() {
        return engine.readCurrent(machine::openSessions)
                .map(open -> new Wire.SessionList(
                        open.get().stream().map(this::useOf).toList()));
    }

    private GroupRequest.SessionUse useOf(ReplicatedMachine.OpenSession open) {
        var usage = open.usage();
        return new GroupRequest.SessionUse(
                usage.session(),
                owners.nameOf(open.owner()),
                usage.lastSequence(),
                throttle.thrownBy(usage.session()),
                usage.answerBytes(),
                TimeUnit.NANOSECONDS.toMillis(Math.max(0, clock.timeNanos() - usage.lastUsedNanos())),
                open.isEvictable());
    }

    private void onRaftEvent(RaftEvent<Entry> event) {
        if (event instanceof RaftEvent.Committed<Entry>(long index, long term, var entry, boolean here)) {
            recovery.delivered(index, entry, here);
            applier.apply(index, term, entry, here);
            if (entry.operation() instanceof Entry.Hash) {
                hashes.compute(index);
            } else if (entry.operation() instanceof Entry.Snapshot(boolean isCompared)) {
                var hash = engine.snapshot(index);
                if (isCompared) {
                    hashes.compare(index, hash);
                }
            }
            return;
        }
        engine.onEvent(event);
        if (event instanceof RaftEvent.LeaderChanged<Entry> changed) {
            clock.leaderKnown(changed.leader().isPresent());
            hashes.leaderChanged(changed.leader()); // first, because a member that has stopped must not begin to lead
            leadership.changed(changed);
        } else if (event instanceof RaftEvent.MembershipChanged<Entry> changed) {
            hashes.membersChanged(changed.members());
        }
    }

    private void stateChanged() {
        var summary = applier.summary();
        clock.applied(summary.timeNanos(), leadership.token().isPresent());
        meters.update(summary);
        leadership.stateChanged();
    }

    // ---- requests

    /** Serves a request of a client in this node. The callbacks of the promise must not throw. */
    public Promise<Wire> serveLocally(Wire.Request request) {
        try {
            return serve(request instanceof Wire.Open open ? open.from(Owner.NODE) : request, Origin.LOCAL);
        } catch (RpcError refusal) {
            return Promise.of(Outcome.of(refusal));
        }
    }

    /** Serves a request of a client whose parts have yet to be authorized. */
    Promise<Wire> serveClient(Wire.Request request, Gate gate) {
        switch (request) {
            case Wire.Submit submit -> {
                var batch = admission.batch(submit);
                admission.authorize(batch, gate);
                return submit(batch, true);
            }
            case Wire.Query query -> {
                return query(admission.authorizedQuery(query.command(), gate));
            }
            case Wire.Queries queries -> {
                return queryAll(new QueryBatch<>(queries, bytes -> admission.authorizedQuery(bytes, gate)));
            }
            case Wire.Locate locate -> admission.authorize(new ReplicaProtocol.OpenSession(), gate);

            case Wire.Describe describe -> {} // the names of components are no secret from a reader
            case Wire.Open open -> admission.authorize(new ReplicaProtocol.OpenSession(), gate);
            case Wire.Close close -> admission.authorize(new ReplicaProtocol.CloseSession(close.session()), gate);
            case Wire.Watch watch ->
                admission.authorize(new ReplicaProtocol.Watch(watch.prefix(), watch.after()), gate);
            default -> throw new RpcError(ErrorCode.PERMISSION_DENIED, "only members may send this request");
        }
        return serve(request, Origin.CLIENT);
    }

    Promise<Wire> serve(Wire.Request request, Origin origin) {
        boolean mayForward = origin != Origin.MEMBER;
        return switch (request) {
            case Wire.Submit submit -> submit(admission.batch(submit), mayForward);
            case Wire.Query query -> query(admission.decode(query.command()));
            case Wire.Queries queries -> queryAll(new QueryBatch<>(queries, admission::decode));
            case Wire.Locate locate -> Promises.ok(new Wire.Located(leader()));
            case Wire.Describe describe -> members.describe(admission.replyComponents(), mayForward);
            case Wire.Watch watch -> watches.serve(watch, origin == Origin.LOCAL);
            case Wire.Open open -> leadership.serve(open, mayForward, leader -> leader.open(open));
            case Wire.Close close -> leadership.serve(close, mayForward, leader -> leader.close(close));
            case Wire.ListSessions list -> leadership.serve(list, mayForward, leader -> listSessions());
            case Wire.Release release -> leadership.released(release);
            case Wire.Step step -> leadership.serve(step, mayForward, leader -> leader.restore(step.control()));
            case Wire.Probe probe -> Promises.ok(recovery.report(settings.version()));
            case Wire.Refuse refuse -> recovery.refuse(refuse, mayForward);
        };
    }

    private Promise<Wire> submit(Batch<C> batch, boolean mayForward) {
        return leadership.serve(batch.request(), mayForward, leader -> admission.submit(batch, leader));
    }

    private Promise<Wire> query(C command) {
        return queries.answer(() -> Wire.Answers.of(machine.query(command)));
    }

    private Promise<Wire> queryAll(QueryBatch<C> batch) {
        return queries.answer(() -> batch.answer(machine::query));
    }

    /** Returns a promise of the reply to a successful keep-alive. A follower may have yet to learn the timeout. */
    Promise<Wire> sessionTerms() {
        return engine.<Wire>readCurrent(() -> new Wire.KeepAliveOk(
                        group, TimeUnit.NANOSECONDS.toMillis(machine.summary().sessionTimeoutNanos())))
                .map(Attempt::get);
    }

    /** Returns the role that a request of the public protocol requires. */
    Role roleOf(ReplicaProtocol request) {
        return admission.roleOf(request);
    }

    void authorize(ReplicaProtocol request, Gate gate) {
        admission.authorize(request, gate);
    }

    /** Serves a message of the public protocol that has been authorized, and returns its reply if it has one. */
    Optional<Promise<ReplicaProtocol>> serve(ReplicaProtocol request, Origin origin, long owner) {
        if (request instanceof ReplicaProtocol.StateHash) {
            return Optional.empty(); // only release 0.5.0 compares these
        }
        return Optional.of(json.serve(address, request, translated -> serve(translated.from(owner), origin)));
    }

    /** Returns a promise of the result of {@code reader} on a state that includes every acknowledged command. */
    public <T extends @Nullable Object> Promise<Attempt<Indexed<T>>> read(Function<? super S, ? extends T> reader) {
        return engine.readCurrent(() -> machine.<T>read(reader));
    }

    // ---- status

    /** Returns the name of the group in requests. */
    public String address() {
        return address;
    }

    /** Returns whether this member knows that the group has switched to the {@linkplain Format#SERVED served format}. */
    public boolean isCurrent() {
        return applier.summary().uses(Format.SERVED);
    }

    /** Returns whether the state includes an entry of a leader. */
    public boolean hasServed() {
        return applier.summary().group() != 0;
    }

    /** Returns the number of the Raft group, once this member has applied an entry of it. */
    OptionalLong number() {
        return raft.isRunning() && hasServed() ? OptionalLong.of(raft.groupNumber()) : OptionalLong.empty();
    }

    public RaftService<?> raft() {
        return raft;
    }

    /** Returns the policy in effect, which includes the operator's settings. */
    public ResultPolicy resultPolicy() {
        return raft.internals().results().policy();
    }

    public AdministeredGroup admin() {
        return admin;
    }

    public Optional<String> leader() {
        return leadership.leaderId();
    }

    /** Returns whether this member can serve. Any thread may call this. */
    public Readiness readiness() {
        return raft.internals().readiness(address.equals(Wire.MAIN));
    }

    /** See {@link Engine#findingsIfBlocked}. */
    public Optional<List<Problem>> findingsIfBlocked() {
        return engine.findingsIfBlocked();
    }

    public LeaderLease lease() {
        return leadership.lease();
    }

    /** Registers a listener for the fencing token with which this member leads, starting with the current one. */
    public void onLeadership(Consumer<OptionalLong> listener) {
        leadership.onChange(listener);
        if (leadership.token().isPresent()) {
            listener.accept(leadership.token());
        }
    }

    private List<Problem> ownProblems() {
        var summary = applier.summary();
        var problems = new ArrayList<Problem>();
        recovery.problem().ifPresent(problems::add);
        throttle.problem().ifPresent(problems::add);
        engine.refusal().filter(reason -> summary.logIndex() > 0).ifPresent(problems::add);
        problems.addAll(engine.problems());
        problems.addAll(hashes.problems());
        leadership.problem().ifPresent(problems::add);
        if (summary.freeSessions() <= 0) {
            problems.add(RaftProblem.SESSIONS_FULL.problem("the group has " + summary.sessions()
                    + " sessions, so a new client is refused, unless it can evict"
                    + " an idle session that nobody relies on. Close clients that are no longer needed, which \"raft-admin sessions idle\" shows,"
                    + " or shorten the session timeout"));
        }
        return problems;
    }

    // ---- stopping

    /** Commits and closes the machine, after the group has been stopped at a node that keeps running. */
    Promise<Boolean> stop() {
        isStopped = true;
        leadership.suspend(RaftProblem.GROUP_STOPPED.problem("the group has been stopped at this node"));
        recovery.stop();
        hashes.stop();
        meters.unregister();
        return engine.stop();
    }

    /** Commits and closes the machine, when the node has handled its last event. */
    void shutDown() {
        leadership.suspend(NodeProblem.NODE_STOPPING.problem("the node is shutting down"));
        engine.recordStop();
        try {
            engine.close(true);
        } catch (IOException e) {
            throw new InvariantViolation("the replica cannot commit and close the machine: " + e, e);
        }
    }

    /** Closes the machine without committing it, after the node has ended. Any thread may call this. */
    void close() throws IOException {
        engine.close(false);
    }
}
