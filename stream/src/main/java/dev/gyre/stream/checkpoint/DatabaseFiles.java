package dev.gyre.stream.checkpoint;

import static dev.gyre.stream.async.Promises.all;

import dev.gyre.core.Promise;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.control.ClusterIdentity;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.rows.DatabaseImage;
import dev.gyre.stream.rows.DatabaseImage.StoredFile;
import dev.gyre.stream.rows.RowCursor;
import dev.gyre.stream.snapshot.Background;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.state.DiskState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * The files of one worker's database in the snapshot store. It fetches them when the worker starts, and stores those that
 * each checkpoint has added. The {@link FileCatalogue} deletes them. All methods must be called on the node's thread.
 *
 * <p>A snapshot refers only to files that the last committed one has, or that were stored since, so no sweep can have
 * deleted them. It stores again what somebody else has deleted,
 * or has found to be damaged.
 */
public final class DatabaseFiles {
    private static final Logger log = SafeLogger.of(DatabaseFiles.class);

    /** The number of snapshots that a job retains beside its last. */
    private static final int OLDER_SNAPSHOTS = 2;

    private final DiskState.Lease lease;
    private final int workerId;
    private final SnapshotRouter store;
    private final DamagedObjects damaged;
    private final UncommittedFiles uncommitted;
    private final Background background;
    private final FileTransfers transfers;
    private final KeptFiles kept;

    /** By their names in the database, the files that the next snapshot may refer to. */
    private final TreeMap<String, StoredFile> reusable = new TreeMap<>();

    /** The damaged objects whose local files are damaged too, as with a hard link. */
    private final TreeSet<String> beyondRepair = new TreeSet<>();

    private long fetchedBytes;
    private long bytesToFetch;
    private long lastStored;
    private List<StoredFile> filesOfLastStored = List.of();

    public DatabaseFiles(
            DiskState.Lease lease,
            DiskState.FileCache cache,
            int workerId,
            SnapshotRouter store,
            DamagedObjects damaged,
            Background background) {
        this.damaged = damaged;
        this.uncommitted = new UncommittedFiles(store.catalogue());
        this.lease = lease;
        this.workerId = workerId;
        this.store = store;
        this.background = background;
        this.transfers = new FileTransfers(store, background);
        this.kept = new KeptFiles(cache, background);
    }

    /** Announces the images that are going to be restored. */
    Promise<Boolean> expect(List<DatabaseImage> images) {
        var files = images.stream().flatMap(image -> image.files().stream()).toList();
        bytesToFetch = files.stream().mapToLong(StoredFile::size).sum();
        return kept.keepOnly(files);
    }

    boolean hasRoomFor(long bytes) {
        return lease.hasRoomFor(bytes);
    }

    /**
     * Fetches and opens an image. Images are restored one after the other.
     *
     * @param source the store that has the files
     * @return a promise of false if a file is damaged. Reading entry by entry then shows whether that affects the state
     */
    Promise<Boolean> restore(DatabaseImage image, SnapshotStore source, SnapshotOrigin origin) {
        var downloads = new FileTransfers(source, background);
        var trust = new DiskState.Trust(
                origin == SnapshotOrigin.THIS_RUN, origin.isOfSameProgram(), FileChecksums.cover(image));
        var recent = recentFiles(image);
        var fetched = background
                .run(() -> lease.prepare(image))
                .andThen(directory -> all(image.files().stream()
                        .map(file -> fetch(
                                        file, directory.resolve(file.name()), downloads, origin, recent.contains(file))
                                .map(isIntact -> {
                                    fetchedBytes += file.size();
                                    return isIntact;
                                }))
                        .toList()));
        return fetched.andThen(intact -> intact.contains(false)
                ? Promises.ok(false)
                : background.run(() -> lease.restore(image, trust)).map(isAdopted -> {
                    if (isAdopted && origin != SnapshotOrigin.FOREIGN) {
                        image.files().forEach(file -> reusable.put(file.name(), file));
                    }

                    return true;
                }));
    }

