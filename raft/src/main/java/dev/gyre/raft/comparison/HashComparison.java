package dev.gyre.raft.comparison;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.SimulationHooks;
import dev.gyre.core.Timer;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.admin.AdministeredGroup;
import dev.gyre.raft.admin.GroupRequest.Claim;
import dev.gyre.raft.admin.GroupRequest.Past;
import dev.gyre.raft.admin.GroupRequest.Testimony;
import dev.gyre.raft.comparison.Witnesses.Census;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.engine.Checksum;
import dev.gyre.raft.engine.Engine;
import dev.gyre.raft.engine.ReplyLog;
import dev.gyre.raft.engine.RunRecord;
import dev.gyre.raft.engine.State;
import dev.gyre.raft.group.GroupInternals;
import dev.gyre.raft.group.Promises;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.DoubleConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Detects replicas that have diverged, and decides who is right.
 *
 * <p>Members compare two things, both beside the commands. A follower sends the {@link Checksum}s of its replies to the leader in
 * batches, and gets the leader's in return. And at an entry that the leader proposes for that, every member hashes its state
 * and exchanges the result with those that already have theirs. A hash that is lost is not sent again, because a divergence lasts until the
 * next comparison.
 *
 * <p>A difference begins a {@link Dispute}, for which this member asks all others. If a majority does not agree with it, it goes into
 * {@link Quarantine}. Both kinds of checksum have a <em>key</em>: the index of the entry for replies, and its negation for a state.
 *
 * <p>A member that has just started may run another program. So before its first read, it compares all replies of which it has no record
 * with those of all others. If none has one either, the {@link ReplayGate} decides.
 */
public final class HashComparison {
    private static final Logger log = SafeLogger.of(HashComparison.class);

    private static final String GAUGE = "replica_diverged_members";

    /** The number of this member's hashes that are kept for members that lag behind. */
    private static final int RETAINED_HASHES = 16;

    /** A member that is wrong loses the first of them, so further ones add nothing. */
    private static final int MAX_DISPUTES = 16;

    /** The ratio between the interval and the time that one hash takes. */
    private static final int DUTY_RATIO = 100;

    /** A follower collects checksums this long for each group of its node, which bounds the messages of the node. */
    private static final Duration BATCH_DELAY = Duration.ofMillis(50);

    private static final Duration MAX_BATCH_DELAY = Duration.ofSeconds(5);

    /** Fills a message of 64 KiB. */
    private static final int MAX_BATCH = 2000;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final NodeContext<?, Runnable> node;
    private final RaftService<?> raft;
    private final GroupInternals internals;
    private final Engine engine;
    private final ReplyLog replies;
    private final ComparedMember member;
    private final Witnesses witnesses;
    private final Quarantine quarantine;
    private final Optional<ReplayGate> gate;
    private final String name;
    private final ComparedMember.Traits traits;
    private final SimulationHooks hooks;
    private final DoubleConsumer gauge;
    private final Timer batch;
    private final NavigableMap<Long, Checksum> own = new TreeMap<>();

    /** The members that have differed, and have not had the same hash since. */
    private final SortedSet<String> diverged = new TreeSet<>();

    private final SortedMap<Long, Dispute> disputes = new TreeMap<>();
    private Promise<?> confirmation = Promises.ok(true);
    private Promise<?> poll = Promises.ok(true);
    private Optional<String> leader = Optional.empty();
    private Duration lastDuration = Duration.ZERO;
    private Optional<Problem> failure = Optional.empty();

    /** The last entry that a state which has been found wrong may include. */
    private long convictedIndex;

    private boolean isBatchPending;
    private boolean isPollPending;
    private boolean hasStarted;
    private boolean isStopped;

    /** Whether this member is in doubt from before its start, and so no longer has the dispute. */
    private boolean isUnproven;

    private boolean isContested;

