package dev.gyre.raft.group;

import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.shared.DiskBudget;
import dev.gyre.raft.shared.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;

/**
 * Keeps one group from filling the disks of its members. Nothing here affects safety: it only refuses proposals before they are
 * appended, and drops entries and chunks that the leader sends again.
 *
 * <p>A member whose {@link DiskBudget} is full reports that to the others. Each member refuses writes while the live voters that
 * have room are no majority, so one full disk does not stop a group. Such a member stays out of the leadership, and accepts no
 * entries that the others can commit without it. They would take the room for the snapshot by which it can recover.
 *
 * <p>Entries that keep the group alive or free space still pass. They end at a floor too, which is lower for followers, so that
 * these can store what the leader has accepted. Below it, each term has a few bytes for the entries with which a leader begins.
 * Without them it could not serve reads.
 */
public final class DiskGuard {
    private static final Logger log = SafeLogger.of(DiskGuard.class);

    private static final long REPORT_NANOS = Duration.ofMillis(500).toNanos();

    /** A report expires, because the one that withdraws it may be lost. */
    private static final long REPORT_LIFE_NANOS = 6 * REPORT_NANOS;

    /** The least time after a snapshot until its predecessor and the covered log can be expected to be deleted. */
    private static final long SETTLE_NANOS = Duration.ofMillis(250).toNanos();

    /** Early snapshots take about this share of the time at most. */
    private static final int TIME_SHARE = 10;

    /** A few deletions may shrink the state, so a full disk gets a snapshot after this time however short the log is. */
    private static final long RETRY_NANOS = Duration.ofSeconds(5).toNanos();

    /** A follower waits this long for its service to begin a snapshot. */
    private static final long ANSWER_NANOS = Duration.ofSeconds(2).toNanos();

    /** A hand-over holds up proposals and may fail, so it is not tried again at once. */
    private static final long HAND_OVER_NANOS = Duration.ofSeconds(2).toNanos();

    /** The bytes that a leader may append in a term below its floor. */
    private static final long TERM_BYTES = 4 << 10;

    /** The replica that is guarded. It is running whenever it is called. */
    interface Replica {
        Storage files();

        Membership membership();

        Set<String> liveMembers();

        /** Returns the size of the latest snapshot. */
        long snapshotBytes();

        /** Returns the size of the applied entries that a new snapshot would cover. */
        long logBytes();

        /** Sends a member the reason why this disk is full, or an empty text if it no longer is. */
        void report(String member, String reason);

        void requestSnapshot();

        void wake();
    }

    private record Report(Problem shortage, long nanos) {}

    private final String label;
    private final EventLoop loop;
    private final DiskBudget budget;
    private final LogWriter<?> logWriter;
    private final Replica replica;
    private final DiskBudget.User user = new User();
    private final SortedMap<String, Report> reports = new TreeMap<>();

    private boolean isDurable;
    private boolean hasReported;
    private long reportedNanos;
    private long termBytes;
    private long nextHandOverNanos;
    private boolean wasTight;

    private int writing;
    private long settledNanos;
    private long nextSnapshotNanos;
    private long attemptBytes;

    /** The time of the first request for a snapshot that the service has not answered. */
    private OptionalLong requestedNanos = OptionalLong.empty();

    private Optional<Problem> snapshotFailure = Optional.empty();
    private long failedSnapshots;

    DiskGuard(String label, EventLoop loop, DiskBudget budget, LogWriter<?> logWriter, Replica replica) {
        this.label = label;
        this.loop = loop;
        this.budget = budget;
        this.logWriter = logWriter;
        this.replica = replica;
        settledNanos = loop.nowNanos();
        nextHandOverNanos = settledNanos;
        nextSnapshotNanos = settledNanos - RETRY_NANOS;
    }

    /** Begins to watch the disk. A group in memory never does. */
    void start() {
        isDurable = true;
        budget.add(user);
    }

    void stop() {
        isDurable = false;
        budget.remove(user);
        reports.clear();
    }

    // ---- the members

    /** Records that the disk of a member is full, or with an empty reason that it no longer is. */
    void reported(String member, String reason) {
        if (reason.isEmpty()) {
            reports.remove(member);
        } else if (isDurable) {
            reports.put(member, new Report(RaftProblem.DISK_FULL.problem(reason), loop.nowNanos()));
        }
    }

    private boolean isFull() {
        return isDurable && budget.isFull();
    }

    /** Returns why the disk of this or another member is full, if one is. */
    public Optional<Problem> anyShortage() {
        if (!isDurable) {
            return Optional.empty();
        }
        long nowNanos = loop.nowNanos();
        budget.refresh(nowNanos);
        if (!reports.isEmpty()) {
            reports.values().removeIf(report -> nowNanos - report.nanos > REPORT_LIFE_NANOS);
        }
        return isFull() || reports.isEmpty()
                ? budget.shortage()
                : Optional.of(reports.firstEntry().getValue().shortage);
    }

    private boolean hasRoom(String member) {
        return member.equals(loop.nodeId()) ? !isFull() : !reports.containsKey(member);
    }

