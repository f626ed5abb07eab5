package dev.gyre.stream.snapshot;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Internal;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Storage;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.snapshot.FolderBucket.Kind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Internal. The store of snapshots or of a savepoint in a {@link Bucket}, whose blocking requests run in the background. The
 * bucket is either <em>remote</em>, on an object store whose requests are slow and paid for, or a folder.
 *
 * <p>A remote bucket does not refuse a name that is taken. No name is used twice, and a conditional write could not tell a
 * conflict from its own retry. It stores objects as they are: the parts of snapshots have their own checksums, which every reader
 * verifies.
 *
 * <p>All methods must be called on the node's thread.
 *
 * @hidden
 */
@Internal
public final class BucketSnapshots implements SnapshotStore {
    /** S3 allows 10,000 parts of at least 5 MiB, so one worker's part of a snapshot may have 78 GiB. */
    private static final int REMOTE_PART_BYTES = 8 << 20;

    /** A folder allows any number of parts, and smaller ones take less memory. */
    private static final int FOLDER_PART_BYTES = 2 << 20;

    private final SnapshotLocation location;
    private final Optional<FolderBucket> folder;
    private final BucketRequests requests;
    private final int partBytes;
    private final MergedReads mergedReads = new MergedReads(this::fetch);

    /** The searches in progress. Workers repeat their reports, and each repetition would queue more in an outage. */
    private final TreeMap<String, Promise<String>> searches = new TreeMap<>();

    /** Creates the store of the snapshots directly below {@code location}. A folder is not created. */
    public BucketSnapshots(SnapshotLocation location, Background background) {
        this(location, Kind.SNAPSHOTS, background);
    }

    /** @param kind applies if the location is a folder */
    BucketSnapshots(SnapshotLocation location, Kind kind, Background background) {
        this(
                location,
                location.folder().map(path -> new FolderBucket(path, kind, new SnapshotFileSystem())),
                background,
                location.folder().isPresent() ? FOLDER_PART_BYTES : REMOTE_PART_BYTES);
    }

    BucketSnapshots(SnapshotLocation location, Optional<FolderBucket> folder, Background background, int partBytes) {
        this.location = location;
        this.folder = folder;
        this.requests = new BucketRequests(background, location);
        this.partBytes = partBytes;
    }

    /** Returns the store of the savepoint at {@code location}. */
    public static BucketSnapshots ofSavepoint(SnapshotLocation location, Background background) {
        return new BucketSnapshots(location, Kind.SAVEPOINT, background);
    }

    /**
     * Returns the store at a place that a job's log names.
     *
     * @param place a URL, or the path of a savepoint. The URL of a folder stands for the snapshots of a job
     * @param known a location with the provider of buckets
     */
    public static BucketSnapshots at(String place, Optional<SnapshotLocation> known, Background background) {
        return SnapshotLocation.isUrl(place)
                ? new BucketSnapshots(SnapshotLocation.resolve(place, known), background)
                : ofSavepoint(SnapshotLocation.of(Path.of(place)), background);
    }

    /** Returns {@code store} if it is in a remote bucket. */
    public static Optional<BucketSnapshots> remote(SnapshotStore store) {
        return store instanceof BucketSnapshots own && own.folder.isEmpty() ? Optional.of(own) : Optional.empty();
    }

    /** Returns the location of the objects. */
    public SnapshotLocation location() {
        return location;
    }

    /** Returns the bucket, whose methods block. */
    public Bucket bucket() {
        return folder.isPresent() ? folder.get() : location.open();
    }

    /** Runs a request in the background, behind those that are waiting. */
    public <T> Promise<T> request(Function<Bucket, T> request) {
        return requests.run(() -> request.apply(bucket()));
    }

    /** Returns a number that changes with every finished request, or -1 if none is running. */
    public long progress() {
        return requests.progress();
    }

    @Override
    public Promise<Stored> put(String name, List<ByteBuffer> content) {
        var writing = write(name);
        content.forEach(writing::write);
        return writing.finish();
    }

    @Override
    public Writing write(String name) {
        return new MultipartWrite(bucket(), requests, Storage.checkName(name), partBytes);
    }

    @Override
    public Promise<Boolean> putLink(String name, Path file) {
        Storage.checkName(name);
        return folder.map(own -> requests.run(() -> own.putLink(name, file)))
                .orElseGet(() -> SnapshotStore.super.putLink(name, file));
    }

