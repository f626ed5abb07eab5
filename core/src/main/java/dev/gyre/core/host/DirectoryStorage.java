package dev.gyre.core.host;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Internal;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.StorageException.Kind;
import dev.gyre.core.StorageFile;
import dev.gyre.core.config.Configuration;
import dev.gyre.core.disk.DiskError;
import dev.gyre.core.disk.DurableFiles;
import dev.gyre.core.disk.FreeSpace;
import dev.gyre.core.log.SafeLogger;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * A {@link Storage} in a folder of the local file system. Hosts create one for each node that has a data folder, so a
 * service gets it from {@link dev.gyre.core.NodeContext#storage} instead of creating its own.
 *
 * <p>The folder is locked until {@link #close}, so that only one node uses it at a time. On POSIX file systems, new
 * files and folders are accessible to their owner only.
 *
 * <p>Once a sync has failed, all later syncs fail too. An operating system may discard pages that it could not write,
 * so a later success would not mean that the data is durable. For the same reason, the files are written again and
 * synced when the folder is next opened.
 *
 * <p>This class may be used only on the node's thread. The syncs themselves run on an executor that the host chooses.
 *
 * @hidden
 */
@Internal
public final class DirectoryStorage implements Storage, AutoCloseable {
    /** The lock file. Its leading dot keeps it from colliding with a file of the node. */
    private static final String LOCK = Configuration.LOCK_FILE;

    private static final Logger log = SafeLogger.of(DirectoryStorage.class);

    private final Path folder;
    private final Consumer<Runnable> syncs;
    private final Consumer<Runnable> loop;
    private final FolderLock lock;
    private final OpenFiles openFiles;
    private volatile boolean hasFailed;
    private volatile Optional<String> loss = Optional.empty();

    /**
     * Opens and locks a folder, creating it if necessary.
     *
     * @param syncs executes each sync, either on a thread that may block or directly
     * @param loop executes the completion of each sync on the node's thread
     * @throws StorageException if the folder cannot be used, or another node has locked it
     */
    public DirectoryStorage(Path folder, Consumer<Runnable> syncs, Consumer<Runnable> loop) {
        this.folder = folder;
        this.syncs = syncs;
        this.loop = loop;
        this.lock = lock(folder);
        this.openFiles = new OpenFiles(folder);
        openFiles.add(LOCK);
        try {
            FailedSyncMark.repair(folder);
        } catch (IOException e) {
            close();
            throw failure(folder, "had a failed sync, and its disk still cannot store its files", e);
        }
    }

    /**
     * Checks that the open files are still in the folder, and returns a description if one is not. The operating system
     * would go on accepting writes to it, and discard them when the process ends, so all later syncs fail. Any thread
     * may call this.
     */
    public Optional<String> checkFiles() {
        if (loss.isEmpty()) {
            loss = openFiles
                    .findMissing()
                    .map(file -> file + " has been deleted or replaced while the node was using it, so what is"
                            + " written to it is lost when the node stops. Restore the folder, or start the node on"
                            + " an empty one if other members have the data");
        }
        return loss;
    }

    void closed(OpenFiles.Entry file) {
        openFiles.remove(file);
    }

    private static FolderLock lock(Path folder) {
        try {
            Files.createDirectories(folder, ownerOnly(folder, "rwx------"));
            var file = folder.resolve(LOCK);
            if (!Files.exists(file)) {
                // Sync before creating the lock file, so that the next start repeats it if this one is interrupted.
                DurableFiles.syncPath(folder);
            }
            return FolderLock.take(file)
                    .orElseThrow(() -> new StorageException(
                            Kind.FAILED, folder + " is in use by another node: stop that node, or use another folder"));
        } catch (IOException e) {
            throw new StorageException(Kind.FAILED, folder + " cannot be used as a node's data folder: " + e, e);
        }
    }

    /**
     * Makes the path of a newly created folder durable by syncing all of its ancestors on the same file system. Syncing
     * the folder itself is not enough, because its name is stored in its parent. Ancestors that this process may not
     * open are skipped.
     *
     * @throws IOException if the folder does not exist or a sync fails
     */
    public static void syncNames(Path folder) throws IOException {
        DurableFiles.syncPath(folder);
    }

    static FileChannel openChannel(Path file) throws IOException {
        return FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                ownerOnly(file, "rw-------"));
    }

    private static FileAttribute<?>[] ownerOnly(Path path, String permissions) {
        boolean isPosix = path.getFileSystem().supportedFileAttributeViews().contains("posix");
        return isPosix
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    @Override
    public List<String> list() {
        try (var files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches(NAME_PATTERN))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw failure(folder, "cannot be listed", e);
        }
    }

    @Override
    public StorageFile open(String name) {
        var file = folder.resolve(Storage.checkName(name));
        try {
            var channel = openChannel(file);
            return new DirectoryStorageFile(this, file, channel, openFiles.add(name));
        } catch (IOException e) {
            throw failure(file, "cannot be opened", e);
        }
    }

    @Override
    public void rename(String from, String to) {
        var source = folder.resolve(Storage.checkName(from));
        openFiles.remove(from);
        openFiles.remove(to);
        try {
            DurableFiles.rename(source, folder.resolve(Storage.checkName(to)));
        } catch (NoSuchFileException e) {
            throw missing(from, e);
        } catch (IOException e) {
            throw failure(source, "cannot be renamed to " + to, e);
        }
    }

    @Override
    public void delete(String name) {
        var file = folder.resolve(Storage.checkName(name));
        openFiles.remove(name);
        try {
            Files.delete(file);
        } catch (NoSuchFileException e) {
            throw missing(name, e);
        } catch (IOException e) {
            throw failure(file, "cannot be deleted", e);
        }
    }

    private IllegalArgumentException missing(String name, IOException cause) {
        return new IllegalArgumentException(folder + " has no file \"" + name + "\"", cause);
    }

    @Override
    public Optional<Path> folder() {
        return Optional.of(folder);
    }

    @Override
    public long freeBytes() {
        return FreeSpace.freeBytes(folder);
    }

    @Override
    public long totalBytes() {
        return FreeSpace.totalBytes(folder);
    }

    @Override
    public String describe(String name) {
        return folder.resolve(name).toString();
    }

    @Override
    public Promise<Synced> sync() {
        return sync(folder, () -> DurableFiles.syncFolder(folder));
    }

    /** A blocking fsync of a file or a folder. */
    @FunctionalInterface
    interface Force {
        void run() throws IOException;
    }

    Promise<Synced> sync(Path what, Force force) {
        var promise = new Promise<Synced>();
        syncs.accept(() -> {
            var outcome = outcome(what, force);
            loop.accept(() -> promise.complete(outcome));
        });
        return promise;
    }

    /** Performs a sync on the calling thread, which may be any thread, and returns its outcome. */
    Outcome<Synced> outcome(Path what, Force force) {
        var lost = loss;
        if (lost.isPresent()) {
            return unknown(lost.get());
        }
        if (hasFailed) {
            return unknown(what + " was not synced: an earlier sync failed, so later syncs cannot be trusted");
        }
        try {
            force.run();
            return new Outcome.Ok<>(new Synced());
        } catch (IOException e) {
            hasFailed = true;
            if (!(e instanceof ClosedChannelException)) { // a close or an interrupt, not an error of the disk
                markFailedSync();
            }
            return unknown(what + " could not be synced, so data written since the last sync may be lost: " + e);
        }
    }

    private void markFailedSync() {
        try {
            FailedSyncMark.set(folder);
        } catch (IOException e) {
            log.error(
                    "The failed sync cannot be recorded in {}: {}. Mount its file system again before restarting the"
                            + " node, which could otherwise read data that is not on the disk",
                    folder,
                    e.toString());
        }
    }

    private static Outcome<Synced> unknown(String text) {
        return new Outcome.Unknown<>(new RpcError(ErrorCode.CRASH, text));
    }

    /** Converts an I/O error to a {@link StorageException} of the matching kind. */
    static StorageException failure(Path file, String what, IOException e) {
        return DiskError.of(e) == DiskError.FULL
                ? new StorageException(
                        Kind.FULL,
                        file + " " + what + ": " + e.getMessage() + ". Free some disk space and restart the node",
                        e)
                : new StorageException(Kind.FAILED, file + " " + what + ": " + e, e);
    }

    /** Releases the lock on the folder. Files that are still open are not closed. */
    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            throw failure(folder, "cannot be unlocked", e);
        }
    }
}
