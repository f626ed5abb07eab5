package dev.gyre.raft;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Timer;
import dev.gyre.raft.core.Answer;
import dev.gyre.raft.core.Input;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.Message;
import dev.gyre.raft.core.Notice;
import dev.gyre.raft.core.Output;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.RaftCore;
import dev.gyre.raft.core.ReadOutcome;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.storage.LogStorage;
import dev.gyre.raft.storage.SnapshotReader;
import dev.gyre.raft.storage.SnapshotWriter;
import dev.gyre.raft.wire.Proposal;
import dev.gyre.raft.wire.RaftWire;
import dev.gyre.raft.wire.WireMessages;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One group at one node: steps its core, and carries out what that says, in the order of {@link Output}. What takes a disk or many messages together
 * waits for the end of the node's turn; see {@link GroupMultiplexer}.
 */
final class Group<E> {
    private static final Logger log = LoggerFactory.getLogger(Group.class);

    /** A node is not ready if it has not heard its leader for this many election timeouts. */
    private static final int LEADER_SILENCE_TIMEOUTS = 4;

    /** Nor is it if it trails its leader by more than this many. */
    private static final int LAG_TIMEOUTS = 20;

    final RaftOptions<E> options;
    private final GroupMultiplexer part;
    final LogWriter<Proposal<E>> disk;
    private final CoreStarterAndDamageReporter beginning;
    private final WireMessages<E> wire;
    private final GroupCounters counters;
    private final Readiness readiness;
    private final DeferredSends<Proposal<E>> held;
    private final GroupSender<E> sender;
    private final ProposalFlushGate batching;
    private final PendingAdminOperations changes = new PendingAdminOperations();
    private final PendingReads reads;
    final ApplyAndEventQueue<E> delivery;
    private final LogMemoryBudget.Share memory;
    private final SnapshotSaverAndLoader<E> snapshots;
    final ApplyLagAdmissionControl admission;
    final TickTimer ticks;
    final Quiescence quiescence;
    private final EarlyMessages early = new EarlyMessages();
    private boolean awaitsTurnEnd;
    private @Nullable HeartbeatFastPathCore<E> running;
    private @Nullable Gate gate;

    final GroupShutdownHandover departure;

    /** Until its {@link #start} it is one that still reads its log. */
    Group(RaftOptions<E> options, GroupMultiplexer part, Consumer<RaftEvent<E>> events) {
        this.options = options;
        this.part = part;
        var monitoring = part.node().monitoring();
        this.counters = new GroupCounters(new GroupMeters(monitoring, options.group(), part.groupCount()));
        this.readiness = new Readiness(monitoring, options.group(), this::read, timeouts(LAG_TIMEOUTS));
        this.batching = new ProposalFlushGate(part);
        this.memory = part.logMemory().share(this::giveUpLog);
        this.wire = new WireMessages<>(options.group(), options.codec());
        this.reads = new PendingReads(options.settings().limits().maxWaitingReads());
        this.beginning = new CoreStarterAndDamageReporter(label());
        this.disk = new LogWriter<>(this, part, options.durability().stallTimeout(), counters);
        this.sender = new GroupSender<>(part, wire, this::gate, disk);
        this.held = new DeferredSends<>(sender::send);
        this.snapshots = new SnapshotSaverAndLoader<>(disk, part, events::accept);
        long heartbeatNanos = options.settings().timing().heartbeatIntervalNanos();
        this.ticks = new TickTimer(part, name(), options.settings().timing(), this::tick);
        this.quiescence = new Quiescence(this, part, options.settings().timing());
        this.delivery = new ApplyAndEventQueue<>(
                events::accept,
                new ApplyAndEventQueue.World(part, counters, new ApplyRate(heartbeatNanos)),
                () -> loaded().proposals,
                this::atTurnEnd,
                snapshots::load);
        this.departure = new GroupShutdownHandover(this, reads);
        this.admission = new ApplyLagAdmissionControl(part, options, delivery);
    }

    /** Its log was read, and holds this state. */
    void start(LogStorage<Proposal<E>> storage, PersistedState<Proposal<E>> state) {
        disk.begin(storage);
        var core = beginning.core(options, part, state, storage);
        gate = openGate(core, state, storage);
        long term = state.hardState().term();
        var proposals = new ProposalRouter<>(options, part, delivery::tell, delivery::tellFirst, counters, term);
        running = new HeartbeatFastPathCore<>(core, proposals);
        if (state.snapshot().last().index() > 0) {
            delivery.restore(state.snapshot());
        }
        ticks.begin(core.status().membership().voters(), core.nextDeadlineNanos());
        memory.hold(core.logMemoryBytes());
        early.take().forEach(word -> received(word.from(), word.message()));
        atTurnEnd();
    }

