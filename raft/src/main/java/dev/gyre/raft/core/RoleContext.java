package dev.gyre.raft.core;

import dev.gyre.core.InvariantViolation;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;

/**
 * What all roles share, and the owner of roles: nothing else makes one. The legal edges (thesis figure 3.3, with pre-vote):
 *
 * <pre>
 *   FOLLOWER      → PRE_CANDIDATE   no word from a leader for an election timeout, and it may campaign
 *   FOLLOWER      → CANDIDATE       the leader handed leadership over (§3.10)
 *   PRE_CANDIDATE → CANDIDATE       a quorum would vote for it (§9.6)
 *   PRE_CANDIDATE → PRE_CANDIDATE   no answer for an election timeout
 *   CANDIDATE     → PRE_CANDIDATE   no result for an election timeout
 *   CANDIDATE     → LEADER          a quorum voted for it
 *   PRE_CANDIDATE → LEADER          so it did, after the timeout and before another term began
 *   PRE_CANDIDATE, CANDIDATE → FOLLOWER   a leader of this term spoke, or a quorum refused
 *   LEADER        → FOLLOWER        it lost touch with a quorum, left the membership, or its storage stalls
 *   any           → FOLLOWER        a higher term was seen
 * </pre>
 *
 * A term never falls, a vote in a term never changes, a commit index never falls; breaches stop the node.
 */
final class RoleContext<E> {
    private final String id;
    private final RaftSettings settings;
    private final ToIntFunction<? super E> sizeOf;
    private final RandomGenerator random;
    private final ReplicaLogState<E> replica;
    private final SnapshotReceiver<E> snapshotReceiver;

    /** From 300 ms to ten seconds: more than any disk takes that a node should run on. */
    private static final int TIMEOUT_DOUBLINGS_MAX = 5;

    private long term;
    /**
     * The number of times that the term has changed since this node last knew a leader. A jump over several terms
     * counts once, because the elections in between say nothing about this node's links or disk.
     */
    private int termsWithoutLeader;

    private boolean recordsFounders;
    private String votedFor;
    private long withholdVotesUntilNanos;
    private boolean isStorageStalled;
    private long now;
    private Role<E> role;
    private Output<E> output = new Output<>();
    private long readId;
    /** The last term in which it let a rival go first, and until when. */
    private long yieldedTerm = -1;

