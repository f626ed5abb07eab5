package dev.gyre.stream.snapshot;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Internal;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.disk.DurableFiles;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.rows.DatabaseImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.IntSupplier;
import org.slf4j.Logger;

/**
 * Snapshot storage in a directory, with one file for each object. Applications select it with {@code withDataDir} or
 * {@code withSnapshots} in the settings of their job. Several processes may use a directory at the same time. On a POSIX
 * file system, files are readable by their owner only.
 *
 * <p>An object is written to a locked temporary file named {@code .putting-<name>}, which is fsynced and renamed
 * atomically; then the directory is fsynced. Creating the temporary file reserves the object's name, so two writers
 * cannot overwrite each other. A temporary file that is not locked was left by a crashed process, and is deleted when
 * the directory is opened.
 *
 * <p>The {@linkplain DatabaseImage#isLargeFile files of a database} have checksums of their own, and are stored as they are.
 * They can therefore be hard links, which take neither time nor space.
 *
 * <p>This class is thread-safe, and gives each worker its own {@linkplain #store view}. All I/O for requests runs on
 * one background thread, which is started on demand.
 *
 * @hidden
 */
@Internal
public final class DirectorySnapshots implements AutoCloseable {
    private static final Logger log = SafeLogger.of(DirectorySnapshots.class);

    private final Path folder;
    private final SnapshotFileSystem files;
    private final SnapshotDiskThread disk;

    private final Optional<Shared> shared;

    private boolean areLeftoversDeleted;

    /**
     * The location of a job's folder within a shared folder.
     *
     * @param folder the shared folder
     * @param worker returns this node's worker number, or -1 while it is unknown. Called on the node's thread
     */
    private record Shared(Path folder, IntSupplier worker) {}

    /** The checksums of the object read last, which is likely to be read again. Used on the I/O thread only. */
    private Read lastRead = new Read("", new BlockChecksums(0, new int[0]));

    private record Read(String name, BlockChecksums sums) {}

    /**
     * Opens a directory, creating it if necessary, and deletes temporary files that crashed processes have left.
     *
     * @throws StorageException if the directory cannot be created or read
     */
    public DirectorySnapshots(Path folder) {
        this(folder, new SnapshotFileSystem());
    }

    DirectorySnapshots(Path folder, SnapshotFileSystem files) {
        this(folder, files, Optional.empty());
        try {
            createFolder();
            deleteLeftovers("*");
        } catch (IOException e) {
            throw new StorageException(
                    StorageException.Kind.FAILED, folder + " cannot be used as a directory of snapshots: " + e, e);
        }
    }

    private DirectorySnapshots(Path folder, SnapshotFileSystem files, Optional<Shared> shared) {
        this.folder = folder;
        this.files = files;
        this.shared = shared;
        this.disk = new SnapshotDiskThread("gyre-snapshots-" + folder.getFileName());
    }

    /**
     * Returns the storage of a job within a folder that several machines share. The folder is checked on each request
     * rather than here, so that a job can run while it is unavailable.
     *
     * @param shared the shared folder. It is never created, so that nothing is written to an empty mount point.
     * @param worker returns this node's worker number, which is part of the names of its objects, or -1
     */
    static DirectorySnapshots below(Path shared, String job, IntSupplier worker) {
        var folder = shared.resolve(folderName(job));
        return new DirectorySnapshots(folder, new SnapshotFileSystem(), Optional.of(new Shared(shared, worker)));
    }

    /** Returns the name under which a job keeps its objects. The prefix keeps a job named ".." inside its location. */
    static String folderName(String job) {
        return "job-" + encoded(job);
    }

    /**
     * Returns the store in a job's folder to which this node does not write, such as the one that the job has
     * moved from. Unlike {@link #shared}, it can be opened while the node runs.
     */
    public static SnapshotStore visiting(Path folder, Background background) {
        var directory = new DirectorySnapshots(folder, new SnapshotFileSystem(), Optional.empty());
        return directory.new Store(Runnable::run) {
            @Override
            <T> Promise<T> submitRequest(String name, String what, Request<T> request) {
                return background.run(() -> {
                    synchronized (directory) {
                        return outcome(-1, name, what, request).orThrow();
                    }
                });
            }
        };
    }

