package dev.gyre.raft.bootstrap;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Problem;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.core.Message;
import dev.gyre.raft.core.Notice;
import dev.gyre.raft.core.Output;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.RaftCore;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.shared.FoundingRule;
import dev.gyre.raft.shared.SharedResources;
import dev.gyre.raft.storage.GroupIdentity;
import dev.gyre.raft.storage.LogStorage;
import dev.gyre.raft.storage.Roster;
import dev.gyre.raft.wire.Proposal;
import dev.gyre.raft.wire.RaftWire;
import dev.gyre.raft.wire.WireMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.slf4j.Logger;

/**
 * The filter in front of a group's core. It decides which messages reach the core, and adds the group's identity and
 * roster to those that leave it. An incoming message has to pass these checks, in order:
 *
 * <ol>
 *   <li>this node trusts its own folder ({@link ParticipationGuard});
 *   <li>the sender is a member. Raft cannot ignore other nodes altogether, because this node's log may be behind and
 *       not name the present leader, or a candidate that needs its vote (thesis §4.1). But a leader would bring the log
 *       up to date. So a non-member is heard only when there is no leader, only if it has the number of this group, and
 *       only as a leader or as a candidate with a better log;
 *   <li>the sender is in this group, and not in another of the same name ({@link IdentityCheck});
 *   <li>the message does not show that this node's folder is outdated ({@link ParticipationGuard} again).
 * </ol>
 */
public final class MessageFilter {
    private static final Logger log = SafeLogger.of(MessageFilter.class);

    /** The result of checking an incoming message. */
    public enum Verdict {
        /** It is for the core. */
        PASS,
        /** It has been answered, noted or dropped. */
        CONSUMED,
        /** Its sender is not a member. */
        REFUSED
    }

    /** The storage for a group's identity and roster. Each write is durable no later than anything written after it. */
    public interface MetadataWriter {
        void writeIdentity(GroupIdentity identity);

        void writeRoster(Roster roster);
    }

    private final NodeContext<?, ?> node;
    private final RaftOptions<?> options;
    private final RaftCore<?> core;
    private final IdentityCheck identity;
    private final RosterManager roster;
    private final ParticipationGuard guard;
    private final MemberLiveness members;
    private Notice.LeadershipChanged leadership;
    private long leaderHeardNanos;

    /** The latest term whose leader has sent an entry that this node cannot decode, or 0 if there is none. */
    private long undecodableTerm;

    private Optional<Problem> decodingProblem = Optional.empty();

    private MessageFilter(
            NodeContext<?, ?> node,
            RaftOptions<?> options,
            RaftCore<?> core,
            IdentityCheck identity,
            RosterManager roster,
            ParticipationGuard guard) {
        this.node = node;
        this.options = options;
        this.core = core;
        this.identity = identity;
        this.roster = roster;
        this.guard = guard;
        this.members = new MemberLiveness(
                node.nodeId(), node::nowNanos, options.settings().timing().electionTimeoutMaxNanos());
        this.leadership = core.status().leadership();
    }

    /**
     * Creates the checks for a core that has just been created, and starts an inquiry if the folder is empty.
     *
     * @param state the content of {@code storage} from which the core was created
     */
    public static MessageFilter start(
            SharedResources shared,
            RaftOptions<?> options,
            RaftCore<?> core,
            LogStorage<?> storage,
            PersistedState<?> state,
            MetadataWriter writer,
            ParticipationGuard.Replica replica) {
        var node = shared.node();
        var identity = new IdentityCheck(node, options, core, shared.followsDeletion(), writer::writeIdentity);
        boolean isEmpty = identity.start(state, storage);
        var roster = new RosterManager(node, options, core, storage.roster(), writer::writeRoster);
        var guard = new ParticipationGuard(shared, options, core, identity, roster, replica);
        guard.start(isEmpty, shared.nodeStartNanos(), shared.isKnownElsewhere());
        return new MessageFilter(node, options, core, identity, roster, guard);
    }

    /** Returns whether the core must get neither messages nor ticks. */
    public boolean isCoreSuspended() {
        return guard.isCoreSuspended();
    }

    /** Returns the rule by which this node may found further groups, if this is its main group. */
    public FoundingRule ruleForFurtherGroups() {
        return guard.ruleForFurtherGroups();
    }

    /** Returns why this node cannot serve proposals and reads, if waiting for a leader would not help. */
    public Optional<Problem> refusal() {
        var conflict = identity.conflict();
        return conflict.isPresent() ? conflict : guard.refusal();
    }

