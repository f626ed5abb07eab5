package dev.gyre.raft.storage;

import dev.gyre.core.Internal;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.raft.core.EntryArchive;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.core.Write;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Internal: the durable log of one replica, with its term, vote, entries and snapshots. Writes are collected in memory.
 * {@link #sync} appends them to the current segment file as one <em>batch</em>, with one write and one fsync.
 *
 * <p><b>Atomicity.</b> A batch is written only after the previous one has been synced. So any trace of a batch on disk,
 * even just its header or the name of its segment, proves that all earlier batches were durable; if one of those is
 * invalid, it has been corrupted. For the last batch, the {@code pledge} file provides that proof. An invalid last
 * batch without it was torn by a crash and never acknowledged, and is discarded as a whole. The log therefore always
 * recovers to the state after some fsync. A truncation is a record in a batch, so it takes effect together with the
 * entries that replace the truncated ones, or not at all.
 *
 * <p><b>Damage.</b> Synced entries that are corrupted or missing can be fetched from other nodes. The log continues
 * from its intact part, and appends a record that says so. The damage stays in the files until a snapshot covers them.
 * {@link #lacksUpTo} reports the former end of the log until the log has reached it again.
 *
 * <p><b>Opening.</b> Data that a killed process wrote may be only in the page cache. The log is therefore synced, and a
 * batch is appended, before {@link #recovered} completes. {@link #close} also appends a batch.
 *
 * <p><b>Failures.</b> A {@link StorageException}, thrown by a method or when an fsync completes, makes the log
 * unusable. A failed fsync is never retried. Open the log again to read what has reached the disk.
 *
 * <p>All methods must be called on the node's thread.
 *
 * @param <E> the type of the entries' values
 * @hidden
 */
@Internal
public final class RaftLog<E> implements LogStorage<E> {
    private final Storage storage;
    private final RaftLogSettings settings;
    private final EntryCodec<E> codec;
    private final SnapshotFiles snapshots;
    private final ArchiveFile<E> archive;
    private final SegmentWriter segments;
    private final FileScrubber scrubber;
    private final Promise<PersistedState<E>> recovered = new Promise<>();
    private final BatchPool pool;
    private final List<String> damages;
    private final boolean knowsMembers;
    private final DurabilityPledgeFile pledges;
    private Position lacksUpTo;
    private boolean isPledgeSynced = true;
    private LogState logState;
    private WriteBatch batch;
    private long durableToken;
    private Snapshot durableSnapshot;
    private boolean isBusy;
    /**
     * True if the log is unusable. It is also set around operations that may throw, so that a failure leaves it set.
     */
    private boolean isUnusable;

    private boolean isClosing;
    /** The promise that all calls of {@link #sync} share while an fsync is in flight. */
    private @Nullable Promise<Long> nextSync;

    private RaftLog(Storage storage, RaftLogSettings settings, EntryCodec<E> codec, LogRecovery<E> recovery) {
        this.storage = storage;
        this.settings = settings;
        this.codec = codec;
        snapshots = new SnapshotFiles(storage);
        archive = new ArchiveFile<>(snapshots.temporaryFiles(), codec);
        segments = new SegmentWriter(storage, settings, recovery);
        scrubber = new FileScrubber(storage);
        pool = BatchPool.of(storage);
        logState = recovery.logState();
        lacksUpTo = recovery.lacksUpTo();
        damages = recovery.damages();
        knowsMembers = recovery.knowsMembers();
        durableSnapshot = logState.snapshot();
        batch = new WriteBatch(pool, logState, 0);
        pledges = new DurabilityPledgeFile(storage, recovery.pledge(), pool.scratch());
    }

    /**
     * Opens the log in {@code storage}, or creates one if there is none. It may be used once {@link #recovered} has
     * completed.
     *
     * @throws StorageException if the log belongs to another owner, has an unknown version, or has damage that other
     *     nodes cannot repair. The message names the file and the offset
     */
    public static <E> RaftLog<E> open(Storage storage, RaftLogSettings settings, EntryCodec<E> codec) {
        var recovery = new LogRecovery<>(storage, settings, codec);
        recovery.run();
        var log = new RaftLog<>(storage, settings, codec, recovery);
        log.start(recovery);
        return log;
    }

    private void start(LogRecovery<E> recovery) {
        isBusy = true;
        if (lacksUpTo.equals(Position.START)) {
            open(recovery);
        } else {
            // Record the loss durably before overwriting the evidence of it.
            pledges.write(recovery.sequence(), logState, lacksUpTo);
            whenSynced(List.of(pledges.force(), storage.sync()), () -> open(recovery));
        }
    }

    private void open(LogRecovery<E> recovery) {
        recovery.leftovers().forEach(storage::delete);
        whenSynced(segments.open(recovery.syncedBytes(), recovery.validBytes(), logState.lastIndex()), () -> {
            var opening = batch;
            recovery.putRepairRecords(opening.bytes().sink());
            batch = new WriteBatch(pool, logState, 0);
            writeDurably(opening, () -> {
                // Only now is the record that names the latest snapshot known to be durable.
                snapshots.temporaryFiles().deleteAll();
                snapshots.deleteAllBut(List.of(logState.snapshot()));
                recovered.complete(new Outcome.Ok<>(recovery.state()));
            });
        });
    }

    @Override
    public Promise<PersistedState<E>> recovered() {
        return recovered;
    }

    @Override
    public Position lacksUpTo() {
        return lacksUpTo;
    }

    @Override
    public boolean knowsMembers() {
        return knowsMembers;
    }

    @Override
    public List<String> damages() {
        return damages;
    }

    @Override
    public GroupIdentity identity() {
        return logState.identity();
    }

    @Override
    public void identify(GroupIdentity identity) {
        checkUsable();
        LogRecords.putIdentity(batch.bytes().sink(), identity);
        logState = logState.with(identity);
    }

    @Override
    public Roster roster() {
        return logState.roster();
    }

    @Override
    public void writeRoster(Roster roster) {
        checkUsable();
        LogRecords.putRoster(batch.bytes().sink(), roster);
        logState = logState.with(roster);
    }

    @Override
    public Promise<Long> inspect() {
        return scrubber.next(segments.all(), durableSnapshot);
    }

    @Override
    public List<String> damagesNow() {
        return scrubber.damages(segments.all(), durableSnapshot);
    }

    @Override
    public void saveSpace(boolean isScarce, long freeBytes) {
        if (!isUnusable && !isClosing) {
            segments.saveSpace(isScarce, snapshots.temporaryFiles());
            archive.refuse(isScarce);
            JournaledStorage.shrinkJournal(storage, isScarce ? 0 : freeBytes);
        }
    }

    @Override
    public void rest() {
        if (!isPledgeSynced && !isBusy && !isUnusable && !isClosing) {
            isPledgeSynced = true;
            whenSynced(List.of(pledges.force()), () -> {});
        }
    }

    @Override
    public void write(Write<E> write) {
        checkUsable();
        isUnusable = true;
        if (write.hardState().isPresent()) {
            LogRecords.putHardState(batch.bytes().sink(), write.hardState().get());
            logState = logState.with(write.hardState().get());
        }
        if (write.chunk().isPresent()) {
            snapshots.incoming().receive(write.chunk().get());
            batch.hasChunks = true;
        }
        if (write.installed().isPresent()) {
            install(write.installed().get());
        }
        if (write.truncateFrom() != 0 && write.truncateFrom() <= logState.lastIndex()) {
            LogRecords.putTruncate(batch.bytes().sink(), write.truncateFrom());
            logState = logState.cutTo(write.truncateFrom() - 1);
        }
        logState = batch.append(write.entries(), logState, codec, pledges);
        if (batch.bytes().recordBytes() > Frame.MAX_PAYLOAD_BYTES - Frame.HEADER_BYTES) {
            throw new IllegalArgumentException(
                    "a batch has " + batch.bytes().recordBytes() + " bytes: sync more often");
        }
        batch.token = write.token();
        isUnusable = false;
    }

    private void install(Snapshot snapshot) {
        batch.add(snapshots.incoming().finish(snapshot));
        LogRecords.putSnapshot(batch.bytes().sink(), LogRecords.SNAPSHOT_INSTALLED, snapshot);
        logState = logState.with(snapshot).endingAt(snapshot.last());
        pledges.membersChangeAt(snapshot.last().index());
    }

    @Override
    public void keep(Snapshot snapshot, byte[] content) {
        checkUsable();
        if (isNewer(snapshot)) {
            checkReached(snapshot);
            isUnusable = true;
            keep(snapshots.keep(snapshot, content));
            isUnusable = false;
        }
    }

    @Override
    public Promise<Snapshot> keep(Snapshot described, SnapshotWriter content) {
        checkUsable();
        checkReached(described);
        if (!isNewer(described)) {
            return Promise.of(new Outcome.Ok<>(described));
        }
        return snapshots.write(described, content).map(completed -> {
            if (!isUnusable && !isClosing && isNewer(completed.snapshot())) {
                keep(completed);
            } else {
                snapshots.temporaryFiles().delete(completed.part());
            }
            return completed.snapshot();
        });
    }

    @Override
    public void mark(Snapshot marker) {
        checkUsable();
        if (marker.supersedes(logState.snapshot())) {
            checkReached(marker);
            LogRecords.putSnapshot(batch.bytes().sink(), LogRecords.SNAPSHOT_KEPT, marker);
            logState = logState.with(marker);
        }
    }

    @Override
    public Promise<Snapshot> keepCheckpoint(Snapshot described, SnapshotWriter content) {
        checkUsable();
        return snapshots.writeCheckpoint(described, content, () -> !isUnusable && !isClosing);
    }

    @Override
    public Optional<EntryArchive<E>> archive() {
        return Optional.of(archive);
    }

    /** Returns whether a snapshot is newer than the latest, which may have just arrived from the leader. */
    private boolean isNewer(Snapshot snapshot) {
        return snapshot.last().index() > logState.snapshot().last().index();
    }

    private void checkReached(Snapshot snapshot) {
        if (snapshot.last().index() > logState.lastIndex()) {
            isUnusable = true;
            throw new IllegalArgumentException(
                    "snapshot " + snapshot.last() + " is beyond entry " + logState.lastIndex());
        }
    }

    private void keep(SnapshotFiles.Completed completed) {
        batch.add(completed);
        LogRecords.putSnapshot(batch.bytes().sink(), LogRecords.SNAPSHOT_KEPT, completed.snapshot());
        logState = logState.with(completed.snapshot());
    }

    @Override
    public int read(Snapshot snapshot, long offset, ByteBuffer into) {
        return snapshots.read(snapshot, offset, into);
    }

    @Override
    public <T> Promise<T> load(Snapshot snapshot, SnapshotReader<T> reader) {
        return snapshots.load(snapshot, reader);
    }

    @Override
    public void deleteSnapshotsBut(Collection<Snapshot> inUse) {
        checkUsable();
        List<Snapshot> kept = new ArrayList<>(inUse);
        kept.add(durableSnapshot);
        kept.add(batch.before.snapshot());
        kept.add(logState.snapshot());
        snapshots.deleteAllBut(kept);
    }

    @Override
    public Promise<Long> sync() {
        checkUsable();
        if (isBusy) {
            var waiting = nextSync;
            if (waiting == null) {
                waiting = new Promise<>();
                nextSync = waiting;
            }
            return waiting;
        }
        var done = new Promise<Long>();
        flush(done);
        return done;
    }

    /** Syncs the log, appends a batch that proves the last one durable, and closes the files. */
    @Override
    public Promise<Storage.Synced> close() {
        var last = sync();
        isClosing = true;
        return last.then(synced -> {
            var closed = new Promise<Storage.Synced>();
            isBusy = true;
            writeDurably(batch, () -> {
                segments.close();
                snapshots.close();
                archive.close();
                whenSynced(List.of(pledges.force()), () -> {
                    pledges.close();
                    closed.complete(new Outcome.Ok<>(new Storage.Synced()));
                });
            });
            return closed;
        });
    }

    private void flush(Promise<Long> done) {
        var sending = batch;
        long token = sending.token;
        isBusy = true;
        if (sending.isEmpty()) {
            whenSynced(syncSnapshotFiles(sending), () -> finishBatch(() -> completeSync(token, done)));
            return;
        }
        batch = new WriteBatch(pool, logState, token);
        var latest = logState.snapshot();
        Runnable written = () -> {
            if (!latest.equals(durableSnapshot)) {
                durableSnapshot = latest;
                releaseCovered(durableSnapshot.last().index());
            }
            completeSync(token, done);
        };
        var files = syncSnapshotFiles(sending);
        if (files.isEmpty()) {
            writeDurably(sending, written);
        } else {
            whenSynced(files, () -> writeDurably(sending, written));
        }
    }

    /** Starts the fsyncs that must complete before a batch is written. Most batches need none. */
    private List<Promise<Storage.Synced>> syncSnapshotFiles(WriteBatch sending) {
        return sending.hasChunks || !sending.snapshots().isEmpty()
                ? List.of(snapshots.incoming().syncIfDue(), snapshots.publish(sending.snapshots()))
                : List.of();
    }

    private void completeSync(long token, Promise<Long> done) {
        durableToken = Math.max(durableToken, token);
        done.complete(new Outcome.Ok<>(durableToken));
    }

    private void writeDurably(WriteBatch sending, Runnable done) {
        isUnusable = true;
        boolean hasSnapshot = !batch.before.snapshot().equals(sending.before.snapshot());
        var synced = segments.write(sending.bytes(), sending.before, hasSnapshot);
        sending.release();
        isUnusable = false;
        whenSynced(synced, () -> {
            pledge();
            finishBatch(done);
        });
    }

    /** Records in the pledge file how far the log is synced. This must precede any acknowledgement. */
    private void pledge() {
        var synced = batch.before;
        if (synced.last().isAtLeastAsUpToDateAs(lacksUpTo)) {
            lacksUpTo = Position.START;
        }
        pledges.write(segments.sequence(), synced, lacksUpTo);
        isPledgeSynced = false;
    }

    /** Completes the current batch, and starts the next fsync if one has been requested. */
    private void finishBatch(Runnable done) {
        isBusy = false;
        done.run();
        var waiting = nextSync;
        if (waiting != null && !isBusy && !isUnusable) {
            nextSync = null;
            flush(waiting);
        }
    }

    private void whenSynced(List<Promise<Storage.Synced>> syncs, Runnable action) {
        for (var sync : syncs) {
            if (!sync.isDone()) {
                sync.whenDone(outcome -> whenSynced(syncs, action));
                return;
            }
        }
        for (var sync : syncs) {
            if (!(sync.outcome() instanceof Outcome.Ok)) {
                isUnusable = true;
                throw segments.failedSync(sync.outcome());
            }
        }
        action.run();
    }

    private void releaseCovered(long index) {
        segments.releaseCovered(index, snapshots.temporaryFiles())
                .ifPresent(rest -> whenSynced(List.of(storage.sync()), rest));
    }

    private void checkUsable() {
        if (isUnusable || isClosing || !recovered.isDone()) {
            throw new IllegalStateException(
                    recovered.isDone()
                            ? settings.owner() + ": the log is closed or has failed; open it again"
                            : "the log is not recovered yet");
        }
    }
}
