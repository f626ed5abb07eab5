package dev.gyre.raft.core;

import dev.gyre.core.InvariantViolation;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;

/**
 * The state that all roles share, and the only place where the role changes. These are the transitions (thesis figure
 * 3.3, with Pre-Vote):
 *
 * <pre>
 *   FOLLOWER      → PRE_CANDIDATE   the election timer fired, and the node may campaign
 *   FOLLOWER      → CANDIDATE       the leader is transferring leadership to it (§3.10)
 *   PRE_CANDIDATE → CANDIDATE       a quorum granted the pre-vote (§9.6)
 *   PRE_CANDIDATE → PRE_CANDIDATE   the pre-vote timed out
 *   CANDIDATE     → PRE_CANDIDATE   the election timed out
 *   CANDIDATE     → LEADER          a quorum granted the vote
 *   PRE_CANDIDATE → LEADER          the votes arrived after the timeout, but in the same term
 *   PRE_CANDIDATE, CANDIDATE → FOLLOWER   a leader of this term was heard, or the node cannot win
 *   LEADER        → FOLLOWER        it lost contact with a quorum, stopped being a voter, or its storage stalled
 *   any           → FOLLOWER        a message had a higher term
 * </pre>
 *
 * <p>The term and the commit index never decrease, and a vote never changes within a term. A violation stops the node.
 */
final class RoleContext<E> {
    private final String id;
    private final RaftSettings settings;
    private final ToIntFunction<? super E> sizeOf;
    private final RandomGenerator random;
    private final ReplicaLogState<E> replica;
    private final SnapshotReceiver<E> snapshotReceiver;

    /** Lets a timeout of 300 ms grow to about ten seconds, which is longer than an fsync on any usable disk. */
    private static final int TIMEOUT_DOUBLINGS_MAX = 5;

    private long term;
    /**
     * The number of times that the term has changed since this node last knew a leader. A jump over several terms
     * counts once, because the elections in between say nothing about this node's links or disk.
     */
    private int termsWithoutLeader;

    private boolean recordsFounders;
    private boolean avoidsLeadership;
    private boolean doubtsLeader;
    private String votedFor;
    private long withholdVotesUntilNanos;
    private boolean isStorageStalled;
    private long now;
    private Role<E> role;
    private Output<E> output = new Output<>();
    private long readId;
    /** The last term in which this node let a rival campaign first. */
    private long yieldedTerm = -1;

    private long yieldsUntilNanos;
    private Notice.LeadershipChanged reportedLeadership;

    RoleContext(
            String id,
            RaftSettings settings,
            ToIntFunction<? super E> sizeOf,
            RandomGenerator random,
            PersistedState<E> state,
            long now) {
        this.id = id;
        this.settings = settings;
        this.sizeOf = sizeOf;
        this.random = random;
        this.now = now;
        this.term = state.hardState().term();
        this.votedFor = state.hardState().votedFor();
        this.replica = new ReplicaLogState<>(settings.compaction(), state);
        this.snapshotReceiver = new SnapshotReceiver<>(this);
        // A random start keeps a delayed reply to an earlier incarnation from matching a request of this one.
        this.readId = random.nextLong();
        // Before its restart, this node may have granted a lease that it does not remember (§6.4.1).
        this.withholdVotesUntilNanos =
                settings.leaseDrift().isPresent() ? now + settings.timing().electionTimeoutMinNanos() : now;
        this.role = new Follower<>(this, HardState.NO_VOTE);
        this.reportedLeadership = leadership();
    }

    String id() {
        return id;
    }

    RaftSettings settings() {
        return settings;
    }

    /** Returns the size of a value in bytes. */
    int sizeOf(E value) {
        return sizeOf.applyAsInt(value);
    }

    long now() {
        return now;
    }

    long term() {
        return term;
    }

    Role<E> role() {
        return role;
    }

    Output<E> output() {
        return output;
    }

    /** Returns the log, the commit index and their durability. */
    ReplicaLogState<E> replica() {
        return replica;
    }

    /**
     * Returns the receiver, which outlives the roles so that a transfer can resume if the next leader sends the same
     * snapshot.
     */
    SnapshotReceiver<E> snapshotReceiver() {
        return snapshotReceiver;
    }

    void recordFounders() {
        recordsFounders = true;
    }

    /** See {@link RaftCore#recordFounders}. */
    boolean recordsFounders() {
        return recordsFounders;
    }

    void setAvoidsLeadership(boolean avoids) {
        avoidsLeadership = avoids;
    }

    /** See {@link RaftCore#avoidLeadership}. */
    boolean avoidsLeadership() {
        return avoidsLeadership;
    }

    void setDoubtsLeader(boolean doubts) {
        doubtsLeader = doubts;
    }

    /** See {@link RaftCore#doubtLeader}. */
    boolean doubtsLeader() {
        return doubtsLeader;
    }

    // ---- a step

    void begin(long nowNanos) {
        now = nowNanos;
        output = new Output<>();
        replica.begin(output);
    }

    Output<E> finish() {
        replica.finish(term, votedFor, role.neededIndex());
        boolean isKnown = reportedLeadership.term() == term
                && reportedLeadership.role() == role.name()
                && reportedLeadership.leader().equals(role.leader());
        if (!isKnown) {
            reportedLeadership = leadership();
            output.notice(reportedLeadership);
        }
        return output;
    }

    Notice.LeadershipChanged leadership() {
        return new Notice.LeadershipChanged(role.name(), term, role.leader());
    }

    // ---- roles

