package dev.gyre.stream.files;

import dev.gyre.core.StorageException;
import dev.gyre.core.disk.DiskError;
import dev.gyre.core.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;

/**
 * The file operations of the file sinks, which tests override to inject failures and crashes. The static methods
 * translate an {@link IOException} into a message for the user.
 */
public class SinkFileSystem {
    /** A file operation with a result. */
    @FunctionalInterface
    public interface Action<T> {
        T run() throws IOException;
    }

    /** Runs a file operation. If it fails, throws "{@code path} cannot be {@code what}", with the remedy. */
    public static <T> T on(Path path, String what, Action<T> action) {
        try {
            return action.run();
        } catch (IOException e) {
            throw failure(path, what, e);
        }
    }

    /** A file operation without a result. */
    @FunctionalInterface
    public interface Change {
        void run() throws IOException;
    }

    /** Runs a file operation that has no result, reporting failures as {@link #on} does. */
    public static void change(Path path, String what, Change change) {
        try {
            change.run();
        } catch (IOException e) {
            throw failure(path, what, e);
        }
    }

    /**
     * Creates a folder and any missing parents durably. A folder gets entries only once its own name is durable, so
     * only an empty one can have been left unsynced by a killed process.
     */
    public void makeFolder(Path folder) {
        change(folder, "created", () -> {
            var missing = new ArrayDeque<Path>();
            var existing = folder.toAbsolutePath();
            while (existing != null && !Files.exists(existing)) {
                missing.push(existing);
                existing = existing.getParent();
            }
            if (existing != null && !Files.isDirectory(existing)) {
                throw new NotDirectoryException(existing.toString());
            }
            if (existing != null && isEmpty(existing)) {
                forcePath(existing);
            }
            for (var made : missing) {
                Files.createDirectories(made); // another worker may be creating it too
                forceFolder(Objects.requireNonNull(made.getParent()));
            }
        });
    }

    private static boolean isEmpty(Path folder) throws IOException {
        try (var entries = Files.newDirectoryStream(folder)) {
            return !entries.iterator().hasNext();
        }
    }

    public static StorageException failure(Path path, String what, IOException e) {
        boolean isFull = DiskError.of(e) == DiskError.FULL;
        var remedy = switch (e) {
            case NoSuchFileException missing
            when path.toString().contains("*") -> "it does not exist. " + FileNameFilter.NO_WILDCARDS;
            case NoSuchFileException missing -> "it does not exist; create it, or correct the path";
            case AccessDeniedException denied -> "permission is denied; grant access to the user that runs the job";
            case NotDirectoryException file -> "it is not a folder; correct the path";
            case FileAlreadyExistsException exists ->
                "it already exists, from another run; move that file away, or use another folder";
            default -> isFull ? "the disk is full; free some space, and let the job recover" : e.toString();
        };
        return new StorageException(
                isFull ? StorageException.Kind.FULL : StorageException.Kind.FAILED,
                path + " cannot be " + what + ": " + remedy,
                e);
    }

    /** Returns the failure for a file that cannot be opened by its name, because the JVM's locale cannot decode or encode it. */
    static StorageException invalidName(String file) {
        return new StorageException(
                StorageException.Kind.CORRUPT,
                file + " has a name that is not valid in the charset of the locale, "
                        + System.getProperty("native.encoding")
                        + ": rename the file, or start Java in a matching locale, such as LC_ALL=C.UTF-8");
    }

    /** Creates a file, which must not exist. */
    public FileChannel create(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    /** Opens a file for appending, creating it if necessary. */
    public FileChannel append(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Opens a file for appending, which must exist. */
    public FileChannel reopen(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.APPEND);
    }

    public void write(FileChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    public void force(FileChannel channel) throws IOException {
        channel.force(true);
    }

    /** Renames a file atomically. Fails if the target exists, which an atomic move would silently replace. */
    public void move(Path from, Path to) throws IOException {
        if (Files.exists(to) && Files.exists(from)) {
            throw new FileAlreadyExistsException(to.toString());
        }
        DurableFiles.rename(from, to);
    }

    public void delete(Path file) throws IOException {
        Files.deleteIfExists(file);
    }

    /** Fsyncs a folder, which makes its directory entries durable. */
    public void forceFolder(Path folder) throws IOException {
        DurableFiles.syncFolder(folder);
    }

    /** Makes the name of a folder durable, and those of its ancestors, as far as this process may open them. */
    public void forcePath(Path folder) throws IOException {
        DurableFiles.syncPath(folder);
    }

    /** Returns the sorted names of a folder's entries. */
    public List<String> list(Path folder) throws IOException {
        try (var files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    /** Returns the failure for an input file that does not exist. */
    public static StorageException missing(Path file) {
        return failure(file, "read", new NoSuchFileException(file.toString()));
    }
}
