package dev.gyre.raft;

import dev.gyre.core.NodeContext;
import dev.gyre.raft.core.Message;
import dev.gyre.raft.core.Notice;
import dev.gyre.raft.core.Output;
import dev.gyre.raft.core.RaftCore;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.wire.Proposal;
import dev.gyre.raft.wire.RaftWire;
import dev.gyre.raft.wire.WireMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which messages reach the core of a group, and completes those that leave it. An incoming message has to pass
 * these checks, in order:
 *
 * <ol>
 *   <li>this node trusts its own folder ({@link Standing});
 *   <li>the sender is a member. Raft cannot ignore other nodes altogether, because this node's log may be behind and
 *       not name the present leader, or a candidate that needs its vote (thesis §4.1). But a leader would bring the log
 *       up to date. So a non-member is heard only when there is no leader, only if it has the number of this group, and
 *       only as a leader or as a candidate with a better log;
 *   <li>the sender is in this group, and not in another of the same name ({@link GroupIdentityCheck});
 *   <li>the message does not show that this node's folder is outdated ({@link Standing} again).
 * </ol>
 */
final class Gate {
    private static final Logger log = LoggerFactory.getLogger(Gate.class);

    /** The fate of an incoming message. */
    enum Verdict {
        /** It is for the core. */
        PASS,
        /** It has been answered, noted or dropped. */
        CONSUMED,
        /** Its sender is not a member. */
        REFUSED
    }

    private final NodeContext<?, ?> node;
    private final RaftOptions<?> options;
    private final RaftCore<?> core;
    private final GroupIdentityCheck identity;
    private final RosterKeeper roster;
    private final Standing standing;
    private Notice.LeadershipChanged leadership;
    private long leaderHeardNanos;

    /** The term of a leader whose entries this node cannot decode, and why; 0 if there is none. */
    private long unreadableTerm;

    private String unreadable = "";

    Gate(
            NodeContext<?, ?> node,
            RaftOptions<?> options,
            RaftCore<?> core,
            GroupIdentityCheck identity,
            RosterKeeper roster,
            Standing standing) {
        this.node = node;
        this.options = options;
        this.core = core;
        this.identity = identity;
        this.roster = roster;
        this.standing = standing;
        this.leadership = core.status().leadership();
    }

    Standing standing() {
        return standing;
    }

    RosterKeeper roster() {
        return roster;
    }

    /** @param isAsleep whether the group expects no heartbeats, because its leader's node is known to be alive */
    Verdict check(String src, RaftWire.OfGroup message, boolean isAsleep) {
        if (standing.intercepts(src, message)) {
            return Verdict.CONSUMED;
        }
        boolean isLeader =
                leadership.leader().isPresent() && leadership.leader().get().equals(src);
        if (!isLeader && !roster.members().contains(src) && !admitsNonMember(message, isAsleep)) {
            if (message instanceof RaftWire.RaftPreVote request) {
                standing.answer(src, request);
                return Verdict.CONSUMED;
            }
            identity.refused(src, message);
            return Verdict.REFUSED;
        }
        if (message instanceof RaftWire.RaftPreVote request && request.inquiry() != null) {
            standing.answer(src, request);
        }
        if (!identity.admits(src, message)) {
            return Verdict.CONSUMED;
        }
        if (message instanceof RaftWire.OfLeader ofLeader && ofLeader.term() >= leadership.term()) {
            if (ofLeader.term() <= unreadableTerm) {
                return Verdict.CONSUMED;
            }
            unreadable = "";
            leaderHeardNanos = node.nowNanos();
        }
        return standing.examine(src, message) ? Verdict.PASS : Verdict.CONSUMED;
    }

    private boolean admitsNonMember(RaftWire.OfGroup message, boolean isAsleep) {
        if (isAsleep
                || hearsLeader(options.settings().timing().electionTimeoutMaxNanos())
                || !(message instanceof RaftWire.Identified identified)
                || !identity.isShownBy(identified)) {
            return false;
        }
        var last = core.status().last();
        return switch (identified) {
            case RaftWire.OfLeader ofLeader -> true;
            case RaftWire.RaftPreVote request -> !last.isAtLeastAsUpToDateAs(request.last());
            case RaftWire.RaftVote request -> !last.isAtLeastAsUpToDateAs(request.last());
            case RaftWire.RaftPreVoteReply reply -> false;
        };
    }

    /** Returns whether this node is the leader, or has heard from one recently. */
    boolean hearsLeader(long withinNanos) {
        return leadership.role() == RoleName.LEADER
                || (leadership.leader().isPresent() && node.nowNanos() - leaderHeardNanos < withinNanos);
    }

    /** Records that the leader is known to have been alive just now. */
    void heardLeader() {
        leaderHeardNanos = node.nowNanos();
    }

    /**
     * Stops following a leader that has sent an entry which this program cannot decode. If a majority does so, it can
     * elect a leader without that entry and continue; answering heartbeats would keep the group stalled instead.
     */
    void cannotDecode(String leader, long term, String reason) {
        unreadableTerm = Math.max(unreadableTerm, term);
        unreadable = node.nodeId() + " cannot decode an entry from the leader " + leader + ", and ignores that leader: "
                + reason + ". The leader probably runs a newer program; upgrade this node";
        log.error("{} {}: {}", node.nodeId(), options.group(), unreadable);
    }

    /** Follows a step of the core. To be called before anything of that step is sent or written. */
    void stepped(Output<?> output) {
        identity.stepped(output);
        if (output.notices().isEmpty()) {
            return;
        }
        boolean hasChanged = false;
        for (var notice : output.notices()) {
            if (notice instanceof Notice.LeadershipChanged changed) {
                leadership = changed;
                unreadable = changed.role() == RoleName.LEADER ? "" : unreadable;
            }
            hasChanged |= notice instanceof Notice.LeadershipChanged
                    || notice instanceof Notice.MembershipChanged
                    || notice instanceof Notice.MembershipSettled;
        }
        if (hasChanged) {
            roster.changed();
        }
    }

    /** Returns a message of the core as it travels. */
    <E> RaftWire.OfGroup toWire(Message<Proposal<E>> message, WireMessages<E> wire) {
        return standing.complete(message.to(), wire.toWire(message, identity.id(), roster.attachmentFor(message)));
    }

    /** Returns why this node cannot serve, even if the group has a leader. */
    Optional<String> obstacle() {
        return standing.refusal()
                .or(standing::problem)
                .or(() -> Optional.of(unreadable).filter(reason -> !reason.isEmpty()));
    }

    /** Returns what an operator has to look after. */
    List<String> problems() {
        var problems = new ArrayList<String>();
        identity.problem().ifPresent(problems::add);
        standing.problem().ifPresent(problems::add);
        if (!unreadable.isEmpty()) {
            problems.add(unreadable);
        }
        if (core.lacksUpTo().index() > 0) {
            problems.add(node.nodeId() + " lacks entries up to " + core.lacksUpTo()
                    + " that other nodes may rely on it to have. Until it has fetched them, it does not campaign or vote"
                    + " for a shorter log. If this lasts, start the nodes that are down");
        }
        return problems;
    }
}