    private Gate openGate(RaftCore<?> core, PersistedState<?> state, LogStorage<?> storage) {
        var node = part.node();
        var identity = new GroupIdentityCheck(node, options, core, disk::identify);
        boolean isEmpty = identity.begin(state, storage);
        var roster = new RosterKeeper(node, options, core, storage.roster(), disk::writeRoster);
        var standing = new Standing(node, options, core, identity, roster, new Standing.Replica() {
            @Override
            public void send(String dest, RaftWire.OfGroup message) {
                part.send(dest, message);
            }

            @Override
            public void deliver(String src, RaftWire.OfGroup message) {
                accepted(src, message);
            }

            @Override
            public void resumed(List<EarlyMessages.Early> deferred) {
                deferred.forEach(early -> part.signal(() -> received(early.from(), early.message())));
                ticks.arm(core.nextDeadlineNanos());
            }

            @Override
            public void removed(long index, Membership members) {
                delivery.tell(new RaftEvent.MembershipChanged<>(index, members, true));
                atTurnEnd();
            }

            @Override
            public Timer stoppedTimer(Runnable action) {
                return part.stoppedTimer(action);
            }
        });
        standing.begin(isEmpty, part.startNanos());
        return new Gate(node, options, core, identity, roster, standing);
    }

    Gate gate() {
        if (gate == null) {
            throw new IllegalStateException(label() + ": the log is still being read");
        }
        return gate;
    }

    private long timeouts(int count) {
        return count * options.settings().timing().electionTimeoutMaxNanos();
    }

    String name() {
        return options.group();
    }

    /** Who this is, for the log. */
    String label() {
        return self() + " " + name();
    }

    private String self() {
        return part.node().nodeId();
    }

    // ---- what is asked of it

    void propose(E value) {
        quiescence.wake();
        var now = running;
        var refusal = refusal();
        if (now == null) {
            delivery.tell(new RaftEvent.ProposalFailed<>(value, "the log is still being read"));
        } else if (refusal.isPresent()) {
            delivery.tellFirst(new RaftEvent.ProposalFailed<>(value, refusal.get()));
        } else {
            now.proposals.propose(value, admission);
        }
        atTurnEnd();
    }

    /** Returns why this node has to send its clients elsewhere. */
    private Optional<String> refusal() {
        return gate == null ? Optional.empty() : gate.standing().refusal();
    }

    Promise<Long> read() {
        var refusal = refusal();
        if (refusal.isPresent()) {
            return failed(ErrorCode.TEMPORARILY_UNAVAILABLE, refusal.get());
        }
        quiescence.wake();
        atTurnEnd();
        return reads.add(part.node().nowNanos() + options.proposals().timeout().toNanos());
    }

    Promise<Long> snapshot(long index, SnapshotWriter writer) {
        var now = running;
        if (now == null || index > delivery.index()) {
            throw new IllegalArgumentException("a snapshot of the state after entry " + index
                    + ": the last one that was handed on is " + delivery.index());
        }
        if (index <= now.core.status().snapshot().last().index() || snapshots.hasAsNew(index)) {
            return Promise.of(new Outcome.Ok<>(index)); // one as new has come from a leader, or is on its way
        }
        var written = snapshots.take(now.core.snapshotAt(index), writer);
        if (written.isDone()) {
            memory.tookCheapSnapshot();
        }
        return written;
    }

    <T> void restoreBy(SnapshotReader<T> reader, Consumer<? super T> taker) {
        snapshots.restoreBy(reader, taker);
    }

    Promise<Membership> changeMembership(Membership target) {
        return refusal()
                .map(reason -> Group.<Membership>failed(ErrorCode.TEMPORARILY_UNAVAILABLE, reason))
                .orElseGet(() -> changes.begin(target, step(new Input.ChangeMembership<>(target))));
    }

    Promise<String> transferLeadership(String target) {
        return refusal()
                .map(reason -> Group.<String>failed(ErrorCode.TEMPORARILY_UNAVAILABLE, reason))
                .orElseGet(() -> changes.begin(target, step(new Input.TransferLeadership<>(target))));
    }

    static <T> Promise<T> failed(ErrorCode code, String reason) {
        return Promise.of(Outcome.of(new RpcError(code, reason)));
    }

    HeartbeatFastPathCore<E> loaded() {
        if (running == null) {
            throw new IllegalStateException(label() + ": the log is still being read");
        }
        return running;
    }

    /** Whether nothing waits that needs the clock to end. */
    boolean hasNothingOpen() {
        boolean isAsked = loaded().proposals.openCount() > 0 || reads.count() > 0 || changes.isAnyOpen();
        return !isAsked
                && delivery.isEmpty()
                && disk.isAtRest()
                && gate().problems().isEmpty();
    }

