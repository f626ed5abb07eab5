package dev.gyre.raft.core;

import dev.gyre.core.Internal;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;

/**
 * Internal: the Raft algorithm for one node, as a pure state machine. {@link #step} takes an event and the current
 * time, and returns the work that the host must do. Applications use {@link dev.gyre.raft.RaftService}, which is such a
 * host.
 *
 * <p>Time is divided into terms, each with at most one leader (thesis §3.3). A {@code Follower} that hears from no
 * leader becomes a {@code PreCandidate} and checks whether it could win an election (§9.6). If so, it becomes a
 * {@code Candidate} and requests votes (§3.4). A node votes once per term, and only for a candidate whose log is at
 * least as up-to-date as its own (§3.6.1). The {@code Leader} appends proposals to its log, and replicates them while
 * its own storage is still writing (§10.2.1). An entry of the leader's term is committed once a quorum has stored it
 * (§3.6.2), and every later leader then has it. All nodes apply the committed entries in order.
 *
 * <p>This class applies the rules that hold in every role, such as those for terms, and dispatches each input to the
 * current role. {@code RoleContext} holds the state that the roles share.
 *
 * <p>The same inputs, times and random generator produce the same outputs. This class is not thread-safe.
 *
 * @param <E> the type of the replicated values, which must not change once they are proposed
 * @hidden
 */
@Internal
public final class RaftCore<E> {
    /** The size of the arrays of packed entries, which is small enough to fill the regions of a collector well. */
    public static final int PACKED_BLOCK_BYTES = 64 << 10;

    /** The estimated heap overhead of an entry: about five objects, each with its header. */
    private static final int ENTRY_OBJECTS_BYTES = 136;

    private final RoleContext<E> node;
    private final VoteHandler<E> voteHandler;

    /**
     * Creates a core that starts as a follower from the given state.
     *
     * @param id the node's id, as memberships name it
     * @param sizeOf returns the size of a value in bytes, for the {@link Limits}. It must always return the same size
     *     for a value
     * @param random the source of election timeouts, which must be seeded differently on each node
     * @param state the content of the node's storage
     * @param nowNanos the current time on the monotonic clock that all later steps use
     * @throws IllegalArgumentException if the id is empty
     */
    public RaftCore(
            String id,
            RaftSettings settings,
            ToIntFunction<? super E> sizeOf,
            RandomGenerator random,
            PersistedState<E> state,
            long nowNanos) {
        if (id.isEmpty()) {
            throw new IllegalArgumentException("the id of a node must not be empty");
        }
        node = new RoleContext<>(id, settings, sizeOf, random, state, nowNanos);
        voteHandler = new VoteHandler<>(node);
    }

    /**
     * Declares that storage has lost the end of the log, so that other nodes may rely on entries which this node does
     * not have. Call this before the first step.
     *
     * <p>Until a leader has brought its log up to {@code end} again, the node does not campaign, votes only for
     * candidates whose logs reach {@code end}, and ignores the commit index in heartbeats. An acknowledged entry
     * therefore survives the damage as long as one reachable node has it. An entry that a majority never had is
     * overwritten by the leader that this majority elects.
     *
     * @param end the position at which the log ended before the loss
     */
    public void lacksUpTo(Position end) {
        node.replica().lacksUpTo(end);
    }

    /**
     * Declares a loss like {@link #lacksUpTo(Position)}, and additionally that no configuration entry was lost. The
     * node then knows the quorum, and stops waiting for entries that too few nodes can have had for them to be
     * committed. Call this before the first step.
     */
    public void lacksNoMembersUpTo(Position end) {
        lacksUpTo(end);
        node.replica().witnesses().countFrom(node.term());
    }

    /**
     * Returns the position up to which this node still lacks lost entries, or {@link Position#START} if it lacks none.
     */
    public Position lacksUpTo() {
        return node.replica().lacksUpTo();
    }

    /**
     * Processes one input, and returns the work that results from it.
     *
     * @param nowNanos the current time, which must not be earlier than that of the previous step
     * @throws dev.gyre.core.InvariantViolation if an assumption of Raft is violated, for example because a node's
     *     storage has silently lost data. The node must then stop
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
            case Input.CheckpointTaken<E>(var checkpoint) ->
                asLeader().ifPresent(leader -> leader.snapshots().offer(checkpoint));
            case Input.StorageStalled<E>() -> storageStalled();
            case Input.Resumed<E>() -> resumed();
            case Input.HastenElection<E>() -> hastenElection();
            case Input.ChallengeLeader<E>() -> challengeLeader();
            case Input.AppendNoOp<E>() -> asLeader().ifPresent(Leader::appendNoOp);
            case Input.RenewLearner<E>(var learner) -> answer(renewLearner(learner));
            case Input.ResumeChange<E> change ->
                asLeader().ifPresent(leader -> leader.change().resume(change));
            case Input.CancelChange<E>(var reason) ->
                asLeader().ifPresent(leader -> leader.change().rollBack(reason));
        }
        advance();
        return node.finish();
    }

    /**
     * Returns the time at which the host must step an {@link Input.Tick}. Any step may change it. If messages are
     * waiting at that time, step them first, because they may make the timeout unnecessary.
     */
    public long nextDeadlineNanos() {
        return node.role().deadlineNanos();
    }

