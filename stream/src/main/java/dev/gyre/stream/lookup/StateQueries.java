package dev.gyre.stream.lookup;

import static dev.gyre.stream.async.Promises.all;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.async.TaskLimit;
import dev.gyre.stream.checkpoint.DamagedObjects;
import dev.gyre.stream.checkpoint.Progress;
import dev.gyre.stream.checkpoint.SnapshotReaders;
import dev.gyre.stream.checkpoint.StoredSnapshot;
import dev.gyre.stream.codec.CodecException;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.lookup.StateReader.Address;
import dev.gyre.stream.query.KeyRange;
import dev.gyre.stream.query.Query;
import dev.gyre.stream.query.QueryMessage;
import dev.gyre.stream.query.QueryResult;
import dev.gyre.stream.rows.ImageReader;
import dev.gyre.stream.rows.OutlinedGroup;
import dev.gyre.stream.rows.StoredRow;
import dev.gyre.stream.snapshot.Background;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.state.GroupState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The reader of one job's committed state at one node. It reads only snapshots, so it involves no worker, and does not
 * depend on where a key is processed or on how its state is kept there.
 *
 * <p>A query passes these steps:
 *
 * <ol>
 *   <li>A linearizable read of the job's log yields the last committed snapshot. This is why answers never go back in time,
 *       and why a node that is cut off gives none.
 *   <li>The indexes of its parts and the types of the operator's keys are read, once per snapshot.
 *   <li>The key is converted to these types, and its hash selects a key group.
 *   <li>The group's sections are read and decoded, unless it is in the {@link GroupCache}. Of a group on disk, a
 *       {@link KeyLookup} or a {@link RangeScan} reads only some rows, through the {@link BlockCache}.
 *   <li>The key's state is copied out of the group.
 * </ol>
 *
 * <p>The last three steps, which call the program's constructors and codecs, run in the background. If a query's snapshot
 * is deleted meanwhile, it starts again with the next. Only one that has lost two takes a lease, since readers could
 * otherwise fill the store with old snapshots.
 *
 * <p>All methods must be called on the node's thread.
 */
public final class StateQueries {
    /** The most queries in progress. A waiting one holds only its key, so this bounds the delay more than the memory. */
    public static final int MAX_PENDING = 1024;

    /** The most background tasks at a time, which leaves most processors and background threads to the job. */
    private static final int MAX_TASKS = 2;

    /** The most key groups that are being read at a time. Each is in memory in both forms. */
    private static final int MAX_LOADS = 2;

    /** The most snapshots that one query tries. A store that is slower than the job's snapshots must not keep it forever. */
    private static final int MAX_ATTEMPTS = 5;

    /** A quick query may lose one snapshot by chance. One that loses two is slower than the job's snapshots. */
    private static final int ATTEMPTS_WITHOUT_LEASE = 2;

    /** The most queries that hold a lease, and so the most snapshots that they keep. Others wait for their turn. */
    private static final int MAX_LEASES = 2;

    /** The cache takes up to this fraction of the heap, and at most {@link #MAX_CACHE_BYTES}. */
    private static final int HEAP_PER_CACHE = 16;

    private static final long MAX_CACHE_BYTES = 256 << 20;

    /** A key group that would take more than this fraction of the heap is refused, so that no query can fail the job. */
    private static final int HEAP_PER_GROUP = 8;

    /** The most single values that are being read from files at a time. Each needs a few blocks. */
    private static final int MAX_SEEKS = 16;

    private final Plan plan;
    private final Types types;
    private final Supplier<Promise<Optional<Snapshot>>> latest;
    private final Background background;
    private final long maxGroupBytes;
    private final StateCatalog catalog;
    private final SnapshotReaders readers;
    private final BlockCache blocks;
    private final TaskLimit leases = new TaskLimit(MAX_LEASES);
    private final GroupCache<GroupState> cache;
    private final GroupCache<OutlinedGroup> outlines;
    private final List<RangeScan> scans = new ArrayList<>();
    private final TaskLimit seeks = new TaskLimit(MAX_SEEKS);
    private final TaskLimit largeRows = new TaskLimit(1);
    private final TaskLimit tasks = new TaskLimit(MAX_TASKS);
    private final TaskLimit loads = new TaskLimit(MAX_LOADS);

    /** By operator, its index in the snapshot {@link #indexed}. */
    private final TreeMap<String, Promise<OperatorIndex>> indexes = new TreeMap<>();

    private long indexed;
    private int pending;

