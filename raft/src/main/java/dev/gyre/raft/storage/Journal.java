package dev.gyre.raft.storage;

import dev.gyre.core.Internal;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.StorageFile;
import dev.gyre.core.disk.Headroom;
import dev.gyre.raft.storage.PendingWrites.Extent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Internal: a write-ahead journal that the logs of all groups of a node share. Each group has its own files, but a
 * write and an fsync for each of a thousand groups would cost far more than their entries do. So everything that the
 * groups write in one turn goes into the journal only, which is synced once. The journal consists of files called
 * <em>volumes</em>, which contain numbered frames.
 *
 * <p><b>Write-back.</b> A group's file is brought up to date on disk only when it is read, or when a checkpoint is
 * about to release a volume that holds its writes. Until then, new segments and small snapshots are not even created on
 * disk. Under load most of them are deleted first, so their bytes are written only once.
 *
 * <p><b>Recovery.</b> Every write reaches the journal before it reaches its file, and a volume is released only after
 * the files that depend on it have been synced. So whatever a crash removes from a file is still in the journal, and
 * the next start replays it before any log is read. Replaying is idempotent, whichever volumes remain, because a log
 * writes each position of a segment once and pledges are numbered.
 *
 * <p><b>Scope.</b> The journal covers segments, pledge files and small snapshots. A file that existed before the
 * journal was enabled is synced directly once, and is journaled from then on. Large snapshots are synced directly.
 *
 * <p><b>Eviction.</b> When a group is stopped or deleted, all volumes that exist at that moment are checkpointed and
 * deleted. Nothing of the group then remains that could be replayed into a later log of the same name.
 *
 * <p>All methods must be called on the node's thread.
 *
 * @hidden
 */
@Internal
public final class Journal {
    /** The size of a volume. Recovery reads one whole volume into memory at a time. */
    private static final int VOLUME_BYTES = 32 << 20;

    private final Storage files;
    private final BooleanSupplier isWanted;
    private final Runnable startTurn;
    private final LongSupplier random;
    private final JournalVolumes volumes;
    private final JournalCheckpointer checkpointer;
    private final Promise<Storage.Synced> recovered;
    private final List<String> damages;

    private final TreeMap<String, WriteBack> deferred = new TreeMap<>();
    private final JournalFrame frame = new JournalFrame();
    private final BatchPool batches = new BatchPool();
    private final List<Change> changes = new ArrayList<>();
    /** The sequence number of the last frame that was written. */
    private long sequence;

    private long syncedSequence;
    private @Nullable Promise<Storage.Synced> waiting;
    private boolean isSyncing;
    private long retainedBytes;
    private volatile long heldBytes;
    private long shrinkAtBytes = -1;
    private boolean isWritingThrough;
    private boolean isEvicting;

    /** The eviction that starts at the end of this turn, or after the one in progress. */
    private @Nullable Promise<Storage.Synced> nextEviction;

    /** A write in the current frame, with the offset of its bytes in that frame. */
    private record Change(WriteBack file, long position, int offset, int length) {}

    /**
     * Creates the journal of a node, and replays the one that the previous incarnation left, if any.
     *
     * @param files the node's storage, which holds the files of all groups
     * @param isWanted returns whether new writes should go through the journal. Once true, it must remain true
     * @param startTurn arranges for {@link #endTurn} to be called
     * @param random supplies the sequence number of the first frame of a new journal
     */
    public Journal(Storage files, BooleanSupplier isWanted, Runnable startTurn, LongSupplier random) {
        this(files, isWanted, startTurn, random, VOLUME_BYTES);
    }

    Journal(Storage folder, BooleanSupplier isWanted, Runnable startTurn, LongSupplier random, int volumeBytes) {
        this.random = random;
        this.files = new FailStopFolder(folder);
        this.isWanted = isWanted;
        this.startTurn = startTurn;
        this.volumes = new JournalVolumes(files, volumeBytes);
        this.checkpointer =
                new JournalCheckpointer(volumes, deferred, () -> Syncs.all(List.of(sync(), files.sync())), startTurn);
        var found = new JournalRecovery(files);
        this.recovered = found.run();
        this.sequence = found.sequence();
        this.syncedSequence = sequence;
        this.damages = found.damages();
        recovered.whenDone(done -> {
            if (waiting != null || nextEviction != null || !frame.isEmpty()) {
                startTurn.run();
            }
        });
    }

