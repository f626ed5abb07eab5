package dev.gyre.raft.storage;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.StorageFile;
import dev.gyre.raft.storage.LogRecovery.Segment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Appends batches to the last segment of a log, starts new segments, and recycles or deletes those that a snapshot
 * covers.
 */
final class SegmentWriter {
    private static final int MIN_PREALLOCATED_BYTES = 64 << 10;

    /**
     * Zeros are written in pieces of this size. Linux may cache each piece as one large page, all of which counts as
     * dirty, and as written, whenever a batch touches it. Smaller pieces would take longer to write.
     */
    private static final int ZEROS_BYTES = 16 << 10;

    private static final byte[] ZEROS = new byte[ZEROS_BYTES];
    /** Zeros may take this part of the free space at a time. */
    private static final int PREALLOCATION_DIVISOR = 64;

    private static final String SPARE_PREFIX = "spare-";

    /**
     * The number of segments that a snapshot of a large state frees. The log grows by as many before the next snapshot,
     * so the spares need no additional disk space.
     */
    private static final int SPARES_MAX = 16;

    private final Storage storage;
    private final RaftLogSettings settings;
    private final List<Segment> segments;
    private final SpareFiles spares;
    private @Nullable StorageFile active;
    /** The offset of the next batch in the active segment. */
    private long position;

    /** True if the active segment is a recycled file, which has old content after {@link #position}. */
    private boolean isReused;

    private long sequence;

    /** True while the disk is nearly full. Space then matters more than the speed of an fsync. */
    private boolean savesSpace;

    /** True if the next batch starts a segment, so that the coming snapshot covers the current one. */
    private boolean endsSegment;

    SegmentWriter(Storage storage, RaftLogSettings settings, LogRecovery<?> found) {
        this.storage = storage;
        this.settings = settings;
        segments = new ArrayList<>(found.segments());
        spares = new SpareFiles(storage, SPARES_MAX);
        sequence = found.sequence();
    }

    /**
     * Opens the last segment and cuts off its torn end, or creates the first segment. Returns the fsyncs to wait for.
     *
     * <p>The last batch is written again. If its fsync failed in an earlier incarnation, Linux has marked its pages as
     * clean: they can be read, but no later fsync would write them to the disk.
     */
    List<Promise<Storage.Synced>> open(long syncedBytes, long validBytes, long lastIndex) {
        storage.list().stream().filter(LogFileNames::isSpare).forEach(storage::delete);
        if (segments.isEmpty()) {
            segments.add(new Segment(1, lastIndex));
        }
        var file = storage.open(segments.getLast().name());
        active = file;
        if (file.size() > validBytes) {
            file.truncate(validBytes);
        }
        if (syncedBytes < validBytes) {
            file.write(syncedBytes, FileReads.read(file, syncedBytes, Math.toIntExact(validBytes - syncedBytes)));
        }
        position = validBytes;
        return List.of(file.sync(), storage.sync());
    }

    /**
     * Appends a batch.
     *
     * @param before the state of the log before the batch
     * @param hasSnapshot whether the batch records a new snapshot. A journaled log then starts a new segment, so that
     *     the old one can usually be deleted before it is ever written back
     * @return the fsyncs that make the batch durable
     */
    List<Promise<Storage.Synced>> write(BatchBytes batch, LogState before, boolean hasSnapshot) {
        if (position >= settings.segmentBytes()
                || endsSegment
                || (hasSnapshot && savesSpace)
                || ((isReused || hasSnapshot) && JournaledStorage.isShared(storage))) {
            file().truncate(position);
            file().close();
            endsSegment = false;
            begin(before.lastIndex());
        }
        boolean isNew = position == 0;
        var bytes = isNew ? firstOfSegment(batch, before) : batch.sealed(sequence + 1, isReused);
        sequence++;
        long end = position + bytes.remaining() - (isReused ? Frame.HEADER_BYTES : 0);
        boolean hasGrown = end > file().size();
        file().write(position, bytes);
        if (hasGrown && !savesSpace && !JournaledStorage.isShared(storage)) { // a journaled file gains nothing from it
            preallocate(end);
        }
        position = end;
        var synced = file().sync();
        return isNew ? List.of(synced, storage.sync()) : List.of(synced);
    }