    /** Becomes a follower in a higher term, whose leader is not known yet. */
    void enterTerm(long newTerm) {
        if (newTerm <= term) {
            throw new InvariantViolation("node " + id + " cannot move from term " + term + " to term " + newTerm);
        }
        become(new Follower<>(this, HardState.NO_VOTE), newTerm, HardState.NO_VOTE);
    }

    /** Becomes a follower without changing the term. */
    void stepDown() {
        become(new Follower<>(this, HardState.NO_VOTE), term, votedFor);
    }

    /** Follows the leader of this term, and refuses votes for the minimum election timeout (§4.2.3, §9.6). */
    Follower<E> follow(String leader) {
        if (role instanceof Leader) {
            throw new InvariantViolation("two leaders in term " + term + ": " + id + " and " + leader);
        }
        if (!(role instanceof Follower<E>)) {
            become(new Follower<>(this, leader), term, votedFor);
        }
        var follower = (Follower<E>) role;
        termsWithoutLeader = 0; // before the timer is restarted, or it would still be extended
        follower.heardFrom(leader);
        withholdVotesUntilNanos = now + settings.timing().electionTimeoutMinNanos();
        return follower;
    }

    void becomePreCandidate() {
        become(new PreCandidate<>(this, role.openElection()), term, votedFor);
    }

    /**
     * Lets a rival that is requesting pre-votes at the same time campaign first. If latency exceeds the spread of the
     * election timeouts, both would otherwise campaign and split the vote. A node yields only once per term, because
     * the rival may be unable to receive messages.
     */
    void yieldToRival() {
        if (yieldedTerm != term) {
            yieldedTerm = term;
            yieldsUntilNanos = now + 2 * settings.timing().electionTimeoutMaxNanos();
        }
    }

    boolean isYielding() {
        return yieldedTerm == term && now - yieldsUntilNanos < 0;
    }

    void becomeCandidate(boolean isTransfer) {
        become(new Candidate<>(this, isTransfer), term + 1, id);
    }

    void becomeLeader() {
        termsWithoutLeader = 0;
        become(new Leader<>(this, role.openElection().map(Candidate::ageNanos).orElse(0L)), term, votedFor);
    }

    private void become(Role<E> next, long newTerm, String newVote) {
        role.leave();
        if (newTerm != term || !newVote.equals(votedFor)) {
            termsWithoutLeader += newTerm != term ? 1 : 0;
            term = newTerm;
            votedFor = newVote;
            replica.writeBuilder().hardState();
        }
        role = next;
        switch (next) {
            case Follower<E> follower -> follower.restartTimer();
            case PreCandidate<E> candidate -> candidate.begin();
            case Candidate<E> candidate -> candidate.begin();
            case Leader<E> leader -> leader.begin();
        }
    }

    // ---- votes

    /** Returns whether this node leads or has recently heard from a leader. If so, it refuses votes (§4.2.3). */
    boolean hasLiveLeader() {
        return role instanceof Leader || (withholdVotesUntilNanos - now > 0 && !doubtsLeader);
    }

    boolean canVoteFor(String candidate) {
        return votedFor.equals(candidate) || votedFor.equals(HardState.NO_VOTE);
    }

    void voteFor(String candidate) {
        if (!canVoteFor(candidate)) {
            throw new InvariantViolation(
                    id + " voted for " + votedFor + " in term " + term + ", and cannot also vote for " + candidate);
        }
        if (!votedFor.equals(candidate)) {
            votedFor = candidate;
            replica.writeBuilder().hardState();
        }
    }

    /**
     * Returns whether this node may start an election. A voter that is being removed may do so until it knows that the
     * removal is committed, because it may have the only copy of the latest entries (§4.2.2). A node that has lost
     * entries or whose storage has stalled may not.
     */
    boolean mayCampaign() {
        return !isStorageStalled && !replica.hasLostEntries() && replica.mayBeVoter(id);
    }

    /** Returns whether this node is the only voter, so that it needs neither an election timeout nor votes. */
    boolean isSoleVoter() {
        return replica.isSoleVoter(id);
    }

    void setStorageStalled(boolean stalls) {
        isStorageStalled = stalls;
    }

    /**
     * Returns a new random election timeout; a fixed one would repeat split votes (§3.4). It doubles with each failed
     * election that this node has seen. If disks or links are slower than the settings allow for, the votes of one term
     * arrive after the next has begun, until some node waits long enough.
     */
    long electionTimeoutNanos() {
        var timing = settings.timing();
        long spread = timing.electionTimeoutMaxNanos() - timing.electionTimeoutMinNanos();
        long timeout = timing.electionTimeoutMinNanos() + timing.priority() * spread + random.nextLong(spread);
        return timeout << Math.clamp(termsWithoutLeader - 1L, 0, TIMEOUT_DOUBLINGS_MAX);
    }

    /** Returns a new id for a read index request. */
    long nextReadId() {
        return ++readId;
    }

    // ---- sending

    /** Sends a message that does not depend on any pending write. */
    void sendNow(Message<E> message) {
        output.sendNow(message);
    }

    /** Sends a message once all writes so far are durable, as acknowledgements and votes require. */
    void sendWhenDurable(Message<E> message) {
        output.sendLater(message);
    }

    /**
     * Sends a message once the term and vote are durable. If they already are, it does not wait for pending entries.
     */
    void sendWhenTermDurable(Message<E> message) {
        if (replica.isHardStateDurable()) {
            output.sendNow(message);
        } else {
            output.sendLater(message);
        }
    }
}
