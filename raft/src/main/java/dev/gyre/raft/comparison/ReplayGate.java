package dev.gyre.raft.comparison;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Problem;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.admin.GroupRequest.Past;
import dev.gyre.raft.comparison.Witnesses.Census;
import dev.gyre.raft.engine.ReplyLog;
import dev.gyre.raft.engine.RunRecord;
import dev.gyre.raft.group.GroupInternals;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;

/**
 * Decides whether a member that has just started may serve, if it has applied entries whose replies nobody has confirmed.
 *
 * <p>After the whole group has ended, the replies to its last entries may be known only to a member that is absent, or may have been
 * lost with the power. The same code repeats those replies, so it waits only briefly, for the case that its settings have
 * changed. New code waits until it is certain.
 */
final class ReplayGate {
    private static final Logger log = SafeLogger.of(ReplayGate.class);

    /** Covers members that are started together, and delays the recovery of a group that has lost one. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final NodeContext<?, ?> node;
    private final GroupInternals internals;
    private final ReplyLog replies;
    private final RunRecord run;
    private final Witnesses witnesses;

    /** The last entry that needs a witness, or -1 before the first comparison. A running member has proposed any later one. */
    private long awaited = -1;

    private long sinceNanos;
    private Optional<Problem> refusal = Optional.empty();

    ReplayGate(NodeContext<?, ?> node, GroupInternals internals, ReplyLog replies, RunRecord run, Witnesses witnesses) {
        this.node = node;
        this.internals = internals;
        this.replies = replies;
        this.run = run;
        this.witnesses = witnesses;
    }

    /** Takes note that this member has applied every acknowledged entry, and is about to ask the others. */
    void caughtUp() {
        if (awaited < 0) {
            awaited = replies.lastUnrecorded();
            sinceNanos = node.nowNanos();
        }
    }

    /** Returns why this member must not serve yet, given the answers of the others, of which none has contradicted it. */
    Optional<Problem> obstacle(Census census, Past own) {
        long index = Math.min(awaited, replies.lastUnrecorded()); // a repair has made it needless
        var pasts = census.pasts();
        pasts.put(node.nodeId(), own);
        var forgetful = pasts.entrySet().stream()
                .filter(member -> !member.getValue().remembersReplies())
                .map(Map.Entry::getKey)
                .toList();
        if (index == 0
                || witnesses.all().stream().anyMatch(other -> census.reachedBy(other) >= index)
                || isSettled(pasts, forgetful)) {
            return report(Optional.empty());
        }
        var absent = witnesses.all().stream()
                .filter(other -> !pasts.containsKey(other))
                .toList();
        if (!absent.isEmpty() && node.nowNanos() - sinceNanos < PATIENCE.toNanos()) {
            return Optional.of(RaftProblem.GROUP_STARTING.problem(
                    node.nodeId() + " is waiting for " + absent + " to confirm the replies to the last entries"));
        }
        boolean isNewCode =
                run.exists() ? run.hasNewCode() : pasts.values().stream().anyMatch(Past::hasNewCode);
        if (!isNewCode || (absent.isEmpty() && forgetful.isEmpty())) {
            return report(Optional.empty());
        }
        var problem = unconfirmed(index, absent, forgetful);
        if (internals.results().policy().stopsAt(problem)) {
            return report(Optional.of(problem));
        }
        var accepted = RaftProblem.REPLIES_UNCONFIRMED.problem(node.nodeId() + " has applied the entries up to index "
                + index + " with new code, and could not compare its replies, so acknowledged results may have changed."
                + " Check them, and run \"raft-admin acknowledge replies-unconfirmed\"");
        if (internals.results().report(accepted, index)) {
            log.error("{}: {}", node.nodeId(), accepted);
        }
        return report(Optional.empty());
    }

    /**
     * Returns whether the last leader has answered, and had applied all that was committed, so that nobody can know further replies.
     * A later leader could have committed nothing without leaving its term in one of a majority of the logs.
     */
    private boolean isSettled(Map<String, Past> pasts, List<String> forgetful) {
        var reliable = new TreeMap<>(pasts);
        reliable.keySet().removeAll(forgetful);
        long lastTerm =
                reliable.values().stream().mapToLong(Past::lastTerm).max().orElse(0);
        return witnesses.isMajority(reliable.keySet())
                && reliable.values().stream().anyMatch(past -> past.settledTerm() >= Math.max(1, lastTerm));
    }

    /** Returns the reason why this member waits without a limit, if it does. */
    Optional<Problem> refusal() {
        return refusal;
    }

    private Problem unconfirmed(long index, List<String> absent, List<String> forgetful) {
        var cause = absent.isEmpty()
                ? forgetful + " may have lost the record of its replies, as after a power loss. Start"
                : "only " + absent + " may know its replies. Start " + absent + ", or start";
        return RaftProblem.REPLIES_UNCONFIRMED.problem(node.nodeId()
                + " does not serve, because the code has changed since the entry at index " + index + " of the group "
                + internals.options().group() + " was written, and " + cause
                + " the former program and stop it gracefully. If the new one gives the same replies, start it with"
                + " --accept-findings replies-unconfirmed");
    }

    private Optional<Problem> report(Optional<Problem> problem) {
        if (!problem.equals(refusal)) {
            refusal = problem;
            var component = "replay of " + internals.options().group();
            problem.ifPresent(reason -> log.error("{}: {}", node.nodeId(), reason));
            problem.ifPresentOrElse(reason -> internals.notReady(component, reason), () -> internals.ready(component));
        }
        return problem;
    }
}