    private ByteBuffer firstOfSegment(BatchBytes batch, LogState before) {
        var frame = new BatchBytes();
        LogRecords.putStart(frame.sink(), before);
        frame.sink().putAll(batch.records());
        var bytes = new ByteSink();
        SegmentHeader.put(bytes, settings.owner());
        bytes.putAll(frame.sealed(sequence + 1, isReused));
        return bytes.view();
    }

    /**
     * Preallocates space with zeros, in an amount that grows with the segment. An fsync of overwritten bytes need not
     * wait for the file system's own journal, which is most of the cost of syncing appended bytes.
     */
    private void preallocate(long end) {
        long most = Math.min(end, settings.preallocatedBytes());
        long wanted = Math.min(
                settings.segmentBytes(),
                end + Math.max(most, Math.min(MIN_PREALLOCATED_BYTES, settings.preallocatedBytes())));
        wanted = Math.min(wanted, end + storage.freeBytes() / PREALLOCATION_DIVISOR);
        for (long at = end; at < wanted; at = file().size()) {
            file().write(at, ByteBuffer.wrap(ZEROS, 0, (int) Math.min(ZEROS_BYTES, wanted - at)));
        }
    }

    private void begin(long lastIndexBefore) {
        segments.add(new Segment(sequence + 1, lastIndexBefore));
        var name = segments.getLast().name();
        isReused = !JournaledStorage.isShared(storage) && spares.use(name);
        active = storage.open(name);
        position = 0;
    }

    /**
     * Releases the segments that a snapshot at {@code index} covers completely. They are renamed, to be recycled or
     * deleted once the new names are durable; see {@link SpareFiles}.
     *
     * @return the action to run after an fsync of the folder, or empty if no file was renamed
     */
    Optional<Runnable> releaseCovered(long index, TemporaryFiles temporaryFiles) {
        List<String> aside = new ArrayList<>();
        while (segments.size() > 1 && segments.get(1).lastIndexBefore() <= index) {
            var name = segments.removeFirst().name();
            if (JournaledStorage.isInJournalOnly(storage, name)) {
                storage.delete(name);
            } else if (!savesSpace
                    && settings.preallocatedBytes() > 0
                    && spares.hasRoom()
                    && !JournaledStorage.isShared(storage)) {
                spares.keep(name, SPARE_PREFIX + name);
            } else {
                aside.add(temporaryFiles.renameForDeletion(name));
            }
        }
        var kept = spares.takeRenamed();
        if (kept.isEmpty() && aside.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(() -> {
            spares.ready(kept);
            aside.forEach(temporaryFiles::delete);
        });
    }

    /** See {@link LogStorage#saveSpace}. */
    void saveSpace(boolean isScarce, TemporaryFiles temporaryFiles) {
        endsSegment |= isScarce && !savesSpace;
        savesSpace = isScarce;
        if (isScarce) {
            spares.takeReady().forEach(name -> temporaryFiles.delete(temporaryFiles.renameForDeletion(name)));
        }
    }

    /** Returns all segments in order. The last one is the active one. */
    List<Segment> all() {
        return segments;
    }

    /** Returns the sequence number of the last batch that was written. */
    long sequence() {
        return sequence;
    }

    /** Returns the exception for a failed fsync. */
    StorageException failedSync(Outcome<?> outcome) {
        var why = outcome instanceof Outcome.Unknown<?>(RpcError error) ? error.text() : outcome.toString();
        var end = "offset " + position + " of file "
                + storage.describe(segments.getLast().name());
        return new StorageException(
                StorageException.Kind.FAILED,
                "a sync of the log failed: " + why + ". The last batch, which ends at " + end
                        + ", may be incomplete on the disk and has not been acknowledged."
                        + " Check the disk, and restart the node");
    }

    void close() {
        file().close();
    }

    private StorageFile file() {
        var file = active;
        if (file == null) {
            throw new IllegalStateException("the log is not open");
        }
        return file;
    }
}
