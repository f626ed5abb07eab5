package dev.gyre.raft.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Timer;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.group.Group;
import dev.gyre.raft.shared.EventLoop;
import dev.gyre.raft.shared.PeerLiveness;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The work of a node that is being drained: it hands over every group that it leads, now or later, and keeps announcing
 * to the other members that they should not hand any to it.
 */
final class Drainer {
    /** The interval between checks while the node leads something. It is about as long as a transfer takes. */
    private static final Duration BUSY_INTERVAL = Duration.ofMillis(20);

    /** Enough transfers to share fsyncs, and few enough that each is decided within an election timeout. */
    private static final int CONCURRENT_MAX = 32;

    /** The promise fails if no group has been handed over for this many election timeouts. */
    private static final int PATIENCE_TIMEOUTS = 10;

    /** An error message names at most this many groups. */
    private static final int NAMED_MAX = 10;

    private final EventLoop loop;
    private final PeerLiveness liveness;
    private final Collection<Group<?>> groups;
    private final Timer checkTimer;
    private final Timer announceTimer;

    /** The groups that this node has led since {@link #drained} was created. */
    private final TreeSet<String> led = new TreeSet<>();

    private @Nullable Promise<List<String>> drained;
    private int fewestRemaining;
    private long progressNanos;

    /** @param groups a live view of the node's groups */
    Drainer(EventLoop loop, PeerLiveness liveness, Collection<Group<?>> groups) {
        this.loop = loop;
        this.liveness = liveness;
        this.groups = groups;
        this.checkTimer = loop.stoppedTimer(this::check);
        this.announceTimer = loop.stoppedTimer(this::announce);
    }

    /** See {@code RaftGroups.drain}. */
    Promise<List<String>> drain() {
        var promise = drained;
        if (promise == null) {
            promise = new Promise<>();
            drained = promise;
            fewestRemaining = Integer.MAX_VALUE;
            liveness.setDraining(true);
            announceTimer.reset(Duration.ZERO); // a node that is still being constructed cannot send
            checkTimer.reset(Duration.ZERO);
        }
        return promise;
    }

    /** See {@code RaftGroups.undrain}. */
    void undrain() {
        if (liveness.isDraining()) {
            liveness.setDraining(false);
            announceTimer.reset(Duration.ZERO);
            checkTimer.cancel();
            fail(
                    ErrorCode.ABORT,
                    RaftProblem.GROUP_CHANGE_ABORTED.problem("the drain of " + loop.nodeId() + " was cancelled"));
        }
    }

    /** Records that the leader of some group has changed. */
    void leadershipChanged() {
        if (liveness.isDraining() && !checkTimer.isActive()) {
            checkTimer.reset(BUSY_INTERVAL);
        }
    }

    private void announce() {
        var members = new TreeSet<String>();
        groups.stream().filter(Group::isRunning).forEach(group -> members.addAll(group.knownMembers()));
        members.remove(loop.nodeId());
        members.forEach(liveness::sendPulse);
        if (liveness.isDraining()) {
            announceTimer.reset(PeerLiveness.DRAIN_NOTICE_INTERVAL);
        }
    }

    private void check() {
        var remaining = groups.stream()
                .filter(group -> group.leadership().role() != RoleName.FOLLOWER || group.isHandingOver())
                .toList();
        long transfers = remaining.stream().filter(Group::isHandingOver).count();
        for (var group : remaining) {
            if (group.leadership().role() == RoleName.LEADER) {
                if (drained != null) {
                    led.add(group.name());
                }
                if (transfers < CONCURRENT_MAX && !group.isHandingOver()) {
                    group.handOverLeadership();
                    transfers += group.isHandingOver() ? 1 : 0;
                }
            }
        }
        // Handing over delivers events, and the service may have cancelled the drain in a callback.
        if (!remaining.isEmpty() && liveness.isDraining()) {
            checkTimer.reset(BUSY_INTERVAL);
        }
        if (drained != null) {
            report(remaining);
        }
    }

    private void report(List<Group<?>> remaining) {
        if (remaining.size() < fewestRemaining) {
            fewestRemaining = remaining.size();
            progressNanos = loop.nowNanos();
        }
        if (remaining.isEmpty()) {
            complete(new Outcome.Ok<>(List.copyOf(led)));
        } else if (remaining.stream().allMatch(Drainer::hasOneVoter)) {
            fail(
                    ErrorCode.PRECONDITION_FAILED,
                    RaftProblem.GROUP_CHANGE_INVALID.problem(
                            loop.nodeId() + " is the only voter of " + describe(remaining)
                                    + ", and remains the leader. Add another voter, and it will hand over"));
        } else if (remaining.stream().allMatch(this::isOverdue)) {
            fail(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    RaftProblem.GROUP_CHANGE_ABORTED.problem(
                            loop.nodeId() + " could not hand over " + describe(remaining)
                                    + ", and keeps trying. Check that another voter is running and is not draining"));
        }
    }

    private static boolean hasOneVoter(Group<?> group) {
        return group.coreStatus().membership().electorate().size() == 1;
    }

    private boolean isOverdue(Group<?> group) {
        long timeoutNanos = group.options().settings().timing().electionTimeoutMaxNanos();
        return loop.nowNanos() - progressNanos >= PATIENCE_TIMEOUTS * timeoutNanos;
    }

    private static String describe(List<Group<?>> groups) {
        var names = groups.stream().limit(NAMED_MAX).map(Group::name).toList();
        return "the groups " + names
                + (groups.size() > NAMED_MAX ? " and " + (groups.size() - NAMED_MAX) + " more" : "");
    }

    private void fail(ErrorCode code, Problem reason) {
        complete(Outcome.of(new RpcError(code, reason)));
    }

    private void complete(Outcome<List<String>> outcome) {
        var promise = drained;
        if (promise != null) {
            drained = null;
            led.clear();
            promise.complete(outcome);
        }
    }
}
