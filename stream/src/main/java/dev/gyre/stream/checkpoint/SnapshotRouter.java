package dev.gyre.stream.checkpoint;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.control.ClusterIdentity;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.control.EntryGate;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.errors.ResultFinding;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.snapshot.BucketSnapshots;
import dev.gyre.stream.snapshot.FallbackReader;
import dev.gyre.stream.snapshot.ReplicatedSnapshots;
import dev.gyre.stream.snapshot.SnapshotLocation;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.snapshot.SnapshotStores;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * The snapshot store of a node, which passes each request to the store that the job's log names for it. This is how a
 * job moves between stores.
 *
 * <p>The location is a {@linkplain LocationFact fact of the program}, so it changes only with a new generation. That
 * generation reads the last snapshot where it was taken, and writes a complete one to the new location. When the old
 * snapshot is retired, it is deleted at the old location. Nothing is copied, so the job can return to the old location
 * at any time before.
 *
 * <p>All methods must be called on the node's thread.
 */
public final class SnapshotRouter implements SnapshotStore {
    /** Stands for the URL of the storage that a job uses without a location. Part of the stored format. */
    static final String OWN_STORAGE = "the job's own storage";

    private static final Logger log = SafeLogger.of(SnapshotRouter.class);

    private final NodeContext<?, ?> node;
    private final ControlState state;
    private final OpenStores stores;
    private final LocationGates gates;
    private final ForeignSnapshots foreign;
    private final FileCatalogue catalogue;
    private final FolderWatch folderWatch;
    private final WriteActivity writes = new WriteActivity();
    private final TreeMap<String, FallbackReader> readers = new TreeMap<>();

    /** The location of the last committed snapshot that this node has applied. */
    private Optional<String> lastLocation = Optional.empty();

    /** The location that the job has moved from, while snapshots are retained there. */
    private Optional<String> leftLocation = Optional.empty();

    private long firstSnapshotAfterMove;

    /** The objects of the last snapshot whose latest read has failed, each with the reason. */
    private final LinkedHashMap<String, String> readFailures = new LinkedHashMap<>();

    private boolean isLive;

    /**
     * Opens the node's stores. Call this while the node is being constructed.
     *
     * @param isCluster false for a local job, which refuses to start in a folder without its control log
     * @param onChange is run when an entry that the {@link #gate} has held may be able to pass
     * @param onRefusal receives the reason if this cluster must not run the job in its bucket or folder
     * @param onDamage receives the findings of the {@link #catalogue}
     */
    public SnapshotRouter(
            SnapshotStores factory,
            SnapshotStores.Home home,
            boolean isCluster,
            Plan plan,
            ControlState state,
            Runnable onChange,
            Consumer<? super PermanentFailure> onRefusal,
            Consumer<DamagedObjects.Damage> onDamage) {
        this.node = home.node();
        this.state = state;
        this.stores = new OpenStores(factory, home);

        this.folderWatch = new FolderWatch(state, onDamage);
        this.foreign =
                new ForeignSnapshots(state, home.isDurable(), plan.resultPolicy(), node::nowNanos, onChange, onRefusal);
        this.gates = new LocationGates(
                node::nowNanos, isCluster && home.isDurable(), state, stores, foreign, plan, onChange, onRefusal);
        this.catalogue = new FileCatalogue(
                state, this::running, this::ofLastSnapshot, gates::hasSucceeded, node::nowNanos, onDamage);
    }

    /**
     * Returns whether a location in a bucket holds a job to resume, and checks that the server supports conditional writes. Blocks.
     *
     * @throws RpcError if the bucket cannot be used
     */
    public static boolean holdsJob(SnapshotLocation location) {
        var bucket = location.open();
        var seen = Pointer.read(bucket, location);
        Pointer.requireConditions(bucket, location);
        return seen.pointer().isPresent();
    }

    /** Returns the gate through which the coordinator's entries have to pass. */
    public EntryGate gate() {
        return gates;
    }

    /** Returns a notice if this node has failed to read the last snapshot, until it succeeds or another is committed. */
    public Optional<Problem> notice() {
        return Optional.ofNullable(readFailures.lastEntry())
                .map(Map.Entry::getValue)
                .map(why -> JobProblem.SNAPSHOT_UNREADABLE.problem(
                        "node " + node.nodeId() + " has failed to read the last snapshot: " + why));
    }

