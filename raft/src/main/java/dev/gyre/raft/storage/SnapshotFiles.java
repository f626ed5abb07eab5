package dev.gyre.raft.storage;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.StorageFile;
import dev.gyre.core.disk.Headroom;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.storage.SnapshotOutput.Content;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot files of a log, one per snapshot. A snapshot is written under a temporary name, and renamed when it is
 * complete and durable. It takes effect only when a record in the log names it, so a crash at any point leaves the log
 * with either the old or the new snapshot.
 *
 * <p>Writing, reading or even deleting a large snapshot can take longer than a heartbeat interval. Such operations
 * therefore run {@linkplain StorageFile#background in the background}, and chunks are read from a file that stays open.
 */
final class SnapshotFiles {
    private static final String PREFIX = "snapshot-";

    /** Up to this size, a snapshot is cheaper to journal than to sync as a file of its own. */
    private static final int JOURNALED_BYTES = 64 << 10;

    private final Storage storage;
    private final TemporaryFiles temporaryFiles;
    private final IncomingSnapshot incoming;
    private @Nullable StorageFile open;
    private String openName = "";

    /** A completely written snapshot file, which may still have its temporary name. */
    record Completed(TemporaryFiles.TemporaryFile part, Snapshot snapshot) {}

    SnapshotFiles(Storage storage) {
        this.storage = storage;
        this.temporaryFiles = new TemporaryFiles(storage);
        this.incoming = new IncomingSnapshot(temporaryFiles);
    }

    static String nameOf(Snapshot snapshot) {
        var last = snapshot.last();
        return PREFIX + last.index() + "-" + last.term() + "-" + HexFormat.of().toHexDigits(snapshot.crc32c());
    }

    /** Returns false for the initial snapshot and for markers, which exist only as records in the log. */
    static boolean hasFile(Snapshot snapshot) {
        return snapshot.last().index() > 0 && !snapshot.isMarker();
    }

    static boolean isSnapshot(String name) {
        return LogFileNames.isSnapshot(name);
    }

    /** Returns the receiver of the leader's snapshot. */
    IncomingSnapshot incoming() {
        return incoming;
    }

    TemporaryFiles temporaryFiles() {
        return temporaryFiles;
    }

    /**
     * Writes a snapshot that this node is taking, in the background unless it is small enough for the journal.
     *
     * @param described the description of the snapshot, without its size and checksum
     */
    Promise<Completed> write(Snapshot described, SnapshotWriter writer) {
        if (writer instanceof EncodedSnapshot(var content) && isJournaled(content)) {
            var snapshot = described.withContent(content.length, Frame.crc(ByteBuffer.wrap(content)));
            return Promise.of(new Outcome.Ok<>(keep(snapshot, content)));
        }
        return writeInBackground(described, writer);
    }

    /** Writes a snapshot that no record will name, so that it need not be durable. A restart deletes it. */
    Promise<Snapshot> writeCheckpoint(Snapshot described, SnapshotWriter writer, BooleanSupplier isWanted) {
        return writeInBackground(described, writer).map(written -> {
            var name = nameOf(written.snapshot);
            if (isWanted.getAsBoolean() && !JournaledStorage.exists(storage, name)) {
                written.part.file().close();
                storage.rename(written.part.name(), name);
            } else {
                temporaryFiles.delete(written.part);
            }
            return written.snapshot;
        });
    }

    /** The promise fails if the disk has no room. */
    private Promise<Completed> writeInBackground(Snapshot described, SnapshotWriter writer) {
        TemporaryFiles.TemporaryFile part;
        try {
            part = temporaryFiles.create();
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.FULL) {
                throw e;
            }
            return Promise.of(noRoomFor(described));
        }
        var headroom = new Headroom(storage::freeBytes, storage.totalBytes());
        var completed = new Promise<Completed>();
        BackgroundFileWork.on(part.file(), "writing the snapshot " + described.last(), file -> {
                    var content = new SnapshotOutput(file, headroom).writeAll(writer);
                    if (content.isEmpty()) {
                        file.truncate(0);
                    }
                    return content;
                })
                .whenOk(content -> {
                    if (content.isEmpty()) {
                        temporaryFiles.delete(part);
                        completed.complete(noRoomFor(described));
                    } else {
                        var snapshot = described.withContent(
                                content.get().sizeBytes(), content.get().crc32c());
                        completed.complete(new Outcome.Ok<>(new Completed(part, snapshot)));
                    }
                });
        return completed;
    }

    private Outcome<Completed> noRoomFor(Snapshot snapshot) {
        var name = storage.describe(PREFIX + snapshot.last().index());
        return Outcome.of(new RpcError(ErrorCode.ABORT, "the disk has no room for " + name));
    }

    /** Writes a snapshot that this node has taken, on the calling thread. */
    Completed keep(Snapshot snapshot, byte[] content) {
        if (!matches(new Content(content.length, Frame.crc(ByteBuffer.wrap(content))), snapshot)) {
            throw new IllegalArgumentException("the bytes given are not the content of " + snapshot);
        }
        var name = nameOf(snapshot);
        // The journal has the complete file before any record names it, so it needs no temporary name.
        var part = isJournaled(content) && !JournaledStorage.exists(storage, name)
                ? new TemporaryFiles.TemporaryFile(storage.open(name), name)
                : temporaryFiles.create();
        part.file().write(0, ByteBuffer.wrap(content));
        return new Completed(part, snapshot);
    }

    private boolean isJournaled(byte[] content) {
        return content.length > 0 && content.length <= JOURNALED_BYTES && JournaledStorage.isShared(storage);
    }

    /** Makes snapshots durable: it syncs the files, renames them, and syncs the folder. */
    Promise<Storage.Synced> publish(List<Completed> completed) {
        if (completed.isEmpty()) {
            return Promise.of(new Outcome.Ok<>(new Storage.Synced()));
        }
        var contents = completed.stream().map(one -> one.part.file().sync()).toList();
        return Syncs.all(contents).then(outcome -> {
            if (!(outcome instanceof Outcome.Ok)) {
                return Promise.of(outcome);
            }
            for (var one : completed) {
                one.part.file().close();
                if (!isSnapshot(one.part.name())) {
                    storage.rename(one.part.name(), nameOf(one.snapshot));
                }
            }
            return storage.sync();
        });
    }

    /** Reads from the content of a snapshot. */
    int read(Snapshot snapshot, long offset, ByteBuffer into) {
        var name = nameOf(snapshot);
        var file = open;
        if (file == null || !openName.equals(name)) {
            close();
            file = existing(snapshot);
            open = file;
            openName = name;
        }
        return file.read(offset, into);
    }

    private StorageFile existing(Snapshot snapshot) {
        var name = nameOf(snapshot);
        if (!storage.list().contains(name)) {
            throw new IllegalArgumentException("there is no file " + name + " of snapshot " + snapshot.last());
        }
        return storage.open(name);
    }

    /** Closes the file from which chunks are read. */
    void close() {
        if (open != null) {
            open.close();
            open = null;
        }
    }

    /** Reads a whole snapshot in the background, and verifies its checksum. */
    <T> Promise<T> load(Snapshot snapshot, SnapshotReader<T> reader) {
        var whole = existing(snapshot);
        return BackgroundFileWork.on(whole, "reading the snapshot " + snapshot.last(), file -> {
                    var in = new SnapshotInput(file);
                    T state;
                    try {
                        state = reader.read(in);
                    } catch (IOException | RuntimeException e) {
                        requireIntact(in, file, snapshot); // otherwise the reader would be blamed for the damage
                        if (e instanceof EOFException) {
                            throw new IOException(
                                    "it is intact, but cannot be read by this program, which expects more data", e);
                        }
                        throw e;
                    }
                    requireIntact(in, file, snapshot);
                    return state;
                })
                .map(state -> {
                    whole.close();
                    return state;
                });
    }

    private void requireIntact(SnapshotInput in, StorageFile file, Snapshot snapshot) throws IOException {
        if (!matches(in.finish(), snapshot)) {
            throw LogRecovery.corrupt(mismatch(nameOf(snapshot), file.size(), snapshot));
        }
    }

    /** Describes the damage if the snapshot's file is missing or has a wrong size or checksum. */
    Optional<String> findDamage(Snapshot snapshot) {
        if (!hasFile(snapshot)) {
            return Optional.empty();
        }
        var name = nameOf(snapshot);
        if (!storage.list().contains(name)) {
            return Optional.of(LogRecovery.describe(storage, name, 0, "the snapshot is missing"));
        }
        try (var file = storage.open(name)) {
            return matches(new SnapshotInput(file).finish(), snapshot)
                    ? Optional.empty()
                    : Optional.of(mismatch(name, file.size(), snapshot));
        }
    }

    private String mismatch(String name, long size, Snapshot snapshot) {
        return LogRecovery.describe(
                storage,
                name,
                0,
                "the snapshot has " + size + " bytes, and is not what was written (" + snapshot + ")");
    }

    static boolean matches(Content content, Snapshot snapshot) {
        return content.sizeBytes() == snapshot.sizeBytes() && content.crc32c() == snapshot.crc32c();
    }

    /** Deletes all snapshot files except those of {@code kept}. */
    void deleteAllBut(Collection<Snapshot> kept) {
        List<String> names = new ArrayList<>();
        kept.forEach(snapshot -> names.add(nameOf(snapshot)));
        for (var name : storage.list()) {
            if (isSnapshot(name) && !names.contains(name)) {
                delete(name);
            }
        }
    }

    private void delete(String name) {
        if (name.equals(openName)) {
            close();
        }
        if (JournaledStorage.isInJournalOnly(storage, name)) {
            storage.delete(name);
        } else {
            temporaryFiles.delete(temporaryFiles.renameForDeletion(name));
        }
    }
}