    /** Creates the comparison, in the same step as the engine. It holds the checksums of replies until the first read. */
    public HashComparison(
            RaftService<?> raft,
            AdministeredGroup admin,
            Engine engine,
            ComparedMember member,
            ComparedMember.Traits traits) {
        this.raft = raft;
        this.engine = engine;
        this.member = member;
        this.traits = traits;
        node = admin.node();
        internals = raft.internals();
        replies = engine.replies();
        witnesses = new Witnesses(node, raft, admin.peers());
        quarantine = new Quarantine(node, raft, engine, admin.peers(), member);
        gate = engine.run().map(run -> new ReplayGate(node, internals, replies, run, witnesses));
        var group = internals.options().group();
        name = "the state's hash of " + group + " in version " + traits.version();
        hooks = SimulationHooks.of(node);
        gauge = node.monitoring().gauge(GAUGE, "Members whose state differs from this node's.", group);
        gauge.accept(0);
        batch = node.timers().after(BATCH_DELAY, this::sendBatch);
        batch.cancel();
        replies.hold();
        admin.testifyBy(this::answer);
    }

    /** Takes note of the leader. A member that has restarted can serve nothing before the first call. */
    public void leaderChanged(Optional<String> current) {
        leader = current;
        if (!hasStarted) {
            hasStarted = true;
            isUnproven = quarantine.resumeStored();
            pollIfNeeded();
            scheduleBatch();
        }
    }

    /** Forgets the nodes that are no longer members. */
    public void membersChanged(Membership current) {
        diverged.retainAll(current.all());
        gauge.accept(diverged.size());
    }

    public List<Problem> problems() {
        var refusal = gate.filter(replay -> engine.objection().isEmpty()).flatMap(ReplayGate::refusal);
        return Stream.concat(failure.stream(), refusal.stream()).toList();
    }

    public void stop() {
        isStopped = true;
        node.monitoring().unregisterMeter(GAUGE, internals.options().group());
    }

    private boolean isComparing() {
        return isRunning() && !quarantine.isHalted();
    }

    private boolean isRunning() {
        return !isStopped && raft.isRunning();
    }

    // ---- states

    /** Returns the time that the leader should leave between two comparisons, which is at least the given one. */
    public Duration interval(Duration shortest) {
        return Collections.max(List.of(shortest, lastDuration.multipliedBy(DUTY_RATIO)));
    }

    /** Returns whether a member is in doubt, and waits for a comparison in which all take part. */
    public boolean isContested() {
        return isContested;
    }

    /** Hashes the state after the entry at {@code index}, which has just been passed to the engine. */
    public void compute(long index) {
        long startNanos = node.nowNanos();
        var hash = engine.hash(index, isContested);
        isContested = false;
        compare(index, hash.then(outcome -> {
            if (outcome instanceof Outcome.Failed<Optional<State.Hash>>(var error)) {
                failure = Optional.of(error.problem());
                return Promises.ok(Optional.empty());
            }
            outcome.orThrow().ifPresent(done -> lastDuration = Duration.ofNanos(node.nowNanos() - startNanos));
            return Promise.of(outcome);
        }));
    }

    /** Compares the hash that a pass over the state at {@code index} yields. */
    public void compare(long index, Promise<Optional<State.Hash>> ofPass) {
        var history = name + " (group " + engine.groupNumber() + ")";
        var refused = member.history();
        ofPass.whenDone(outcome -> outcome.orThrow()
                .ifPresent(hash -> refused.whenDone(calls -> {
                    hooks.applied(history, index, hash.value());
                    computed(index, hash, calls.orThrow());
                })));
    }

    private void computed(long index, State.Hash hash, long history) {
        failure = Optional.empty();
        if (!isComparing() || index <= convictedIndex) {
            return;
        }
        // Hashes of different versions or methods say nothing about each other.
        int kind = hash.method() == State.Hash.FIRST_METHOD ? traits.version() : -traits.version();
        long context =
                Checksum.mix(Checksum.mix(kind, traits.stateShape()), Checksum.mix(engine.groupNumber(), history));
        if (!traits
                .hasCanonicalHash()) { // an equal hash still proves an equal state, but another one contradicts nothing
            context = Checksum.mix(context, hash.value());
        }
        var checksum = Checksum.ofState(context, hash.value());
        own.put(index, checksum);
        if (own.size() > RETAINED_HASHES) {
            own.pollFirstEntry();
        }
        member.hashed(index, kind, hash.value());
        var claimed = new TreeMap<Long, Checksum>();
        claimed.put(-index, checksum);
        ask(witnesses.all(), claimed).whenDone(census -> pollIfNeeded());
    }