    /** A committed snapshot, and the store that has it. */
    public record Snapshot(CommittedSnapshot committed, SnapshotStore store) {
        long id() {
            return committed.snapshot();
        }
    }

    /** Builds the answer to a query from state that it must not keep. */
    @FunctionalInterface
    private interface Answering<R> {
        R answer(long snapshot, StateSpec.Kind kind, Optional<Object> state);
    }

    /** A query, whose keys are still as it was given them. */
    private record Lookup<R>(StateReader reader, Address given, Answering<R> answering) {
        R answer(long snapshot, Optional<Object> state) {
            return answering.answer(snapshot, given.kind(), state);
        }
    }

    /**
     * Creates a reader.
     *
     * @param latest returns the last snapshot, if there is one, as of a moment after the call
     * @param memoryBytes the size of the heap
     */
    public StateQueries(
            Plan plan,
            Types types,
            Supplier<Promise<Optional<Snapshot>>> latest,
            SnapshotReaders readers,
            Background background,
            long memoryBytes) {
        this.plan = plan;
        this.types = types;
        this.latest = latest;
        this.readers = readers;
        this.blocks = new BlockCache(Math.min(memoryBytes / HEAP_PER_CACHE, MAX_CACHE_BYTES) / 2);
        this.background = background;
        this.maxGroupBytes = memoryBytes / HEAP_PER_GROUP;
        this.catalog = new StateCatalog(plan, types);
        this.outlines = new GroupCache<>(Math.min(memoryBytes / HEAP_PER_CACHE, MAX_CACHE_BYTES) / 2);
        this.cache = new GroupCache<>(Math.min(memoryBytes / HEAP_PER_CACHE, MAX_CACHE_BYTES));
    }

    /** Answers a query of the application that runs the job, which may read any operator. */
    public <T> Promise<QueryResult<T>> answer(Query<T> query) {
        return start(() -> {
            var reader = catalog.reader(query.operator());
            return new Lookup<>(
                    reader,
                    reader.address(query.state(), query.key(), query.entry()),
                    (snapshot, kind, state) -> query.resultOf(snapshot, nameOf(kind), state.map(this::copy)));
        });
    }

    /** Answers a query of a client, which may read only the operators that are declared queryable. */
    public Promise<QueryMessage.JobQueryOk> answer(QueryMessage.JobQuery request) {
        return start(() -> {
            var reader = catalog.declaredReader(request.operator());
            var entry = Optional.ofNullable(request.entry()).filter(json -> !json.isNull());
            return new Lookup<>(
                    reader,
                    reader.address(Optional.ofNullable(request.state()), request.key(), entry.map(Object.class::cast)),
                    (snapshot, kind, state) -> new QueryMessage.JobQueryOk(
                            snapshot,
                            nameOf(kind),
                            state.map(value -> JsonAnswer.of(value, kind, reader.name()))
                                    .orElse(null)));
        });
    }

    /** Returns how far the oldest query of a range has come, if one is in progress. */
    public Optional<Progress> progress() {
        return scans.stream().findFirst().map(RangeScan::progress);
    }

