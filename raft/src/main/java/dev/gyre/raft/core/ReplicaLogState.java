package dev.gyre.raft.core;

import dev.gyre.core.InvariantViolation;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a node: its log, the memberships in it, the latest snapshot and the commit index. It outlives
 * the roles.
 *
 * <p>The roles change this state in memory during a step. Each change is also recorded in a {@link StepWriteBuilder},
 * and {@link #finish} turns these records into the step's single {@link Write}. It then outputs the newly committed
 * entries, compacts the log and requests a snapshot if one is due.
 */
final class ReplicaLogState<E> {
    private final Compaction compaction;
    private long retainedBytes;
    private final Log<E> log;
    private final MembershipHistory memberships;
    private final DurabilityTracker durability;
    private final DeposedLeaderProposals deposedProposals = new DeposedLeaderProposals();
    private final StepWriteBuilder<E> writeBuilder = new StepWriteBuilder<>();

    private Snapshot snapshot;

    /** The size of the applied entries at which the next snapshot is due. */
    private long snapshotDueBytes;

    private long commitIndex;
    /** The last entry that has been output for applying. */
    private long emittedIndex;
    /** The write that installs a snapshot from the leader, or 0. The host restores the snapshot once it is durable. */
    private long restoreToken;
    /** The size of the entries that are still in memory although the snapshot covers them. */
    private long coveredBytes;

    /** The size of the entries that were output for applying since the snapshot. */
    private long appliedBytes;

    /** The end of the log before storage lost entries, or {@link Position#START} if none are missing. */
    private Position lacksUpTo = Position.START;

    private final LostEntryWitnesses witnesses = new LostEntryWitnesses();

    /** The value of {@link #appliedBytes} at the last request for a snapshot, or 0 if none is outstanding. */
    private long wantedForBytes;

    private boolean appliesOnlyDurable;
    private long appliedBeforeStartIndex;
    private @Nullable ArchivedEntries<E> archived;

    private Output<E> output = new Output<>();

    ReplicaLogState(Compaction compaction, PersistedState<E> state) {
        this.compaction = compaction;
        this.retainedBytes = compaction.retainedBytes();
        this.snapshot = state.snapshot();
        this.snapshotDueBytes = compaction.dueAfterBytes(snapshot.sizeBytes());
        this.log = new Log<>(snapshot.last());
        this.memberships = new MembershipHistory(snapshot);
        state.entries().forEach(this::enter);
        this.durability = new DurabilityTracker(log.lastIndex());
        this.commitIndex = snapshot.last().index();
        this.emittedIndex = commitIndex;
    }

    Log<E> log() {
        return log;
    }

    StepWriteBuilder<E> writeBuilder() {
        return writeBuilder;
    }

    DeposedLeaderProposals deposedProposals() {
        return deposedProposals;
    }

    DurabilityTracker durability() {
        return durability;
    }

    Snapshot snapshot() {
        return snapshot;
    }

    long appliedBytes() {
        return appliedBytes;
    }

    long commitIndex() {
        return commitIndex;
    }

    /**
     * Returns the last index that may be applied after this step: the commit index, unless a snapshot has yet to be
     * restored or the state machine has to wait for this node's own disk.
     */
    long appliableIndex() {
        if (isRestoring()) {
            return emittedIndex;
        }
        return appliesOnlyDurable ? Math.clamp(durability.index(), emittedIndex, commitIndex) : commitIndex;
    }

    /** Returns whether a snapshot has been installed, but not output for restoring yet. */
    boolean isRestoring() {
        return restoreToken != 0 || writeBuilder.isInstalling();
    }

    /** See {@link RaftCore#persistsItself}. */
    void persistsItself(long appliedIndex) {
        appliesOnlyDurable = true;
        appliedBeforeStartIndex = appliedIndex;
    }

    /** Returns the entries that have been handed out for applying, after both {@code index} and the snapshot. */
    List<Entry<E>> appliedAfter(long index) {
        long first = Math.max(index, snapshot.last().index()) + 1;
        return first > emittedIndex ? List.of() : log.slice(first, emittedIndex);
    }

    /** Returns the last entry that the state machine had applied before this node started, or 0. */
    long appliedBeforeStartIndex() {
        return appliedBeforeStartIndex;
    }

    boolean isHardStateDurable() {
        return !writeBuilder.hasHardState() && durability.isHardStateDurable();
    }

    // ---- lost entries

    void lacksUpTo(Position end) {
        if (!end.equals(lacksUpTo)) {
            witnesses.stopCounting();
        }
        lacksUpTo = end;
    }

    /** Returns the evidence about which lost entries can have been committed. */
    LostEntryWitnesses witnesses() {
        return witnesses;
    }

    Position lacksUpTo() {
        return lacksUpTo;
    }

    /** Returns whether other nodes may rely on entries that this node has lost. */
    boolean hasLostEntries() {
        return lacksUpTo.index() > 0;
    }

    /** Returns the end of the log including lost entries. A candidate's log must be at least as up-to-date (§3.6.1). */
    Position acknowledgedEnd() {
        return hasLostEntries() ? lacksUpTo : log.last();
    }

    /** Returns the value that {@link #acknowledgedEnd} would have after {@link #addWitness}, without changing any state. */
    Position acknowledgedEndWith(String candidate, Position end, long term) {
        if (!hasLostEntries()) {
            return acknowledgedEnd();
        }
        var left = witnesses.with(candidate, end, term).committedAtMost(acknowledgedEnd(), membership());
        return left.isAtLeastAsUpToDateAs(log.last()) ? left : log.last();
    }

    /** Records where a candidate's log ends, and stops waiting for lost entries that cannot have been committed. */
    void addWitness(String candidate, Position end, long term) {
        if (hasLostEntries()) {
            witnesses.add(candidate, end, term);
            var left = witnesses.committedAtMost(lacksUpTo, membership());
            lacksUpTo = log.last().isAtLeastAsUpToDateAs(left) ? Position.START : left;
        }
    }

    // ---- memberships

    /** Returns the membership in effect, which is the latest one in the log (§4.1). */
    Membership membership() {
        return memberships.current();
    }

    /** Returns the index of the entry or snapshot that established {@link #membership}. */
    long membershipIndex() {
        return memberships.currentIndex();
    }

    boolean isMembershipCommitted() {
        return memberships.currentIndex() <= commitIndex;
    }

    /** Returns whether a node is a voter in the last committed membership or in any later one. */
    boolean mayBeVoter(String node) {
        return memberships.isVoterFrom(commitIndex, node);
    }

    Membership committedMembership() {
        return memberships.at(commitIndex);
    }

    /** Returns whether no other node is a voter in any membership that may be in effect. Learners may differ. */
    boolean isSoleVoter(String node) {
        return memberships.isSoleVoterFrom(commitIndex, node);
    }

    // ---- the log

    void append(Entry<E> entry) {
        writeBuilder.append(entry.index());
        if (enter(entry)) {
            output.notice(new Notice.MembershipChanged(entry.index(), membership()));
        }
    }

    /** Adds an entry to the log, and returns whether it changes the membership. */
    private boolean enter(Entry<E> entry) {
        log.append(entry);
        if (entry instanceof Entry.Configuration<E>(var index, var term, var membership)
                && !membership.equals(membership())) {
            memberships.add(index, membership);
            return true;
        }
        return false;
    }

    /** Drops the entries from {@code index} on, which conflict with the leader's. */
    void truncateFrom(long index) {
        if (index <= commitIndex) {
            throw new InvariantViolation("cannot truncate the log from entry " + index + ", because entry "
                    + commitIndex + " is committed: another node lost its log");
        }
        long membershipIndex = memberships.currentIndex();
        log.truncateFrom(index);
        memberships.truncateFrom(index);
        durability.truncateFrom(index);
        writeBuilder.truncate(index);
        if (memberships.currentIndex() != membershipIndex) {
            output.notice(new Notice.MembershipChanged(memberships.currentIndex(), membership()));
        }
    }

    /** Advances the commit index to {@code index}. It never decreases. */
    void commitTo(long index) {
        if (index > log.lastIndex()) {
            throw new InvariantViolation(
                    "index " + index + " was committed with this node's acknowledgement, but its log ends at "
                            + log.lastIndex() + ": was its storage lost? Remove the node, and add it as a new one");
        }
        long before = commitIndex;
        commitIndex = Math.max(commitIndex, index);
        for (long i = before + 1; i <= commitIndex && !deposedProposals.isEmpty(); i++) {
            deposedProposals.committed(i, log.termAt(i), output);
        }
        if (memberships.currentIndex() > before
                && isMembershipCommitted()
                && !membership().isJoint()) {
            output.notice(new Notice.MembershipSettled(memberships.currentIndex(), membership()));
        }
    }

    // ---- snapshots

    /** Replaces the whole log with a snapshot that has been received completely. */
    void install(Snapshot received) {
        adopt(received);
        log.restartAfter(received.last());
        memberships.restart(received);
        durability.truncateFrom(1);
        deposedProposals.replacedBySnapshot(received.last(), output);
        commitIndex = received.last().index();
        writeBuilder.install(received);
        coveredBytes = 0;
        appliedBytes = 0;
        wantedForBytes = 0;
        output.notice(new Notice.MembershipChanged(commitIndex, received.membership()));
    }

    private void adopt(Snapshot latest) {
        snapshot = latest;
        snapshotDueBytes = compaction.dueAfterBytes(latest.sizeBytes());
    }

    /** See {@link RaftCore#snapshotAt}. */
    Snapshot snapshotAt(long index) {
        if (index > emittedIndex || index < snapshot.last().index()) {
            throw new IllegalArgumentException(
                    "cannot take a snapshot at index " + index + ": it must be between the latest snapshot ("
                            + snapshot.last().index() + ") and the last applied entry (" + emittedIndex + ")");
        }
        return new Snapshot(new Position(index, log.termAt(index)), memberships.at(index), 0, 0);
    }

    /** Adopts a snapshot that the host has stored, if it supersedes the latest one. */
    void snapshotTaken(Snapshot taken) {
        long index = taken.last().index();
        if (!taken.supersedes(snapshot)) {
            return;
        }
        if (!taken.equals(snapshotAt(index).withContent(taken.sizeBytes(), taken.crc32c()))) {
            throw new IllegalArgumentException("a snapshot up to " + taken.last() + " with " + taken.membership()
                    + " does not match the result of snapshotAt: " + snapshotAt(index));
        }
        adopt(taken);
        memberships.forgetBefore(index);
        durability.coveredUpTo(index);
        coveredBytes = log.bytes() - log.bytesOf(index + 1, log.lastIndex());
        appliedBytes = log.bytesOf(index + 1, emittedIndex);
        wantedForBytes = 0;
    }

    /** See {@link RaftCore#archiveIn}. */
    void archiveIn(EntryArchive<E> archive, long blockBytes) {
        archived = new ArchivedEntries<>(archive, log, blockBytes);
    }

    boolean hasArchive() {
        return archived != null;
    }

    /** Returns the index before the first entry that can be sent, from the log or from the archive. */
    long sendableAfterIndex() {
        return archived == null ? log.base().index() : archived.baseIndex();
    }

    /** Returns archived entries from {@code index} on, or nothing if the archive has just turned out to be damaged. */
    Optional<EntryArchive.Block<E>> archivedFrom(long index) {
        return archived == null ? Optional.empty() : archived.from(index);
    }

    void retainAtMost(long bytes) {
        retainedBytes = Math.min(retainedBytes, bytes);
    }

    /**
     * Drops the entries that the snapshot covers, except for the retained ones. Entries after {@code neededIndex},
     * which a follower that is catching up needs, go to the archive. Without one, they are kept up to a larger bound.
     */
    private void compact(long neededIndex) {
        long dropped = log.base().index();
        long leftBytes = coveredBytes;
        while (leftBytes > retainedBytes) {
            boolean isNeeded = archived == null && dropped >= neededIndex;
            if (isNeeded && leftBytes <= retainedBytes + snapshotDueBytes) {
                break;
            }
            dropped++;
            leftBytes -= log.bytesOf(dropped, dropped);
        }
        if (archived != null) {
            dropped = archived.save(neededIndex, dropped);
        }
        coveredBytes -= log.bytesOf(log.base().index() + 1, dropped);
        log.dropUpTo(dropped);
    }

    // ---- a step

    void begin(Output<E> newOutput) {
        output = newOutput;
        writeBuilder.clear();
    }

    void finish(long term, String votedFor, long neededIndex) {
        if (hasLostEntries() && log.last().isAtLeastAsUpToDateAs(lacksUpTo)) {
            lacksUpTo = Position.START;
        }
        if (!writeBuilder.isEmpty()) {
            long token = durability.begin(log.lastIndex(), writeBuilder.hasHardState());
            output.persist(writeBuilder.toWrite(token, new HardState(term, votedFor), log));
            restoreToken = writeBuilder.isInstalling() ? token : restoreToken;
        }
        output.waitFor(durability.lastToken());
        if (restoreToken != 0 && durability.durableToken() >= restoreToken) {
            restoreToken = 0;
            emittedIndex = snapshot.last().index();
            output.restoreFrom(snapshot);
        }
        long appliable = appliableIndex();
        if (appliable > emittedIndex) {
            output.apply(log.slice(emittedIndex + 1, appliable));
            appliedBytes += log.bytesOf(emittedIndex + 1, appliable);
            emittedIndex = appliable;
            log.packUpTo(appliable);
        }
        if (archived != null) {
            archived.release(neededIndex);
        }
        if (coveredBytes > retainedBytes) {
            compact(neededIndex);
        }
        wantSnapshot();
    }

    /**
     * Requests a snapshot each time the applied entries have grown by the threshold. Unapplied entries do not count,
     * because a snapshot could not cover them.
     */
    private void wantSnapshot() {
        if (appliedBytes - wantedForBytes > snapshotDueBytes) {
            wantedForBytes = appliedBytes;
            output.notice(new Notice.SnapshotWanted(appliedBytes));
        }
    }
}