    /**
     * Returns the description of a snapshot of the state after entry {@code index}. The host adds the size and checksum
     * with {@link Snapshot#withContent}.
     *
     * @throws IllegalArgumentException if the entry has not been output for applying, or precedes the latest snapshot
     */
    public Snapshot snapshotAt(long index) {
        return node.replica().snapshotAt(index);
    }

    /**
     * Returns the snapshots that are being sent to followers. The host must keep these in addition to the latest one.
     */
    public List<Snapshot> snapshotsInUse() {
        return List.copyOf(node.role().snapshotsInUse());
    }

    /** Returns the latest snapshot, which has index 0 if there is none. */
    public Snapshot snapshot() {
        return node.replica().snapshot();
    }

    /** Returns whether the latest snapshot is from the leader, and has yet to become durable and be output for restoring. */
    public boolean isRestoring() {
        return node.replica().isRestoring();
    }

    /** Returns the entries that have been handed out for applying, after both {@code index} and the snapshot. */
    public List<Entry<E>> appliedAfter(long index) {
        return node.replica().appliedAfter(index);
    }

    /**
     * Returns whether this node is the leader and has nothing to send to a member that needs a snapshot, because the
     * latest one is a marker. The host should then take a snapshot and step {@link Input.CheckpointTaken}.
     */
    public boolean needsCheckpoint() {
        return node.role() instanceof Leader<E> leader && leader.snapshots().needsCheckpoint();
    }

    /**
     * Declares that the state machine persists itself. A committed entry is then output only once this node's log has it
     * durably, so that a crash does not leave the state ahead of the log. Call this before the first step.
     *
     * @param appliedIndex the last entry that the stored state includes, which is therefore known to be committed
     */
    public void persistsItself(long appliedIndex) {
        node.replica().persistsItself(appliedIndex);
    }

    /** Makes a leader keep compacted entries in {@code archive} for the members that still need them. */
    public void archiveIn(EntryArchive<E> archive) {
        node.replica().archiveIn(archive, node.settings().limits().maxBatchBytes());
    }

    /**
     * Makes the log keep the entries that have been output for applying as bytes, which is cheaper for the collector.
     *
     * @param spares supplies arrays of {@link #PACKED_BLOCK_BYTES}, and is offered those that a snapshot frees. Other logs may
     *     share it
     */
    public void packWith(ValuePacker<E> packer, Queue<byte[]> spares) {
        node.replica().log().packWith(packer, spares);
    }

    /** Returns an upper estimate of the heap that the log occupies, counting each entry both decoded and encoded. */
    public long logMemoryBytes() {
        var log = node.replica().log();
        return 2 * log.bytes()
                + ENTRY_OBJECTS_BYTES * (log.lastIndex() - log.base().index());
    }

    /** Returns the size of the applied entries that follow the latest snapshot. */
    public long appliedBytes() {
        return node.replica().appliedBytes();
    }

    /** Lowers {@link Compaction#retainedBytes} to {@code bytes}, from the next step on. It never raises it. */
    public void retainAtMost(long bytes) {
        node.replica().retainAtMost(bytes);
    }

    /** Returns the current state of this node and, if it is the leader, its view of the members. */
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

    /**
     * Returns the index of the last entry that this node knows to be committed.
     *
     * @since 0.3.0
     */
    public long commitIndex() {
        return node.replica().commitIndex();
    }

    /**
     * Sets whether this node doubts its leader. It then votes for others although it hears that leader. This has no effect
     * if the group uses leases, which rely on the refusal of such votes.
     *
     * @since 0.3.0
     */
    public void doubtLeader(boolean doubts) {
        node.setDoubtsLeader(doubts && node.settings().leaseDrift().isEmpty());
    }

    /**
     * Returns whether this node is the leader, and a membership change or its rollback is in progress.
     *
     * @since 0.3.0
     */
    public boolean isChangingMembers() {
        return node.role() instanceof Leader<E> leader && leader.change().isInProgress();
    }

