package dev.gyre.replica.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.admin.Promises;
import dev.gyre.raft.engine.Engine;
import dev.gyre.replica.state.Entry;
import dev.gyre.replica.state.Failure;
import dev.gyre.replica.state.ReplicatedMachine;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets a group past a call of the machine that has failed.
 *
 * <p>A member whose machine has {@linkplain ReplicatedMachine halted} keeps voting and replicating, and asks the others
 * how they have fared.
 *
 * <ul>
 *   <li>If one of them is past the call, the fault is this member's own, and it stops.
 *   <li>If a majority has halted at the same call, the leader can commit an {@link Entry.Refuse}. It does so by itself
 *       if no client can have had a reply to the entry. Otherwise the call has probably succeeded once, under another
 *       program, and only an operator may decide to undo it.
 * </ul>
 *
 * <p>The decision follows the entry in the log. Each member that learns of it rolls its state back to the last snapshot or
 * commit, and applies the log again without the call. It then stores its state, so that this is not repeated.
 */
final class Recovery {
    private static final Logger log = LoggerFactory.getLogger(Recovery.class);

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final NodeContext<?, Runnable> node;
    private final RaftService<Entry> raft;
    private final Engine engine;
    private final ReplicatedMachine<?, ?, ?> machine;
    private final Applier applier;
    private final Members members;
    private final Leadership leadership;
    private final String group;
    private final String groupFlag;
    private final boolean rollsBack;
    private final LongConsumer rollbackCounter;

    /** The entries that this process has proposed, and that have been delivered but not applied. */
    private final ArrayDeque<Long> ownEntries = new ArrayDeque<>();

    /** The last entry that this process has applied, which a rollback does not lower. */
    private long reachedIndex;

    private Optional<Failure> failure = Optional.empty();
    private boolean isRollingBack;

    Recovery(
            NodeContext<?, Runnable> node,
            RaftService<Entry> raft,
            Engine engine,
            ReplicatedMachine<?, ?, ?> machine,
            Applier applier,
            Members members,
            Leadership leadership,
            String group,
            String address,
            boolean rollsBack) {
        groupFlag = address.equals(Wire.MAIN) ? "" : " --group " + address;
        this.node = node;
        this.raft = raft;
        this.engine = engine;
        this.machine = machine;
        this.applier = applier;
        this.members = members;
        this.leadership = leadership;
        this.group = group;
        this.rollsBack = rollsBack;
        rollbackCounter = node.monitoring()
                .counter(
                        "replica_rollbacks",
                        "Rollbacks of the machine for a command that the group has refused.",
                        group);
        applier.onChange(this::stateChanged);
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
        if (entry.operation() instanceof Entry.Refuse decision) {
            engine.update("follow the decision at index " + index, () -> machine.decide(decision), isNeeded -> {
                if (isNeeded) {
                    rollBack(decision);
                } else if (!isRollingBack && failure.isEmpty()) {
                    node.signals().send(engine::store);
                }
            });
        }
    }

    private void stateChanged() {
        var summary = applier.summary();
        reachedIndex = Math.max(reachedIndex, summary.logIndex());
        while (!ownEntries.isEmpty() && ownEntries.getFirst() <= reachedIndex) {
            ownEntries.removeFirst();
        }
        if (isRollingBack || summary.failure().equals(failure)) {
            return;
        }
        failure = summary.failure();
        if (failure.isEmpty()) {
            resume(); // a snapshot has replaced the state
        } else if (rollsBack) {
            halt(failure.get());
        } else {
            throw fatal(failure.get(), "");
        }
    }

    private static InvariantViolation fatal(Failure failure, String remark) {
        var text = "the replica cannot apply the entry at index "
                + failure.call().logIndex() + ", because " + failure.description() + remark;
        return failure.cause()
                .map(cause -> new InvariantViolation(text, cause))
                .orElseGet(() -> new InvariantViolation(text));
    }

    private void halt(Failure cause) {
        var problem = problem().orElseThrow();
        log.error("{} {}: {}", node.nodeId(), group, problem, cause.cause().orElse(null));
        node.monitoring().notReady(component(), problem);
        leadership.suspend(problem);
        consult(cause);
    }

    private String component() {
        return "commands of " + group;
    }

    private void resume() {
        node.monitoring().ready(component());
        leadership.resume();
    }