    /**
     * Returns whether this node has written to its store since the last call. A request to a bucket counts while it runs:
     * it may carry megabytes over a slow line, and the bucket's client ends it if it hangs.
     */
    public boolean pollWriting() {
        return writes.pollFinished()
                || (writes.isPending()
                        && BucketSnapshots.remote(stores.configured())
                                .filter(bucket -> bucket.progress() >= 0)
                                .isPresent());
    }

    /**
     * Tries the location that this node is configured with, if the job does not have it yet. A failure says why it
     * cannot move there.
     */
    public Promise<?> tryLocation() {
        var bucket = BucketSnapshots.remote(stores.configured()).orElse(null);
        if (bucket == null || stores.isConfigured(LocationFact.of(state.snapshotProgram()))) {
            return Promises.ok(true);
        }
        var cluster = state.cluster().map(ClusterIdentity::id);
        return bucket.request(objects -> {
            var owner = Pointer.read(objects, bucket.location()).pointer().map(Pointer::cluster);
            if (owner.isPresent() && !owner.equals(cluster)) {
                throw new RpcError(
                        ErrorCode.PRECONDITION_FAILED,
                        bucket.location() + " holds the job of cluster " + owner.get()
                                + ". Give each job its own prefix");
            }
            Pointer.requireConditions(objects, bucket.location());
            return true;
        });
    }

    /** Checks now and then that the last snapshot still exists, if it is in a snapshot folder. Call this periodically. */
    public void watchFolder(boolean isLeader) {
        if (isLeader
                && location().flatMap(SnapshotLocation::folder).isPresent()
                && stores.isConfigured(LocationFact.of(state.snapshotProgram()))) {
            folderWatch.tick(stores.configured(), node.nowNanos());
        } else {
            folderWatch.clear();
        }
    }

    /** Returns a notice while {@link #watchFolder} misses a file. */
    public Optional<Problem> folderNotice() {
        return folderWatch.notice();
    }

    /** Returns a finding, once, if this leader has let the job start beside the snapshots of another cluster. */
    public Optional<ResultFinding> pollAcceptedFinding() {
        return foreign.pollAccepted();
    }

    public FileCatalogue catalogue() {
        return catalogue;
    }

    /** Returns whether the current generation writes its snapshots to a bucket. */
    public boolean isInBucket() {
        return BucketSnapshots.remote(running()).isPresent();
    }

    /** Returns the location that this node is configured with, unless it uses the job's own storage. */
    public Optional<SnapshotLocation> location() {
        return stores.location();
    }

    /**
     * Follows a decision. Call this before {@link SnapshotParts#apply}.
     *
     * @param live false while the decision is only replayed from the log
     */
    public void apply(Decision decision, boolean live, boolean isLeader) {
        isLive = live;
        switch (decision) {
            case Decision.GenerationStarted started ->
                lastLocation = state.lastCommitted().map(last -> LocationFact.of(state.snapshotProgram()));
            case Decision.SnapshotCommitted(var snapshot) -> {
                readFailures.clear();
                noteLocation(snapshot.snapshot());
            }
            case Decision.SnapshotRetired retired when live -> retired(retired, isLeader);
            default -> {}
        }
    }

    private void noteLocation(long snapshot) {
        var location = LocationFact.of(state.snapshotProgram());
        if (lastLocation.isPresent() && !lastLocation.get().equals(location)) {
            leftLocation = lastLocation;
            firstSnapshotAfterMove = snapshot;
            if (isLive) {
                log.info("{}: snapshots have moved from {} to {}", node.nodeId(), lastLocation.get(), location);
            }
        }
        lastLocation = Optional.of(location);
    }

    private void retired(Decision.SnapshotRetired retired, boolean isLeader) {
        if (isLeader && leftLocation.isPresent() && retired.snapshot() < firstSnapshotAfterMove) {
            var left = stores.at(leftLocation.get());
            if (!(left instanceof ReplicatedSnapshots)) { // which is dissolved as a whole
                retired.objects().forEach(object -> deleteUnlessCopied(left, object));
                deleteFilesIfUnused(left, retired);
            }
        }
        dissolveUnusedReplica();
    }

    /**
     * Deletes this node's replica of the job's own storage if no snapshot is there any more. Call this also when the node has
     * caught up: it may have missed the move, and would then wait for a group that the others have left.
     */
    public void dissolveUnusedReplica() {
        boolean isReplicaUnused = !state.committed().isEmpty()
                && state.committed().stream().allMatch(state::isResumable)
                && !LocationFact.of(state.snapshotProgram()).equals(OWN_STORAGE)
                && !LocationFact.of(state.runningProgram()).equals(OWN_STORAGE);
        if (isReplicaUnused) {
            stores.dissolveEarlierReplica();
        }
    }

