package dev.gyre.stream.checkpoint;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Storage;
import dev.gyre.core.disk.DurableFiles;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.Savepoint;
import dev.gyre.stream.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;

/**
 * The folder of a savepoint: a copy of each object of a snapshot, and a listing. The listing is written last, so a
 * folder that has one is complete. The objects carry their own checksums. Methods block on file I/O.
 *
 * @param path the folder
 */
public record SavepointFolder(Path path) {
    private static final String LISTING = SavepointListing.NAME;

    /**
     * Opens the savepoint for a job, like {@link #open()}.
     *
     * @param groups the number of key groups of the job that is to start from the savepoint
     * @throws IllegalArgumentException if the folder is not a complete savepoint, or does not fit the job
     */
    public Savepoint open(int groups) {
        return SavepointListing.requireGroups(open(), groups);
    }

    /**
     * Reads the listing, and checks that all objects exist.
     *
     * @throws IllegalArgumentException if the folder is not a complete savepoint
     */
    public Savepoint open() {
        if (Files.notExists(path)) {
            throw new IllegalArgumentException(path + " is not a savepoint: the folder does not exist");
        }
        byte[] listing;
        try {
            listing = Files.readAllBytes(path.resolve(LISTING));
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException(
                    path + " is not a savepoint, or not a complete one: it has no " + LISTING, e);
        } catch (IOException e) {
            throw new IllegalArgumentException(path.resolve(LISTING) + " cannot be read: " + e, e);
        }
        var savepoint = SavepointListing.decode(listing, path.toAbsolutePath().toString());
        for (var object : savepoint.snapshot().objects()) {
            if (!Files.isReadable(file(object))) {
                throw new IllegalArgumentException(
                        "the savepoint in " + path + " lacks the file " + object + ": copy the whole folder");
            }
        }
        return savepoint;
    }

    /**
     * Creates the folder, accessible to its owner only. It must be new, because the request comes over a network and
     * must not touch existing files.
     *
     * @param dataFolders folders that belong to nodes, which would take the savepoint for their own files
     */
    public Path create(List<Path> dataFolders) throws IOException {
        try {
            var target = resolved(path);
            for (var data : dataFolders) {
                if (target.startsWith(resolved(data))) {
                    throw new RpcError(
                            ErrorCode.PRECONDITION_FAILED,
                            path + " is inside " + data + ", the data folder of a node: name a folder elsewhere");
                }
            }
            return isPosix()
                    ? Files.createDirectory(
                            path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")))
                    : Files.createDirectory(path);
        } catch (FileAlreadyExistsException e) {
            throw new RpcError(ErrorCode.PRECONDITION_FAILED, path + " exists already: name a new folder");
        } catch (NoSuchFileException e) {
            throw new RpcError(ErrorCode.PRECONDITION_FAILED, path.getParent() + " does not exist: create it first");
        }
    }

    /** Returns an absolute path with its symbolic links resolved, as far as it exists. */
    private static Path resolved(Path path) throws IOException {
        var parent = path.getParent();
        return parent == null || Files.exists(path)
                ? path.toRealPath()
                : resolved(parent).resolve(path.getFileName());
    }

    /** Writes a piece of an object durably, and returns the offset of the next piece. */
    public long write(String object, long offset, byte[] piece) throws IOException {
        try (var out = FileChannel.open(file(object), CREATE, WRITE)) {
            for (var bytes = ByteBuffer.wrap(piece); bytes.hasRemaining(); ) {
                out.write(bytes, offset + bytes.position());
            }
            out.force(false);
        }
        return offset + piece.length;
    }

    /** Writes the listing durably. Call this after all objects have been written. */
    public CommittedSnapshot complete(int groups, CommittedSnapshot snapshot) throws IOException {
        DurableFiles.syncFolder(path);
        write(LISTING, 0, SavepointListing.encode(groups, snapshot));
        DurableFiles.syncFolder(path);
        DurableFiles.syncPath(path);
        return snapshot;
    }

    /** Deletes the savepoint, and its folder unless that has other files. Returns whether there was a savepoint. */
    boolean delete() throws IOException {
        if (Files.notExists(path)) {
            return false;
        }
        if (!Files.isDirectory(path)) {
            throw new RpcError(ErrorCode.PRECONDITION_FAILED, path + " is not a savepoint, but a file");
        }
        List<String> names;
        try (var files = Files.list(path)) {
            names = files.map(file -> file.getFileName().toString()).toList();
        }
        var own = SavepointListing.objectsToDelete(names, false, path.toString());
        for (var object : own) {
            Files.delete(file(object));
        }
        if (own.size() == names.size()) {
            Files.delete(path);
        }
        return true;
    }

    private boolean isPosix() {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    private Path file(String object) {
        return path.resolve(Storage.checkName(object));
    }

    private byte[] read(String object, long offset, int length) {
        try (var in = new RandomAccessFile(file(object).toFile(), "r")) {
            var bytes = new byte[length];
            in.seek(offset);
            in.readFully(bytes);
            return bytes;
        } catch (IOException e) {
            throw new RpcError(
                    SnapshotStore.DAMAGED,
                    file(object) + " cannot be read at offset " + offset + ": " + e
                            + ". Each node needs the whole savepoint at this path");
        }
    }

    /**
     * Returns a read-only snapshot store over the objects.
     *
     * @param reader runs blocking reads off the node's thread
     */
    public SnapshotStore store(Function<Callable<byte[]>, Promise<byte[]>> reader) {
        return new ReadOnlyStore(this, reader);
    }

    private record ReadOnlyStore(SavepointFolder folder, Function<Callable<byte[]>, Promise<byte[]>> reader)
            implements SnapshotStore {
        @Override
        public Promise<byte[]> read(String name, long offset, int length) {
            return reader.apply(() -> folder.read(name, offset, length));
        }

        @Override
        public Promise<byte[]> get(String name) {
            return reader.apply(() -> Files.readAllBytes(folder.file(name)));
        }

        @Override
        public Promise<Stored> put(String name, List<ByteBuffer> content) {
            return refused();
        }

        @Override
        public Promise<Deleted> delete(String name) {
            return refused();
        }

        @Override
        public Promise<List<String>> list() {
            return refused();
        }

        private static <T> Promise<T> refused() {
            return Promise.of(Outcome.of(
                    new RpcError(ErrorCode.NOT_SUPPORTED, "a savepoint is read-only, and cannot be listed")));
        }
    }
}