    /** Returns a journal that replays what the previous incarnation left, and takes no new writes. */
    public static Journal unused(Storage files) {
        return new Journal(files, () -> false, () -> {}, () -> 0);
    }

    /**
     * Returns a description of each damage that recovery found. Each log detects by itself whether it has lost entries
     * as a result.
     */
    public List<String> damages() {
        return damages;
    }

    /** Returns the storage of one group, through which the files of its log are journaled. */
    public Storage of(String group) {
        return of(group, new FileActivity());
    }

    /** Returns the storage of one group, whose operations {@code activity} counts. */
    public Storage of(String group, FileActivity activity) {
        return new JournaledStorage(this, files, group + ".", activity);
    }

    /**
     * Sets how many bytes of full volumes are kept before a checkpoint; initially 0. A larger value avoids writing more
     * files, and makes recovery slower.
     */
    public void retain(long bytes) {
        retainedBytes = bytes;
    }

    /**
     * Brings all files on disk up to date, and keeps them so from now on. A node calls this when it shuts down, so that
     * its logs are complete without the journal.
     */
    public void writeThrough() {
        isWritingThrough = true;
        flushFrame();
        deferred.values().forEach(WriteBack::catchUp);
    }

    /**
     * Removes all traces of a group whose files are closed. The promise completes when these files and the folder are
     * durable, and so is the deletion of every volume with their writes. Groups that ask together share the work.
     */
    Promise<Storage.Synced> evict(String group) {
        var together = nextEviction;
        if (together == null) {
            together = new Promise<>();
            nextEviction = together;
            startTurn.run();
        }
        var prefix = group + ".";
        return together.map(synced -> {
            deferred.subMap(prefix, prefix + Character.MAX_VALUE).clear();
            return synced;
        });
    }

    /** Returns the size of the frames in the volumes, which bounds what has yet to be written back. Any thread may call this. */
    long heldBytes() {
        return heldBytes;
    }

    /**
     * Writes all files back and deletes the volumes if these exceed a quarter of the free space, unless they are small. Writing
     * back needs space too, so it must not wait until others have taken that.
     */
    void shrink(long freeBytes) {
        if (heldBytes <= freeBytes / 4 || isEvicting || nextEviction != null) {
            return;
        }
        if (shrinkAtBytes < 0) {
            shrinkAtBytes = Headroom.marginBytes(files.totalBytes()) / 4;
        }
        if (heldBytes > shrinkAtBytes) {
            var eviction = new Promise<Storage.Synced>();
            nextEviction = eviction;
            eviction.whenDone(outcome -> {
                if (!(outcome instanceof Outcome.Ok)) {
                    throw new StorageException(
                            StorageException.Kind.FAILED,
                            "writing the journal back failed: " + outcome + ". Check the disk, and restart the node");
                }
            });
            startTurn.run();
        }
    }

    private void startEviction(Promise<Storage.Synced> done) {
        nextEviction = null;
        isEvicting = true;
        long last = sequence;
        volumes.seal();
        var released = Syncs.then(sync(), () -> checkpointer.releaseUpTo(last));
        Syncs.then(released, files::sync).whenDone(outcome -> {
            isEvicting = false;
            volumes.resumeReuse();
            startTurn.run();
            done.complete(outcome);
        });
    }

    /** Returns whether new writes go through the journal. */
    boolean isEnabled() {
        return isWanted.getAsBoolean();
    }

    /** Returns a promise that completes when recovery is durable. No log may continue before that. */
    Promise<Storage.Synced> recovered() {
        return recovered;
    }

    BatchPool batches() {
        return batches;
    }

    // ---- files

    /** Starts to defer the writes to a file that exists on disk. */
    WriteBack defer(String name) {
        return deferred.computeIfAbsent(name, absent -> WriteBack.onDisk(files, name));
    }

