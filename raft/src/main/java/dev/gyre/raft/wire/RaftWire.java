package dev.gyre.raft.wire;

import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.SnapshotChunk;
import dev.gyre.raft.storage.Roster;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The messages of {@link dev.gyre.raft.core.Message}, with the name of the group, and without sender and receiver, which every host tells; and
 * those by which nodes hand proposals to the leader. Their meaning is told there.
 */
@Requires(Role.PEER)
public sealed interface RaftWire {
    /** A message of one group. */
    sealed interface OfGroup extends RaftWire {
        /** The group that it belongs to. */
        String group();
    }

    /**
     * A message that tells which group of this name its sender is in.
     */
    sealed interface Identified extends OfGroup {
        /**
         * The number of the group; below zero as long as nothing is known to be committed in it, and 0 of one that is older than such numbers. Absent when the sender has none, or does not know of
         * numbers.
         */
        @Nullable Long id();

        /** The sender's. */
        long term();
    }

    /** What only a leader sends. */
    sealed interface OfLeader extends Identified {
        /** Returns the leader's roster, if it accompanies this message. */
        @Nullable Roster roster();
    }

    /**
     * See {@link dev.gyre.raft.core.Message.RequestPreVote}.
     *
     * @param inquiry present if the sender is not campaigning but asks about the group; identifies its present run.
     *     Nodes of older releases answer an inquiry as they answer any pre-vote
     * @param floor what the sender knows the receiver to have stored
     */
    record RaftPreVote(
            String group,
            long term,
            Position last,
            @Nullable Long id,
            @Nullable Long inquiry,
            Roster.@Nullable Floor floor)
            implements Identified {}

    /**
     * See {@link dev.gyre.raft.core.Message.PreVoteReply}.
     *
     * @param here for nodes that have lost their log; absent when the sender does not know of numbers
     */
    record RaftPreVoteReply(
            String group,
            long term,
            boolean granted,
            @Nullable Here here,
            @Nullable Long id) implements Identified {}

    /**
     * What the sender of an answer has.
     *
     * @param last the end of its log, or of what it had and may have promised
     * @param voter whether the receiver votes, by the members that it knows
     * @param view absent in answers of older releases
     */
    record Here(Position last, boolean voter, @Nullable View view) {}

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

    /** What an answer says about the founding of the group. */
    enum Founding {
        /** The sender is a founder without a log, and knows of no existing group. */
        WILLING,
        /** The sender has founded the group, and the receiver, in its present run, was there at the time. */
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
    record RaftAppend(
            String group,
            long term,
            Position previous,
            long commit,
            Entries entries,
            @Nullable Long id,
            @Nullable Roster roster)
            implements OfLeader {}

    /** See {@link dev.gyre.raft.core.Message.AppendAck}. */
    record RaftAppendAck(String group, long term, long match) implements OfGroup {}

    /** See {@link dev.gyre.raft.core.Message.AppendReject}. */
    record RaftAppendReject(String group, long term, long previous, Position hint) implements OfGroup {}

    /** See {@link dev.gyre.raft.core.Message.Heartbeat}. */
    record RaftHeartbeat(
            String group,
            long term,
            long commit,
            long round,
            @Nullable Long id,
            @Nullable Roster roster) implements OfLeader {}

    /** See {@link dev.gyre.raft.core.Message.HeartbeatAck}. */
    record RaftHeartbeatAck(String group, long term, long round) implements OfGroup {}

    /** See {@link dev.gyre.raft.core.Message.InstallSnapshot}. */
    record RaftSnapshot(
            String group,
            long term,
            SnapshotChunk chunk,
            @Nullable Long id,
            @Nullable Roster roster) implements OfLeader {}

    /** See {@link dev.gyre.raft.core.Message.InstallSnapshotAck}. */
    record RaftSnapshotAck(String group, long term, Position last, long next) implements OfGroup {}

    /** See {@link dev.gyre.raft.core.Message.TimeoutNow}. */
    record RaftTimeoutNow(String group, long term) implements OfGroup {}

    /** See {@link dev.gyre.raft.core.Message.RequestReadIndex}. */
    record RaftReadIndex(String group, long term, long id) implements OfGroup {}

    /** See {@link dev.gyre.raft.core.Message.ReadIndexReply}. */
    record RaftReadIndexReply(String group, long term, long id, long index) implements OfGroup {}

    /**
     * Propose these for me. Of a proposal that comes twice the second is dropped: the receiver takes it only while it leads the term that the
     * sender means, and remembers what it has taken in that term.
     *
     * @param term the leader's
     * @param life of the sender, whose numbers begin anew with each
     */
    record RaftForward(String group, long term, long life, Forwarded proposals) implements OfGroup {}

    /**
     * These will not be applied because you sent them here: they were not appended, or are lost. Never said of one that may still be committed.
     *
     * @param tickets the sender's numbers
     */
    record RaftForwardFailed(String group, List<Long> tickets, String reason) implements OfGroup {}

    /** A message between a node that has no log of a group and the others: see {@code GroupBootstrapOrJoin}. */
    sealed interface OfEntrance extends RaftWire {
        /** The group that it belongs to. */
        String group();
    }

    /**
     * I have no log: how do I take part?
     *
     * @param life of the sender
     * @param inside it has come in meanwhile, and wants to be a member, or to vote
     */
    record RaftSeek(String group, long life, boolean inside) implements OfEntrance {}

    /**
     * I take part already.
     *
     * @param old whether there may be something to lose: the sender has entries, or came in late itself
     * @param founders who had no log when the sender founded the group with them; none when it did not, or in another life
     */
    record RaftKnown(String group, boolean old, List<Newcomer> founders) implements OfEntrance {}

    /** A node without a log, in one of its lives. */
    record Newcomer(String node, long life) {}

    /**
     * You are a learner, and what you were before has no say any more.
     *
     * @param life of the receiver that is meant
     * @param term in which the sender leads
     */
    record RaftAdmit(String group, long life, long term) implements OfEntrance {}

    /**
     * Heartbeats, or their answers, of many groups between the same two nodes in one message.
     *
     * @param beats of each group, one or the other; none if the sender only shows that it lives
     * @param life of a sender with many groups: see {@code PeerLiveness}
     * @param slow present if its leaders send heartbeats less often than their settings say
     */
    record RaftBeats(
            List<Beat> beats, @Nullable Long life, @Nullable Boolean slow) implements RaftWire {}

    /**
     * A heartbeat or an answer.
     *
     * @param commit absent in an answer
     * @param id see {@link Identified}
     * @param quiet present if the group of the sender sleeps or is ready to: see {@code Quiescence}
     */
    record Beat(
            String group,
            long term,
            @Nullable Long commit,
            long round,
            @Nullable Long id,
            @Nullable Boolean quiet) {}
}
