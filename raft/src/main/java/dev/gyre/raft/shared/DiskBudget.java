package dev.gyre.raft.shared;

import dev.gyre.core.Problem;
import dev.gyre.core.Storage;
import dev.gyre.core.disk.Headroom;
import dev.gyre.raft.RaftProblem;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The free space on the disk that the durable groups of a node share.
 *
 * <p>Only a snapshot frees the space of a log, and it needs space itself first. So the node keeps a <em>reserve</em>: room for
 * the largest next snapshot of its groups, and a few {@linkplain Headroom#marginBytes margins} for the logs. When the logs
 * outgrow the space beyond the reserve, the disk is <em>tight</em>, and the groups compact them early. Below the reserve the disk is <em>full</em>, and writes are
 * refused unless the other members can commit them.
 *
 * <p>The disk is asked ten times a second at most, and whenever the logs have grown by a part of the margin.
 */
public final class DiskBudget {
    private static final long SAMPLE_NANOS = Duration.ofMillis(100).toNanos();
    private static final int SAMPLES_PER_MARGIN = 8;

    /** A service takes a moment to begin a snapshot, during which no other group is asked for one. */
    private static final long TURN_NANOS = Duration.ofMillis(20).toNanos();

    /** A group that has files on the disk. */
    public interface User {
        /** Returns the files of the group. */
        Storage files();

        /** Returns the space to reserve for the group's next snapshot. */
        long snapshotBytes();

        /** Returns whether a snapshot of the group is already using that space, except for what the state may grow by. */
        boolean usesReserve(long nowNanos);

        /** Returns the size of the log that a snapshot would free. */
        long logBytes();

        /** Returns the bytes that the log has accepted, and has yet to write. */
        long unwrittenBytes();

        /** Reports that the disk has become tight or full. */
        void wake();
    }

    private final String node;
    private final GroupCensus census;
    private final Supplier<Storage> storage;
    private final LinkedHashSet<User> users = new LinkedHashSet<>();

    private long sampledNanos;
    private long sampledBytes = Long.MAX_VALUE;
    private long spentBytes;
    private long marginBytes;
    private long reserveBytes;
    private boolean isTight;
    private Optional<Problem> shortage = Optional.empty();

    private int snapshots;
    private long nextTurnNanos;

    /** @param storage is not called until a durable group has started, because a host may have no storage */
    public DiskBudget(String node, Supplier<Storage> storage, GroupCensus census, long nowNanos) {
        this.census = census;
        this.node = node;
        this.storage = storage;
        sampledNanos = nowNanos - SAMPLE_NANOS;
        nextTurnNanos = nowNanos;
    }

    public void add(User user) {
        users.add(user);
    }

    public void remove(User user) {
        users.remove(user);
    }

    /** Counts bytes that a log has accepted. */
    public void spend(long bytes) {
        spentBytes += bytes;
        sampledBytes -= costOf(bytes);
    }

    /** The journal of many groups holds a second copy. */
    private long costOf(long bytes) {
        return census.hasManyGroups() ? 2 * bytes : bytes;
    }

    /** Asks the disk, if that is due. */
    public void refresh(long nowNanos) {
        if (users.isEmpty()
                || (nowNanos - sampledNanos < SAMPLE_NANOS && spentBytes <= marginBytes / SAMPLES_PER_MARGIN)) {
            return;
        }
        var files = users.getFirst().files();
        sampledNanos = nowNanos;
        spentBytes = 0;
        sampledBytes = files.freeBytes();
        marginBytes = Headroom.marginBytes(files.totalBytes());
        long largestBytes = 0;
        long reservedBytes = 0;
        long logBytes = 0;
        boolean wasFull = isFull();
        for (var user : users) {
            sampledBytes -= costOf(user.unwrittenBytes());
            long bytes = user.snapshotBytes();
            largestBytes = Math.max(largestBytes, bytes);
            reservedBytes = Math.max(reservedBytes, wasFull || !user.usesReserve(nowNanos) ? bytes : user.logBytes());
            logBytes += user.logBytes();
        }
        // The logs get two and a half margins. A snapshot that fails leaves two, which must not cause refusals, and a
        // full
        // disk needs three, so that the condition does not flap.
        int halves = wasFull ? 6 : snapshots > 0 ? 3 : 5;
        reserveBytes = reservedBytes + halves * marginBytes / 2;
        shortage = sampledBytes < reserveBytes
                ? Optional.of(lackOf(reserveBytes, "its log and its next snapshot"))
                : Optional.empty();
        boolean wasTight = isTight;
        isTight = sampledBytes < largestBytes + logBytes + 5 * marginBytes;
        if ((isTight && !wasTight) || (isFull() && !wasFull)) {
            List.copyOf(users).forEach(User::wake);
        }
    }

    /** Returns the problem that the disk does not have the given space for a purpose. */
    public Problem lackOf(long bytes, String purpose) {
        return RaftProblem.DISK_FULL.problem(
                node + " needs " + bytes + " bytes for " + purpose + ", but " + describe());
    }

    /** Describes the free space and the remedy, as the end of a message. */
    public String describe() {
        return "only " + freeBytes() + " bytes are free on its disk"
                + storage.get().folder().map(folder -> " at " + folder).orElse("")
                + ". Free some space, or enlarge the disk";
    }

    public long freeBytes() {
        return Math.max(0, sampledBytes);
    }

    public long marginBytes() {
        return marginBytes;
    }

    public long reserveBytes() {
        return reserveBytes;
    }

    /** Returns whether the groups should compact their logs early. */
    public boolean isTight() {
        return isTight;
    }

    /** Returns whether the free space is less than the reserve. */
    public boolean isFull() {
        return shortage.isPresent();
    }

    /** Returns the problem that the disk {@linkplain #isFull is full}, if it is. */
    public Optional<Problem> shortage() {
        return shortage;
    }

    /** Returns the size from which the log of one group is worth an early snapshot. */
    public long worthwhileBytes() {
        return marginBytes / (2L * Math.max(1, users.size()));
    }

    /** Counts a snapshot that has begun, with 1, or ended, with -1. */
    public void countSnapshot(int change) {
        snapshots += change;
    }

    /** Returns whether a group may take an early snapshot now. The reserve has room for one at a time. */
    public boolean takeTurn(long nowNanos) {
        if (snapshots > 0 || nowNanos - nextTurnNanos < 0) {
            return false;
        }
        nextTurnNanos = nowNanos + TURN_NANOS;
        return true;
    }
}
