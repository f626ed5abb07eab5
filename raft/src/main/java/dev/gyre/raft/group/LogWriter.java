package dev.gyre.raft.group;

import dev.gyre.core.Promise;
import dev.gyre.core.Timer;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.apply.Snapshotter;
import dev.gyre.raft.bootstrap.MessageFilter;
import dev.gyre.raft.core.EntryArchive;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.core.Write;
import dev.gyre.raft.shared.EventLoop;
import dev.gyre.raft.storage.GroupIdentity;
import dev.gyre.raft.storage.LogStorage;
import dev.gyre.raft.storage.Roster;
import dev.gyre.raft.storage.SnapshotReader;
import dev.gyre.raft.storage.SnapshotWriter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A group's access to its log storage. It makes all writes of a turn durable with one fsync, runs one fsync at a time,
 * and reports when the disk stalls.
 *
 * @param <V> the type of the values in the log
 */
final class LogWriter<V> implements Snapshotter.Store, MessageFilter.MetadataWriter {
    private static final Logger log = SafeLogger.of(LogWriter.class);

    /** The callbacks of a log writer. */
    interface Listener {
        /** Asks for {@link LogWriter#sync} to be called at the end of the turn. */
        void requestSync();

        /** Reports that all writes up to {@code token}, and the given snapshots taken at this node, are durable. */
        void synced(long token, List<Snapshot> snapshots, long durationNanos);

        /** Reports that an fsync has exceeded the stall timeout. This is repeated until the fsync completes. */
        void stalled();

        /** Reports that a file in use is damaged. A new snapshot would replace it. */
        void damaged();

        /** Reports that a snapshot is being written. Its promise fails if the disk has no room. */
        default void writing(Promise<Snapshot> snapshot) {}
    }

    private final String label;
    private final EventLoop loop;
    private final Duration stallTimeout;
    private final Listener listener;

    /** It is not cancelled when an fsync completes, so a busy group sets it once per timeout instead of once per fsync. */
    private final Timer stallTimer;

    private @Nullable LogStorage<V> storage;

    /** The snapshots taken at this node that have been written, but are not covered by an fsync yet. */
    private List<Snapshot> unsyncedSnapshots = List.of();

    private List<String> damages = List.of();
    private boolean hasUnsynced;
    private boolean isSyncing;
    private boolean isStallTimerSet;
    private long syncStartNanos;
    private long syncCount;
    private long syncCountAtLastCheck;
    private long syncCountAtRest;
    private long syncNanosMax;
    private long snapshotCount;
    private long unwrittenBytes;

    /** @param label the node and the group, for log lines */
    LogWriter(String label, EventLoop loop, Duration stallTimeout, Listener listener) {
        this.label = label;
        this.loop = loop;
        this.stallTimeout = stallTimeout;
        this.listener = listener;
        this.stallTimer = loop.stoppedTimer(this::checkForStall);
    }

    /** Sets the storage once it has been recovered. Nothing may be written or read before. */
    void start(LogStorage<V> recovered) {
        storage = recovered;
    }

    private LogStorage<V> storage() {
        return Objects.requireNonNull(storage);
    }

    // ---- writing

    /** Buffers a write, and returns about how many bytes it adds to the disk. */
    long write(Write<V> write) {
        storage().write(write);
        markUnsynced();
        long bytes = 0;
        for (var entry : write.entries()) {
            bytes += entry.countedBytes();
        }
        unwrittenBytes += bytes;
        return write.chunk().isPresent() ? bytes + write.chunk().get().bytes().length : bytes;
    }

    /** Returns the size of the entries that wait for the next fsync. */
    long unwrittenBytes() {
        return unwrittenBytes;
    }

    /** See {@link LogStorage#saveSpace}. */
    void saveSpace(boolean isScarce, long freeBytes) {
        storage().saveSpace(isScarce, freeBytes);
    }

    @Override
    public void writeIdentity(GroupIdentity identity) {
        storage().identify(identity);
        markUnsynced();
    }

    @Override
    public void writeRoster(Roster roster) {
        storage().writeRoster(roster);
        markUnsynced();
    }

    private void markUnsynced() {
        hasUnsynced = true;
        listener.requestSync();
    }

    boolean hasUnsynced() {
        return hasUnsynced;
    }

    /** Starts to make the writes durable. If an fsync is in progress, another is requested when it completes. */
    void sync() {
        if (!hasUnsynced || isSyncing) {
            return;
        }
        hasUnsynced = false;
        isSyncing = true;
        unwrittenBytes = 0;
        syncStartNanos = loop.nowNanos();
        var snapshots = unsyncedSnapshots;
        unsyncedSnapshots = List.of();
        var synced = storage().sync();
        if (!synced.isDone() && !isStallTimerSet) {
            isStallTimerSet = true;
            stallTimer.reset(stallTimeout);
        }
        synced.whenDone(token -> loop.runVital(() -> synced(token.orThrow(), snapshots)));
    }

