package dev.gyre.replica.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.config.Setting;
import dev.gyre.core.config.SettingValues;
import dev.gyre.core.explain.Inspector;
import dev.gyre.core.log.FailureText;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.engine.Engine;
import dev.gyre.raft.engine.StateFailure;
import dev.gyre.raft.group.Promises;
import dev.gyre.replica.state.Entry;
import dev.gyre.replica.state.ExceptionReporter;
import dev.gyre.replica.state.Failure;
import dev.gyre.replica.state.HungCall;
import dev.gyre.replica.state.ReplicatedMachine;
import dev.gyre.replica.wire.Call;
import dev.gyre.replica.wire.Format;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Gets a group past a call of the machine that has failed.
 *
 * <p>A member whose machine has {@linkplain ReplicatedMachine halted} keeps voting and replicating, and asks the others
 * how they have fared.
 *
 * <ul>
 *   <li>If one of them is past the call, the fault is this member's own, and it stops. A further group stops without
 *       its node.
 *   <li>If a majority has halted at the same call, the leader can commit an {@link Entry.Refuse}. It does so by itself
 *       if no client can have had a reply to the entry. Otherwise the call has probably succeeded once, under another
 *       program, and only an operator may decide to undo it. The same holds for a timer or the end of a session, because no client would
 *       learn of its loss, and later commands may rely on its effect.
 * </ul>
 *
 * <p>The decision follows the entry in the log. Each member that learns of it rolls its state back to the last snapshot or
 * commit, and applies the log again without the call. It then stores its state, so that this is not repeated. On the way it
 * also stores the state before the refused call, so that the next bad command of a burst does not repeat the log again.
 *
 * <p>A decision on a command without a reply also postpones the commands that follow it in the log, since any of them may cost
 * another rollback. Their clients send them again, and the {@link Throttle} decides when they are admitted. They then
 * enter the log in a {@linkplain Entry.Trial trial}, so that a burst needs no operator even if the leader fails.
 *
 * <p>A call that has {@linkplain HungCall hung} may return at another member, or at another time. So a member tries it again if
 * it is known to have returned, and the leader refuses it by itself only if every member has halted at it.
 *
 * <p>A machine that cannot be committed or opened needs no decision. Its member rolls back until that works, and stops only
 * if the group can do without it.
 */
final class Recovery {
    private static final Logger log = SafeLogger.of(Recovery.class);

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /** The followers halt within a round trip after the leader, so the first questions follow each other quickly. */
    private static final Duration FIRST_RETRY_DELAY = Duration.ofMillis(5);

    private static final Duration MAX_REOPEN_DELAY = Duration.ofSeconds(5);

    /** A member that cannot store its state keeps the whole log in memory, which its node's other groups need. */
    private static final int MAX_FAILURES_IN_A_ROW = 5;

    /** Storing this much of a state costs about as much as repeating one command. */
    private static final int STATE_BYTES_PER_COMMAND = 1 << 10;

    private static final Pattern HALT_AT = Pattern.compile("(.+):([0-9]{1,18})[.]([0-9]{1,9})");

    private final NodeContext<?, Runnable> node;
    private final RaftService<Entry> raft;
    private final Engine engine;
    private final ReplicatedMachine<?, ?, ?> machine;
    private final Applier applier;
    private final Members members;
    private final Leadership leadership;
    private final Throttle throttle;
    private final String group;
    private final String groupFlag;
    private final boolean isMain;
    private final boolean rollsBack;
    private final LongConsumer rollbackCounter;

    /** The entries that this process has proposed, and that have been delivered but not applied. */
    private final ArrayDeque<Long> ownEntries = new ArrayDeque<>();

    /** The last entry that this process has applied, which a rollback does not lower. */
    private long reachedIndex;

    private Optional<Failure> failure = Optional.empty();
    private long haltedNanos;
    private boolean isRollingBack;

    /** The last entry of which a member has reported that no client has a reply. */
    private long vouchedIndex;
    /** The last entry with which a leadership has begun. */
    private long leadIndex;
    /** The entry of the first call since {@link #leadIndex} that the group has refused by itself, or 0. */
    private long burstIndex;

    /** The entries of the {@linkplain Entry.Trial trials} since {@link #leadIndex} that have not passed. */
    private final NavigableSet<Long> trials = new TreeSet<>();

    /** The entry before which all trials have ended, which a rollback does not lower. */
    private long passedIndex;