    /** Percent-encodes all characters except ASCII letters, digits, {@code .}, {@code _} and {@code -}. */
    private static String encoded(String text) {
        var name = new StringBuilder();
        for (byte one : text.getBytes(StandardCharsets.UTF_8)) {
            boolean isPlain = (one >= '0' && one <= '9')
                    || (one >= 'a' && one <= 'z')
                    || (one >= 'A' && one <= 'Z')
                    || "._-".indexOf(one) >= 0;
            name.append(isPlain ? String.valueOf((char) one) : "%%%02X".formatted(one));
        }
        return name.toString();
    }

    private void prepare(int worker) throws IOException {
        if (shared.isEmpty()) {
            return;
        }
        var sharedFolder = shared.get().folder;
        if (!Files.isDirectory(folder)) {
            if (!Files.isDirectory(sharedFolder)) {
                throw new NoSuchFileException(sharedFolder.toString());
            }
            createFolder();
        }
        if (!areLeftoversDeleted && worker >= 0) {
            areLeftoversDeleted = true;
            deleteLeftovers("*-of-" + worker + "-*");
        }
    }

    /**
     * Creates the folder and fsyncs its entry. An empty one is synced again, in case its creator crashed before that.
     */
    private void createFolder() throws IOException {
        files.createFolder(folder);
        try (var found = Files.newDirectoryStream(folder)) {
            if (!found.iterator().hasNext()) {
                DurableFiles.syncPath(folder);
            }
        }
    }

    private void deleteLeftovers(String names) throws IOException {
        try (var found = Files.newDirectoryStream(folder, OngoingFileWrite.PUTTING + names)) {
            for (var file : found) {
                FilesBeingWritten.deleteLeftover(file);
            }
        }
    }

    /**
     * Returns a factory of stores in a folder that all nodes of a cluster can reach, such as one on a file server. The
     * job uses a subfolder that is named after it, and deletes those of its objects there that its snapshots do not
     * need. Object names include the cluster's id, so several clusters may run jobs with the same name.
     *
     * @param shared the shared folder, which is not created. While a node cannot reach it, snapshots fail, and the job
     *     reports that in its notices.
     * @param job the name of the job
     */
    public static SnapshotStores shared(Path shared, String job) {
        return home -> home.node()
                .<SharedFolderStoreAdapter.NoFolderMessage, Runnable, SharedFolderStoreAdapter>embed(
                        SharedFolderStoreAdapter.NoFolderMessage.class,
                        node -> new SharedFolderStoreAdapter(
                                node, shared, job, () -> home.node().nodeIds().indexOf(node.nodeId())))
                .store();
    }

    /**
     * Returns a view of the directory for one worker.
     *
     * @param loop runs tasks on the worker's thread; the I/O thread uses it to complete promises
     */
    public SnapshotStore store(Executor loop) {
        return storeOn(loop::execute);
    }

    /** Runs the completion of promises on a worker's thread. */
    interface Loop extends Executor {
        /** Observes a promise of the store, and returns the promise to give to the worker. */
        default <T> Promise<T> awaited(Promise<T> promise) {
            return promise;
        }
    }

    SnapshotStore storeOn(Loop loop) {
        return new Store(loop);
    }

    /** Rejects further requests, without waiting for pending ones. */
    void end() {
        disk.end();
    }

    /**
     * Rejects further requests, waits up to 30 seconds for pending ones, and stops the I/O thread. Later requests fail
     * with {@link ErrorCode#TEMPORARILY_UNAVAILABLE}.
     */
    @Override
    public void close() {
        if (!disk.closeAndWait()) {
            log.error("Gave up waiting for pending I/O on {}; its thread is still running", folder);
        }
    }