    private void synced(long token, List<Snapshot> snapshots) {
        isSyncing = false;
        long durationNanos = loop.nowNanos() - syncStartNanos;
        syncCount++;
        syncNanosMax = Math.max(syncNanosMax, durationNanos);
        snapshotCount += snapshots.size();
        listener.synced(token, snapshots, durationNanos);
        if (hasUnsynced) {
            listener.requestSync();
        }
    }

    private void checkForStall() {
        var remaining = stallTimeout.minusNanos(loop.nowNanos() - syncStartNanos);
        if (!isSyncing) {
            isStallTimerSet = false;
        } else if (remaining.isPositive()) {
            stallTimer.reset(remaining);
        } else {
            stalled();
        }
    }

    private void stalled() {
        log.warn("{}: an fsync of the log has been running for more than {}; check the disk", label, stallTimeout);
        listener.stalled();
        // The fsync may cover only a snapshot, which the core ignores. It has to hear again once it waits for a write.
        stallTimer.reset(stallTimeout);
    }

    /** Lets the storage do its deferred work if nothing has been written since the previous call. */
    void restIfIdle() {
        if (syncCount == syncCountAtLastCheck && !hasUnsynced && !isSyncing) {
            storage().rest();
            syncCountAtRest = syncCount;
        }
        syncCountAtLastCheck = syncCount;
    }

    /** Returns whether {@link #restIfIdle} has nothing left to do, and no file is known to be damaged. */
    boolean isAtRest() {
        return syncCountAtRest == syncCount && !hasUnsynced && !isSyncing && damages.isEmpty();
    }

    // ---- snapshots

    @Override
    public Promise<Snapshot> save(Snapshot metadata, SnapshotWriter content) {
        return watched(storage().keep(metadata, content)).map(snapshot -> {
            addUnsynced(snapshot);
            return snapshot;
        });
    }

    private Promise<Snapshot> watched(Promise<Snapshot> snapshot) {
        listener.writing(snapshot);
        return snapshot;
    }

    /** Cuts the log with a marker, which is reported like a snapshot when it is durable. */
    void mark(Snapshot marker) {
        storage().mark(marker);
        addUnsynced(marker);
    }

    private void addUnsynced(Snapshot snapshot) {
        unsyncedSnapshots =
                Stream.concat(unsyncedSnapshots.stream(), Stream.of(snapshot)).toList();
        markUnsynced();
    }

    /** Writes a snapshot that is only to be sent; see {@link LogStorage#keepCheckpoint}. */
    Promise<Snapshot> saveCheckpoint(Snapshot metadata, SnapshotWriter content) {
        return watched(storage().keepCheckpoint(metadata, content));
    }

    Optional<EntryArchive<V>> archive() {
        return storage().archive();
    }

    @Override
    public <T> Promise<T> load(Snapshot snapshot, SnapshotReader<T> reader) {
        return storage().load(snapshot, reader);
    }

    /** Returns a part of a snapshot's content, or nothing if the snapshot is not available. */
    Optional<byte[]> readChunk(Snapshot snapshot, long offset, int length) {
        var bytes = ByteBuffer.allocate(length);
        try {
            storage().read(snapshot, offset, bytes);
        } catch (IllegalArgumentException e) {
            log.info("{}: {}", label, e.getMessage());
            return Optional.empty();
        }
        return bytes.hasRemaining() ? Optional.empty() : Optional.of(bytes.array());
    }

    /** Deletes all snapshots except the latest and the given ones. */
    void deleteSnapshotsExcept(Collection<Snapshot> inUse) {
        storage().deleteSnapshotsBut(inUse);
    }

    // ---- scrubbing

    /** Verifies the next file of the log, reports any damage, and returns the number of bytes read. */
    Promise<Long> scrub() {
        return storage().inspect().map(bytes -> {
            var found = storage().damagesNow();
            if (!found.equals(damages)) {
                var all = found.isEmpty() ? "none left, because a snapshot covers it" : String.join("; ", found);
                log.warn("{}: DAMAGE on the disk, found by the background scrub: {}", label, all);
                damages = found;
            }
            if (!found.isEmpty()) {
                listener.damaged();
            }
            return bytes;
        });
    }

    /** Returns the damage that {@link #scrub} has found and that no snapshot covers yet. */
    List<String> damages() {
        return damages;
    }

    // ---- statistics

    long syncCount() {
        return syncCount;
    }

    long syncNanosMax() {
        return syncNanosMax;
    }

    /** Returns the number of snapshots taken at this node that have become durable. */
    long snapshotCount() {
        return snapshotCount;
    }
}