    /** The entry before which the state is to be stored when it is delivered again, or 0. */
    private long savepointIndex;
    /** The index of the last command before the latest savepoint. */
    private long savedCommand;

    /** Identifies the current rollback. */
    private long rollback;
    /** Why this member has stopped its group for good, if it has. */
    private Optional<Problem> end = Optional.empty();

    Recovery(
            NodeContext<?, Runnable> node,
            RaftService<Entry> raft,
            Engine engine,
            ReplicatedMachine<?, ?, ?> machine,
            Applier applier,
            Members members,
            Leadership leadership,
            Throttle throttle,
            String group,
            String address,
            boolean rollsBack) {
        isMain = address.equals(Wire.MAIN);
        groupFlag = isMain ? "" : " --group " + address;
        this.node = node;
        this.raft = raft;
        this.engine = engine;
        this.machine = machine;
        this.applier = applier;
        this.members = members;
        this.leadership = leadership;
        this.throttle = throttle;
        this.group = group;
        this.rollsBack = rollsBack;
        rollbackCounter = node.monitoring()
                .counter(
                        "replica_rollbacks",
                        "Rollbacks of the machine for a command that the group has refused.",
                        group);
        applier.onChange(this::stateChanged);
        applier.onRestore(this::restored);
        if (rollsBack) {
            engine.onFailure(this::storageFailed, !isMain);
        }
        engine.explainStallsWith(this::wayOutOfStall);
        var settings = SettingValues.of(node);
        settings.read(Setting.HALT_AT, this::haltAt).ifPresent(text -> settings.report(Setting.HALT_AT, text, ""));
    }

