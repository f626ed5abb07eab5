package dev.gyre.raft.core;

import org.jspecify.annotations.Nullable;

/**
 * What a leader knows of one member, and how it sends to it:
 *
 * <pre>
 *   PROBE      one append at a time, until one fits        → REPLICATE  it is acknowledged
 *                                                          → SNAPSHOT   the log no longer has what it needs
 *   REPLICATE  appends one after another, a bounded window → PROBE      one was refused
 *   SNAPSHOT   chunks of a snapshot                        → REPLICATE  it has all that the snapshot covers
 *                                                          → PROBE      the log turns out to have what it needs
 * </pre>
 *
 * The match index says what is durable there. It moves on acknowledgements alone, and only rises, unless the member says that its storage lost something.
 */
final class Progress {
    /** How the leader sends. */
    enum Mode {
        PROBE,
        REPLICATE,
        SNAPSHOT
    }

    private final String member;
    private final InFlightAppends inFlight;
    private Mode mode = Mode.PROBE;
    private long matchIndex;
    private long nextIndex;
    /** Something was sent in PROBE, and its answer is awaited. */
    private boolean isAwaiting;

    private long movedNanos;
    /** The last round of heartbeats before that moment, and the last one of all. */
    private long movedRound;

    private long askedRound;
    private long sentCommitIndex;
    private long ackedRound;
    private boolean isActive;
    private @Nullable SnapshotTransfer transfer;
    /** It got a snapshot, and not yet all that was committed since. */
    private boolean isCatchingUp;

    private long removalIndex = Long.MAX_VALUE;

    Progress(String member, Limits limits, long nextIndex, long now) {
        this.member = member;
        this.inFlight = new InFlightAppends(limits);
        this.nextIndex = nextIndex;
        this.movedNanos = now;
    }

    String member() {
        return member;
    }

    Mode mode() {
        return mode;
    }

    /** Durable at the member, and equal to the leader's log. */
    long matchIndex() {
        return matchIndex;
    }

    /** The next entry to send. */
    long nextIndex() {
        return nextIndex;
    }

    InFlightAppends inFlight() {
        return inFlight;
    }

    /** Records the index of the entry that removes the member. */
    void removedAt(long index) {
        removalIndex = Math.min(removalIndex, index);
    }

    /** Returns the index of the last entry that the member may receive, or {@link Long#MAX_VALUE}. */
    long removalIndex() {
        return removalIndex;
    }

    boolean isRemoved() {
        return removalIndex != Long.MAX_VALUE;
    }

    // ---- heard from

    void heard() {
        isActive = true;
    }

    /** Whether anything came from it since {@link #listenAnew}. */
    boolean isActive() {
        return isActive;
    }

    void listenAnew() {
        isActive = false;
    }

    long ackedRound() {
        return ackedRound;
    }

    void acked(long round) {
        ackedRound = Math.max(ackedRound, round);
    }

    /** A heartbeat of this round is sent to it. */
    void asked(long round) {
        askedRound = Math.max(askedRound, round);
    }

    private void moved(long now) {
        movedNanos = now;
        movedRound = askedRound;
    }

    // ---- appends

    boolean maySend() {
        return switch (mode) {
            case PROBE -> !isAwaiting;
            case REPLICATE -> inFlight.hasRoom();
            case SNAPSHOT -> transfer == null || transfer.maySend();
        };
    }

    void sent(long lastIndex, long size, long commitIndex, long now) {
        sentCommitIndex = Math.max(sentCommitIndex, Math.min(commitIndex, lastIndex));
        if (mode == Mode.PROBE) {
            await(now);
            return;
        }
        if (inFlight.isEmpty()) {
            moved(now);
        }
        inFlight.add(lastIndex, size);
        nextIndex = lastIndex + 1;
    }

    /** This node's own log, as its storage has it. */
    void ownDurable(long index) {
        matchIndex = Math.max(matchIndex, index);
        nextIndex = matchIndex + 1;
    }

    void acknowledged(long index, long now) {
        if (index > matchIndex) {
            matchIndex = index;
            moved(now);
        }
        inFlight.acknowledged(index);
        boolean fits = switch (mode) {
            case PROBE -> index >= nextIndex - 1;
            case REPLICATE -> false;
            case SNAPSHOT ->
                transfer != null && index >= transfer.snapshot().last().index();
        };
        if (fits) {
            enter(Mode.REPLICATE);
            nextIndex = matchIndex + 1;
        }
        nextIndex = Math.max(nextIndex, matchIndex + 1);
    }

    /** Nothing that was sent in the last mode is awaited any more. */
    private void enter(Mode next) {
        mode = next;
        isAwaiting = false;
        transfer = null;
        inFlight.clear();
    }

    /** What it acknowledged is not there any more. */
    void forget() {
        matchIndex = 0;
        sentCommitIndex = 0;
    }

    /** Whether a refusal is of what was sent last, and not a late one. */
    boolean isRefusalCurrent(long previousIndex) {
        return switch (mode) {
            case PROBE -> previousIndex == nextIndex - 1;
            case REPLICATE -> previousIndex > matchIndex;
            case SNAPSHOT -> false;
        };
    }

    void probe(long next) {
        enter(Mode.PROBE);
        nextIndex = Math.max(matchIndex + 1, next);
    }

    /**
     * Whether nothing has moved for so long that something may be lost. Not before a heartbeat was answered that was sent later: a member that is busy with
     * what it got would get all of it again and again, and never be done.
     */
    boolean isStuck(long now, long patienceNanos) {
        boolean isWaiting = switch (mode) {
            case PROBE -> isAwaiting;
            case REPLICATE -> !inFlight.isEmpty();
            case SNAPSHOT -> transfer != null && transfer.isUnderWay();
        };
        long patience = transfer == null ? patienceNanos : transfer.patienceNanos(patienceNanos);
        return isWaiting && now - movedNanos >= patience && ackedRound > movedRound;
    }

    // ---- the commit index

    /** The commit index that it may be told, if it has not been; 0 if there is none. */
    long untoldCommitIndex(long commitIndex) {
        long known = Math.min(commitIndex, matchIndex);
        return known > sentCommitIndex && inFlight.isEmpty() ? known : 0;
    }

    void toldCommitIndex(long commitIndex) {
        sentCommitIndex = Math.max(sentCommitIndex, commitIndex);
    }

    // ---- snapshots

    @Nullable SnapshotTransfer transfer() {
        return transfer;
    }

    void startSnapshot(SnapshotTransfer newTransfer) {
        enter(Mode.SNAPSHOT);
        transfer = newTransfer;
        isCatchingUp = true;
    }

    /** Behind this entry it needs the log, or it would need another snapshot as soon as it has this one, and so on for ever. */
    long neededIndex(long commitIndex) {
        if (transfer != null) {
            return transfer.snapshot().last().index();
        }
        isCatchingUp &= nextIndex <= commitIndex;
        return isCatchingUp ? matchIndex : Long.MAX_VALUE;
    }

    /** It has the first {@code nextOffset} bytes of the snapshot that ends at {@code last}. */
    void snapshotAcknowledged(Position last, long nextOffset, long now) {
        var current = transfer;
        if (current == null || !current.snapshot().last().equals(last)) {
            return;
        }
        if (nextOffset >= current.snapshot().sizeBytes()) {
            acknowledged(last.index(), now);
        } else if (current.acknowledged(nextOffset)) {
            moved(now);
        }
    }

    /** Something was sent whose answer says how to go on. */
    void await(long now) {
        isAwaiting = mode == Mode.PROBE;
        moved(now);
    }
}
