package dev.gyre.raft.engine;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.admin.Peers;
import dev.gyre.raft.core.RoleName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Keeps the members of a group from capturing their states at the same time. A member asks the others before it begins.
 * This only spreads the load, so one that does not answer counts as idle, and nobody waits for long.
 */
final class Turns {
    private static final Duration ASK_TIMEOUT = Duration.ofMillis(500);

    /** The log grows in memory while a snapshot waits. */
    private static final long MAX_WAIT_NANOS = Duration.ofSeconds(10).toNanos();

    /** The pause is random, because members that ask at the same moment all find each other busy. */
    private static final int MAX_PAUSE_MILLIS = 200;

    private final NodeContext<?, Runnable> node;
    private final RaftService<?> raft;
    private final Peers peers;

    /** The members that have understood the question, which release 0.3.0 does not. */
    private final SortedSet<String> current = new TreeSet<>();

    private int activities;

    Turns(NodeContext<?, Runnable> node, RaftService<?> raft, Peers peers) {
        this.node = node;
        this.raft = raft;
        this.peers = peers;
    }

    List<String> others() {
        return raft.status().core().membership().all().stream()
                .filter(member -> !member.equals(node.nodeId()))
                .toList();
    }

    /** Returns whether this member leads, and has at least so many others. */
    boolean leads(int followers) {
        return raft.status().core().leadership().role() == RoleName.LEADER && others().size() >= followers;
    }

    boolean areAllCurrent() {
        return current.containsAll(others());
    }

    /** Returns this member's answer. */
    boolean isBusy() {
        return activities > 0;
    }

    /** Makes this member busy until a promise completes. */
    void occupy(Promise<?> until) {
        activities++;
        until.whenDone(outcome -> activities--);
    }

    /** Returns a promise of the other members that are busy. It does not fail. */
    Promise<List<String>> ask() {
        var others = others();
        current.retainAll(others);
        return Promise.all(others.stream()
                        .map(member -> peers.isBusy(member, ASK_TIMEOUT))
                        .toList())
                .map(outcomes -> {
                    List<String> busy = new ArrayList<>();
                    for (int i = 0; i < others.size(); i++) {
                        if (outcomes.get(i) instanceof Outcome.Ok<Boolean>(var isBusy)) {
                            current.add(others.get(i));
                            if (isBusy) {
                                busy.add(others.get(i));
                            }
                        } else if (outcomes.get(i) instanceof Outcome.Failed<Boolean>(var error)
                                && error.code().equals(ErrorCode.NOT_SUPPORTED)) {
                            current.remove(others.get(i));
                        }
                    }
                    return busy;
                });
    }

    /** Runs an action when no other member is busy. */
    void await(Runnable action) {
        await(node.nowNanos(), action);
    }

    private void await(long sinceNanos, Runnable action) {
        var asked = ask();
        occupy(asked);
        asked.whenDone(outcome -> {
            if (outcome.orThrow().isEmpty() || node.nowNanos() - sinceNanos >= MAX_WAIT_NANOS) {
                action.run();
            } else {
                node.timers()
                        .after(
                                Duration.ofMillis(node.random().nextInt(MAX_PAUSE_MILLIS / 10, MAX_PAUSE_MILLIS)),
                                () -> await(sinceNanos, action));
            }
        });
    }
}