    @Override
    public Promise<Boolean> getLink(String name, Path file) {
        Storage.checkName(name);
        return folder.map(own -> requests.run(() -> own.getLink(name, file)))
                .orElseGet(() -> SnapshotStore.super.getLink(name, file));
    }

    @Override
    public Promise<String> find(String name) {
        var running = searches.get(name);
        if (running != null) {
            return running;
        }
        var search = request(own -> Optional.of(name).filter(own::exists).orElseThrow(() -> notFound(name)));
        searches.put(name, search);
        search.whenDone(outcome -> searches.remove(name));
        return search;
    }

    private RpcError notFound(String name) {
        return location.folder()
                .map(path -> new RpcError(
                        ErrorCode.KEY_DOES_NOT_EXIST,
                        path + " has no " + name + ", although a worker has stored it: either it was deleted, or this"
                                + " path leads to different folders on different nodes. Keep snapshots in a folder"
                                + " that all nodes share"))
                .orElseGet(() -> missing(name));
    }

    private RpcError missing(String name) {
        return is(Kind.SAVEPOINT)
                ? new RpcError(
                        ErrorCode.KEY_DOES_NOT_EXIST,
                        describe(name) + " does not exist. Each node needs the whole savepoint at this path")
                : StoreOutcomeFactory.missing(describe(name));
    }

    private String describe(String name) {
        return location.folder().map(path -> path.resolve(name).toString()).orElseGet(() -> name + " in " + location);
    }

    private boolean is(Kind kind) {
        return folder.filter(own -> own.kind() == kind).isPresent();
    }

    @Override
    public Promise<byte[]> read(String name, long offset, int length) {
        Storage.checkName(name);
        StoreOutcomeFactory.checkPart(offset, length);
        if (length == 0) {
            return Promises.ok(new byte[0]); // HTTP has no empty range
        }
        // In a folder, a merged read would copy its bytes again, and fail at a damaged block that nobody needs.
        var bytes = folder.isPresent() ? fetch(name, offset, length) : mergedReads.read(name, offset, length);
        return bytes.then(read -> Promise.of(read.flatMap(found -> found.length == length
                ? read
                : StoreOutcomeFactory.failed(
                        ErrorCode.PRECONDITION_FAILED,
                        describe(name) + " has fewer than " + (offset + length) + " bytes"))));
    }

    private Promise<byte[]> fetch(String name, long offset, int length) {
        return request(own -> own.read(name, offset, length).orElseThrow(() -> missing(name)));
    }

    @Override
    public Promise<Deleted> delete(String name) {
        Storage.checkName(name);
        return request(own -> {
            own.delete(name);
            return new Deleted(name);
        });
    }

    /**
     * Keeps the object of a remote bucket, whose pointer may name its snapshot, until a {@link #sweep} deletes it. A folder may be
     * full, so its object is deleted now. No cluster resumes from a snapshot there without checking that it is complete.
     */
    @Override
    public Promise<Deleted> deleteAborted(String name) {
        return folder.isPresent() ? delete(name) : Promises.ok(new Deleted(name));
    }

    @Override
    public Promise<List<String>> list() {
        return request(Bucket::list);
    }

    /** Returns true within a shared folder, where each job has its own subfolder. */
    @Override
    public boolean isOfOneJob() {
        return is(Kind.SHARED_SNAPSHOTS);
    }

    /**
     * Deletes obsolete objects, and aborts the uploads of obsolete objects.
     *
     * @param isObsolete is called on another thread
     * @return a promise of the names of these objects
     */
    public Promise<List<String>> sweep(Predicate<String> isObsolete) {
        return request(own -> {
            var swept = new ArrayList<>(own.list().stream().filter(isObsolete).toList());
            RpcError failure = null;
            for (var name : swept) {
                try {
                    own.delete(name);
                } catch (RpcError e) {
                    failure = e; // one object that cannot be deleted must not keep all others
                }
            }
            if (failure != null) {
                throw failure;
            }
            for (var upload : own.uploads()) {
                if (isObsolete.test(upload.name())) {
                    own.abortUpload(upload);
                    swept.add(upload.name());
                }
            }
            return swept;
        });
    }
}