    RaftStatus status() {
        var now = loaded();
        return new RaftStatus(
                now.core.status(),
                delivery.index(),
                now.proposals.openCount(),
                reads.count(),
                options.durability().isDurable(),
                counters.read());
    }

    boolean isRunning() {
        return running != null;
    }

    /** Asks for a snapshot, behind which no more of the log is kept than this: the node has no room for it. */
    void giveUpLog(long retainedBytes) {
        var now = running;
        if (now != null
                && delivery.index() > now.core.status().snapshot().last().index()) {
            now.core.retainAtMost(retainedBytes);
            snapshots.wanted(label(), now.core.logMemoryBytes(), delivery);
            atTurnEnd();
        }
    }

    // ---- what happens to it

    /** Takes a message, and returns false if it is refused because its sender is not a member. */
    boolean received(String src, RaftWire.OfGroup message) {
        var verdict = gate == null ? Gate.Verdict.PASS : gate.check(src, message, quiescence.isAsleep());
        if (verdict == Gate.Verdict.PASS) {
            accepted(src, message);
        }
        return verdict != Gate.Verdict.REFUSED;
    }

    private void accepted(String src, RaftWire.OfGroup message) {
        var now = running;
        var answer = now == null
                ? null
                : now.answerToRepeated(src, message, part.node().nowNanos());
        if (answer != null) {
            part.send(src, answer);
            return;
        }
        admission.heard(message);
        sender.received(src, message);
        switch (message) {
            case RaftWire.RaftForward forward
            when now != null -> now.proposals.forwarded(src, forward, now.leadership, admission);
            case RaftWire.RaftForwardFailed failed when now != null -> now.proposals.forwardFailed(failed);
            case RaftWire.RaftForward lost -> {} // a network may lose messages, and a node that starts is no different
            case RaftWire.RaftForwardFailed lost -> {}
            case RaftWire.RaftAppend append when admission.isTooMuch(append) -> {} // it comes again
            case RaftWire.RaftAppend append when now != null -> append(src, append);
            default -> {
                var known = GroupMultiplexer.readable(src, () -> wire.toCore(src, self(), message));
                if (now == null) {
                    early.add(src, message);
                } else {
                    step(new Input.Received<>(known));
                }
            }
        }
        if (now != null) {
            atTurnEndIfNeeded(now);
        }
    }

    private void append(String src, RaftWire.RaftAppend append) {
        Message<Proposal<E>> decoded;
        try {
            decoded = wire.toCore(src, self(), append);
        } catch (IllegalArgumentException e) {
            gate().cannotDecode(src, append.term(), String.valueOf(e.getMessage()));
            throw new RpcError(ErrorCode.MALFORMED_REQUEST, "from " + src + ": " + e.getMessage());
        }
        readiness.leaderCommitted(append.commit());
        step(new Input.Received<>(decoded));
    }

    private void tick() {
        if (quiescence.skipsTick()) {
            return;
        }
        var now = loaded();
        long nanos = part.node().nowNanos();
        disk.rest();
        beginning.tell(now.core, disk);
        now.proposals.expire(nanos, now.leadership.role());
        now.proposals.repeat(now.leadership, nanos);
        if (!reads.isEmpty()) {
            reads.expire(nanos, admission::whyNoRead);
        }
        admission.caughtUp();
        refusal().ifPresent(now.proposals::failWaiting);
        if (gate().standing().isSilent()) {
            ticks.arm(nanos + options.settings().timing().electionTimeoutMinNanos());
        } else if (ticks.takeTick(now.leadership, now.core.nextDeadlineNanos())) {
            if (now.leadership.role() == RoleName.LEADER && gate().roster().refresh(!part.hasManyGroups())) {
                now.core.requestNoOp();
            }
            step(new Input.Tick<>());
        } else {
            ticks.arm(now.core.nextDeadlineNanos());
        }
        monitor();
        atTurnEnd();
    }

    /** Brings the gauges and the readiness up to date. */
    private void monitor() {
        if (counters.meters.isExported) {
            boolean hearsLeader = gate().hearsLeader(timeouts(LEADER_SILENCE_TIMEOUTS));
            counters.meters.update(status(), hearsLeader);
            var obstacle =
                    gate().obstacle().or(() -> hearsLeader ? Optional.empty() : Optional.of("no leader is known"));
            readiness.update(obstacle, delivery.index(), part.node().nowNanos());
        }
    }

    /** Something waits for the end of this turn. */
    void atTurnEnd() {
        if (!awaitsTurnEnd) {
            awaitsTurnEnd = true;
            part.atTurnEnd(this);
        }
    }