    /** A read from an open object file. */
    @FunctionalInterface
    private interface Reading<T> {
        Outcome<T> of(long size, Content content) throws IOException, SnapshotFileFormat.DamagedException;
    }

    @FunctionalInterface
    private interface Content {
        byte[] read(long offset, int length) throws IOException, SnapshotFileFormat.DamagedException;
    }

    private <T> Outcome<T> reading(String name, Reading<T> reading) throws IOException {
        var file = folder.resolve(name);
        try (var channel = FileChannel.open(file)) {
            if (DatabaseImage.isLargeFile(name)) {
                return reading.of(
                        channel.size(),
                        (offset, length) -> SnapshotFileFormat.readAll(channel, offset, length)
                                .array());
            }
            if (!lastRead.name.equals(name)) {
                lastRead = new Read(name, SnapshotFileFormat.sums(channel));
            }
            var sums = lastRead.sums;
            return reading.of(sums.size(), (offset, length) -> SnapshotFileFormat.read(channel, sums, offset, length));
        } catch (NoSuchFileException e) {
            return StoreOutcomeFactory.missing(file.toString());
        } catch (SnapshotFileFormat.DamagedException e) {
            return StoreOutcomeFactory.damaged(file.toString(), e.offset, String.valueOf(e.getMessage()));
        }
    }

    private Outcome<String> find(String name) throws IOException {
        var found = reading(name, (size, content) -> StoreOutcomeFactory.ok(name));
        if (found instanceof Outcome.Failed<String>(var error) && error.code().equals(ErrorCode.KEY_DOES_NOT_EXIST)) {
            return StoreOutcomeFactory.failed(
                    error.code(),
                    folder + " has no " + name
                            + ", although a worker has stored it: either it was deleted,"
                            + " or this path leads to different folders"
                            + " on different nodes. Keep snapshots in a folder that all nodes share");
        }
        return found;
    }

    private Outcome<SnapshotStore.Deleted> delete(String name) throws IOException {
        boolean wasThere = Files.deleteIfExists(folder.resolve(name));
        lastRead = new Read("", new BlockChecksums(0, new int[0]));
        try {
            files.forceFolder(folder);
        } catch (IOException e) {
            return FolderErrors.unknown(
                    folder.resolve(name) + " was deleted, but may reappear after a power failure: " + e);
        }
        return StoreOutcomeFactory.ok(new SnapshotStore.Deleted(name, wasThere));
    }