    private long yieldsUntilNanos;
    private Notice.LeadershipChanged known;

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
        // A late answer to a question of an earlier run must not fit one of this run.
        this.readId = random.nextLong();
        // With leases, who restarts may have promised a leader its silence, and does not know any more (§6.4.1).
        this.withholdVotesUntilNanos =
                settings.leaseDrift().isPresent() ? now + settings.timing().electionTimeoutMinNanos() : now;
        this.role = new Follower<>(this, HardState.NO_VOTE);
        this.known = leadership();
    }

    String id() {
        return id;
    }

    RaftSettings settings() {
        return settings;
    }

    /** Of a value, in bytes. */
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

    /** The log, what of it is committed, and what storage keeps of it. */
    ReplicaLogState<E> replica() {
        return replica;
    }

    /** Outlives roles, so that a transfer goes on under the next leader if it offers the same snapshot. */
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

    // ---- a step

    void begin(long nowNanos) {
        now = nowNanos;
        output = new Output<>();
        replica.begin(output);
    }

    Output<E> finish() {
        replica.finish(new HardState(term, votedFor), role.neededIndex());
        boolean isKnown = known.term() == term
                && known.role() == role.name()
                && known.leader().equals(role.leader());
        if (!isKnown) {
            known = leadership();
            output.notice(known);
        }
        return output;
    }

    Notice.LeadershipChanged leadership() {
        return new Notice.LeadershipChanged(role.name(), term, role.leader());
    }

    // ---- roles

    /** A higher term was seen. Who leads it is not known yet. */
    void enterTerm(long newTerm) {
        if (newTerm <= term) {
            throw new InvariantViolation("node " + id + " was to go from term " + term + " to " + newTerm);
        }
        become(new Follower<>(this, HardState.NO_VOTE), newTerm, HardState.NO_VOTE);
    }

    /** Gives up leading or campaigning in this term. */
    void stepDown() {
        become(new Follower<>(this, HardState.NO_VOTE), term, votedFor);
    }

    /** A leader of this term spoke: follow it, and keep its place safe for a while (§9.6, §4.2.3). */
    Follower<E> follow(String leader) {
        if (role instanceof Leader) {
            throw new InvariantViolation("two leaders in term " + term + ": " + id + " and " + leader);
        }
        if (!(role instanceof Follower<E>)) {
            become(new Follower<>(this, leader), term, votedFor);
        }
        var follower = (Follower<E>) role;
        follower.heardFrom(leader);
        termsWithoutLeader = 0;
        withholdVotesUntilNanos = now + settings.timing().electionTimeoutMinNanos();
        return follower;
    }

    void campaignBeforeTerm() {
        become(new PreCandidate<>(this, role.openElection()), term, votedFor);
    }

    /**
     * A rival asks for pre-votes at the same time, and is to go first. Where messages take longer than timeouts differ, both would else campaign and split the votes. Once a term: the rival may hear nobody.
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

    void campaign(boolean isTransfer) {
        become(new Candidate<>(this, isTransfer), term + 1, id);
    }

    void lead() {
        termsWithoutLeader = 0;
        become(new Leader<>(this, role.openElection().map(Candidate::ageNanos).orElse(0L)), term, votedFor);
    }

    private void become(Role<E> next, long newTerm, String newVote) {
        role.leave();
        if (newTerm != term || !newVote.equals(votedFor)) {
            termsWithoutLeader += newTerm != term ? 1 : 0;
            term = newTerm;
            votedFor = newVote;
            replica.draft().hardState();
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

    /** Whether a leader is likely to live: then nobody is helped to replace it (§4.2.3). */
    boolean hearsLeader() {
        return role instanceof Leader || withholdVotesUntilNanos - now > 0;
    }

    boolean canVoteFor(String candidate) {
        return votedFor.equals(candidate) || votedFor.equals(HardState.NO_VOTE);
    }

    void voteFor(String candidate) {
        if (!canVoteFor(candidate)) {
            throw new InvariantViolation(
                    id + " voted for " + votedFor + " in term " + term + ", and was to vote for " + candidate + " too");
        }
        if (!votedFor.equals(candidate)) {
            votedFor = candidate;
            replica.draft().hardState();
        }
    }

    /**
     * Voters may campaign; and those that later memberships leave out, until they know that these are committed: they may be the only ones
     * that hold their entries (§4.2.2). Not a node that lacks what others rely on.
     */
    boolean mayCampaign() {
        return !isStorageStalled && !replica.isLacking() && replica.mayBeVoter(id);
    }

    /** Whether it is the only voter: there is no leader to wait for, and nobody else's vote. */
    boolean isAlone() {
        var members = replica.membership();
        return members.voters().size() == 1
                && members.isVoter(id)
                && members.equals(replica.committedMembership())
                && members.outgoing().isEmpty();
    }

    void storageStalls(boolean stalls) {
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

    /** For a question; never the same again. */
    long nextReadId() {
        return ++readId;
    }

    // ---- sending

    /** For what promises nothing, or only what is durable for certain. */
    void sendNow(Message<E> message) {
        output.sendNow(message);
    }

    /** For what speaks of the log or a vote. */
    void sendWhenDurable(Message<E> message) {
        output.sendLater(message);
    }

    /** For what speaks of the current term alone: waits for the term, and not for entries. */
    void sendWhenTermDurable(Message<E> message) {
        if (replica.isHardStateDurable()) {
            output.sendNow(message);
        } else {
            output.sendLater(message);
        }
    }
}
