package dev.gyre.raft.storage;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import dev.gyre.raft.storage.JournalOnlyWrites.Extent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One log for the logs of many groups. Each group has files of its own; but a write and a sync for each of a thousand would cost far more than their entries do. So what all groups write in a turn goes into the
 * journal, which is synced once, and nowhere else.
 *
 * <p><b>Write-back.</b> A file on the disk {@linkplain JournalToFileWriteBack catches up} when it is read, or when the {@link JournalCheckpointer} wants to give up the volume that has its writes. New segments and small snapshots
 * are not even made on the disk before that. Under load most of them are deleted first, so their bytes are written once.
 *
 * <p><b>Why nothing is lost.</b> A file gets nothing that the journal did not have before, and a volume is given up only when the files that need it were synced themselves. So what a crash takes from a file is in
 * the journal, and the next start {@link JournalRecovery puts it back} before a log is read. A log writes each place of a segment once, and pledges have numbers, so that does no harm to what is there already,
 * whatever part of the journal is left.
 *
 * <p><b>Whose files.</b> The segments of logs, their pledges, and small snapshots. A file of an earlier life, or of the time before there were many groups, is synced once itself, and is the journal's from then
 * on. Large snapshots have their own syncs.
 *
 * <p>For the node's thread only.
 */
public final class Journal {
    /** A start reads one at a time into memory. */
    private static final int VOLUME_BYTES = 32 << 20;

    private final Storage files;
    private final BooleanSupplier isWanted;
    private final Runnable startTurn;
    private final LongSupplier random;
    private final JournalFileRotation volumes;
    private final JournalCheckpointer checkpointer;
    private final Promise<Storage.Synced> begun;
    private final List<String> damages;

    private final TreeMap<String, JournalToFileWriteBack> deferred = new TreeMap<>();
    private final JournalFrame frame = new JournalFrame();
    private final BatchPool batches = new BatchPool();
    private final List<Change> changes = new ArrayList<>();
    /** The last frame that was written, and the last that is known to be durable. */
    private long sequence;

    private long syncedSequence;
    private @Nullable Promise<Storage.Synced> waiting;
    private boolean isSyncing;
    private long retainedBytes;
    private boolean isWritingThrough;

    /** A write in the frame that is being put together, with the offset of its bytes there. */
    private record Change(JournalToFileWriteBack file, long position, int offset, int length) {}

    /**
     * Puts back what the journal of an earlier life has.
     *
     * @param files of the node, where all groups have theirs
     * @param isWanted whether there are many groups by now; stays so
     * @param startTurn sees to it that {@link #endTurn} is called
     * @param random is asked when a journal begins, for the number of its first frame
     */
    public Journal(Storage files, BooleanSupplier isWanted, Runnable startTurn, LongSupplier random) {
        this(files, isWanted, startTurn, random, VOLUME_BYTES);
    }

    Journal(Storage files, BooleanSupplier isWanted, Runnable startTurn, LongSupplier random, int volumeBytes) {
        this.random = random;
        this.files = files;
        this.isWanted = isWanted;
        this.startTurn = startTurn;
        this.volumes = new JournalFileRotation(files, volumeBytes);
        this.checkpointer = new JournalCheckpointer(
                volumes, deferred, () -> ReadAndSyncHelpers.allSynced(List.of(sync(), files.sync())), startTurn);
        var found = new JournalRecovery(files);
        this.begun = found.run();
        this.sequence = found.sequence();
        this.syncedSequence = sequence;
        this.damages = found.damages();
        begun.whenDone(done -> {
            if (waiting != null || !frame.isEmpty()) {
                startTurn.run();
            }
        });
    }

    /** One that puts back what an earlier life has left, and takes nothing new. */
    public static Journal unused(Storage files) {
        return new Journal(files, () -> false, () -> {}, () -> 0);
    }

    /** What was damaged, and may be missing in a log now: that log tells whether it is. */
    public List<String> damages() {
        return damages;
    }

    /** The files of one group, of which those that belong to its log are the journal's. */
    public Storage of(String group) {
        return new JournaledStorage(this, files, group + ".");
    }

    /** Keeps so many bytes of full volumes; none at first. The more, the fewer files are ever written, and the longer a start takes. */
    public void retain(long bytes) {
        retainedBytes = bytes;
    }