    /** Returns what an operator has to know while the machine is halted. */
    Optional<Problem> problem() {
        return failure.map(cause -> cause.code()
                .problem("the machine of " + node.nodeId() + " has halted at index "
                        + cause.call().logIndex()
                        + ", because " + cause.description()
                        + ". If the group has not gone on within seconds, run a program that can apply the command, or"
                        + " have the group refuse it with \"raft-admin refuse "
                        + cause.call().logIndex() + groupFlag
                        + "\". That undoes the command even if a client has been told that it succeeded"));
    }

    /** Returns this member's answer to a probe. */
    Wire.Report report(int version) {
        var haltedAt = failure.map(Failure::call);
        boolean isUnacknowledged =
                haltedAt.isPresent() && ownEntries.contains(haltedAt.get().logIndex());
        return new Wire.Report(version, isRollingBack ? 0 : applier.summary().logIndex(), haltedAt, isUnacknowledged);
    }

    // ---- deciding

    private boolean isHaltedBy(Failure cause) {
        return !isRollingBack && failure.equals(Optional.of(cause)) && raft.isRunning();
    }

    private void consult(Failure cause) {
        if (isHaltedBy(cause)) {
            decide(cause, false).whenDone(outcome -> node.timers().after(RETRY_DELAY, () -> consult(cause)));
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
                members.census(),
                census -> Promises.andThen(raft.read(), index -> {
                    var settled = new Promise<Boolean>();
                    engine.update("wait for decisions", () -> true, done -> settled.complete(new Outcome.Ok<>(done)));
                    return Promises.andThen(settled, done -> decide(cause, census, isOrdered));
                }));
    }

    private Promise<Wire> decide(Failure cause, Members.Census census, boolean isOrdered) {
        if (!isHaltedBy(cause)) {
            return Promises.ok(new Wire.Done());
        }
        var call = cause.call();
        var halted = new ArrayList<String>();
        boolean isUnacknowledged = report(0).isUnacknowledged();
        for (var entry : census.reports().entrySet()) {
            var report = entry.getValue();
            if (report.logIndex() >= call.logIndex()
                    || report.haltedAt().filter(at -> at.compareTo(call) > 0).isPresent()) {
                var violation = fatal(
                        cause,
                        ". The member " + entry.getKey() + " has applied it, so the fault is in this"
                                + " node's program or machine");
                node.vitalSignals().send(() -> {
                    throw violation;
                });
                return refusal(RaftProblem.COMMAND_NOT_REFUSABLE.problem(entry.getKey() + " has applied the command"));
            }
            if (report.haltedAt().equals(Optional.of(call))) {
                halted.add(entry.getKey());
                isUnacknowledged |= report.isUnacknowledged();
            }
        }
        if (leadership.electedTerm() == 0 || !members.isMajorityWith(halted)) {
            return Promises.unavailable(RaftProblem.COMMAND_NOT_REFUSABLE.problem(
                    "a command is refused only when the leader and a majority have halted at it"));
        }
        if (!applier.summary().isBinary()
                && !(census.silent().isEmpty() && census.outdated().isEmpty())) {
            return refusal(RaftProblem.MEMBER_OUTDATED.problem(
                    "to refuse a command, every member must be running release 0.3.0 of Gyre or a later one"));
        }
        if (!isOrdered && !isUnacknowledged) {
            return refusal(RaftProblem.COMMAND_NOT_REFUSABLE.problem(
                    "only an operator can refuse a command that may have been acknowledged"));
        }
        var decision = new Entry.Refuse(call, "the group has refused the command, because " + cause.description());
        return Promises.andThen(
                raft.submit(new Entry(true, 0, 0, 0, 0, decision)), index -> Promises.ok(new Wire.Done()));
    }

    // ---- following a decision

    private void rollBack(Entry.Refuse decision) {
        if (isRollingBack) {
            return;
        }
        rollbackCounter.accept(1);
        log.warn(
                "{} {}: rolling back to leave out a call at index {}: {}",
                node.nodeId(),
                group,
                decision.call().logIndex(),
                decision.reason());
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

    private void rollBack() {
        isRollingBack = true;
        leadership.suspend(
                RaftProblem.MACHINE_HALTED.problem("the machine of " + node.nodeId() + " is being rolled back"));
        engine.rollBack(() -> {
            isRollingBack = false;
            failure = Optional.empty();
            applier.refresh();
            resume();
        });
    }

    void stop() {
        node.monitoring().unregisterMeter("replica_rollbacks", group);
        node.monitoring().ready(component());
    }
}