    private boolean hasMajorityWithRoom() {
        var live = replica.liveMembers();
        return replica.membership().isQuorum(member -> live.contains(member) && hasRoom(member));
    }

    /** Returns why writes are refused, if they are. */
    public Optional<Problem> refusal() {
        var shortage = anyShortage();
        if (shortage.isEmpty()
                || replica.membership().electorate().stream().allMatch(this::hasRoom)
                || hasMajorityWithRoom()) {
            return Optional.empty();
        }
        return Optional.of(
                shortage.get().prefixed("writes are refused until a majority of the group has disk space: "));
    }

    /** Returns whether a member should leave the leadership to those that have room. */
    boolean shouldFollow(String member) {
        return !hasRoom(member) && hasMajorityWithRoom();
    }

    /** Returns whether a leader that {@linkplain #shouldFollow should follow} may try to hand over now. */
    boolean takeHandOver(long nowNanos) {
        if (nowNanos - nextHandOverNanos < 0) {
            return false;
        }
        nextHandOverNanos = nowNanos + HAND_OVER_NANOS;
        return true;
    }

    /** Returns what an operator has to know. */
    Optional<Problem> problem() {
        return refusal().or(() -> isFull() ? budget.shortage() : snapshotFailure);
    }

    // ---- this member's log

    void termChanged() {
        termBytes = 0;
    }

    /** Returns why the leader's log cannot take entries of the given size at all, if that is so. */
    Optional<Problem> refusalOfEntries(long bytes) {
        budget.refresh(loop.nowNanos());
        long floorBytes = shouldFollow(loop.nodeId()) ? budget.reserveBytes() : budget.marginBytes();
        return !isDurable || fits(bytes, floorBytes, TERM_BYTES)
                ? Optional.empty()
                : Optional.of(budget.lackOf(floorBytes + bytes, "its log"));
    }

    /** Returns how many entries of an append a follower can store. The leader sends the others again. */
    int acceptedOf(List<? extends Entry<?>> entries) {
        budget.refresh(loop.nowNanos());
        if (!isDurable) {
            return entries.size();
        }
        // A member that catches up must not pass its reserve in one step.
        long maxBytes = Math.max(budget.marginBytes() / 4, (budget.freeBytes() - budget.reserveBytes()) / 4);
        long bytes = entries.getFirst().countedBytes();
        int count = 1;
        while (count < entries.size() && bytes + entries.get(count).countedBytes() <= maxBytes) {
            bytes += entries.get(count++).countedBytes();
        }
        return !(isFull() && keepsReserveFrom(bytes)) && fits(bytes, budget.marginBytes() / 2, 2 * TERM_BYTES)
                ? count
                : 0;
    }

    private boolean keepsReserveFrom(long bytes) {
        // A service may have to catch up before it can provide a snapshot, as one does that compares its replay with
        // the others.
        boolean isUnanswered =
                requestedNanos.isPresent() && loop.nowNanos() - requestedNanos.getAsLong() > ANSWER_NANOS;
        if (hasMajorityWithRoom()) {
            return !isUnanswered || budget.freeBytes() - bytes < replica.snapshotBytes() + 3 * budget.marginBytes();
        }
        return !isUnanswered
                && bytes > TERM_BYTES
                && isLogWorthwhile()
                && (snapshotFailure.isEmpty() || hasGainedSpace());
    }

    private boolean fits(long bytes, long floorBytes, long maxTermBytes) {
        long leftBytes = budget.freeBytes() - bytes;
        if (leftBytes >= floorBytes) {
            return true;
        }
        boolean isAllowed = termBytes + bytes <= maxTermBytes && leftBytes >= budget.marginBytes() / 8;
        termBytes += isAllowed ? bytes : 0;
        return isAllowed;
    }

    /** Returns why a follower cannot apply, and so not answer, its own proposals, if that is so. */
    Optional<Problem> exhaustion() {
        return isFull() && (budget.freeBytes() < budget.marginBytes() || hasMajorityWithRoom())
                ? budget.shortage()
                : Optional.empty();
    }

    /** Returns whether the disk has room for the rest of a snapshot that the leader is sending. */
    boolean fitsSnapshot(long bytes) {
        budget.refresh(loop.nowNanos());
        return !isDurable || budget.freeBytes() - bytes >= budget.marginBytes() / 2;
    }

    /** Returns why the disk has no room for temporary files of the given size beside its reserve, if that is so. */
    public Optional<Problem> refusalOfFiles(long bytes, String purpose) {
        budget.refresh(loop.nowNanos());
        return isDurable && budget.freeBytes() - bytes < budget.reserveBytes()
                ? Optional.of(budget.lackOf(bytes + budget.reserveBytes(), purpose + " and its reserve"))
                : Optional.empty();
    }

    /** Returns why the disk has no room for a backup, which may use the reserve if writes are refused anyway. */
    public Optional<Problem> refusalOfBackup(long bytes) {
        var refusal = refusalOfFiles(bytes, "a backup");
        return isFull() && budget.freeBytes() / 2 >= bytes ? Optional.empty() : refusal;
    }