    private static String nameOf(StateSpec.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private Object copy(Object state) {
        return Objects.requireNonNull(types.fromBytes(types.toBytes(state, "an answer"), "an answer"));
    }

    private <R> Promise<R> start(Callable<Lookup<R>> checking) {
        if (pending == MAX_PENDING) {
            return failed(Errors.unavailable(MAX_PENDING + " queries are already in progress: retry later"));
        }
        pending++;
        var answer = Promise.of(Outcome.attempt(checking))
                .andThen(lookup -> latestSnapshot().andThen(snapshot -> attempt(lookup, snapshot, MAX_ATTEMPTS)));
        answer.whenDone(outcome -> pending--);
        return answer;
    }

    private Promise<Snapshot> latestSnapshot() {
        return unavailableIfFailed(latest.get(), "cannot find out which snapshot is the last")
                .andThen(last -> last.isPresent()
                        ? Promises.ok(last.get())
                        : failed(Errors.unavailable(
                                "job " + Errors.quoted(plan.manifest().job())
                                        + " has not committed a snapshot yet, and queries read only committed state: wait for"
                                        + " a snapshot, or take one")));
    }

    /** Answers from a snapshot. If that fails and there is a newer one by now, it may have been deleted. */
    private <R> Promise<R> attempt(Lookup<R> lookup, Snapshot snapshot, int attempts) {
        return read(lookup, snapshot)
                .then(outcome -> retry(lookup, new Attempt<>(snapshot.id(), outcome), attempts - 1));
    }

    private record Attempt<R>(long snapshot, Outcome<R> outcome) {}

    private <R> Promise<R> retry(Lookup<R> lookup, Attempt<R> previous, int attempts) {
        if (attempts == 0 || !isUnavailable(previous.outcome)) {
            return Promise.of(previous.outcome);
        }
        return latestSnapshot().andThen(last -> {
            if (last.id() == previous.snapshot) {
                return Promise.of(previous.outcome);
            }
            return MAX_ATTEMPTS - attempts < ATTEMPTS_WITHOUT_LEASE
                    ? attempt(lookup, last, attempts)
                    : leases.run(() -> readLeased(lookup)).andThen(next -> retry(lookup, next, attempts - 1));
        });
    }

    private <R> Promise<Attempt<R>> readLeased(Lookup<R> lookup) {
        return latestSnapshot().andThen(snapshot -> {
            var reading = read(lookup, snapshot);
            readers.lease(snapshot.id(), reading);
            return reading.then(outcome -> Promises.ok(new Attempt<>(snapshot.id(), outcome)));
        });
    }

    private <R> Promise<R> read(Lookup<R> lookup, Snapshot snapshot) {
        return index(snapshot, lookup.reader.name()).andThen(index -> read(lookup, snapshot.id(), index));
    }

    private Promise<StoredSnapshot> open(Snapshot snapshot) {
        return StoredSnapshot.open(snapshot.store, snapshot.committed).map(stored -> {
            for (var part : stored.parts()) {
                part.image().ifPresent(image -> part.readFilesFrom(blocks.over(image, snapshot.store::read)));
            }
            return stored;
        });
    }

    /** Reports any damage that a read of a group finds. */
    private void reportDamage(Promise<?> read, OperatorIndex.StoredGroup group, long snapshot) {
        read.whenDone(outcome -> Outcomes.error(outcome)
                .filter(error -> error.code().equals(SnapshotStore.DAMAGED))
                .ifPresent(error -> {
                    blocks.clear();
                    var objects = group.chain().stream()
                            .flatMap(section -> DamagedObjects.behind(group.part(), section).stream());
                    readers.report(new DamagedObjects.Damage(snapshot, objects.toList(), error.text()));
                }));
    }

    private static boolean isUnavailable(Outcome<?> outcome) {
        return Outcomes.error(outcome)
                .filter(error -> error.code().equals(ErrorCode.TEMPORARILY_UNAVAILABLE))
                .isPresent();
    }

    private Promise<OperatorIndex> index(Snapshot snapshot, String operator) {
        if (snapshot.id() != indexed) {
            indexed = snapshot.id();
            indexes.clear();
        }
        var known = indexes.get(operator);
        if (known != null && !(known.isDone() && Outcomes.error(known.outcome()).isPresent())) {
            return known;
        }
        var index = fromStore(open(snapshot), snapshot.id())
                .andThen(stored -> fromStore(OperatorIndex.readDescription(stored, operator), snapshot.id())
                        .andThen(description ->
                                inBackground(() -> OperatorIndex.of(stored, operator, description, plan, types))));
        indexes.put(operator, index);
        return index;
    }

    private <R> Promise<R> read(Lookup<R> lookup, long snapshot, OperatorIndex index) {
        Supplier<Promise<R>> absent =
                () -> Promise.of(Outcome.attempt(() -> lookup.answer(snapshot, Optional.empty())));
        if (index.groups().isEmpty()) { // and so there are no types to convert a key to
            return absent.get();
        }
        return inBackground(() -> lookup.reader.resolve(lookup.given, index.signature()))
                .andThen(resolved -> {
                    var address = resolved.map(Address::asStored).orElse(null);
                    var access = new Access(lookup.reader, snapshot);
                    Function<Optional<Object>, Promise<R>> answer =
                            state -> inBackground(() -> lookup.answer(snapshot, state));
                    if (address != null && address.key() instanceof KeyRange) {
                        var scan = new RangeScan(lookup.reader, address, index, access, loads);
                        var entries = scan.run();
                        scans.add(scan);
                        entries.whenDone(outcome -> scans.remove(scan));
                        return entries.andThen(answer);
                    }
                    var stored = address == null
                            ? null
                            : index.groupOf(KeyHash.of(address.key())).orElse(null);
                    if (address == null || stored == null) {
                        return absent.get();
                    }
                    if (stored.isOnDisk()) {
                        return (address.kind() == StateSpec.Kind.VALUE ? seeks : loads)
                                .run(() -> access.outlineOf(stored)
                                        .andThen(outline -> new KeyLookup(
                                                        lookup.reader,
                                                        address,
                                                        index.watermark(),
                                                        stored,
                                                        outline,
                                                        access)
                                                .run()
                                                .andThen(answer)));
                    }
                    return access.decoded(stored)
                            .andThen(group -> inBackground(() -> {
                                synchronized (group) {
                                    return lookup.answer(
                                            snapshot, lookup.reader.read(group, address, index.watermark()));
                                }
                            }));
                });
    }

    /** The access to the groups of one operator in one snapshot. */
    private final class Access implements GroupAccess {
        private final StateReader reader;
        private final long snapshot;

        Access(StateReader reader, long snapshot) {
            this.reader = reader;
            this.snapshot = snapshot;
        }

        Promise<GroupState> decoded(OperatorIndex.StoredGroup group) {
            return cache.get(
                    group.chain(),
                    GroupCache.heapBytes(group.bytes()),
                    () -> loads.run(() -> sectionsOf(group).andThen(sections -> run(() -> reader.decode(sections)))));
        }

        @Override
        public Promise<List<byte[]>> sectionsOf(OperatorIndex.StoredGroup group) {
            return GroupCache.heapBytes(group.bytes()) > maxGroupBytes
                    ? tooLarge("a key group", group.bytes())
                    : watch(group, all(group.read()));
        }

        @Override
        public Promise<OutlinedGroup> outlineOf(OperatorIndex.StoredGroup group) {
            var section = group.chain().getFirst();
            return outlines.get(
                    group.chain(),
                    GroupCache.heapBytes(section.length()),
                    () -> watch(group, group.part().readStored(section))
                            .map(bytes -> group.part().outline(section, bytes)));
        }

        @Override
        public <T> Promise<T> watch(OperatorIndex.StoredGroup group, Promise<T> read) {
            reportDamage(read, group, snapshot);
            return fromStore(read, snapshot);
        }

        @Override
        public Promise<Boolean> forEach(
                OperatorIndex.StoredGroup group, ImageReader.Pass rows, Consumer<List<StoredRow>> action) {
            Supplier<Promise<Boolean>> read = () -> watch(group, rows.next(PORTION_BYTES))
                    .andThen(portion -> run(() -> {
                        action.accept(portion);
                        return true;
                    }));
            return Promises.repeat(
                    rows::hasMore,
                    () -> watch(group, rows.sizeOfNext(PORTION_BYTES)).andThen(bytes -> {
                        if (bytes <= 2L * PORTION_BYTES) {
                            return bytes == 0 ? Promises.ok(true) : read.get();
                        }
                        return GroupCache.heapBytes(bytes) > maxGroupBytes
                                ? tooLarge("a value", bytes)
                                : largeRows.run(read);
                    }));
        }

        private <T> Promise<T> tooLarge(String what, long storedBytes) {
            return failed(Errors.tooLarge(
                    what + " of " + Errors.quoted(reader.name()),
                    GroupCache.heapBytes(storedBytes),
                    maxGroupBytes,
                    "give this node a larger heap"));
        }

        @Override
        public long maxHeapBytes() {
            return maxGroupBytes;
        }

        @Override
        public <T> Promise<T> run(Callable<T> work) {
            return inBackground(() -> {
                try {
                    return work.call();
                } catch (
                        CodecException
                                e) { // the checksums have confirmed the bytes, so another program has written them
                    throw Errors.unavailable(
                            "this node's program cannot decode snapshot " + snapshot + ": " + e.getMessage());
                }
            });
        }
    }

    private <T> Promise<T> inBackground(Callable<T> work) {
        return tasks.run(() -> background.run(work))
                .then(outcome -> outcome instanceof Outcome.Unknown<T>(var error) // but a query has no effect
                        ? failed(Errors.unavailable("the query has failed: " + error.text()))
                        : Promise.of(outcome));
    }

    private static <T> Promise<T> fromStore(Promise<T> read, long snapshot) {
        return unavailableIfFailed(read, "cannot read snapshot " + snapshot);
    }

    private static <T> Promise<T> unavailableIfFailed(Promise<T> promise, String problem) {
        return promise.then(outcome -> Outcomes.error(outcome)
                .<Promise<T>>map(error -> failed(Errors.unavailable("this node " + problem + ": " + error.text())))
                .orElseGet(() -> Promise.of(outcome)));
    }

    private static <T> Promise<T> failed(RpcError error) {
        return Promise.of(new Outcome.Failed<>(error));
    }
}