    /**
     * Returns the files that the retained older snapshots may lack. Damage to these must be found before the job commits
     * again, because that retires the snapshots which it could return to.
     */
    private static Set<StoredFile> recentFiles(DatabaseImage image) {
        var bySnapshot = new TreeMap<Long, List<StoredFile>>();
        for (var file : image.files()) {
            ObjectName.of(file.object())
                    .filter(name -> FileChecksums.in(file.object()).isPresent())
                    .ifPresent(name -> bySnapshot
                            .computeIfAbsent(name.snapshot(), absent -> new ArrayList<>())
                            .add(file));
        }
        return bySnapshot.descendingMap().values().stream()
                .limit(OLDER_SNAPSHOTS)
                .flatMap(List::stream)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Returns false if the file is damaged. An unchanged program reads a file that it can link only if that is recent. */
    private Promise<Boolean> fetch(
            StoredFile file, Path local, FileTransfers downloads, SnapshotOrigin origin, boolean isRecent) {
        Supplier<Promise<Boolean>> verify = () -> downloads.checksum(local).map(checksum -> {
            boolean isIntact = FileChecksums.allows(file.object(), checksum);
            if (!isIntact) {
                log.warn(
                        "{}",
                        JobProblem.SNAPSHOT_DAMAGED.problem(
                                file.object() + " has a wrong checksum, so its state is read entry by entry"));
            }
            return isIntact;
        });
        Supplier<Promise<Boolean>> download = () -> downloads
                .download(file, local)
                .andThen(copied -> verify.get())
                .andThen(isIntact -> isIntact ? kept.add(file, local) : Promises.ok(false));
        Supplier<Promise<Boolean>> copy =
                () -> kept.restore(file, local).andThen(isKept -> isKept ? Promises.ok(true) : download.get());
        if (origin == SnapshotOrigin.FOREIGN) {
            return copy.get(); // a savepoint must not share its blocks with a running job
        }
        return downloads.link(file, local).andThen(isLinked -> {
            if (!isLinked) {
                return copy.get();
            }
            return origin.isOfSameProgram() && !isRecent ? Promises.ok(true) : verify.get();
        });
    }

    /** Describes how far the files of a restore have been fetched. */
    public String progress() {
        return (fetchedBytes >> 20) + " of " + (bytesToFetch >> 20) + " MiB of files fetched";
    }

    RowCursor.Source rowsOf(DatabaseImage image) {
        return lease.rowsOf(image);
    }

    long rewriteSome() {
        return lease.rewriteSome();
    }

    /** Deletes the files that aborted snapshots have left, unless the next can use them. */
    public void aborted(long snapshot) {
        uncommitted.aborted(
                snapshot, reusable.values().stream().map(StoredFile::object).toList());
    }

    /** Returns a test of whether an object still exists. Only the catalogue lists a bucket, which is expensive. */
    private Promise<Predicate<String>> existing() {
        if (store.isInBucket()) {
            return Promises.ok(object -> true);
        }

        return store.list().map(names -> new TreeSet<>(names)::contains);
    }

    /** Begins the checkpoint for a part that is going to be stored as {@code object}. */
    public Upload begin(long snapshot, String object, Runnable onDone) {
        return new Upload(snapshot, object, lease.beginCheckpoint(workerId), onDone);
    }

    /** Forgets the files that a committed snapshot does not have, since they may be deleted from now on. */
    public void committed(long snapshot) {
        uncommitted.committed();
        reusable.clear();
        if (snapshot == lastStored) {
            filesOfLastStored.forEach(file -> reusable.put(file.name(), file));
            var unused = kept.keepOnly(filesOfLastStored);
        }
    }

    /** The checkpoint for one part, on its way into the store. */
    public final class Upload {
        private final long snapshot;
        private final String object;
        private final DiskState.Checkpoint checkpoint;
        private final Runnable onDone;
        private boolean isAbandoned;

        private Upload(long snapshot, String object, DiskState.Checkpoint checkpoint, Runnable onDone) {
            this.snapshot = snapshot;
            this.object = object;
            this.checkpoint = checkpoint;
            this.onDone = onDone;
        }

        DiskState.Checkpoint checkpoint() {
            return checkpoint;
        }

        /** Returns whether no file of the last committed snapshot is known to be damaged or missing. */
        boolean areFilesIntact() {
            return reusable.values().stream().map(StoredFile::object).noneMatch(damaged::contains);
        }

        /** Gives the part the files of the last committed snapshot, in place of a checkpoint. */
        void keepFiles() {
            lastStored = snapshot;
            filesOfLastStored = List.copyOf(reusable.values());
        }

        /** Takes the checkpoint and stores its new files, after all references have been written. */
        Promise<DatabaseImage> store() {
            var stored = background
                    .run(checkpoint::take)
                    .andThen(local -> existing()
                            .andThen(exists -> storeFiles(local, exists).andThen(image -> keep(local, image))));
            stored.whenDone(outcome -> {
                checkpoint.abandon();
                background
                        .run(() -> {
                            checkpoint.deleteFiles();
                            return true;
                        })
                        .whenDone(deleted -> log.debug("deletion of the checkpoint for {}: {}", object, deleted));
            });
            var result = new Promise<DatabaseImage>();
            stored.whenDone(outcome -> {
                result.complete(outcome);
                onDone.run();
            });
            return result;
        }

        private Promise<DatabaseImage> keep(DatabaseImage local, DatabaseImage stored) {
            return isAbandoned ? Promises.ok(stored) : kept.add(local, stored).map(done -> stored);
        }

        private Promise<DatabaseImage> storeFiles(DatabaseImage local, Predicate<String> exists) {
            if (isAbandoned) {
                return FileTransfers.unwanted();
            }
            reusable.keySet()
                    .retainAll(new TreeSet<>(
                            local.files().stream().map(StoredFile::name).toList()));
            return all(local.files().stream()
                            .map(file -> storeFile(file, exists))
                            .toList())
                    .map(files -> {
                        if (!isAbandoned) {
                            lastStored = snapshot;
                            filesOfLastStored = files;
                        }
                        return local.withFiles(files);
                    });
        }

        private Promise<StoredFile> storeFile(StoredFile local, Predicate<String> exists) {
            var known = reusable.get(local.name());
            if (known == null) {
                return transfers.checksum(Path.of(local.object())).andThen(checksum -> upload(local, checksum));
            }
            uncommitted.reused(known.object(), snapshot);
            long expected = FileChecksums.in(known.object()).orElseThrow();
            if (!exists.test(known.object())) {
                return upload(local, expected);
            }
            if (!damaged.contains(known.object()) || beyondRepair.contains(known.object())) {
                return Promises.ok(known);
            }
            return transfers.checksum(Path.of(local.object())).andThen(checksum -> {
                if (checksum == expected) {
                    return upload(local, expected);
                }
                beyondRepair.add(known.object());
                return Promises.ok(known);
            });
        }

        private Promise<StoredFile> upload(StoredFile local, long checksum) {
            var file = new StoredFile(
                    local.name(),
                    ClusterIdentity.fileName(object, FileChecksums.addTo(local.name(), checksum)),
                    local.size());
            return transfers
                    .upload(file, Path.of(local.object()), () -> !isAbandoned)
                    .map(stored -> {
                        uncommitted.stored(stored.object(), snapshot);
                        if (!isAbandoned) { // or a later snapshot may have been committed without it
                            reusable.put(stored.name(), stored);
                        }
                        return stored;
                    });
        }

        /** Stops the work for a snapshot that will not be committed. The files that it has stored serve the next. */
        void abandon() {
            isAbandoned = true;
            checkpoint.abandon();
        }
    }
}