    /** Returns whether this disk is full and that of another live member is not. */
    public boolean hasBetterMember() {
        return isFull() && replica.liveMembers().stream().anyMatch(this::hasRoom);
    }

    // ---- snapshots

    /** Watches a snapshot that is being written. Its promise fails only for lack of space. */
    void writing(Promise<Snapshot> snapshot) {
        long startNanos = loop.nowNanos();
        long freeBytes = budget.freeBytes();
        writing++;
        requestedNanos = OptionalLong.empty();
        budget.countSnapshot(1);
        snapshot.whenDone(outcome -> {
            writing--;
            budget.countSnapshot(-1);
            long nowNanos = loop.nowNanos();
            long nanos = nowNanos - startNanos;
            settledNanos = nowNanos + Math.max(SETTLE_NANOS, nanos);
            nextSnapshotNanos = nowNanos + Math.max(2 * SETTLE_NANOS, TIME_SHARE * nanos);
            snapshotFailure = Optional.empty();
            if (outcome instanceof Outcome.Failed<Snapshot>(var error)) {
                attemptBytes = freeBytes;
                failedSnapshots++;
                snapshotFailure = Optional.of(RaftProblem.DISK_FULL.problem(loop.nodeId() + " keeps its log, because "
                        + error.text() + ". Free some space, or enlarge the disk"));
                log.warn("{}: {}", label, snapshotFailure.get());
                replica.wake();
            }
        });
    }

    /** Returns the number of snapshots that have failed for lack of space. */
    public long failedSnapshots() {
        return failedSnapshots;
    }

    /** Returns why the last snapshot has failed, if it has. */
    public Optional<Problem> snapshotFailure() {
        return snapshotFailure;
    }

    /** Returns whether a snapshot has failed a moment ago, so that another attempt would only cost time. */
    boolean hasJustFailed(long nowNanos) {
        return snapshotFailure.isPresent() && nowNanos - nextSnapshotNanos < RETRY_NANOS;
    }

    private boolean wantsSnapshot(long nowNanos) {
        long restNanos = nowNanos - nextSnapshotNanos;
        long logBytes = replica.logBytes();
        if (logBytes == 0 || restNanos < 0) {
            return false;
        }
        if (snapshotFailure.isPresent() && hasGainedSpace()) {
            return true;
        }
        return (isFull() && restNanos >= RETRY_NANOS) || (snapshotFailure.isEmpty() && isLogWorthwhile());
    }

    /** Returns whether there is more space than at the start of the snapshot that has failed. */
    private boolean hasGainedSpace() {
        return budget.freeBytes() - attemptBytes > budget.marginBytes();
    }

    private boolean isLogWorthwhile() {
        return budget.isTight()
                && replica.logBytes() > Math.max(budget.worthwhileBytes(), replica.snapshotBytes() / TIME_SHARE);
    }

    // ---- time

    /** Returns whether the group must stay awake. */
    boolean needsTicks() {
        return isDurable && (isFull() || hasReported || snapshotFailure.isPresent() || isLogWorthwhile());
    }

    /** Reports the state of the disk, and frees space. */
    void tick(long nowNanos) {
        if (!isDurable) {
            return;
        }
        var unused = anyShortage();
        if (!budget.isTight()) {
            requestedNanos = OptionalLong.empty(); // a service that persists itself answers without a file
        }
        logWriter.saveSpace(budget.isTight(), budget.freeBytes());
        if (isFull() != hasReported || (hasReported && nowNanos - reportedNanos >= REPORT_NANOS)) {
            report(nowNanos);
        }
        // A log that has just become tight ends its segment first. Otherwise a few later entries would keep all of it.
        boolean isEndingSegment = budget.isTight() && !wasTight;
        wasTight = budget.isTight();
        if (!isEndingSegment && wantsSnapshot(nowNanos) && budget.takeTurn(nowNanos)) {
            nextSnapshotNanos = nowNanos + 2 * SETTLE_NANOS;
            requestedNanos = OptionalLong.of(requestedNanos.orElse(nowNanos));
            replica.requestSnapshot();
        }
    }

    private void report(long nowNanos) {
        var reason = budget.shortage().map(Problem::text).orElse("");
        if (!isFull()) {
            log.info("{}: the disk has room again", label);
        } else if (!hasReported) {
            log.warn("{}: {}", label, reason);
        }
        hasReported = isFull();
        reportedNanos = nowNanos;
        for (var member : replica.membership().all()) {
            if (!member.equals(loop.nodeId())) {
                replica.report(member, reason);
            }
        }
    }

    private final class User implements DiskBudget.User {
        @Override
        public Storage files() {
            return replica.files();
        }

        /** The state is taken to have grown by the size of the entries. */
        @Override
        public long snapshotBytes() {

            return replica.snapshotBytes() + replica.logBytes();
        }

        @Override
        public boolean usesReserve(long nowNanos) {
            return writing > 0 || nowNanos - settledNanos < 0;
        }

        @Override
        public long logBytes() {
            return replica.logBytes();
        }

        @Override
        public long unwrittenBytes() {
            return logWriter.unwrittenBytes();
        }

        @Override
        public void wake() {
            replica.wake();
        }
    }
}