    /** Creates a file in the journal only. It survives a crash once a write to it is durable. */
    WriteBack create(String name) {
        makeRoom(0);
        frame.addCreation(name);
        var file = WriteBack.inJournal(files, name, sequence + 1);
        deferred.put(name, file);
        return file;
    }

    /** Returns whether a file exists only in the journal. */
    boolean isJournalOnly(String name) {
        var file = deferred.get(name);
        return file != null && !file.isOnDisk();
    }

    /** Returns the names with the given prefix of the files that exist only in the journal. */
    Stream<String> journalOnlyFiles(String prefix) {
        return deferred.subMap(prefix, prefix + Character.MAX_VALUE).values().stream()
                .filter(file -> !file.isOnDisk())
                .map(WriteBack::name);
    }

    /** Brings a file on disk up to date, and opens it. */
    StorageFile openOnDisk(String name) {
        var file = deferred.get(name);
        if (file != null) {
            flushFrame();
            file.catchUp();
        }
        return files.open(name);
    }

    /**
     * Records that a file was deleted or renamed. If it was on disk, a crash may bring it back, and recovery then
     * replays its writes.
     */
    void forget(String name) {
        var file = deferred.remove(name);
        if (file != null && !file.isOnDisk()) {
            makeRoom(0);
            frame.addDeletion(name);
        }
    }

    // ---- writing

    /** Adds a write to the current frame, which is written when it is full or at the end of the turn. */
    void write(WriteBack file, long position, ByteBuffer bytes) {
        for (long at = position; bytes.hasRemaining(); ) {
            int length = Math.min(bytes.remaining(), JournalFrame.PIECE_BYTES);
            makeRoom(length);
            int offset = frame.addWrite(file.nameBytes(), at, bytes.slice(bytes.position(), length));
            changes.add(new Change(file, at, offset, length));
            bytes.position(bytes.position() + length);
            at += length;
        }
    }

    private void makeRoom(int length) {
        if (sequence == 0) {
            sequence = random.getAsLong() >>> 2; // see JournalIndex.isNext
        }
        if (!frame.hasRoom(length)) {
            flushFrame();
        }
        if (frame.isEmpty()) {
            startTurn.run();
        }
    }

    /** Appends the current frame to the volume, without an fsync. It then survives the end of the process. */
    private void flushFrame() {
        if (frame.isEmpty()) {
            return;
        }
        sequence++;
        var volume = volumes.current(sequence);
        long start = volume.sizeBytes();
        volume.append(frame.sealed(sequence, syncedSequence), sequence);
        volumes.appended(volume.sizeBytes() - start);
        for (var change : changes) {
            change.file.add(new Extent(change.position, change.length, sequence, volume, start + change.offset));
            if (isWritingThrough && change.file.equals(deferred.get(change.file.name()))) {
                change.file.catchUp();
            }
        }
        changes.clear();
        frame.clear();
    }

    /** Requests an fsync of everything that was written. All requests of one turn share it. */
    Promise<Storage.Synced> sync() {
        var together = waiting;
        if (together == null) {
            together = new Promise<>();
            waiting = together;
            startTurn.run();
        }
        return together;
    }

    /**
     * Writes the current frame, and starts the requested fsync. Call this when all groups have finished their writes
     * for the turn.
     */
    public void endTurn() {
        if (!recovered.isDone()) {
            return;
        }
        flushFrame();
        if (nextEviction != null && !isEvicting) {
            startEviction(nextEviction);
        }
        var together = waiting;
        if (together != null && !isSyncing) {
            waiting = null;
            isSyncing = true;
            long written = sequence;
            volumes.sync().whenDone(outcome -> synced(outcome, written, together));
        }
        flushFrame(); // a synchronous fsync has added pledges, and a checkpoint sees only what is in the volumes
        checkpointer.advance(retainedBytes);
        heldBytes = volumes.heldBytes();
    }

    /** Completes an fsync. After a failure no other is started, and the failure stops the logs. */
    private void synced(Outcome<Storage.Synced> outcome, long written, Promise<Storage.Synced> together) {
        if (outcome instanceof Outcome.Ok) {
            syncedSequence = written;
            isSyncing = false;
            if (waiting != null) {
                startTurn.run();
            }
        }
        together.complete(outcome);
    }
}
