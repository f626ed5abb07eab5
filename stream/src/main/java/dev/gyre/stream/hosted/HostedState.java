package dev.gyre.stream.hosted;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.checkpoint.RestoredState;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.disk.RestoredRows;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.graph.Broadcasts;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.manifest.Manifest;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.rows.OutlinedSection;
import dev.gyre.stream.snapshot.Section;
import dev.gyre.stream.state.DiskState;
import dev.gyre.stream.state.HeapWatch;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The keyed state of one instance of a hosted stage, and its place in the host's storage.
 *
 * <p><b>On the heap,</b> the operators have their usual tables. At each barrier, every key group that has changed is copied into
 * the {@link HostedStage.GroupStore} as one section.
 *
 * <p><b>On disk,</b> they have the tables of {@code dev.gyre.stream.disk}, whose rows are in the {@link RowStorage}. At each
 * barrier the changed rows are written back, and a changed group stores only an outline that refers to them.
 *
 * <p>Either kind restores what the other has stored, one key group at a time, and a large group on disk in portions.
 */
public final class HostedState {
    /** The bytes that are loaded between two checks of the heap and of the thread's interrupt status. */
    private static final long LOAD_STEP_BYTES = 1 << 20;

    private final Plan plan;
    private final Types types;
    private final Assignment assignment;
    private final int worker;
    private final HostedStage.GroupStore sections;
    private final TreeMap<Integer, GroupRows> rows = new TreeMap<>();
    private final Optional<HostedBackend> disk;
    private final KeyGroupSaver saver;
    private final HeapWatch heap;
    private List<KeyedStateOperator<?>> operators = List.of();

    /** The key group that is being loaded. */
    private Optional<Section> loading = Optional.empty();

    /**
     * The host's storage.
     *
     * @param cacheBytes the heap for cached rows, or empty to keep all state on the heap
     * @param heapAdvice tells a user what to do if the heap is exhausted
     */
    public record Storage(
            HostedStage.GroupStore sections, RowStorage rows, OptionalLong cacheBytes, String heapAdvice) {}

    /**
     * The origin of the stored state.
     *
     * @param manifest that of the program which has stored the state, if it has left one
     * @param signatures by operator, what {@link #save} has returned at all instances of the stage
     * @param isOfThisRun whether the very same code has stored it, so that its own codecs are known to be unchanged
     */
    public record Origin(Optional<Manifest> manifest, Map<String, List<byte[]>> signatures, boolean isOfThisRun) {}

    /** A listener to the loading of a large state. */
    @FunctionalInterface
    public interface Progress {
        /** Is called about once for each megabyte, with the key group that is being loaded and the bytes read so far. */
        void loaded(Section current, long bytes);
    }

    /** Creates the state of the key groups that {@code worker} owns. */
    public HostedState(Plan whole, Types types, Assignment assignment, int worker, Storage storage) {
        this.types = types;
        this.assignment = assignment;
        this.worker = worker;
        this.sections = storage.sections;
        this.disk = storage.cacheBytes.stream()
                .mapToObj(bytes -> new HostedBackend(bytes, types))
                .findFirst();
        this.plan = disk.map(whole::withBackend).orElse(whole);
        for (int group = 0; group < assignment.groups(); group++) {
            if (assignment.owner(group) == worker) {
                rows.put(group, new GroupRows(storage.rows, group));
            }
        }
        this.saver = new KeyGroupSaver(types, sections, rows);
        this.heap = new HeapWatch(types, storage.heapAdvice);
    }

    /** Returns the plan from which the operators must be created. */
    Plan plan() {
        return plan;
    }

    /** Loads what {@link #save} has stored, and deletes the state of the operators that the job drops. */
    RestoredState restore(Plan.StagePlan stage, List<KeyedStateOperator<?>> keyed, Origin origin, Progress progress)
            throws InterruptedException {
        var restored = new RestoredState(types);
        restored.readBroadcastsOf(plan);
        restored.markFromEarlierRun();
        addSignatures(origin.signatures, restored);
        var found = new TreeMap<Section, Integer>(
                Comparator.comparing(Section::operator).thenComparingInt(Section::group));
        for (int group : rows.keySet()) {
            plan.dropped().forEach(name -> sections.remove(name, group));
            for (var operator : keyed) {
                var section = new Section(operator.name(), group);
                addLater(section, restored).ifPresent(bytes -> found.put(section, bytes));
            }
        }
        if (Broadcasts.modeOf(stage.root()).isPresent() && !rows.containsKey(HostedStage.BROADCAST_GROUP)) {
            takeBroadcast(new Section(stage.root().name(), HostedStage.BROADCAST_GROUP), restored);
        }
        boolean isSameProgram = origin.manifest.filter(plan.manifest()::equals).isPresent();
        var trust = new DiskState.Trust(isSameProgram && origin.isOfThisRun, isSameProgram, true);
        load(restored, keyed, trust, () -> {}, progress);

        rows.values().forEach(GroupRows::endRestore);
        found.forEach(saver::found);
        if (isSameProgram && disk.isEmpty()) {
            keyed.forEach(saver::markUnchanged);
        }
        return restored;
    }