    private boolean hasNoSnapshotBeforeMove() {
        return state.committed().stream().allMatch(kept -> kept.snapshot() >= firstSnapshotAfterMove);
    }

    /** Deletes the files of state on disk at the previous location, when the last snapshot there has been retired. */
    private void deleteFilesIfUnused(SnapshotStore left, Decision.SnapshotRetired retired) {
        if (retired.objects().stream().anyMatch(ClusterIdentity::mayHaveFiles) && hasNoSnapshotBeforeMove()) {
            var own = state.cluster().map(ClusterIdentity::id);
            Outcomes.whenDone(
                    left.list(),
                    names -> names.stream()
                            .filter(name -> ObjectName.of(name)
                                    .filter(parsed ->
                                            parsed.isFile() && parsed.cluster().equals(own))
                                    .isPresent())
                            .forEach(name -> deleteUnlessCopied(left, name)),
                    why -> log.warn("{}: files stay at the previous location: {}", node.nodeId(), why.text()));
        }
    }

    /** Spares an object that the user has copied to the new location, because the original may serve another job. */
    private void deleteUnlessCopied(SnapshotStore left, String object) {
        running().read(object, 0, 1).whenDone(read -> {
            if (read instanceof Outcome.Failed<byte[]>(var error)
                    && error.code().equals(ErrorCode.KEY_DOES_NOT_EXIST)) {
                left.delete(object)
                        .whenDone(deleted -> Outcomes.error(deleted)
                                .ifPresent(why -> log.warn(
                                        "{}: {} is no longer needed, but stays at the previous location: {}",
                                        node.nodeId(),
                                        object,
                                        why.text())));
            }
        });
    }

    private SnapshotStore ofLastSnapshot() {
        var location = LocationFact.of(state.snapshotProgram());
        return stores.isConfigured(location) ? stores.configured() : stores.at(location);
    }

    /** Returns the store of the current generation. It is the configured one if this node has a worker. */
    private SnapshotStore running() {
        var location = LocationFact.of(state.runningProgram());
        return state.runningProgram().isEmpty() || stores.isConfigured(location)
                ? stores.configured()
                : stores.at(location);
    }

    @Override
    public Promise<Stored> put(String name, List<ByteBuffer> content) {
        return writes.track(stores.configured().put(name, content));
    }

    @Override
    public Writing write(String name) {
        return writes.track(stores.configured().write(name));
    }

    @Override
    public Promise<Boolean> putLink(String name, Path file) {
        return writes.track(stores.configured().putLink(name, file));
    }

    @Override
    public Promise<Boolean> getLink(String name, Path file) {
        return stores.configured().getLink(name, file);
    }

    @Override
    public Promise<String> find(String name) {
        return running().find(name);
    }

    /** Reads an object of the snapshot from which the job would recover, or of one that a query has not finished with. */
    @Override
    public Promise<byte[]> read(String object, long offset, int length) {
        Function<SnapshotStore, Promise<byte[]>> read = store -> store.read(object, offset, length);
        var location = state.savepoint()
                .map(savepoint -> savepoint.folder())
                .orElseGet(() -> LocationFact.of(state.snapshotProgram()));
        var recorded = stores.at(location);
        var bytes = recorded.equals(stores.configured())
                ? read.apply(recorded)
                : readers.computeIfAbsent(location, first -> new FallbackReader(recorded, stores.configured()))
                        .read(read);
        bytes.whenDone(outcome -> Outcomes.error(outcome)
                .filter(error -> state.lastCommitted()
                        .map(last -> last.objects().contains(object))
                        .orElse(true))
                .ifPresentOrElse(
                        error -> readFailures.putLast(object, error.text()), () -> readFailures.remove(object)));
        return bytes;
    }

    /** Asks the store that the job writes to. The end of an object is no failure to read it. */
    @Override
    public Promise<Boolean> hasByteAt(String name, long offset) {
        return running().hasByteAt(name, offset);
    }

    @Override
    public Promise<Deleted> delete(String name) {
        return running().delete(name);
    }

    @Override
    public Promise<Deleted> deleteAborted(String name) {
        return stores.configured().deleteAborted(name);
    }

    @Override
    public Promise<List<String>> list() {
        return running().list();
    }

    @Override
    public boolean isOfOneJob() {
        return running().isOfOneJob();
    }
}
