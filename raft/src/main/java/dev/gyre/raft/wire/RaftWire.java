package dev.gyre.raft.wire;

import dev.gyre.core.Problem;
import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import dev.gyre.core.codec.CompactForm;
import dev.gyre.core.codec.Components;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.SnapshotChunk;
import dev.gyre.raft.storage.Roster;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The Raft protocol between nodes. Most messages correspond to a {@link dev.gyre.raft.core.Message}, with the name of
 * the group added, and without the sender and receiver, which the host supplies. The others forward proposals, admit
 * new nodes and combine the messages of many groups.
 *
 * <p>A component called {@code life} identifies an incarnation of a node. A new component must not change the bytes
 * that the previous release reads of a {@linkplain CompactForms compact form}.
 */
@Requires(Role.PEER)
public sealed interface RaftWire {
    /** A message of one group. */
    sealed interface OfGroup extends RaftWire {
        /** Returns the name of the group. */
        String group();
    }

    /** A message that carries the identity of the sender's group, which distinguishes groups of the same name. */
    sealed interface Identified extends OfGroup {
        /**
         * Returns the number of the group. It is negative until an entry is known to be committed in the group, 0 in a
         * group that was founded without a number, and absent if the sender has none.
         */
        @Nullable Long id();

        /** Returns the term of the message. */
        long term();
    }

    /** A message that only a leader sends. */
    sealed interface OfLeader extends Identified {
        /** Returns the leader's roster, if it accompanies this message. */
        @Nullable Roster roster();
    }

    /**
     * See {@link dev.gyre.raft.core.Message.RequestPreVote}.
     *
     * @param inquiry present if the sender is not campaigning but asks about the group; identifies its incarnation
     * @param floor the least that the sender knows the receiver to have stored
     * @param needsAll present in an inquiry that a node is to answer even if it has not added the group, provided that it
     *     has no files of it
     */
    record RaftPreVote(
            String group,
            long term,
            Position last,
            @Nullable Long id,
            @Nullable Long inquiry,
            Roster.@Nullable Floor floor,
            @Nullable Boolean needsAll)
            implements Identified {
        /** Returns the reply of a node that has no log of the group, and would found it in {@code foundingTerm}. */
        public RaftPreVoteReply replyWithoutLog(long foundingTerm, Founding founding) {
            var view = new View(inquiry, Membership.NONE, 0, Map.of(), false, false, true, founding, Roster.Floor.NONE);
            return new RaftPreVoteReply(
                    group, inquiry == null ? 0 : foundingTerm, false, new Here(Position.START, false, view), null);
        }
    }

    /**
     * See {@link dev.gyre.raft.core.Message.PreVoteReply}.
     *
     * @param here the sender's state, for a receiver that has lost its log. It is absent only in a reply that a
     *     node passes to its own core
     */
    record RaftPreVoteReply(
            String group,
            long term,
            boolean granted,
            @Nullable Here here,
            @Nullable Long id) implements Identified {}

    /**
     * The state of the sender of a pre-vote reply.
     *
     * @param last the end of its log, including entries that it has acknowledged and lost
     * @param voter whether the receiver is a voter in the sender's membership
     * @param view the group as the sender sees it
     */
    record Here(Position last, boolean voter, View view) {}

    /**
     * The group as the sender of an answer sees it.
     *
     * @param inquiry the inquiry that this answers; absent in the answer to an ordinary pre-vote
     * @param members the latest membership in the sender's log
     * @param index the index of that membership
     * @param addresses of those members, where known
     * @param settled whether that membership is known to be committed
     * @param leads whether the sender is the leader and has committed an entry in its term
     * @param durable whether the sender's whole log is durable
     * @param founding how the sender relates to the founding of the group
     * @param floor what the sender knows the receiver to have stored
     */
    record View(
            @Nullable Long inquiry,
            Membership members,
            long index,
            Map<String, String> addresses,
            boolean settled,
            boolean leads,
            boolean durable,
            Founding founding,
            Roster.Floor floor) {}