    /** Forgets that a member has differed, if two checksums show that it has this member's state. */
    private void clearIfEqual(String other, long key, Checksum mine, Checksum theirs) {
        if (key < 0 && mine.equals(theirs) && diverged.remove(other)) {
            gauge.accept(diverged.size());
        }
    }

    // ---- replies

    /** Takes note that entries have been applied, whose replies may have to be compared. */
    public void scheduleBatch() {
        // A member with a folder does not wait for an entry, which could lose its only witness.
        if (!isBatchPending && (replies.hasUnchecked() || (replies.isHeld() && gate.isPresent()))) {
            isBatchPending = true;
            batch.reset(Collections.min(List.of(BATCH_DELAY.multipliedBy(internals.groupsOfNode()), MAX_BATCH_DELAY)));
        }
    }

    private void sendBatch() {
        if (!isComparing()) {
            isBatchPending = false;
            return;
        }
        // A read confirms the checksums that are held.
        Promise<?> sent = replies.isHeld() ? engine.readCurrent(() -> true) : compareWithLeader();
        sent.whenDone(outcome -> {
            isBatchPending = false;
            scheduleBatch();
        });
    }

    private Promise<?> compareWithLeader() {
        if (leader.equals(Optional.of(node.nodeId()))) {
            replies.checkedUpTo(Long.MAX_VALUE);
        }
        var checksums = replies.unchecked(0, MAX_BATCH);
        if (checksums.isEmpty() || leader.isEmpty()) {
            return Promises.ok(true);
        }
        var asked = leader.get();
        return ask(List.of(asked), checksums).then(outcome -> {
            pollIfNeeded();
            long reached = outcome.orThrow().reachedBy(asked);
            replies.checkedUpTo(Math.min(reached, checksums.lastKey()));
            boolean hasMore = checksums.size() == MAX_BATCH && reached >= checksums.lastKey() && isComparing();
            return hasMore ? compareWithLeader().map(done -> true) : Promises.ok(true);
        });
    }

    /**
     * Compares the checksums that this member has held since its start, and releases them unless it has to stop serving.
     *
     * @return a promise that fails while this member has to wait for a witness
     */
    public Promise<?> confirmReplies() {
        if (confirmation.isDone() && engine.objection().isEmpty()) {
            var applied = new Promise<Boolean>();
            confirmation = applied.then(done -> {
                        gate.ifPresent(ReplayGate::caughtUp);
                        return compareWithAll(witnesses.all(), 0);
                    })
                    .then(compared -> disputes.isEmpty()
                            ? Promise.of(compared)
                            : poll.then(earlier -> poll()).map(judged -> compared.orThrow()))
                    .then(compared -> release(compared.orThrow()));
            engine.update("wait for entries", () -> true, done -> applied.complete(new Outcome.Ok<>(done)));
        }
        return confirmation;
    }

    private Promise<Census> compareWithAll(List<String> others, long after) {
        var checksums = replies.unchecked(after, MAX_BATCH);
        if (checksums.isEmpty() || others.isEmpty() || !isComparing()) {
            return Promises.ok(new Census(new TreeMap<>()));
        }
        return Promises.andThen(
                ask(others, checksums),
                census -> replies.unchecked(checksums.lastKey(), 1).isEmpty()
                                || checksums.size() < MAX_BATCH
                                || !disputes.isEmpty()
                        ? Promises.ok(census)
                        : compareWithAll(List.copyOf(census.answers().keySet()), checksums.lastKey()));
    }

    private Promise<Boolean> release(Census census) {
        if (!isFit()) {
            return Promises.ok(false);
        }
        var obstacle = gate.flatMap(replay -> replay.obstacle(census, past()));
        if (obstacle.isPresent()) {
            return Promises.unavailable(obstacle.get());
        }
        var recorded = engine.run().<Promise<?>>map(RunRecord::serve).orElseGet(() -> Promises.ok(true));
        return recorded.map(durable -> {
            if (isFit()) {
                replies.release();
            }
            return true;
        });
    }

    private boolean isFit() {
        return isRunning() && engine.objection().isEmpty();
    }

    /** Takes note that the state has halted, because its replies differ from those that were given before. */
    public void repliesChanged(long index, Checksum given) {
        forgetState();
        quarantine.repliesChanged(index, given);
        pollIfNeeded();
    }

    // ---- disputes