    /**
     * Returns the input with which a successor would continue this leader's membership change, as long as that can be aborted. The
     * log does not show the change, so the host has to store it.
     */
    public Optional<Input.ResumeChange<E>> pendingChange() {
        return asLeader().flatMap(leader -> leader.change().pending());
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
     * Sets whether this node campaigns only as a last resort, after the other voters have had several election timeouts
     * to elect one of themselves. It cannot abstain for good, because it may be the only one that can be elected.
     */
    public void avoidLeadership(boolean avoids) {
        node.setAvoidsLeadership(avoids);
    }

    /**
     * Returns whether this node is the leader, {@code learner} is a learner, and no membership change is waiting for anything
     * but its learners. Only then does {@link Input.RenewLearner} succeed.
     */
    public boolean mayRenew(String learner) {
        return node.role() instanceof Leader<E> leader && leader.mayRenew(learner);
    }

    /**
     * Returns the input that stands for other data from a peer, behind which its heartbeats or acknowledgements may be waiting.
     * It shows that a leader's member, or a follower's leader, is alive. It has no round, and so confirms no read and
     * extends no lease. The result is empty for any other peer.
     *
     * @since 0.5.0
     */
    public Optional<Input<E>> signOfLife(String peer) {
        if (node.role() instanceof Leader) {
            return Optional.of(new Input.Received<>(new Message.HeartbeatAck<>(peer, node.id(), node.term(), 0)));
        }
        return node.role()
                .leader()
                .filter(peer::equals)
                .map(leader -> new Input.Received<>(new Message.Heartbeat<>(leader, node.id(), node.term(), 0, 0)));
    }

    /** Returns the shared state, for the tests of this package. */
    RoleContext<E> node() {
        return node;
    }

    /**
     * Applies the rules for terms (§3.3): a higher term is adopted, a lower one is rejected, and a message of the
     * current term goes to the role.
     */
    private void received(Message<E> message) {
        if (!message.to().equals(node.id())) {
            return;
        }
        switch (message) {
            case Message.RequestPreVote<E> request -> voteHandler.preVote(request);
            // A granted pre-vote carries a term that has not begun, so it must not advance this node's term.
            case Message.PreVoteReply<E> reply when reply.granted() -> dispatch(reply);
            // A node that has a live leader does not let a candidate disrupt it (§4.2.3).
            case Message.RequestVote<E> request
            when node.hasLiveLeader() && !request.isTransfer() -> voteHandler.refuse(request);
            default -> receivedInTerm(message);
        }
    }

    private void receivedInTerm(Message<E> message) {
        if (message.term() > node.term()) {
            node.enterTerm(message.term());
        }
        if (message.term() < node.term()) {
            voteHandler.rejectStaleTerm(message);
        } else {
            dispatch(message);
        }
    }

    private void dispatch(Message<E> message) {
        var role = node.role();
        switch (message) {
            case Message.RequestVote<E> request -> voteHandler.vote(request);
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
            default -> {} // a delayed message for a role that this node has left
        }
    }

    private Optional<Leader<E>> asLeader() {
        return node.role() instanceof Leader<E> leader ? Optional.of(leader) : Optional.empty();
    }

    private void tick() {
        if (node.now() - nextDeadlineNanos() >= 0) {
            node.role().deadlineReached();
        }
    }

    private void resumed() {
        if (node.role() instanceof Follower<E> follower
                && !node.isSoleVoter()
                && node.now() - follower.deadlineNanos() >= 0) {
            follower.restartTimer();
        }
    }

    private void hastenElection() {
        if (node.role() instanceof Follower<E> follower && node.term() == 0) {
            follower.expireTimer();
        } else if (node.role() instanceof PreCandidate<E> preCandidate && node.term() == 0) {
            preCandidate.repeatRequests();
        }
    }

    private void challengeLeader() {
        if (node.doubtsLeader() && node.role() instanceof Follower<E> follower) {
            follower.challenge();
        }
    }

    private Answer renewLearner(String learner) {
        return node.role() instanceof Leader<E> leader && leader.mayRenew(learner)
                ? leader.renewLearner(learner)
                : new Answer.Refused(node.id() + " cannot renew " + learner + " now");
    }

    private void answer(Answer answer) {
        node.output().answerWith(answer);
    }

    private void persisted(long token) {
        node.replica().durability().persisted(token);
        node.setStorageStalled(false);
    }

    private void storageStalled() {
        if (!node.replica().durability().isIdle()) {
            node.setStorageStalled(true);
            node.role().storageStalled();
        }
    }

    /**
     * Lets the role act on the new state: count votes, commit, serve reads, send. If that changes the role, the new
     * role acts too.
     */
    private void advance() {
        Role<E> role;
        do {
            role = node.role();
            role.advance();
        } while (node.role() != role);
    }
}