    /** The sender's part in the founding of the group. */
    enum Founding {
        /** The sender is a founder without a log, and knows of no existing group. */
        WILLING,
        /** The sender has founded the group together with the receiver's current incarnation. */
        WITH_YOU,
        /** The sender does not help to found a group. */
        NO
    }

    /** See {@link dev.gyre.raft.core.Message.RequestVote}. */
    record RaftVote(
            String group,
            long term,
            Position last,
            boolean transfer,
            @Nullable Long id) implements Identified {}

    /** See {@link dev.gyre.raft.core.Message.VoteReply}. */
    record RaftVoteReply(String group, long term, boolean granted) implements OfGroup {}

    /** See {@link dev.gyre.raft.core.Message.AppendEntries}. */
    @CompactForm.Of(CompactForms.Append.class)
    record RaftAppend(
            String group,
            long term,
            Position previous,
            long commit,
            Entries entries,
            @Nullable Long id,
            @Nullable Roster roster)
            implements OfLeader {
        /** Returns a copy with the given entries. */
        public RaftAppend withEntries(Entries replacement) {
            return new RaftAppend(group, term, previous, commit, replacement, id, roster);
        }
    }

    /** See {@link dev.gyre.raft.core.Message.AppendAck}. */
    @CompactForm.Of(CompactForms.AppendAck.class)
    record RaftAppendAck(String group, long term, long match) implements OfGroup {}

    /** See {@link dev.gyre.raft.core.Message.AppendReject}. */
    record RaftAppendReject(String group, long term, long previous, Position hint) implements OfGroup {}

    /**
     * See {@link dev.gyre.raft.core.Message.Heartbeat}.
     *
     * @param silent the members that do not answer the leader; absent if all do
     */
    @CompactForm.Of(CompactForms.Heartbeat.class)
    record RaftHeartbeat(
            String group,
            long term,
            long commit,
            long round,
            @Nullable Long id,
            @Nullable Roster roster,
            @Nullable List<String> silent)
            implements OfLeader {
        /** Creates a heartbeat of a leader whom all members answer. */
        public RaftHeartbeat(
                String group, long term, long commit, long round, @Nullable Long id, @Nullable Roster roster) {
            this(group, term, commit, round, id, roster, null);
        }
    }

    /** See {@link dev.gyre.raft.core.Message.HeartbeatAck}. */
    @CompactForm.Of(CompactForms.HeartbeatAck.class)
    record RaftHeartbeatAck(String group, long term, long round) implements OfGroup {}

    /**
     * See {@link dev.gyre.raft.core.Message.InstallSnapshot}.
     *
     * @param chunkId the id that the answer repeats
     */
    record RaftSnapshot(
            String group,
            long term,
            SnapshotChunk chunk,
            @Nullable Long id,
            @Nullable Roster roster,
            long chunkId) implements OfLeader {}

    /**
     * See {@link dev.gyre.raft.core.Message.InstallSnapshotAck}.
     *
     * @param chunkId the id of the chunk that this answers
     */
    record RaftSnapshotAck(String group, long term, Position last, long next, long chunkId) implements OfGroup {}

    /** See {@link dev.gyre.raft.core.Message.TimeoutNow}. */
    record RaftTimeoutNow(String group, long term) implements OfGroup {}

    /** See {@link dev.gyre.raft.core.Message.RequestReadIndex}. */
    record RaftReadIndex(String group, long term, long id) implements OfGroup {}

    /** See {@link dev.gyre.raft.core.Message.ReadIndexReply}. */
    record RaftReadIndexReply(String group, long term, long id, long index) implements OfGroup {}

    /**
     * Forwards proposals to the leader. Duplicates are dropped: the receiver accepts the message only while it leads
     * {@code term}, and remembers the tickets that it has accepted in that term.
     *
     * @param term the term in which the sender believes the receiver to lead
     * @param life the sender's incarnation
     */
    record RaftForward(String group, long term, long life, Forwarded proposals) implements OfGroup {}