    /** Brings all files up to date, and keeps them so: a node that ends then leaves logs that are whole without the journal. */
    public void writeThrough() {
        isWritingThrough = true;
        put();
        deferred.values().forEach(JournalToFileWriteBack::catchUp);
    }

    /** Whether files are to be the journal's. */
    boolean isOn() {
        return isWanted.getAsBoolean();
    }

    /** When the journal of an earlier life is done with: before that no log may go on. */
    Promise<Storage.Synced> begun() {
        return begun;
    }

    BatchPool batches() {
        return batches;
    }

    // ---- files

    /** Takes the writes of a file that is on the disk from now on. */
    JournalToFileWriteBack defer(String name) {
        return deferred.computeIfAbsent(name, absent -> JournalToFileWriteBack.onDisk(files, name));
    }

    /** Makes a file in the journal alone. It is there after a crash once something that was written to it is durable. */
    JournalToFileWriteBack create(String name) {
        makeRoom(0);
        frame.addCreation(name);
        var file = JournalToFileWriteBack.inJournal(files, name, sequence + 1);
        deferred.put(name, file);
        return file;
    }

    /** Whether a file is in the journal, and not on the disk. */
    boolean hasAlone(String name) {
        var file = deferred.get(name);
        return file != null && !file.isOnDisk();
    }

    /** The names of such files that begin with a prefix. */
    Stream<String> filesAlone(String prefix) {
        return deferred.subMap(prefix, prefix + Character.MAX_VALUE).values().stream()
                .filter(file -> !file.isOnDisk())
                .map(JournalToFileWriteBack::name);
    }

    /** Opens a file on the disk, with all that was written to it. */
    StorageFile openOnDisk(String name) {
        var file = deferred.get(name);
        if (file != null) {
            put();
            file.catchUp();
        }
        return files.open(name);
    }

    /** There is no file of this name any more. One that was on the disk may be back after a crash, and gets its writes then. */
    void forget(String name) {
        var file = deferred.remove(name);
        if (file != null && !file.isOnDisk()) {
            makeRoom(0);
            frame.addDeletion(name);
        }
    }

    // ---- writing

    /** Writes to a file: at the end of the turn, or of a part of it. */
    void write(JournalToFileWriteBack file, long position, ByteBuffer bytes) {
        for (long at = position; bytes.hasRemaining(); ) {
            int length = Math.min(bytes.remaining(), JournalFrame.PIECE_BYTES);
            makeRoom(length);
            int offset = frame.addWrite(file.name(), at, bytes.slice(bytes.position(), length));
            changes.add(new Change(file, at, offset, length));
            bytes.position(bytes.position() + length);
            at += length;
        }
    }

    private void makeRoom(int length) {
        if (sequence == 0) {
            sequence = random.getAsLong() >>> 2; // see JournalWritesToReplay.isNext
        }
        if (!frame.hasRoom(length)) {
            put();
        }
        if (frame.isEmpty()) {
            startTurn.run();
        }
    }

    /** Hands what was written to the operating system, so that it outlives the process. */
    private void put() {
        if (frame.isEmpty()) {
            return;
        }
        sequence++;
        var volume = volumes.current(sequence);
        long start = volume.sizeBytes();
        volume.append(frame.sealed(sequence, syncedSequence), sequence);
        for (var change : changes) {
            change.file.add(new Extent(change.position, change.length, sequence, volume, start + change.offset));
            if (isWritingThrough && change.file.equals(deferred.get(change.file.name()))) {
                change.file.catchUp();
            }
        }
        changes.clear();
        frame.clear();
    }

    /** Makes durable what was written to all files, together with those that ask for it in the same turn. */
    Promise<Storage.Synced> sync() {
        var together = waiting;
        if (together == null) {
            together = new Promise<>();
            waiting = together;
            startTurn.run();
        }
        return together;
    }

    /** To be called when all groups have written what a turn brought. */
    public void endTurn() {
        if (!begun.isDone()) {
            return;
        }
        put();
        var together = waiting;
        if (together != null && !isSyncing) {
            waiting = null;
            isSyncing = true;
            long written = sequence;
            volumes.sync().whenDone(outcome -> synced(outcome, written, together));
        }
        put(); // a sync that was done at once has left pledges, and a checkpoint goes by what is in volumes
        checkpointer.advance(retainedBytes);
    }

    /** After a failed sync there is no other: the logs end by it. */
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