    private Outcome<List<String>> list() throws IOException {
        try (var found = Files.list(folder)) {
            return StoreOutcomeFactory.ok(found.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches(Storage.NAME_PATTERN))
                    .sorted()
                    .toList());
        }
    }

    private class Store implements SnapshotStore {
        private final Loop loop;

        Store(Loop loop) {
            this.loop = loop;
        }

        /** A file operation that runs on the I/O thread. */
        @FunctionalInterface
        interface Request<T> {
            Outcome<T> run() throws IOException;
        }

        <T> Promise<T> submitRequest(String name, String what, Request<T> request) {
            var promise = new Promise<T>();
            int worker = shared.map(place -> place.worker.getAsInt()).orElse(-1);
            boolean isAccepted = disk.submit(() -> finish(promise, outcome(worker, name, what, request)));
            if (!isAccepted) {
                finish(
                        promise,
                        StoreOutcomeFactory.failed(
                                ErrorCode.TEMPORARILY_UNAVAILABLE,
                                disk.isClosed()
                                        ? folder + " is closed"
                                        : folder + " is overloaded: " + SnapshotDiskThread.MAX_REQUESTS
                                                + " requests are waiting for the disk"));
            }
            return loop.awaited(promise);
        }

        <T> Outcome<T> outcome(int worker, String name, String what, Request<T> request) {
            try {
                prepare(worker);
                return request.run();
            } catch (IOException e) {
                return FolderErrors.failed(folder, folder.resolve(name), what, e);
            } catch (RuntimeException e) {
                log.error("{} {}", folder.resolve(name), what, e);
                return FolderErrors.unknown(folder.resolve(name) + " " + what + ": " + e);
            }
        }

        private <T> void finish(Promise<T> promise, Outcome<T> outcome) {
            try {
                loop.execute(() -> promise.complete(outcome));
            } catch (RejectedExecutionException e) {
                log.debug("A worker stopped before its request to {} was completed", folder);
            }
        }

        @Override
        public Promise<Stored> put(String name, List<ByteBuffer> content) {
            Storage.checkName(name);
            var file = new OngoingFileWrite(folder, name, files);
            long size = content.stream().mapToLong(ByteBuffer::remaining).sum();
            return submitRequest(name, "cannot be written", () -> {
                file.write(content);
                return file.finish(size);
            });
        }

        @Override
        public Writing write(String name) {
            return new FileWriting(Storage.checkName(name));
        }

        /** An incremental write, which passes each buffer to the I/O thread. */
        private final class FileWriting implements Writing {
            private final String name;
            private final OngoingFileWrite file;
            private long size;

            FileWriting(String name) {
                this.name = name;
                this.file = new OngoingFileWrite(folder, name, files);
            }

            @Override
            public Promise<Integer> write(ByteBuffer bytes) {
                int length = bytes.remaining();
                size += length;
                return submitRequest(name, "cannot be written", () -> {
                    file.write(List.of(bytes));
                    return StoreOutcomeFactory.ok(length);
                });
            }

            @Override
            public Promise<Stored> finish() {
                return submitRequest(name, "cannot be written", () -> file.finish(size));
            }

            @Override
            public void giveUp() {
                disk.submit(file::giveUp);
            }
        }

        @Override
        public Promise<Boolean> putLink(String name, Path file) {
            Storage.checkName(name);
            return submitRequest(name, "cannot be written", () -> {
                boolean isLinked = files.link(folder.resolve(name), file);
                if (isLinked) {
                    files.forceFolder(folder);
                }
                return StoreOutcomeFactory.ok(isLinked);
            });
        }

        @Override
        public Promise<Boolean> getLink(String name, Path file) {
            Storage.checkName(name);
            return submitRequest(
                    name, "cannot be read", () -> StoreOutcomeFactory.ok(files.link(file, folder.resolve(name))));
        }

        @Override
        public Promise<String> find(String name) {
            return submitRequest(name, "cannot be read", () -> DirectorySnapshots.this.find(name));
        }

        @Override
        public Promise<byte[]> get(String name) {
            Storage.checkName(name);
            return readLater(
                    name,
                    (size, content) -> size > Integer.MAX_VALUE - 64
                            ? StoreOutcomeFactory.tooLarge(name, size)
                            : StoreOutcomeFactory.ok(content.read(0, (int) size)));
        }

        @Override
        public Promise<byte[]> read(String name, long offset, int length) {
            Storage.checkName(name);
            StoreOutcomeFactory.checkPart(offset, length);
            return readLater(
                    name,
                    (size, content) -> offset > size - length
                            ? StoreOutcomeFactory.tooShort(name, size, offset, length)
                            : StoreOutcomeFactory.ok(content.read(offset, length)));
        }

        private Promise<byte[]> readLater(String name, Reading<byte[]> reading) {
            return submitRequest(name, "cannot be read", () -> reading(name, reading));
        }

        @Override
        public Promise<Deleted> delete(String name) {
            Storage.checkName(name);
            return submitRequest(name, "cannot be deleted", () -> DirectorySnapshots.this.delete(name));
        }

        @Override
        public Promise<List<String>> list() {
            return submitRequest("", "cannot be listed", DirectorySnapshots.this::list);
        }

        /** Returns true within a shared folder, where each job has its own subfolder. */
        @Override
        public boolean isOfOneJob() {
            return shared.isPresent();
        }
    }
}
