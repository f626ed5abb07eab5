package dev.gyre.raft.storage;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.StorageFile;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.storage.SnapshotOutput.Content;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contents of snapshots, a file each. One comes in under a name of its own, and gets its right name when it is whole and durable;
 * it counts once a record of the log names it, so a crash at any moment leaves the log with the one or with the other.
 *
 * <p>They may be far larger than what a node can write, read or even delete between two heartbeats. So what has to do with a whole one is done beside
 * its thread ({@link StorageFile#background}), and chunks are read from a file that stays open.
 */
final class SnapshotFiles {
    private static final String PREFIX = "snapshot-";

    /** A snapshot up to this size costs less in a journal than the syncs of a file of its own do. */
    private static final int JOURNALED_BYTES = 64 << 10;

    private final Storage storage;
    private final TemporaryFiles passing;
    private final IncomingSnapshot incoming;
    private @Nullable StorageFile open;
    private String openName = "";

    /** A file that is whole, and may have yet to get its right name. */
    record Arrived(TemporaryFiles.Passing part, Snapshot snapshot) {}

    SnapshotFiles(Storage storage) {
        this.storage = storage;
        this.passing = new TemporaryFiles(storage);
        this.incoming = new IncomingSnapshot(passing);
    }

    static String nameOf(Snapshot snapshot) {
        var last = snapshot.last();
        return PREFIX + last.index() + "-" + last.term() + "-" + HexFormat.of().toHexDigits(snapshot.crc32c());
    }

    static boolean isSnapshot(String name) {
        return LogFileNames.isSnapshot(name);
    }

    /** What comes from a leader. */
    IncomingSnapshot incoming() {
        return incoming;
    }

    TemporaryFiles passing() {
        return passing;
    }

    /**
     * Writes a snapshot that this node makes, beside its thread.
     *
     * @param described all but its content
     */
    Promise<Arrived> write(Snapshot described, SnapshotWriter writer) {
        if (writer instanceof PreSerializedSnapshotState(var content) && isJournaled(content)) {
            var snapshot = described.withContent(content.length, Frame.crc(ByteBuffer.wrap(content)));
            return Promise.of(new Outcome.Ok<>(keep(snapshot, content)));
        }
        var part = passing.begin();
        return BackgroundFileWork.on(part.file(), "writing the snapshot " + described.last(), file -> {
                    var out = new SnapshotOutput(file);
                    writer.write(out);
                    return out.finish();
                })
                .map(content -> new Arrived(part, described.withContent(content.sizeBytes(), content.crc32c())));
    }

    /** Keeps a snapshot that this node has made, here and now. */
    Arrived keep(Snapshot snapshot, byte[] content) {
        if (!isContent(new Content(content.length, Frame.crc(ByteBuffer.wrap(content))), snapshot)) {
            throw new IllegalArgumentException("the bytes given are not the content of " + snapshot);
        }
        var name = nameOf(snapshot);
        // The journal has a file whole before any record names it, so it needs no other name first.
        var part = isJournaled(content) && !JournaledStorage.exists(storage, name)
                ? new TemporaryFiles.Passing(storage.open(name), name)
                : passing.begin();
        part.file().write(0, ByteBuffer.wrap(content));
        return new Arrived(part, snapshot);
    }

    private boolean isJournaled(byte[] content) {
        return content.length > 0 && content.length <= JOURNALED_BYTES && JournaledStorage.isShared(storage);
    }

    /** Makes snapshots durable: contents, then names. */
    Promise<Storage.Synced> publish(List<Arrived> arrived) {
        if (arrived.isEmpty()) {
            return Promise.of(new Outcome.Ok<>(new Storage.Synced()));
        }
        var contents = arrived.stream().map(one -> one.part.file().sync()).toList();
        return ReadAndSyncHelpers.allSynced(contents).then(outcome -> {
            if (!(outcome instanceof Outcome.Ok)) {
                return Promise.of(outcome);
            }
            for (var one : arrived) {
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

    /** Lets go of the file that chunks are read from. */
    void close() {
        if (open != null) {
            open.close();
            open = null;
        }
    }

    /** Reads all of a snapshot, beside the node's thread. */
    <T> Promise<T> load(Snapshot snapshot, SnapshotReader<T> reader) {
        var whole = existing(snapshot);
        return BackgroundFileWork.on(whole, "reading the snapshot " + snapshot.last(), file -> {
                    var in = new SnapshotInput(file);
                    var state = reader.read(in);
                    if (!isContent(in.finish(), snapshot)) {
                        throw damaged(nameOf(snapshot), file.size(), snapshot);
                    }
                    return state;
                })
                .map(state -> {
                    whole.close();
                    return state;
                });
    }

    /** Refuses a snapshot whose content is not there as it was written. */
    void verify(Snapshot snapshot) {
        if (snapshot.last().index() == 0) {
            return;
        }
        var name = nameOf(snapshot);
        if (!storage.list().contains(name)) {
            throw LogRecovery.corrupt(storage, name, 0, "the snapshot is missing");
        }
        try (var file = storage.open(name)) {
            if (!isContent(new SnapshotInput(file).finish(), snapshot)) {
                throw damaged(name, file.size(), snapshot);
            }
        }
    }

    private StorageException damaged(String name, long size, Snapshot snapshot) {
        return LogRecovery.corrupt(
                storage,
                name,
                0,
                "the snapshot has " + size + " bytes, and is not what was written (" + snapshot + ")");
    }

    static boolean isContent(Content content, Snapshot snapshot) {
        return content.sizeBytes() == snapshot.sizeBytes() && content.crc32c() == snapshot.crc32c();
    }

    /** Deletes all but some. */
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
            passing.delete(passing.putAside(name));
        }
    }
}