    /** Returns this member's vote. Replies that are held count only once it has had the chance to find that it is merely replaying. */
    private Optional<Checksum> voteAt(long key) {
        if (key < 0) {
            return Optional.ofNullable(own.get(-key));
        }
        return quarantine.isInDoubt() ? replies.get(key) : replies.confirmed(key);
    }

    /** Examines the checksums of another member, and returns this member's. */
    private Testimony answer(String sender, Claim claim) {
        var known = new TreeMap<Long, Checksum>();
        if (isRunning()) {
            isContested |= claim.isInDoubt();
            // The sender's checksums may be unconfirmed, so only those in its testimonies count as votes.
            Checksum.decode(claim.checksums())
                    .forEach((key, theirs) -> voteAt(key).ifPresent(checksum -> {
                        known.put(key, checksum);
                        clearIfEqual(sender, key, checksum, theirs);
                        if (checksum.contradicts(theirs) && isComparing() && !claim.isTrial()) {
                            report(List.of(sender), key);
                            dispute(key, checksum);
                        }
                    }));
            pollIfNeeded();
        }
        boolean isServing = engine.objection().isEmpty() && !member.hasFailedCall();
        long confirmed = Math.min(member.appliedIndex(), replies.lastConfirmed());
        return new Testimony(confirmed, Checksum.encode(known), isServing, hasDiverged(), past());
    }

    private Past past() {
        // A member that has halted cannot release the checksums that it hides, and one that has diverged has deleted
        // its own.
        boolean showsReplies = !hasDiverged() && (engine.objection().isEmpty() || !replies.hidesStored());
        return engine.run()
                .filter(run -> isRunning())
                .map(run -> new Past(
                        run.hasNewCode(),
                        showsReplies && run.remembersReplies(),
                        internals.recoveredTerm(),
                        run.settledTerm()))
                .orElse(new Past(false, false, 0, 0));
    }

    /** Returns whether this member has other code than when it last served. */
    private boolean isOnTrial() {
        return engine.run().filter(RunRecord::hasNewCode).isPresent();
    }

    private boolean hasDiverged() {
        return engine.objection()
                .filter(problem -> problem.is(RaftProblem.STATE_DIVERGED))
                .isPresent();
    }

    private void dispute(long key, Checksum checksum) {
        if (disputes.size() < MAX_DISPUTES && isComparing()) {
            disputes.putIfAbsent(key, new Dispute(node.nodeId(), checksum));
        }
    }

    /** Sends checksums to some members, and counts theirs as votes wherever there is a dispute. */
    private Promise<Census> ask(List<String> others, NavigableMap<Long, Checksum> checksums) {
        long before = convictedIndex;
        var claim = quarantine.isHalted()
                ? new Claim(Checksum.encode(quarantine.givenReplies()), false, false)
                : new Claim(Checksum.encode(checksums), hasDiverged(), isOnTrial() && !hasDiverged());
        return witnesses.ask(others, claim).map(census -> {
            if (isComparing() && before == convictedIndex) {
                count(census, checksums);
            }
            return census;
        });
    }

    private void count(Census census, NavigableMap<Long, Checksum> checksums) {
        var votes = new TreeMap<String, NavigableMap<Long, Checksum>>();
        census.answers().keySet().forEach(voter -> votes.put(voter, census.checksumsOf(voter)));
        checksums.forEach((key, checksum) -> {
            votes.forEach((voter, theirs) -> Optional.ofNullable(theirs.get(key))
                    .ifPresent(vote -> {
                        clearIfEqual(voter, key, checksum, vote);
                        if (vote.contradicts(checksum)) {
                            dispute(key, checksum);
                        }
                    }));
            var dispute = disputes.get(key);
            if (dispute != null) {
                votes.forEach((voter, theirs) ->
                        Optional.ofNullable(theirs.get(key)).ifPresent(vote -> dispute.vote(voter, vote)));
            }
        });
    }

    private void pollIfNeeded() {
        if (!isPollPending
                && poll.isDone()
                && isRunning()
                && (!disputes.isEmpty() || engine.objection().isPresent())) {
            var unused = poll();
        }
    }