    /** Returns the number that distinguishes this group from others of the same name, or 0 if it has none yet. */
    public long groupNumber() {
        return Math.abs(Objects.requireNonNullElse(identity.id(), 0L));
    }

    /** Returns the {@link #groupNumber} once no other leader can draw another. */
    public OptionalLong certainGroupNumber() {
        var id = identity.id();
        return id == null || id < 0 ? OptionalLong.empty() : OptionalLong.of(id);
    }

    /**
     * Sets a check of the number of the group that this node enters or founds, if its log is empty. If the check
     * throws, the log stays empty, so the next start repeats it.
     */
    public void beforeEntering(LongConsumer check) {
        identity.beforeEntering(check);
    }

    /** Returns every node that is a member, or may still be one because its removal is not known to be committed. */
    public SortedSet<String> knownMembers() {
        return roster.members();
    }

    /** Returns whether a node is one of the {@link #knownMembers}. */
    public boolean isKnownMember(String name) {
        return roster.isMember(name);
    }

    /**
     * Returns the members that are alive; see {@code RaftService.liveMembers}.
     *
     * @param isLeaderWatched whether the leader's node is known to be alive although the leader sends few heartbeats
     */
    public SortedSet<String> liveMembers(boolean isLeaderWatched) {
        boolean hasLeader =
                isLeaderWatched || hearsLeader(options.settings().timing().electionTimeoutMaxNanos());
        var live = new TreeSet<>(core.membership().latest().all());
        live.removeIf(member -> !member.equals(node.nodeId())
                && (hasLeader ? members.isSilent(member) : !members.wasHeardRecently(member)));
        if (!hasLeader) {
            // A removed learner still remembers its leader, which answers its questions but no longer leads it.
            leadership.leader().ifPresent(live::remove);
        }
        return live;
    }

    /** Returns the replicated addresses of the members by node id. */
    public SortedMap<String, String> addresses() {
        return roster.addresses();
    }

    /** Forgets what a member is known to have stored, because it has lost its log. */
    public void forgetFloor(String member) {
        roster.forgetFloor(member);
    }

    /** Returns the last entry that this node's log had at the start, and that a leader had reported as committed. */
    public long committedIndex() {
        return roster.committedIndex();
    }

    /** Takes note that the entries from {@code index} up to the {@link #committedIndex} are being discarded. */
    public void discardedFrom(long index) {
        roster.discardedFrom(index);
    }

    /** Returns whether a node was removed from an admitting group, and has not been added again. */
    public boolean wasRemoved(String name) {
        return roster.wasRemoved(name);
    }

    /** Returns the membership change that an earlier leader has left unfinished, if there is one. */
    public Optional<PendingChange> inheritedChange() {
        return roster.inheritedChange();
    }

    /** Revises a leader's roster if it is out of date; see {@link RosterManager#refresh}. */
    public boolean refreshRoster(boolean tracksProgress) {
        return roster.refresh(tracksProgress);
    }

    /**
     * Decides what happens to an incoming message.
     *
     * @param isAsleep whether the group expects no heartbeats, because its leader's node is known to be alive
     */
    public Verdict check(String src, RaftWire.OfGroup message, boolean isAsleep) {
        if (guard.intercepts(src, message)) {
            return Verdict.CONSUMED;
        }
        boolean isLeader =
                leadership.leader().isPresent() && leadership.leader().get().equals(src);
        if (!isLeader && !roster.isMember(src) && !admitsNonMember(message, isAsleep)) {
            if (message instanceof RaftWire.RaftPreVote request) {
                guard.answer(src, request);
                return Verdict.CONSUMED;
            }
            identity.refused(src, message);
            return Verdict.REFUSED;
        }
        if (message instanceof RaftWire.RaftPreVote request && request.inquiry() != null) {
            guard.answer(src, request);
        }
        if (!identity.admits(src, message)) {
            return Verdict.CONSUMED;
        }
        long now = node.nowNanos();
        members.heard(src, now);
        if (message instanceof RaftWire.OfLeader ofLeader && ofLeader.term() >= leadership.term()) {
            if (ofLeader.term() <= undecodableTerm) {
                return Verdict.CONSUMED;
            }
            decodingProblem = Optional.empty();
            leaderHeardNanos = now;
            if (ofLeader instanceof RaftWire.RaftHeartbeat heartbeat) {
                members.adopt(src, Objects.requireNonNullElse(heartbeat.silent(), List.of()));
            }
        }
        return guard.examine(src, message) ? Verdict.PASS : Verdict.CONSUMED;
    }