    private String haltAt(String text) {
        var parts = HALT_AT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "expected a group, an index and the number of a call, as in raft:4711.2");
        }
        if (parts.group(1).equals(group)) {
            machine.tracker().haltAt(new Call(Long.parseLong(parts.group(2)), Integer.parseInt(parts.group(3))));
        }
        return text;
    }

    private String wayOutOfStall() {
        return machine.tracker()
                .running()
                .map(call ->
                        ". If the call returns at no member and a restart does not help, restart all with \"--halt-at "
                                + group + ":" + call.logIndex() + "." + call.ordinal()
                                + "\", and then have the group refuse it")
                .orElse("");
    }

    /** Begins a new leadership, whose fencing token is above those in the backup. */
    private void restored() {
        if (failure.isEmpty() && !isRollingBack && raft.isRunning()) {
            leadership.resume();
        }
    }

    /**
     * Takes note of an entry, before it is applied.
     *
     * @param here whether this process has proposed it
     */
    void delivered(long index, Entry entry, boolean here) {
        if (here) {
            ownEntries.add(index);
        }
        if (index == savepointIndex && !isRollingBack) {
            savepointIndex = 0;
            engine.savepoint().whenDone(isStored -> savedCommand = isStored.orThrow() ? savedCommand : 0);
        }
        if (entry.operation() instanceof Entry.Lead && index > leadIndex) {
            leadIndex = index;
            burstIndex = 0;
            endTrialsBefore(index);
        } else if (entry.operation() instanceof Entry.Passed passed) {
            endTrialsBefore(passed.index());
        } else if (entry.operation() instanceof Entry.Trial && index >= passedIndex) {
            trials.add(index);
        }
        if (entry.operation() instanceof Entry.Refuse decision) {
            if (entry.term() != 0 && burstIndex == 0 && decision.call().logIndex() >= leadIndex) {
                burstIndex = decision.call().logIndex();
            }
            engine.update("follow the decision at index " + index, () -> machine.decide(decision), isNeeded -> {
                if (isNeeded) {
                    rollBack(decision);
                } else if (!isRollingBack && failure.isEmpty()) {
                    node.signals().send(engine::store);
                }
            });
        }
    }

    private void endTrialsBefore(long index) {
        passedIndex = Math.max(passedIndex, index);
        trials.headSet(index).clear();
    }

    private void stateChanged() {
        var summary = applier.summary();
        reachedIndex = Math.max(reachedIndex, summary.logIndex());
        while (!ownEntries.isEmpty() && ownEntries.getFirst() <= reachedIndex) {
            ownEntries.removeFirst();
        }
        if (isRollingBack || end.isPresent() || summary.failure().equals(failure)) {
            return;
        }
        if (HungCall.isRepeatable(summary.failure().flatMap(Failure::cause))) {
            rollBack();
            return;
        }
        failure = summary.failure();
        if (failure.isEmpty()) {
            resume(); // a snapshot has replaced the state
        } else if (failure.get().isHang() && failure.get().call().logIndex() <= reachedIndex) {
            tryAgain();
        } else if (rollsBack) {
            halt(failure.get());
        } else {
            throw fatal(failure.get(), "");
        }
    }

    private InvariantViolation fatal(Failure failure, String remark) {
        var reason = node.monitoring() instanceof FailureText.Server ? failure.summary() : failure.description();
        var text = "the replica cannot apply the entry at index "
                + failure.call().logIndex() + ", because " + reason + remark;
        return failure.cause()
                .map(cause -> new InvariantViolation(text, cause))
                .orElseGet(() -> new InvariantViolation(text));
    }

    private @Nullable Throwable forLog(@Nullable Throwable cause) {
        return cause == null ? null : FailureText.forLog(cause, node.monitoring());
    }

    private void halt(Failure cause) {
        haltedNanos = node.nowNanos();
        var problem = problem().orElseThrow();
        log.error(
                "{} {}: {}", node.nodeId(), group, problem, forLog(cause.cause().orElse(null)));
        suspend(problem);
        consult(cause, FIRST_RETRY_DELAY);
    }

    /** Repeats a call that has hung, and that is known to be able to return. */
    private void tryAgain() {
        log.warn(
                "{} {}: a call has hung that has returned before or elsewhere, and gets twice the time",
                node.nodeId(),
                group);
        failure = Optional.empty();
        machine.guard().extendLimit();
        rollBack();
    }

    private void suspend(Problem reason) {
        engine.reportReadiness(component(), Optional.of(reason));
        leadership.suspend(reason);
    }

    /** Takes this member out of its group, which can do without it or has no use for it. */
    private void giveUp(InvariantViolation reason) {
        if (isMain) {
            node.vitalSignals().send(() -> {
                throw reason;
            });
        } else if (end.isEmpty()) {
            end = Optional.of(RaftProblem.MACHINE_FAILED.problem("the group has stopped at " + node.nodeId()
                    + ", because " + reason.getMessage() + ". Correct the cause, and restart the node"));
            log.error("{} {}: {}", node.nodeId(), group, end.get(), forLog(reason.getCause()));
            suspend(end.get());
            var unused = raft.groupsIn(node).stop(group);
        }
    }

    private String component() {
        return "commands of " + group;
    }

    private void resume() {
        engine.reportReadiness(component(), Optional.empty());
        leadership.resume();
    }

    /** Returns what an operator has to know while the machine is halted. */
    Optional<Problem> problem() {
        if (end.isPresent()) {
            return end;
        }
        return failure.map(cause -> cause.code()
                .problem("the machine of " + node.nodeId() + " has halted at index "
                        + cause.call().logIndex()
                        + ", because " + cause.summary()
                        + ". If the group has not gone on within seconds, run a program that can apply the command, or"
                        + " have the group refuse it with \"raft-admin refuse "
                        + cause.call().logIndex() + groupFlag
                        + "\". That undoes the command even if a client has been told that it succeeded"
                        + (cause.isUnattended()
                                ? ". The group never refuses a timer or the end of a session by itself"
                                : "")));
    }

    /** Returns this member's answer to a probe. */
    Wire.Report report(int version) {
        var haltedAt = failure.map(Failure::call);
        boolean isUnacknowledged =
                haltedAt.isPresent() && isUnacknowledged(haltedAt.get().logIndex());
        return new Wire.Report(
                version,
                isRollingBack || engine.hasFailed() ? 0 : applier.summary().logIndex(),
                haltedAt,
                isUnacknowledged);
    }

    /** Returns whether this member knows that no client has a reply to an entry at which it has halted. */
    private boolean isUnacknowledged(long index) {
        return index == vouchedIndex || ownEntries.contains(index);
    }

    /**
     * Returns whether the log shows the same. A leader that has halted answers nothing until it has begun a new leadership, and
     * neither does one during a trial. Only a member that has been delivered the whole log may ask.
     */
    private boolean isInBurst(long index) {
        return (burstIndex != 0 && index >= burstIndex && applier.summary().isBinary()) || trials.lower(index) != null;
    }

    // ---- deciding

    private boolean isHaltedBy(Failure cause) {
        return !isRollingBack && end.isEmpty() && failure.equals(Optional.of(cause)) && raft.isRunning();
    }

    private void consult(Failure cause, Duration delay) {
        if (isHaltedBy(cause)) {
            var next = Collections.min(List.of(delay.multipliedBy(2), RETRY_DELAY));
            decide(cause, false).whenDone(outcome -> node.timers().after(delay, () -> consult(cause, next)));
        }
    }

    /** Carries out an operator's decision, or passes it to the leader. */
    Promise<Wire> refuse(Wire.Refuse request, boolean mayForward) {
        if (leadership.electedTerm() == 0) {
            return leadership.forward(request, mayForward);
        }
        var cause = failure.filter(halt -> halt.call().logIndex() == request.logIndex() && !isRollingBack);
        if (cause.isEmpty()) {
            return refusal(RaftProblem.COMMAND_NOT_REFUSABLE.problem("the machine of the leader " + node.nodeId()
                    + " has not halted at index " + request.logIndex() + ": see the problems in the status"));
        }
        return decide(cause.get(), true);
    }

    private static Promise<Wire> refusal(Problem reason) {
        return Promise.of(Outcome.of(new RpcError(ErrorCode.PRECONDITION_FAILED, reason)));
    }

    /** Proposes to refuse the call if this member leads and may do so, and stops this member if the fault is its own. */
    private Promise<Wire> decide(Failure cause, boolean isOrdered) {
        // After the read, this member has seen any decision that has let another one pass.
        return Promises.andThen(
                members.censusOfResponsive().map(census -> remember(cause.call(), census)),
                census -> Promises.andThen(raft.read(), index -> {
                    var settled = new Promise<Boolean>();
                    engine.update("wait for decisions", () -> true, done -> settled.complete(new Outcome.Ok<>(done)));
                    return Promises.andThen(settled, done -> decide(cause, census, isOrdered));
                }));
    }

    /** Keeps what the proposer of an entry knows, in case it ends before the group has decided. */
    private Members.Census remember(Call call, Members.Census census) {
        if (census.reports().values().stream()
                .anyMatch(
                        report -> report.isUnacknowledged() && report.haltedAt().equals(Optional.of(call)))) {
            vouchedIndex = call.logIndex();
        }
        return census;
    }

    private Promise<Wire> decide(Failure cause, Members.Census census, boolean isOrdered) {
        if (!isHaltedBy(cause)) {
            return Promises.ok(new Wire.Done());
        }
        var call = cause.call();
        var halted = new ArrayList<String>();
        boolean isUnacknowledged = isUnacknowledged(call.logIndex()) || isInBurst(call.logIndex());
        for (var entry : census.reports().entrySet()) {
            var report = entry.getValue();
            if (report.logIndex() >= call.logIndex()
                    || report.haltedAt().filter(at -> at.compareTo(call) > 0).isPresent()) {
                if (cause.isHang()) {
                    tryAgain();
                } else {
                    giveUp(fatal(
                            cause,
                            ". The member " + entry.getKey() + " has applied it, so the fault is in this"
                                    + " node's program or machine"));
                }
                return refusal(RaftProblem.COMMAND_NOT_REFUSABLE.problem(entry.getKey() + " has applied the command"));
            }
            if (report.haltedAt().equals(Optional.of(call))) {
                halted.add(entry.getKey());
            }
        }
        if (leadership.electedTerm() == 0 || !members.isMajorityWith(halted)) {
            return Promises.unavailable(RaftProblem.COMMAND_NOT_REFUSABLE.problem(
                    "a command is refused only when the leader and a majority have halted at it"));
        }

        if (cause.isHang()) {
            isUnacknowledged &= halted.containsAll(members.others()) && leadIndex <= call.logIndex();
        }
        if (!isOrdered && !isUnacknowledged) {
            return refusal(RaftProblem.COMMAND_NOT_REFUSABLE.problem(
                    "only an operator can refuse a command that may have been acknowledged"));
        }
        if (!isOrdered && cause.isUnattended()) {
            return refusal(RaftProblem.COMMAND_NOT_REFUSABLE.problem(
                    "only an operator can refuse a timer or the end of a session"));
        }
        return propose(cause, isUnacknowledged ? leadership.electedTerm() : 0);
    }

    /** @param term this leader's term if no client has a reply to the call, and otherwise 0 */
    private Promise<Wire> propose(Failure cause, long term) {
        // The reason goes to the command's client or, if there is none, into a finding that all readers see.
        var reason = cause.isUnattended() ? cause.summary() : cause.description();
        boolean postpones =
                term != 0 && cause.command().isPresent() && applier.summary().uses(Format.POSTPONING_REFUSALS);
        var decision = new Entry.Refuse(
                cause.call(), "the group has refused the command, because " + reason, List.of(), postpones);
        return raft.submit(new Entry(true, 0, term, 0, 0, decision)).map(index -> new Wire.Done());
    }

    // ---- following a decision

    private void rollBack(Entry.Refuse decision) {
        if (isRollingBack || end.isPresent()) {
            return;
        }
        rollbackCounter.accept(1);
        failure.filter(cause -> cause.call().equals(decision.call()))
                .ifPresent(cause ->
                        cause.command().ifPresent(request -> throttle.refused(request, cause.summary(), haltedNanos)));
        long command = applier.summary().index();
        if (command - savedCommand > engine.storingBytes() / STATE_BYTES_PER_COMMAND) {
            savedCommand = command;
            savepointIndex = decision.call().logIndex();
        }
        log.warn(
                "{} {}: rolling back to leave out a call at index {}",
                node.nodeId(),
                group,
                decision.call().logIndex());
        rollBack();
    }

    /**
     * Returns a halted machine to its last commit, of which it can take a checkpoint, and lets it halt again. Without that,
     * a group whose majority needs the checkpoint could never commit a decision.
     */
    void rollBackIfHalted() {
        if (failure.isPresent() && !isRollingBack) {
            rollBack();
        }
    }

    /** Replaces the state by other means than a rollback, and returns false if that is not possible now. */
    boolean tryReplace(Consumer<Runnable> replacement) {
        boolean isPossible = !isRollingBack && end.isEmpty() && raft.isRunning();
        if (isPossible) {
            replace(replacement);
        }
        return isPossible;
    }

    private void rollBack() {
        replace(engine::rollBack);
    }

    /** @param replacement receives the action to run when the log is delivered again */
    private void replace(Consumer<Runnable> replacement) {
        isRollingBack = true;
        leadership.suspend(
                RaftProblem.MACHINE_HALTED.problem("the machine of " + node.nodeId() + " is being rolled back"));
        long own = ++rollback;
        replacement.accept(() -> {
            if (own != rollback || end.isPresent()) {
                return;
            }
            isRollingBack = false;
            failure = Optional.empty();
            applier.refresh();
            resume();
        });
    }

    // ---- failures of the machine's storage

    private void storageFailed(StateFailure cause) {
        isRollingBack = true;
        long own = ++rollback;
        suspend(cause.problem());
        if (cause.isPermanent()) {
            giveUp(cause.toViolation());
            return;
        }
        new ExceptionReporter(Inspector.of(node)).threwWhileStoring("the storage of the machine", cause.cause());
        log.error("{} {}: {}", node.nodeId(), group, cause.problem(), cause.inARow() == 1 ? cause.cause() : null);
        members.census().whenDone(census -> {
            var healthy = census.orThrow().reports().entrySet().stream()
                    .filter(member -> member.getValue().logIndex() > 0
                            && member.getValue().haltedAt().isEmpty())
                    .map(Map.Entry::getKey)
                    .toList();
            reopen(cause, healthy, own);
        });
    }

    private void reopen(StateFailure cause, List<String> healthy, long own) {
        var voters = raft.status().core().membership().voters();
        var successors = healthy.stream().filter(voters::contains).toList();
        if (cause.inARow() >= MAX_FAILURES_IN_A_ROW && 2 * successors.size() > voters.size()) {
            giveUp(cause.toViolation());
            return;
        }
        if (leadership.electedTerm() != 0 && !successors.isEmpty()) {
            // If this fails, the member either recovers or tries again after its next failure.
            var unused = raft.transferLeadership(successors.get(cause.inARow() % successors.size()));
        }
        node.timers()
                .after(Collections.min(List.of(RETRY_DELAY.multipliedBy(cause.inARow()), MAX_REOPEN_DELAY)), () -> {
                    if (own == rollback) {
                        rollBack();
                    }
                });
    }

    void stop() {
        node.monitoring().unregisterMeter("replica_rollbacks", group);
        engine.reportReadiness(component(), Optional.empty());
    }
}