    /** Asks all members about the disputes, and repeats that until this member serves again. */
    private Promise<Boolean> poll() {
        if (!isRunning()) {
            return Promises.ok(false);
        }
        var checksums = new TreeMap<Long, Checksum>();
        disputes.forEach((key, dispute) -> checksums.put(key, dispute.own()));
        var latest = Optional.ofNullable(own.lastEntry()).filter(hash -> quarantine.isInDoubt());
        latest.ifPresent(hash -> checksums.put(-hash.getKey(), hash.getValue()));
        var done = new Promise<Boolean>();
        poll = done;
        ask(witnesses.all(), checksums).whenDone(outcome -> {
            var census = outcome.orThrow();
            if (isComparing()) {
                latest.ifPresent(hash -> acceptProof(hash.getKey(), hash.getValue(), census));
                judge(checksums.keySet(), census);
            }
            if (isRunning()) {
                quarantine.tend(census);
            }
            isPollPending = true;
            node.timers().after(POLL_INTERVAL, () -> {
                isPollPending = false;
                pollIfNeeded();
            });
            done.complete(new Outcome.Ok<>(true));
        });
        return done;
    }

    /** Ends the earlier disputes if a majority has the same state as this member. */
    private void acceptProof(long index, Checksum state, Census census) {
        var agreeing = census.answers().keySet().stream()
                .filter(voter -> state.equals(census.checksumsOf(voter).get(-index)))
                .toList();
        if (witnesses.isMajorityWith(agreeing)) {
            disputes.keySet().removeIf(key -> Math.abs(key) < index);
            isUnproven &= index <= internals.recoveredIndex();
        }
    }

    private void judge(Collection<Long> polled, Census census) {
        for (long key : polled) {
            var dispute = disputes.get(key);
            if (dispute != null && isComparing()) {
                judge(key, dispute, census);
            }
        }
        var serving = census.serving();
        if (isUnproven && isComparing() && witnesses.isMajority(serving)) {
            convict(serving, internals.recoveredIndex());
        } else if (disputes.isEmpty() && !isUnproven) {
            quarantine.acquit();
        }
    }

    private void judge(long key, Dispute dispute, Census census) {
        long index = Math.abs(key);
        var dissenters = dispute.dissenters();
        var winners = dispute.winners(witnesses::isMajority);
        var given = givenReplies(key, dispute, census);
        if (dissenters.isEmpty()) {
            disputes.remove(key);
        } else if (given.isPresent() && (winners.isEmpty() || isOnTrial())) {
            disputes.remove(key);
            var unused = engine.survivesChangedReplies(index, given.get());
        } else if (!report(dissenters, key) || dispute.isWon(witnesses::isMajority)) {
            disputes.remove(key);
        } else if (winners.isPresent()) {
            convict(winners.get(), index);
        } else {
            quarantine.doubt(dissenters, index);
        }
    }

    /**
     * Returns the checksum of the other side, if only that has a record of an entry from before this member's start or its new code.
     * All members may have been given a new program, and only the former leader then knows what its clients were told.
     */
    private Optional<Checksum> givenReplies(long key, Dispute dispute, Census census) {
        boolean isReplay = key > 0
                && (key <= internals.recoveredIndex() || isOnTrial())
                && replies.confirmed(key).isEmpty()
                && !isUnproven;
        return dispute.dissenters().stream()
                .filter(other -> isReplay
                        && !census.hasDiverged(other)
                        && dispute.alliesAgainst(other).stream().allMatch(census::hasDiverged))
                .findFirst()
                .map(dispute::voteOf);
    }

    /** Records that some members differ, and returns whether the policy requires a decision. */
    private boolean report(List<String> dissenters, long key) {
        var problem = Quarantine.finding((key < 0 ? "the state" : "the replies") + " of " + dissenters + " and of "
                + node.nodeId() + " have differed at index " + Math.abs(key) + " of the group "
                + internals.options().group());
        if (internals.results().report(problem, Math.abs(key))) {
            log.error("{}: {}", node.nodeId(), problem);
        }
        diverged.addAll(dissenters);
        gauge.accept(diverged.size());
        return internals.results().policy().stopsAt(problem);
    }

    private void convict(List<String> majority, long index) {
        forgetState();
        quarantine.convict(majority, index);
    }

    private void forgetState() {
        convictedIndex = raft.status().appliedIndex();
        isUnproven = false;
        disputes.clear();
        own.clear();
    }
}
