package dev.gyre.raft.core;

import java.util.List;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;

/**
 * Raft, as one function: {@link #step} takes what happened and the time, and returns what to do. This class tells the algorithm; the roles
 * fill it in.
 *
 * <p>Time is divided into terms, each with one leader at most (thesis §3.3). A {@link Follower} that hears from no leader asks as a
 * {@link PreCandidate} whether it could win (§9.6), then as a {@link Candidate} for votes, once a term and voter (§3.4), from those whose logs
 * are no better (§3.6.1). The {@link Leader} appends what is proposed to its log, and sends it on while its own storage writes
 * (§10.2.1). What a quorum holds durably is committed, if it is of the leader's own term (§3.6.2), and what is committed stays so
 * under every later leader. Any node applies what is committed, in order.
 *
 * <p>Not for use by several threads. The same inputs with the same times and generator give the same outputs.
 *
 * @param <E> the values that are replicated; they must not change once proposed
 */
public final class RaftCore<E> {
    /** Of a small entry, besides what it counts: some five objects, each with its header. */
    private static final int ENTRY_OBJECTS_BYTES = 136;

    private final RoleContext<E> node;
    private final VoteHandler<E> elections;

    /**
     * A node as it starts, or starts again, from what its storage holds.
     *
     * @param id its name among the members
     * @param sizeOf the size of a value in bytes, for limits; the same each time it is asked
     * @param random for election timeouts; another one at each node
     * @param nowNanos on the clock of this node that all later steps use
     */
    public RaftCore(
            String id,
            RaftSettings settings,
            ToIntFunction<? super E> sizeOf,
            RandomGenerator random,
            PersistedState<E> state,
            long nowNanos) {
        if (id.isEmpty()) {
            throw new IllegalArgumentException("a node needs a name");
        }
        node = new RoleContext<>(id, settings, sizeOf, random, state, nowNanos);
        elections = new VoteHandler<>(node);
    }

    /**
     * Storage has lost the end of the log: others may count on entries up to {@code end}, which are not in the state that this node began with. Until its
     * log has got past that, by what leaders send, it does not campaign, votes only for those who have as much, and takes no commit index on its former
     * word. So an entry that was acknowledged here outlives the damage as long as one node that can be reached has it; and one that a majority never had
     * is given up by whom they elect. To be called before the first step.
     */
    public void lacksUpTo(Position end) {
        node.replica().lacksUpTo(end);
    }

    /**
     * As {@link #lacksUpTo(Position)}, where no change of the members is among what was lost. Then this node knows who makes a quorum, and gives up what too few others can have had for it to be
     * committed. To be called before the first step.
     */
    public void lacksNoMembersUpTo(Position end) {
        lacksUpTo(end);
        node.replica().witnesses().countFrom(node.term());
    }

    /** What {@link #lacksUpTo(Position)} said, as long as it holds; {@link Position#START} if nothing is missing. */
    public Position lacksUpTo() {
        return node.replica().lacksUpTo();
    }

    /**
     * Takes one input.
     *
     * @param nowNanos not before that of the last step
     * @throws dev.gyre.core.InvariantViolation if what Raft rests on is broken, as by storage that lost what it had: this node must stop
     */
    public Output<E> step(Input<E> input, long nowNanos) {
        node.begin(nowNanos);
        switch (input) {
            case Input.Received<E>(var message) -> received(message);
            case Input.Tick<E>() -> tick();
            case Input.Propose<E>(var values) -> answer(node.role().propose(values));
            case Input.Read<E>(var ticket) -> node.role().read(ticket);
            case Input.Persisted<E>(var token) -> persisted(token);
            case Input.TransferLeadership<E>(var target) -> answer(node.role().transferLeadership(target));
            case Input.ChangeMembership<E>(var target) -> answer(node.role().changeMembership(target));
            case Input.SnapshotTaken<E>(var snapshot) -> node.replica().snapshotTaken(snapshot);
            case Input.StorageStalled<E>() -> storageStalled();
        }
        advance();
        return node.finish();
    }

    /** When to step a {@link Input.Tick}, unless another step comes before. Messages that wait are better stepped first. */
    public long nextDeadlineNanos() {
        return node.role().deadlineNanos();
    }

    /**
     * What a snapshot of the state after {@code index} stands for, to be stored with its content, which is still to be filled in.
     *
     * @param index an entry given out to apply, and not before the latest snapshot
     */
    public Snapshot snapshotAt(long index) {
        return node.replica().snapshotAt(index);
    }

    /** The snapshots that are being sent to followers: the host keeps these, and the latest. */
    public List<Snapshot> snapshotsInUse() {
        return List.copyOf(node.role().snapshotsInUse());
    }

    /** About how much memory the log takes: each entry as a value and as bytes, with the objects around them. */
    public long logMemoryBytes() {
        var log = node.replica().log();
        return 2 * log.bytes()
                + ENTRY_OBJECTS_BYTES * (log.lastIndex() - log.base().index());
    }