    /**
     * Reports forwarded proposals that were not appended or are lost. It never names one that may still be committed.
     * Without tickets and with the code {@code disk-full}, it reports that the sender's disk is full, or with an empty reason that
     * it no longer is.
     *
     * @param tickets the tickets that the origin gave to the proposals
     * @param problem the code of the reason
     * @param program present in a message without tickets, which has no effect at a node that does not know this component
     */
    record RaftForwardFailed(
            String group,
            List<Long> tickets,
            String reason,
            String problem,
            @Nullable Program program) implements OfGroup {
        /** Creates a report of proposals. */
        public RaftForwardFailed(String group, List<Long> tickets, String reason, String problem) {
            this(group, tickets, reason, problem, null);
        }

        /** Creates a message that only describes the sender's program. */
        public RaftForwardFailed(String group, Program program) {
            this(group, List.of(), "", "", program);
        }

        public Problem toProblem() {
            return new Problem(problem, reason);
        }
    }

    /**
     * The components that the sender's program knows in entries.
     *
     * @param asks whether the receiver is to answer with its own
     */
    record Program(Components components, boolean asks) {}

    /** A message by which a node without a log founds or joins a group that admits its members automatically. */
    sealed interface OfEntrance extends RaftWire {
        /** Returns the name of the group. */
        String group();
    }

    /**
     * Asks how the sender, which has no log, can take part in the group.
     *
     * @param life the sender's incarnation
     * @param inside whether the sender has been admitted in the meantime, and now asks to become a member or a voter
     */
    record RaftSeek(String group, long life, boolean inside) implements OfEntrance {}

    /**
     * Replies that the sender already takes part in the group.
     *
     * @param old whether the group may have data to lose, because the sender has entries or joined later itself
     * @param founders the nodes that had no log when the sender founded the group with them; empty if the sender's
     *     current incarnation did not found it
     */
    record RaftKnown(String group, boolean old, List<Newcomer> founders) implements OfEntrance {}

    /** An incarnation of a node without a log. */
    record Newcomer(String node, long life) {}

    /**
     * Informs the receiver that it has been added as a learner, and that its earlier membership has ended.
     *
     * @param life the incarnation of the receiver that was admitted
     * @param term the term in which the sender leads
     */
    record RaftAdmit(String group, long life, long term) implements OfEntrance {}

    /**
     * The heartbeats, heartbeat replies and other frequent messages of many groups between the same two nodes.
     *
     * @param beats the heartbeats and replies; empty if the message only shows that the sender is alive
     * @param life the incarnation of a sender that has many groups, by which its peers detect a restart
     * @param slow present if the sender's leaders send heartbeats less often than their settings specify
     * @param draining present if the sender is being drained, and accepts no leadership
     * @param messages the other messages, which are handled in this order and before the beats. The list is present if the
     *     sender has many groups
     */
    @CompactForm.Of(CompactForms.Beats.class)
    record RaftBeats(
            List<Beat> beats,
            @Nullable Long life,
            @Nullable Boolean slow,
            @Nullable Boolean draining,
            @Nullable List<OfGroup> messages)
            implements RaftWire {
        /** Creates the message of a node that has few groups and is not being drained. */
        public RaftBeats(List<Beat> beats, @Nullable Long life, @Nullable Boolean slow) {
            this(beats, life, slow, null, null);
        }
    }

    /**
     * A heartbeat or a heartbeat reply of one group.
     *
     * @param commit the commit index; absent in a reply
     * @param id see {@link Identified#id}
     * @param quiet present if the sender's replica is quiescent, or ready to become so
     * @param silent see {@link RaftHeartbeat#silent}
     */
    record Beat(
            String group,
            long term,
            @Nullable Long commit,
            long round,
            @Nullable Long id,
            @Nullable Boolean quiet,
            @Nullable List<String> silent) {
        /** Creates a reply, or a heartbeat of a leader whom all members answer. */
        public Beat(
                String group,
                long term,
                @Nullable Long commit,
                long round,
                @Nullable Long id,
                @Nullable Boolean quiet) {
            this(group, term, commit, round, id, quiet, null);
        }
    }
}