    private boolean admitsNonMember(RaftWire.OfGroup message, boolean isAsleep) {
        if (isAsleep
                || hearsLeader(options.settings().timing().electionTimeoutMaxNanos())
                || !(message instanceof RaftWire.Identified identified)
                || !identity.matches(identified)) {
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
    public boolean hearsLeader(long withinNanos) {
        return leadership.role() == RoleName.LEADER
                || (leadership.leader().isPresent() && node.nowNanos() - leaderHeardNanos < withinNanos);
    }

    /** Returns how long ago a message of a leader was last accepted. */
    public long leaderSilenceNanos() {
        return node.nowNanos() - leaderHeardNanos;
    }

    /** Visits each member that owes this leader an answer, with the nanoseconds since its last message. */
    public void forEachSilence(ObjLongConsumer<String> visitor) {
        members.forEachSilence(visitor);
    }

    /** Records that the leader is known to have been alive just now. */
    public void heardLeader() {
        leaderHeardNanos = node.nowNanos();
    }

    /**
     * Stops following a leader that has sent an entry which this program cannot decode. If a majority does so, it can
     * elect a leader without that entry and continue; answering heartbeats would keep the group stalled instead.
     */
    public void cannotDecode(String leader, long term) {
        undecodableTerm = Math.max(undecodableTerm, term);
        var problem = RaftProblem.ENTRY_UNDECODABLE.problem(
                node.nodeId() + " cannot decode an entry from the leader " + leader + ", and ignores that leader."
                        + " The leader probably runs a newer program; upgrade this node");
        decodingProblem = Optional.of(problem);
        log.error("{} {}: {}", node.nodeId(), options.group(), problem);
    }

    /** Notes the output of a step of the core. Call this before any of that output is sent or written. */
    public void stepped(Output<?> output) {
        identity.stepped(output);
        if (output.notices().isEmpty()) {
            return;
        }
        boolean hasChanged = false;
        for (var notice : output.notices()) {
            if (notice instanceof Notice.LeadershipChanged changed) {
                if (changed.role() == RoleName.PRE_CANDIDATE) {
                    leadership.leader().ifPresent(members::missed);
                }
                leadership = changed;
                decodingProblem = changed.role() == RoleName.LEADER ? Optional.empty() : decodingProblem;
            }
            hasChanged |= notice instanceof Notice.LeadershipChanged
                    || notice instanceof Notice.MembershipChanged
                    || notice instanceof Notice.MembershipSettled;
        }
        if (hasChanged) {
            roster.changed();
            members.retain(roster.members());
        }
    }

    /** Converts a message of the core to its wire form, with the identity and roster that have to accompany it. */
    public <E> RaftWire.OfGroup toWire(Message<Proposal<E>> message, WireMessages<E> wire) {
        var converted = wire.toWire(message, identity.id(), roster.attachmentFor(message));
        return guard.annotate(message.to(), withLiveness(message.to(), converted));
    }

    /** Notes a request that {@code dest} has to answer, and adds the silent members to a heartbeat. */
    private RaftWire.OfGroup withLiveness(String dest, RaftWire.OfGroup message) {
        if (message instanceof RaftWire.RaftVote) {
            members.asked(dest);
        }
        if (!(message instanceof RaftWire.RaftHeartbeat it)) {
            return message;
        }
        if (it.round() != 0) {
            members.asked(dest);
        }
        var silent = members.silent();
        return silent.isEmpty()
                ? it
                : new RaftWire.RaftHeartbeat(
                        it.group(), it.term(), it.commit(), it.round(), it.id(), it.roster(), silent);
    }

    /** Returns why this node cannot serve, even if the group has a leader. */
    public Optional<Problem> obstacle() {
        return refusal().or(guard::problem).or(() -> decodingProblem);
    }

    /** Returns the conditions that need an operator's attention. */
    public List<Problem> problems() {
        var problems = new ArrayList<Problem>();
        identity.problem().ifPresent(problems::add);
        problems.addAll(guard.problems());
        decodingProblem.ifPresent(problems::add);
        if (core.lacksUpTo().index() > 0) {
            problems.add(RaftProblem.ENTRIES_MISSING.problem(node.nodeId() + " lacks entries up to " + core.lacksUpTo()
                    + " that other nodes may rely on it to have. Until it has fetched them, it does not campaign"
                    + " or vote for a shorter log. If this persists, start the nodes that are down"));
        }
        return problems;
    }
}
