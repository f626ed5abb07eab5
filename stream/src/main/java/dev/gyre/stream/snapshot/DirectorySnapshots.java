package dev.gyre.stream.snapshot;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.host.DirectoryStorage;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Objects as files of a directory, which any number of processes of one machine may use at the same time. Files are readable by their owner alone. For any thread; each worker has a {@linkplain #store store} of its own.
 *
 * <p>An object is written under the name {@code .putting-<name>} and locked, forced to the disk, and given its name in one step; then the names
 * are forced. Who has the file of the first name has the object's name: no two put one at a time, and none overwrites another. Files of that kind
 * without a lock were left by a process that ended, and are deleted when the directory is opened.
 *
 * <p>All I/O is done by one thread, which starts with the first request and ends in {@link #close}.
 */
public final class DirectorySnapshots implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DirectorySnapshots.class);

    private final Path folder;
    private final SnapshotFileSystem files;
    private final SnapshotDiskThread disk;

    private final Optional<Shared> shared;

    private boolean isCleared;

    /**
     * What the folder of a job in a shared one needs to know.
     *
     * @param folder the shared one
     * @param leftovers names of files that only an earlier life of this node can have left incomplete
     */
    private record Shared(Path folder, String leftovers) {}

    /** The object that was read last, for the next read is probably of the same one. For the thread of the disk. */
    private Read last = new Read("", new BlockChecksums(0, new int[0]));

    private record Read(String name, BlockChecksums sums) {}

    /**
     * Opens a directory, which is created when it does not exist.
     *
     * @throws StorageException when it cannot be used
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
     * The folder of a job in one that several machines share. It is looked for at each request and not here: while it is not there, requests fail and say so.
     *
     * @param shared must be there, and is not made: where its disk is not mounted, nothing is to be written in its place
     * @param worker the number of this node, which its objects bear in their names
     */
    static DirectorySnapshots below(Path shared, String job, int worker) {
        var folder = shared.resolve("job-" + encoded(job)); // a name may be ".."
        return new DirectorySnapshots(
                folder, new SnapshotFileSystem(), Optional.of(new Shared(shared, "*-of-" + worker + "-*")));
    }

    /** A name of a file for any text: what is no letter, digit, {@code .}, {@code _} or {@code -} of ASCII goes as the numbers of its bytes. */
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

    private void prepare() throws IOException {
        if (shared.isEmpty()) {
            return;
        }
        var above = shared.get().folder;
        if (!Files.isDirectory(folder)) {
            if (!Files.isDirectory(above)) {
                throw new NoSuchFileException(above.toString());
            }
            createFolder();
        }
        if (!isCleared) {
            isCleared = true;
            deleteLeftovers(shared.get().leftovers);
        }
    }

    /** Objects in a folder are not durable before its own name is; nor is it, where a process ended between the two. */
    private void createFolder() throws IOException {
        files.createFolder(folder);
        try (var found = Files.newDirectoryStream(folder)) {
            if (!found.iterator().hasNext()) {
                DirectoryStorage.syncNames(folder);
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
     * Snapshots of a job on several nodes, in a folder that all of them reach, such as one on a file server. Each job has a folder in it, by its name: two clusters that run jobs of one name need two shared folders.
     *
     * @param shared must be there at each node; while it is not, snapshots fail, and the job tells it
     */
    public static SnapshotStores shared(Path shared, String job) {
        return home -> home.node()
                .<SharedFolderStoreAdapter.NoFolderMessage, Runnable, SharedFolderStoreAdapter>embed(
                        SharedFolderStoreAdapter.NoFolderMessage.class,
                        node -> new SharedFolderStoreAdapter(node, shared, job))
                .store();
    }

    /**
     * What one worker sees.
     *
     * @param loop runs what completes a promise on the worker's thread; it is called by the thread of the disk
     */
    public SnapshotStore store(Executor loop) {
        return storeOn(loop::execute);
    }

    /** Runs what completes a promise on a worker's thread. */
    interface Loop extends Executor {
        /** Is shown each promise of a store, and returns the one for the worker. */
        default <T> Promise<T> awaited(Promise<T> promise) {
            return promise;
        }
    }

    SnapshotStore storeOn(Loop loop) {
        return new Store(loop);
    }

    /** Takes no more requests. Does not wait for those that are there. */
    void end() {
        disk.end();
    }

    /** Takes no more requests and ends the thread, once what was asked for is done. What comes later fails, and says so. */
    @Override
    public void close() {
        if (!disk.closeAndWait()) {
            log.error("the disk of {} hangs: a thread is left behind", folder);
        }
    }

    /** A read of an object that has been opened. */
    @FunctionalInterface
    private interface Reading<T> {
        Outcome<T> of(FileChannel channel, BlockChecksums sums) throws IOException, SnapshotFileFormat.DamagedException;
    }

    private <T> Outcome<T> reading(String name, Reading<T> reading) throws IOException {
        var file = folder.resolve(name);
        try (var channel = FileChannel.open(file)) {
            if (!last.name.equals(name)) {
                last = new Read(name, SnapshotFileFormat.sums(channel));
            }
            return reading.of(channel, last.sums);
        } catch (NoSuchFileException e) {
            return StoreOutcomeFactory.missing(file.toString());
        } catch (SnapshotFileFormat.DamagedException e) {
            return StoreOutcomeFactory.damaged(file.toString(), e.offset, String.valueOf(e.getMessage()));
        }
    }

    private Outcome<String> find(String name) throws IOException {
        var found = reading(name, (channel, sums) -> StoreOutcomeFactory.ok(name));
        if (found instanceof Outcome.Failed<String>(var error) && error.code().equals(ErrorCode.KEY_DOES_NOT_EXIST)) {
            return StoreOutcomeFactory.failed(
                    error.code(),
                    folder + " has no " + name
                            + ", which a worker has stored: somebody deleted it, or other nodes have another"
                            + " folder of this name. Keep snapshots where all nodes reach the same files");
        }
        return found;
    }

    private Outcome<SnapshotStore.Deleted> delete(String name) throws IOException {
        boolean wasThere = Files.deleteIfExists(folder.resolve(name));
        last = new Read("", new BlockChecksums(0, new int[0]));
        try {
            files.forceFolder(folder);
        } catch (IOException e) {
            return FolderErrors.unknown(
                    folder.resolve(name) + " is deleted, and may be there again after a loss of power: " + e);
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

    private final class Store implements SnapshotStore {
        private final Loop loop;

        Store(Loop loop) {
            this.loop = loop;
        }

        /** Something to do with files. */
        @FunctionalInterface
        private interface Request<T> {
            Outcome<T> run() throws IOException;
        }

        private <T> Promise<T> later(String name, String what, Request<T> request) {
            var promise = new Promise<T>();
            boolean isTaken = disk.submit(() -> finish(promise, outcome(name, what, request)));
            if (!isTaken) {
                finish(
                        promise,
                        StoreOutcomeFactory.failed(
                                ErrorCode.TEMPORARILY_UNAVAILABLE,
                                disk.isClosed()
                                        ? folder + " is closed"
                                        : folder + " does not keep up: " + SnapshotDiskThread.MAX_REQUESTS
                                                + " requests wait for the disk"));
            }
            return loop.awaited(promise);
        }

        private <T> Outcome<T> outcome(String name, String what, Request<T> request) {
            try {
                prepare();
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
                log.debug("a worker has ended before its request to {} was done", folder);
            }
        }

        @Override
        public Promise<Stored> put(String name, List<ByteBuffer> content) {
            Storage.checkName(name);
            var file = new OngoingFileWrite(folder, name, files);
            long size = content.stream().mapToLong(ByteBuffer::remaining).sum();
            return later(name, "cannot be written", () -> {
                file.write(content);
                return file.finish(size);
            });
        }

        @Override
        public Writing write(String name) {
            return new FileWriting(Storage.checkName(name));
        }

        /** Hands bytes over to the thread of the disk. */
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
                return later(name, "cannot be written", () -> {
                    file.write(List.of(bytes));
                    return StoreOutcomeFactory.ok(length);
                });
            }

            @Override
            public Promise<Stored> finish() {
                return later(name, "cannot be written", () -> file.finish(size));
            }

            @Override
            public void giveUp() {
                disk.submit(file::giveUp);
            }
        }

        @Override
        public Promise<String> find(String name) {
            return later(name, "cannot be read", () -> DirectorySnapshots.this.find(name));
        }

        @Override
        public Promise<byte[]> get(String name) {
            Storage.checkName(name);
            return readLater(
                    name,
                    (channel, sums) -> sums.size() > Integer.MAX_VALUE - 64
                            ? StoreOutcomeFactory.tooLarge(name, sums.size())
                            : StoreOutcomeFactory.ok(SnapshotFileFormat.read(channel, sums, 0, (int) sums.size())));
        }

        @Override
        public Promise<byte[]> read(String name, long offset, int length) {
            Storage.checkName(name);
            StoreOutcomeFactory.checkPart(offset, length);
            return readLater(
                    name,
                    (channel, sums) -> offset > sums.size() - length
                            ? StoreOutcomeFactory.tooShort(name, sums.size(), offset, length)
                            : StoreOutcomeFactory.ok(SnapshotFileFormat.read(channel, sums, offset, length)));
        }

        private Promise<byte[]> readLater(String name, Reading<byte[]> reading) {
            return later(name, "cannot be read", () -> reading(name, reading));
        }

        @Override
        public Promise<Deleted> delete(String name) {
            Storage.checkName(name);
            return later(name, "cannot be deleted", () -> DirectorySnapshots.this.delete(name));
        }

        @Override
        public Promise<List<String>> list() {
            return later("", "cannot be listed", DirectorySnapshots.this::list);
        }

        /** Each job has a folder of its own in a shared one. */
        @Override
        public boolean isOfOneJob() {
            return shared.isPresent();
        }
    }
}
