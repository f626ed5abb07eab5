package dev.gyre.raft.storage;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.core.Write;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The durable log of a Raft node: terms and votes, entries, snapshots. What is written is gathered in memory; {@link #sync} makes it
 * one batch, writes that at once and forces it once. For the node's thread only.
 *
 * <p><b>Why a batch is the unit.</b> A batch begins to be written only after the sync of the one before it is done. So a batch on the
 * disk, or as little as its header or the name of its segment, vouches for all batches before it: one of them that is damaged was
 * damaged after it was synced. For the last one a {@link DurabilityPledgeFile} vouches. If it does not, a damaged last batch was torn by a crash,
 * maybe with holes of zeros, nobody was told that it is durable, and it is cut off, the whole of it. Thus a log is found as it was after
 * some sync, never between. A truncation is a record: it is in force with the entries that follow it, or neither is.
 *
 * <p><b>Damage.</b> What was synced and is damaged or gone can be had from the other nodes. The log goes on from what is whole, a record says so, and the
 * damage stays in the files until a snapshot covers them. Until the log has got past its former end, it says {@link #lacksUpTo up to where} it lacks entries.
 *
 * <p>After it was read, the log is synced and a batch is added, before anything is told: what a dead process wrote may still be in the
 * cache of the operating system only, and must not be relied on before it is durable. {@link #close} adds a batch too.
 *
 * <p><b>Failures.</b> A {@link StorageException}, thrown by a method here or while a sync completes, ends the log: all that is asked of
 * it later is refused, and a failed sync is never tried again. Open a new one, which reads what is there.
 *
 * @param <E> the values of the entries
 */
public final class RaftLog<E> implements LogStorage<E> {
    private final Storage storage;
    private final RaftLogSettings settings;
    private final EntryCodec<E> codec;
    private final SnapshotFiles snapshots;
    private final SegmentWriter segments;
    private final FileScrubber inspection;
    private final Promise<PersistedState<E>> recovered = new Promise<>();
    private final BatchPool pool;
    private final List<String> damages;
    private final boolean knowsMembers;
    private final DurabilityPledgeFile pledges;
    private Position lacksUpTo;
    private boolean isAtRest = true;
    private LogStateAtBatchBoundary mark;
    private WriteBatch batch;
    private long durableToken;
    private Snapshot durableSnapshot;
    private boolean isBusy;
    private boolean hasEnded;
    private boolean isClosing;
    private @Nullable Promise<Long> next;

    private RaftLog(Storage storage, RaftLogSettings settings, EntryCodec<E> codec, LogRecovery<E> found) {
        this.storage = storage;
        this.settings = settings;
        this.codec = codec;
        snapshots = new SnapshotFiles(storage);
        segments = new SegmentWriter(storage, settings, found);
        inspection = new FileScrubber(storage);
        pool = BatchPool.of(storage);
        mark = found.mark();
        lacksUpTo = found.lacksUpTo();
        damages = found.damages();
        knowsMembers = found.knowsMembers();
        durableSnapshot = mark.snapshot();
        batch = new WriteBatch(pool, mark, 0);
        pledges = new DurabilityPledgeFile(storage, found.pledge());
    }

    /**
     * Opens a log, and makes one if there is none. {@link #recovered} tells when it may be used.
     *
     * @throws StorageException when it is damaged, incomplete, another's, or of an unknown version; the message names file and offset
     */
    public static <E> RaftLog<E> open(Storage storage, RaftLogSettings settings, EntryCodec<E> codec) {
        var found = new LogRecovery<>(storage, settings, codec);
        found.run();
        var log = new RaftLog<>(storage, settings, codec, found);
        log.start(found);
        return log;
    }

    private void start(LogRecovery<E> found) {
        isBusy = true;
        if (lacksUpTo.equals(Position.START)) {
            open(found);
        } else {
            // What is missing is written down before anything is written over its traces.
            pledges.write(found.sequence(), mark, lacksUpTo);
            whenSynced(List.of(pledges.force(), storage.sync()), () -> open(found));
        }
    }

    private void open(LogRecovery<E> found) {
        found.leftovers().forEach(storage::delete);
        whenSynced(segments.open(found.syncedBytes(), found.soundBytes(), mark.lastIndex()), () -> {
            var opening = batch;
            found.putMended(opening.bytes().sink());
            batch = new WriteBatch(pool, mark, 0);
            writeAndForce(opening, () -> {
                // Not before: what vouches for the snapshot may have been in the cache alone.
                snapshots.passing().deleteAll();
                snapshots.deleteAllBut(List.of(mark.snapshot()));
                recovered.complete(new Outcome.Ok<>(found.state()));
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
        return mark.identity();
    }

    @Override
    public void identify(GroupIdentity identity) {
        checkUsable();
        LogRecords.putIdentity(batch.bytes().sink(), identity);
        mark = mark.with(identity);
    }

    @Override
    public Roster roster() {
        return mark.roster();
    }

    @Override
    public void writeRoster(Roster roster) {
        checkUsable();
        LogRecords.putRoster(batch.bytes().sink(), roster);
        mark = mark.with(roster);
    }

    @Override
    public Promise<Long> inspect() {
        return inspection.next(segments.all(), durableSnapshot);
    }

    @Override
    public List<String> damagesNow() {
        return inspection.damages(segments.all(), durableSnapshot);
    }

    @Override
    public void rest() {
        if (!isAtRest && !isBusy && !hasEnded && !isClosing) {
            isAtRest = true;
            whenSynced(List.of(pledges.force()), () -> {});
        }
    }

    @Override
    public void write(Write<E> write) {
        checkUsable();
        hasEnded = true;
        write.hardState().ifPresent(state -> {
            LogRecords.putHardState(batch.bytes().sink(), state);
            mark = mark.with(state);
        });
        write.chunk().ifPresent(snapshots.incoming()::receive);
        write.installed().ifPresent(this::install);
        if (write.truncateFrom() != 0 && write.truncateFrom() <= mark.lastIndex()) {
            LogRecords.putTruncate(batch.bytes().sink(), write.truncateFrom());
            mark = mark.cutTo(write.truncateFrom() - 1);
        }
        mark = batch.append(write.entries(), mark, codec, pledges);
        if (batch.bytes().recordBytes() > Frame.MAX_PAYLOAD_BYTES - Frame.HEADER_BYTES) {
            throw new IllegalArgumentException(
                    "a batch has " + batch.bytes().recordBytes() + " bytes: sync more often");
        }
        batch.token = write.token();
        hasEnded = false;
    }

    private void install(Snapshot snapshot) {
        batch.arrived.add(snapshots.incoming().finish(snapshot));
        LogRecords.putSnapshot(batch.bytes().sink(), LogRecords.SNAPSHOT_INSTALLED, snapshot);
        mark = mark.with(snapshot).endingAt(snapshot.last());
        pledges.membersChangeAt(snapshot.last().index());
    }

    @Override
    public void keep(Snapshot snapshot, byte[] content) {
        checkUsable();
        if (isNewer(snapshot)) {
            checkReached(snapshot);
            hasEnded = true;
            keep(snapshots.keep(snapshot, content));
            hasEnded = false;
        }
    }

    @Override
    public Promise<Snapshot> keep(Snapshot described, SnapshotWriter content) {
        checkUsable();
        checkReached(described);
        if (!isNewer(described)) {
            return Promise.of(new Outcome.Ok<>(described));
        }
        return snapshots.write(described, content).map(arrived -> {
            if (!hasEnded && !isClosing && isNewer(arrived.snapshot())) {
                keep(arrived);
            } else {
                snapshots.passing().delete(arrived.part());
            }
            return arrived.snapshot();
        });
    }

    /** A leader may have sent one meanwhile. */
    private boolean isNewer(Snapshot snapshot) {
        return snapshot.last().index() > mark.snapshot().last().index();
    }

    private void checkReached(Snapshot snapshot) {
        if (snapshot.last().index() > mark.lastIndex()) {
            hasEnded = true;
            throw new IllegalArgumentException("snapshot " + snapshot.last() + " is beyond entry " + mark.lastIndex());
        }
    }

    private void keep(SnapshotFiles.Arrived arrived) {
        batch.arrived.add(arrived);
        LogRecords.putSnapshot(batch.bytes().sink(), LogRecords.SNAPSHOT_KEPT, arrived.snapshot());
        mark = mark.with(arrived.snapshot());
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
        kept.add(mark.snapshot());
        snapshots.deleteAllBut(kept);
    }

    @Override
    public Promise<Long> sync() {
        checkUsable();
        if (isBusy) {
            var waiting = next;
            if (waiting == null) {
                waiting = new Promise<>();
                next = waiting;
            }
            return waiting;
        }
        var done = new Promise<Long>();
        flush(done);
        return done;
    }

    /** Syncs, adds a batch that vouches for the last one, and lets go of the files. The log has ended then. */
    @Override
    public Promise<Storage.Synced> close() {
        var last = sync();
        isClosing = true;
        return last.then(synced -> {
            var closed = new Promise<Storage.Synced>();
            isBusy = true;
            writeAndForce(batch, () -> {
                segments.close();
                snapshots.close();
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
        var chunks = snapshots.incoming().settle();
        long token = sending.token;
        if (sending.isEmpty()) {
            isBusy = true;
            whenSynced(List.of(chunks), () -> goOn(() -> told(token, done)));
            return;
        }
        isBusy = true;
        batch = new WriteBatch(pool, mark, sending.token);
        whenSynced(
                List.of(chunks, snapshots.publish(sending.arrived)),
                () -> writeAndForce(sending, () -> {
                    if (!sending.arrived.isEmpty()) {
                        durableSnapshot = sending.arrived.getLast().snapshot();
                        giveUpCovered(durableSnapshot.last().index());
                    }
                    told(token, done);
                }));
    }

    private void told(long token, Promise<Long> done) {
        durableToken = Math.max(durableToken, token);
        done.complete(new Outcome.Ok<>(durableToken));
    }

    private void writeAndForce(WriteBatch sending, Runnable done) {
        hasEnded = true;
        var synced = segments.write(sending.bytes(), sending.before, !sending.arrived.isEmpty());
        sending.release();
        hasEnded = false;
        whenSynced(synced, () -> {
            pledge();
            goOn(done);
        });
    }

    /** Writes down what is synced, before anybody is told. */
    private void pledge() {
        var synced = batch.before;
        if (synced.last().isAtLeastAsUpToDateAs(lacksUpTo)) {
            lacksUpTo = Position.START;
        }
        pledges.write(segments.sequence(), synced, lacksUpTo);
        isAtRest = false;
    }

    /** A batch is done with: the next one may be written. */
    private void goOn(Runnable done) {
        isBusy = false;
        done.run();
        var waiting = next;
        if (waiting != null && !isBusy && !hasEnded) {
            next = null;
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
                hasEnded = true;
                throw segments.failedSync(sync.outcome());
            }
        }
        action.run();
    }

    private void giveUpCovered(long index) {
        segments.giveUpCovered(index, snapshots.passing()).ifPresent(rest -> whenSynced(List.of(storage.sync()), rest));
    }

    private void checkUsable() {
        if (hasEnded || isClosing || !recovered.isDone()) {
            throw new IllegalStateException(
                    recovered.isDone() ? settings.owner() + ": the log has ended, open it anew" : "not recovered yet");
        }
    }
}
