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

/** The files that the batches of a log go to: the last one is written on, and those that a snapshot covers are used again or deleted. */
final class SegmentWriter {
    /** Zeros are written in pieces of this size. */
    private static final int ZEROS_BYTES = 64 << 10;

    private static final byte[] ZEROS = new byte[ZEROS_BYTES];
    private static final String SPARE_PREFIX = "spare-";

    /** As many as a snapshot of a large state frees at a time. The log would grow by as many until the next one, so they take no more of the disk. */
    private static final int SPARES_MAX = 16;

    private final Storage storage;
    private final RaftLogSettings settings;
    private final List<Segment> segments;
    private final SpareFiles spares;
    private @Nullable StorageFile active;
    /** Where the next batch goes; behind it are zeros at most. */
    private long position;

    /** Whether the segment that is written on holds what is left of an earlier use. */
    private boolean isReused;

    private long sequence;

    SegmentWriter(Storage storage, RaftLogSettings settings, LogRecovery<?> found) {
        this.storage = storage;
        this.settings = settings;
        segments = new ArrayList<>(found.segments());
        spares = new SpareFiles(storage, SPARES_MAX);
        sequence = found.sequence();
    }

    /**
     * Opens what was found, without what is torn; a log that has nothing begins behind an entry. Returns the syncs that make it so.
     *
     * <p>The last batch is written again. If its sync failed in an earlier life, Linux has marked its pages clean: they can be read, and no sync would bring them to the disk.
     */
    List<Promise<Storage.Synced>> open(long syncedBytes, long soundBytes, long lastIndex) {
        storage.list().stream().filter(LogFileNames::isSpare).forEach(storage::delete);
        if (segments.isEmpty()) {
            segments.add(new Segment(1, lastIndex));
        }
        var file = storage.open(segments.getLast().name());
        active = file;
        if (file.size() > soundBytes) {
            file.truncate(soundBytes);
        }
        if (syncedBytes < soundBytes) {
            file.write(
                    syncedBytes, ReadAndSyncHelpers.read(file, syncedBytes, Math.toIntExact(soundBytes - syncedBytes)));
        }
        position = soundBytes;
        return List.of(file.sync(), storage.sync());
    }

    /**
     * Writes a batch behind the last one.
     *
     * @param before where the log stands before it
     * @param hasSnapshot whether it names a new snapshot. Behind a journal it begins a segment then: the next snapshot covers the last one, mostly before it was ever written
     * @return the syncs that make it durable
     */
    List<Promise<Storage.Synced>> write(BatchBytes batch, LogStateAtBatchBoundary before, boolean hasSnapshot) {
        if (position >= settings.segmentBytes() || ((isReused || hasSnapshot) && JournaledStorage.isShared(storage))) {
            file().truncate(position);
            file().close();
            begin(before.lastIndex());
        }
        boolean isNew = position == 0;
        var bytes = isNew ? firstOfSegment(batch, before) : batch.sealed(sequence + 1, isReused);
        sequence++;
        long end = position + bytes.remaining() - (isReused ? Frame.HEADER_BYTES : 0);
        boolean hasGrown = end > file().size();
        file().write(position, bytes);
        if (hasGrown && !JournaledStorage.isShared(storage)) { // nobody waits for the sync of a journaled file
            preallocate(end);
        }
        position = end;
        var synced = file().sync();
        return isNew ? List.of(synced, storage.sync()) : List.of(synced);
    }

    private ByteBuffer firstOfSegment(BatchBytes batch, LogStateAtBatchBoundary before) {
        var frame = new BatchBytes();
        LogRecords.putStart(frame.sink(), before);
        frame.sink().putAll(batch.records());
        var bytes = new ByteSink();
        SegmentHeader.put(bytes, settings.owner());
        bytes.putAll(frame.sealed(sequence + 1, isReused));
        return bytes.view();
    }

    /**
     * Writes zeros behind what was written, as many as there are bytes already, within bounds. A force of bytes that take the place of others need not
     * wait for the file system's own log, which is most of what a force of new ones costs.
     */
    private void preallocate(long end) {
        long most = Math.min(end, settings.preallocatedBytes());
        long wanted = Math.min(
                settings.segmentBytes(), end + Math.max(most, Math.min(ZEROS_BYTES, settings.preallocatedBytes())));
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
     * Gives up segments of which a snapshot covers all. They get other names: some to be used again, the others to be deleted. Neither before those names are durable, see {@link SpareFiles}.
     *
     * @return what is to be done after a sync of the folder; empty if no name has changed
     */
    Optional<Runnable> giveUpCovered(long index, TemporaryFiles passing) {
        List<String> aside = new ArrayList<>();
        while (segments.size() > 1 && segments.get(1).lastIndexBefore() <= index) {
            var name = segments.removeFirst().name();
            if (JournaledStorage.isInJournalOnly(storage, name)) {
                storage.delete(name);
            } else if (settings.preallocatedBytes() > 0 && spares.hasRoom() && !JournaledStorage.isShared(storage)) {
                spares.keep(name, SPARE_PREFIX + name);
            } else {
                aside.add(passing.putAside(name));
            }
        }
        var kept = spares.takeRenamed();
        if (kept.isEmpty() && aside.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(() -> {
            spares.ready(kept);
            aside.forEach(passing::delete);
        });
    }

    /** All, in order; the last one is written on. */
    List<Segment> all() {
        return segments;
    }

    /** The last batch that was written. */
    long sequence() {
        return sequence;
    }

    /** What to tell of a sync that failed. */
    StorageException failedSync(Outcome<?> outcome) {
        var why = outcome instanceof Outcome.Unknown<?>(RpcError error) ? error.text() : outcome.toString();
        var end = "offset " + position + " of file "
                + storage.describe(segments.getLast().name());
        return new StorageException(
                StorageException.Kind.FAILED,
                "a sync of the log failed: " + why + ". Up to " + end
                        + " nobody knows what the last batch left on the disk, and it was acknowledged to nobody."
                        + " Look after the disk, and start the node anew: it reads what is there");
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