    /** Keeps less of the log for followers that lag, from the next step on, than the settings have it. */
    public void retainAtMost(long bytes) {
        node.replica().retainAtMost(bytes);
    }

    /** How this node sees itself and, if it leads, the others. */
    public Status status() {
        return Status.of(node);
    }

    /** Returns the memberships that this node knows from its log. */
    public MembershipState membership() {
        var replica = node.replica();
        return new MembershipState(
                replica.membership(),
                replica.membershipIndex(),
                replica.committedMembership(),
                replica.isMembershipCommitted());
    }

    /** Returns the index of the last entry in the log. */
    public long lastIndex() {
        return node.replica().log().lastIndex();
    }

    /** Returns whether this node is the leader and has committed an entry in its term. */
    public boolean isEstablishedLeader() {
        return node.role() instanceof Leader<E> leader && leader.isTermCommitted();
    }

    /**
     * Makes a leader begin its term with the founding membership instead of a no-op, as long as no other entry or
     * snapshot names the members. A node that starts empty with other settings then learns the members from the log.
     */
    public void recordFounders() {
        node.recordFounders();
    }

    /**
     * Makes a leader append a no-op in its next step. The host uses this to replicate information that it attaches to
     * such entries. It has no effect on other roles.
     */
    public void requestNoOp() {
        if (node.role() instanceof Leader<E> leader) {
            leader.requestNoOp();
        }
    }

    /**
     * Restarts the election timer of a follower if it expired while the host was not stepping this core. Otherwise,
     * nodes that resume together would campaign at the same moment.
     */
    public void resume(long nowNanos) {
        if (node.role() instanceof Follower<E> follower
                && !node.isAlone()
                && nowNanos - follower.deadlineNanos() >= 0) {
            node.begin(nowNanos);
            follower.restartTimer();
        }
    }

    /** For tests of this package. */
    RoleContext<E> node() {
        return node;
    }

    /** A message moves this node to its term, or is answered from ours, or is of this term and the business of the role (§3.3). */
    private void received(Message<E> message) {
        if (!message.to().equals(node.id())) {
            return;
        }
        switch (message) {
            case Message.RequestPreVote<E> request -> elections.preVote(request);
            // Granted for a term that nobody has entered: it must not move this node to it.
            case Message.PreVoteReply<E> reply when reply.granted() -> dispatch(reply);
            // Who hears a leader does not let another disturb it (§4.2.3).
            case Message.RequestVote<E> request
            when node.hearsLeader() && !request.isTransfer() -> elections.refuse(request);
            default -> receivedInTerm(message);
        }
    }

    private void receivedInTerm(Message<E> message) {
        if (message.term() > node.term()) {
            node.enterTerm(message.term());
        }
        if (message.term() < node.term()) {
            elections.tellTerm(message);
        } else {
            dispatch(message);
        }
    }

    private void dispatch(Message<E> message) {
        var role = node.role();
        switch (message) {
            case Message.RequestVote<E> request -> elections.vote(request);
            case Message.AppendEntries<E> append -> node.follow(append.from()).appendEntries(append);
            case Message.Heartbeat<E> heartbeat -> node.follow(heartbeat.from()).heartbeat(heartbeat);
            case Message.InstallSnapshot<E> install ->
                node.follow(install.from()).installSnapshot(install);
            case Message.PreVoteReply<E> reply when role instanceof PreCandidate<E> asker -> asker.preVoteReply(reply);
            case Message.VoteReply<E> reply -> role.openElection().ifPresent(election -> election.voteReply(reply));
            case Message.AppendAck<E> ack when role instanceof Leader<E> leader -> leader.appendAck(ack);
            case Message.AppendReject<E> reject when role instanceof Leader<E> leader -> leader.appendReject(reject);
            case Message.HeartbeatAck<E> ack when role instanceof Leader<E> leader -> leader.heartbeatAck(ack);
            case Message.InstallSnapshotAck<E> ack
            when role instanceof Leader<E> leader -> leader.installSnapshotAck(ack);
            case Message.TimeoutNow<E> request when role instanceof Follower<E> follower -> follower.timeoutNow();
            case Message.RequestReadIndex<E> request
            when role instanceof Leader<E> leader -> leader.requestReadIndex(request);
            case Message.ReadIndexReply<E> reply
            when role instanceof Follower<E> follower -> follower.readIndexReply(reply);
            default -> {} // for a role that this node has left: it is late, and changes nothing
        }
    }

    private void tick() {
        if (node.now() - nextDeadlineNanos() >= 0) {
            node.role().deadlineReached();
        }
    }

    private void answer(Answer answer) {
        node.output().answerWith(answer);
    }

    private void persisted(long token) {
        node.replica().durability().persisted(token);
        node.storageStalls(false);
    }

    private void storageStalled() {
        if (!node.replica().durability().isIdle()) {
            node.storageStalls(true);
            node.role().storageStalled();
        }
    }

    /** Roles do what the input made possible: count, commit, serve, send. A new role has its own say. */
    private void advance() {
        Role<E> role;
        do {
            role = node.role();
            role.advance();
        } while (node.role() != role);
    }
}