    static void addSignatures(Map<String, List<byte[]>> signatures, RestoredState restored) {
        signatures.forEach((operator, all) ->
                all.forEach(signature -> restored.add(new Section(operator, Section.NO_GROUP), signature, true)));
    }

    /**
     * Announces a key group if it is stored, and returns its size if that is as a whole section. The group is read again when its
     * turn comes, because all groups together may not fit the heap.
     */
    private OptionalInt addLater(Section section, RestoredState restored) {
        var ofGroup = Objects.requireNonNull(rows.get(section.group()));
        Supplier<Optional<OutlinedSection>> outline = () -> ofGroup.outline(section.operator());
        if (outline.get().isPresent()) {
            restored.addLater(
                    section,
                    () -> outline.get().orElseThrow().section(),
                    disk.isPresent()
                            ? Optional.empty()
                            : Optional.of(() -> outline.get().orElseThrow().portions(ofGroup)));
            return OptionalInt.empty();
        }
        Supplier<Optional<byte[]>> whole = () -> sections.get(section.operator(), section.group());
        var stored = whole.get();
        stored.ifPresent(any -> restored.addLater(section, () -> whole.get().orElseThrow(), Optional.empty()));
        return stored.stream().mapToInt(bytes -> bytes.length).findFirst();
    }

    /** Reads the map of a broadcast at an instance that does not store it. */
    private void takeBroadcast(Section map, RestoredState restored) {
        sections.get(map.operator(), map.group()).ifPresent(bytes -> restored.add(map, bytes, true));
        sections.remove(map.operator(), map.group());
    }

    /** Loads the key groups of a Gyre snapshot. {@code awaitStore} is run whenever they have to wait for a read. */
    void load(RestoredState restored, List<KeyedStateOperator<?>> keyed, Runnable awaitStore, Progress progress)
            throws InterruptedException {
        load(restored, keyed, new DiskState.Trust(false, false, false), awaitStore, progress);
    }

    private void load(
            RestoredState restored,
            List<KeyedStateOperator<?>> keyed,
            DiskState.Trust trust,
            Runnable awaitStore,
            Progress progress)
            throws InterruptedException {
        operators = keyed;
        restored.loadWith(
                section -> begin(section, trust),
                () -> disk.map(HostedBackend::rewriteSome).orElse(0L));
        restored.openLater(keyed, assignment, worker);
        try {
            while (!restored.openSome(LOAD_STEP_BYTES)) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (restored.awaitsStore()) {
                    awaitStore.run();
                }
                checkHeap();
                loading.ifPresent(section -> progress.loaded(section, restored.loadedBytes()));
            }
        } catch (OutOfMemoryError e) { // a group that is not complete does not count as its operator's state yet
            throw loading.flatMap(section -> heap.explain(e, section.operator()))
                    .orElseThrow(() -> e);
        }
        disk.ifPresent(HostedBackend::deselect);
    }

    /** Prepares the creation of a group's state. A group of another worker is only being re-keyed, and may use any rows. */
    private void begin(Section section, DiskState.Trust trust) {
        loading = Optional.of(section);
        disk.ifPresent(backend -> {
            var own = rows.get(section.group());
            if (own == null) {
                backend.select(rows.firstEntry().getValue(), Optional.empty());
            } else {
                backend.select(
                        own,
                        own.outline(section.operator()).map(stored -> new RestoredRows(own, stored.outlines(), trust)));
            }
        });
    }

    /**
     * Stores the key groups that have changed since the previous call.
     *
     * @return by operator, the serialized types of its keys and state, which the host must store too
     * @throws PermanentFailure if some state has a type that the job has not registered, or has exhausted the heap
     */
    public Map<String, byte[]> save() {
        try {
            var signatures = saver.save(operators, this::checkHeap);
            rows.values().forEach(GroupRows::saveDirectory);
            return signatures;
        } catch (OutOfMemoryError e) {
            throw explain(e);
        }
    }

    boolean isOnDisk() {
        return disk.isPresent();
    }

    /** Fails the job if its state has exhausted the heap. This costs nothing unless there has been a garbage collection. */
    void checkHeap() {
        heap.check(this::operators);
    }

    private List<KeyedStateOperator<?>> operators() {
        return operators;
    }

    /** Returns a failure that names the operator if the state has caused {@code failure}; otherwise itself. */
    RuntimeException explain(RuntimeException failure) {
        return heap.explain(failure, operators);
    }

    /** Returns a failure that names the operator if the state has caused {@code error}; otherwise throws that. */
    PermanentFailure explain(OutOfMemoryError error) {
        return heap.explain(error, operators).orElseThrow(() -> error);
    }
}