    private void atTurnEndIfNeeded(HeartbeatFastPathCore<E> now) {
        if (disk.hasUnsynced() || batching.isDue(now.proposals.queuedCount()) || reads.isAnyWaiting()) {
            atTurnEnd();
        }
    }

    void endTurn() {
        awaitsTurnEnd = false;
        var now = running;
        if (now != null) {
            if (batching.isDue(now.proposals.queuedCount()) && !departure.isHandingOver()) {
                now.proposals.flush(
                        now.leadership,
                        values -> step(new Input.Propose<>(values)).orElseThrow());
            }
            if (reads.isAnyWaiting() && now.leadership.leader().isPresent()) {
                reads.flush(ticket -> step(new Input.Read<>(ticket)));
            }
            disk.sync();
        }
        delivery.pump();
    }

    // ---- steps

    private Optional<Answer> step(Input<Proposal<E>> input) {
        var now = running;
        if (now == null) {
            return Optional.empty();
        }
        quiescence.beforeStep(input);
        var output = now.step(input, part.node().nowNanos());
        carryOut(now, output);
        memory.hold(now.core.logMemoryBytes());
        ticks.arm(now.core.nextDeadlineNanos());
        return output.answer();
    }

    /** Loops, not lambdas: most lists are empty, and without the optimising compiler each lambda costs a call into the JVM. */
    private void carryOut(HeartbeatFastPathCore<E> now, Output<Proposal<E>> output) {
        gate().stepped(output);
        batching.stepped(output);
        sender.sendReady(output);
        if (output.write().isPresent()) {
            disk.write(output.write().get());
        }
        held.add(output.afterToken(), output.sendWhenDurable());
        if (output.restore().isPresent()) {
            delivery.restore(output.restore().get());
        }
        delivery.entries(output.committed());
        for (var read : output.reads()) {
            decided(read);
        }
        for (var notice : output.notices()) {
            noticed(now, notice);
        }
        if (output.restore().isPresent()) {
            // A follower that lags may be sent one after the other, and make none itself meanwhile.
            deleteOldSnapshots(now);
        }
        delivery.pumpBehindStep();
    }

    private void deleteOldSnapshots(HeartbeatFastPathCore<E> now) {
        disk.deleteSnapshotsBut(now.core.snapshotsInUse(), delivery.restoring());
    }

    private void decided(ReadOutcome outcome) {
        var promises = reads.decided(outcome);
        if (outcome instanceof ReadOutcome.Ready ready && !promises.isEmpty()) {
            delivery.read(promises, ready.index());
        }
    }

    private void noticed(HeartbeatFastPathCore<E> now, Notice notice) {
        now.proposals.noticed(notice);
        changes.noticed(notice, self(), name());
        switch (notice) {
            case Notice.LeadershipChanged(var role, long term, var leader) -> {
                now.leadership = (Notice.LeadershipChanged) notice;
                quiescence.wake();
                batching.leadershipChanged();
                part.balancer().leadershipChanged();
                ticks.goOn(leader.isPresent());
                counters.leadershipChanged(now.leadership);
                part.signal(this::monitor);
                log.info("{} {}: {} of term {}, leader {}", self(), name(), role, term, leader.orElse("not known"));
                delivery.tell(new RaftEvent.LeaderChanged<>(role, term, leader));
                atTurnEnd();
            }
            case Notice.MembershipChanged(long index, var members) ->
                delivery.tell(new RaftEvent.MembershipChanged<>(index, members, false));
            case Notice.MembershipSettled(long index, var members) ->
                delivery.tell(new RaftEvent.MembershipChanged<>(index, members, true));
            case Notice.SnapshotWanted(long bytes) -> snapshots.wanted(label(), bytes, delivery);
            default -> {} // of changes and of proposals: these tell it
        }
    }

    // ---- what becomes of what was written

    /** A file that is in use is damaged. A snapshot that is taken now takes its place. */
    void damaged() {
        quiescence.wake();
        giveUpLog(Long.MAX_VALUE);
    }

    /** All writes up to a token are durable, and these snapshots of this node are. */
    void durable(long token, List<Snapshot> taken) {
        held.release(token);
        step(new Input.Persisted<>(token));
        taken.forEach(snapshot -> step(new Input.SnapshotTaken<>(snapshot)));
        var now = running;
        if (now != null && batching.isDue(now.proposals.queuedCount())) {
            atTurnEnd();
        }
        if (now != null && !taken.isEmpty()) {
            deleteOldSnapshots(now);
        }
    }

    /** A sync takes longer than is bearable; told again and again until it is done. */
    void stalled() {
        step(new Input.StorageStalled<>());
    }
}
