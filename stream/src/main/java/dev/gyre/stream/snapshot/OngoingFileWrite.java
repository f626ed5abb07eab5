package dev.gyre.stream.snapshot;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The file of an object while it is put: see {@link DirectorySnapshots}. The first failure is what all of it comes to, and nothing is left then. For the thread of the disk.
 */
final class OngoingFileWrite {
    /** How the name of a file begins that is not complete. */
    static final String PUTTING = ".putting-";

    private final Path folder;
    private final String name;
    private final Path file;
    private final Path putting;
    private final SnapshotFileSystem files;
    private final BlockChecksums.Maker sums = new BlockChecksums.Maker();
    private @Nullable FileChannel channel;
    private Optional<Outcome<SnapshotStore.Stored>> end = Optional.empty();

    OngoingFileWrite(Path folder, String name, SnapshotFileSystem files) {
        this.folder = folder;
        this.name = name;
        this.file = folder.resolve(name);
        this.putting = folder.resolve(PUTTING + name);
        this.files = files;
    }

    /** Appends bytes, unless it has failed: {@link #finish} tells. */
    void write(List<ByteBuffer> bytes) {
        FilesBeingWritten.begin(putting, this);
        if (end.isPresent()) {
            return;
        }
        try {
            if (channel == null) {
                channel = files.create(putting);
                end = refusal(channel);
            }
            for (var slice : end.isEmpty() ? bytes : List.<ByteBuffer>of()) {
                sums.add(slice);
                writeAll(channel, slice.duplicate());
            }
        } catch (FileAlreadyExistsException e) {
            end = Optional.of(StoreOutcomeFactory.failed(
                    ErrorCode.KEY_ALREADY_EXISTS,
                    putting + " exists: the object is being put, or was when a process ended"));
        } catch (IOException e) {
            fail(e);
        }
    }

    private void writeAll(FileChannel to, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            files.write(to, bytes);
        }
    }

    /** Why the name cannot be had, if it cannot. The lock is held until the channel is closed. */
    private Optional<Outcome<SnapshotStore.Stored>> refusal(FileChannel made) throws IOException {
        boolean isLocked = isLocked(made);
        if (isLocked && !Files.exists(file)) {
            return Optional.empty();
        }
        made.close();
        Files.deleteIfExists(putting); // without a lock it was taken for a leftover, and is gone already
        return Optional.of(
                isLocked
                        ? StoreOutcomeFactory.exists(file.toString())
                        : StoreOutcomeFactory.failed(
                                ErrorCode.ABORT, putting + " was deleted as a leftover: try another name"));
    }

    private static boolean isLocked(FileChannel made) {
        try {
            return made.tryLock() != null;
        } catch (IOException e) {
            return true; // a file server without locks: then nobody takes the file for a leftover, either
        }
    }

    private void fail(IOException e) {
        end = Optional.of(FolderErrors.failed(folder, file, "cannot be written", e));
        delete(e);
    }

    /** A full disk is not to be filled with what nobody will read. */
    private void delete(IOException cause) {
        try {
            if (channel != null) {
                channel.close();
                Files.deleteIfExists(putting);
            }
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    /** Nobody wants it any more: nothing of it stays. */
    void giveUp() {
        if (end.isEmpty()) {
            end = Optional.of(StoreOutcomeFactory.failed(ErrorCode.ABORT, file + " was given up"));
            delete(new IOException("given up"));
        }
        FilesBeingWritten.end(putting, this);
    }

    /**
     * All bytes are written: gives the file its name, durably.
     *
     * @param size how many they were: a request that the thread had no room for would leave a hole
     */
    Outcome<SnapshotStore.Stored> finish(long size) {
        try {
            return complete(size);
        } finally {
            FilesBeingWritten.end(putting, this);
        }
    }

    private Outcome<SnapshotStore.Stored> complete(long size) {
        write(List.of()); // what has no bytes has a file, too
        var made = channel;
        if (end.isPresent() || made == null) {
            return end.orElseThrow();
        }
        var all = sums.done();
        if (all.size() != size) {
            fail(new IOException(all.size() + " of " + size + " bytes came: too many requests waited for the disk"));
            return end.orElseThrow();
        }
        boolean isNamed = false;
        Outcome<SnapshotStore.Stored> outcome;
        try {
            try (made) {
                writeAll(made, SnapshotFileFormat.trailer(all));
                files.force(made);
                isNamed = true; // from here on, who knows
                files.move(putting, file);
            }
            files.forceFolder(folder);
            outcome = StoreOutcomeFactory.ok(new SnapshotStore.Stored(name, all.size()));
        } catch (IOException e) {
            if (!isNamed) {
                fail(e);
                return end.orElseThrow();
            }
            outcome = FolderErrors.unknown(file + " may be stored or not: " + e);
        }
        end = Optional.of(outcome);
        return outcome;
    }
}
