package dev.gyre.stream.checkpoint;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.async.TaskLimit;
import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.CodecException;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.manifest.Compatibility;
import dev.gyre.stream.manifest.Manifest;
import dev.gyre.stream.rows.GroupPortions;
import dev.gyre.stream.rows.OutlinedGroup;
import dev.gyre.stream.snapshot.Section;
import dev.gyre.stream.snapshot.SectionRef;
import dev.gyre.stream.snapshot.SnapshotPart;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.state.StateTypeSignature;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The reader of a snapshot for one worker. It compares the manifest with the program, reads the sections that belong to no key from every part, and then
 * the key groups that the worker {@linkplain RestoredState#needs needs}. The snapshot may have been written by any number
 * of workers.
 */
public final class StateRestorer {
    /** The files of a part are fetched if the worker needs one in this many of their bytes. Fewer are read from the store. */
    private static final int MAX_BYTES_PER_NEEDED = 8;

    /** The most concurrent reads of one part, which may have tens of thousands of sections. It keeps a store with high latency busy. */
    private static final int MAX_READS = 64;

    private final Plan plan;
    private final SnapshotStore store;
    private final int workerId;
    private final Decision.GenerationStarted started;
    private final SnapshotOrigin origin;
    private final RestoredState restored;

    private Optional<RuntimeException> incompatibility = Optional.empty();
    private Optional<Runnable> onGroupRead = Optional.empty();
    private long bytesLeft;
    private Optional<DatabaseFiles> databaseFiles = Optional.empty();

    /** The parts whose files the worker has opened as databases. */
    private final List<SnapshotPart> opened = new ArrayList<>();

    /** Creates a reader of the snapshot that {@code started} names. */
    public StateRestorer(
            Plan plan,
            Types types,
            SnapshotStore store,
            int workerId,
            Decision.GenerationStarted started,
            SnapshotOrigin origin) {
        this.plan = plan;
        this.store = store;
        this.workerId = workerId;
        this.started = started;
        this.origin = origin;
        this.restored = new RestoredState(types);
        restored.readBroadcastsOf(plan);
        started.snapshot().ifPresent(snapshot -> {
            restored.finished(snapshot.finished());
            restored.endedSources(snapshot.finishedSources(), started.finishedSources());
        });
        if (origin != SnapshotOrigin.THIS_RUN) {
            restored.markFromEarlierRun();
        }
    }

    /**
     * Leaves the key groups in the store until {@link RestoredState#openSome} needs them, so that only a few are in memory
     * at a time. That method then throws the failures of these reads.
     *
     * @param onRead is run whenever the state may have stopped {@linkplain RestoredState#awaitsStore waiting}
     */
    public void readGroupsOnDemand(Runnable onRead) {
        readGroupsOnDemand(onRead, 0);
    }

    /** Is like {@link #readGroupsOnDemand(Runnable)}, but reads the first groups at once, which takes fewer requests, up to a total size. */
    public void readGroupsOnDemand(Runnable onRead, long bytesAtOnce) {
        onGroupRead = Optional.of(onRead);
        bytesLeft = bytesAtOnce;
    }

    /** Restores the state into databases on disk, for which the files of the snapshot are fetched whole. */
    public void restoreInto(DatabaseFiles files) {
        databaseFiles = Optional.of(files);
        restored.keyGroups().rewriteWith(files::rewriteSome);
    }

    /**
     * Starts reading, unless the snapshot's manifest forbids the program to resume from it. Exactly one of the callbacks
     * is called. A refusal is a {@link PermanentFailure}, and every worker comes to the same one.
     */
    public void run(Consumer<RestoredState> onDone, Consumer<RuntimeException> onFailed) {
        Outcomes.whenDone(
                StoredSnapshot.open(store, started.snapshot().orElseThrow()),
                stored -> Compatibility.refusal(Compatibility.compare(stored.state(), plan.program()))
                        .ifPresentOrElse(
                                onFailed,
                                () -> read(stored, name -> !plan.dropped().contains(name), onDone, onFailed)),
                error -> onFailed.accept(failure(error)));
    }

    /** Starts reading the state that is stored under some names. Exactly one of the callbacks is called. */
    public void read(
            StoredSnapshot stored,
            Predicate<String> names,
            Consumer<RestoredState> onDone,
            Consumer<RuntimeException> onFailed) {
        Predicate<Section> wanted = section -> !section.equals(StoredSnapshot.MANIFEST)
                && !section.equals(Section.DATABASE_IMAGE)
                && names.test(section.operator());
        Predicate<Section> unkeyed = section -> section.group() == Section.NO_GROUP;
        Predicate<Section> needed = section -> restored.needs(section, started.assignment(), workerId);
        stored.state().manifest().flatMap(Manifest::findings).ifPresent(restored::setFindings);
        var located = locate(stored);
        Runnable finish = () -> located.whenDone(all -> {
            all.orThrow();
            onDone.accept(restored);
        });
        var groups = wanted.and(unkeyed.negate()).and(needed);
        readAll(
                stored,
                wanted.and(unkeyed),
                onFailed,
                () -> Outcomes.whenDone(
                        openDatabases(stored, groups),
                        done -> readAll(stored, groups, onFailed, finish),
                        error -> onFailed.accept(failure(error))));
    }

    /** A worker that re-keys reads all groups, but its disk may have room only for its own. */
    private boolean isOwned(Section keyGroup) {
        return keyGroup.group() < started.assignment().groups()
                && started.assignment().owner(keyGroup.group()) == workerId;
    }

    /** Opens the files of the parts that the worker needs much of, beginning with the one that it needs most of. */
    private Promise<Boolean> openDatabases(StoredSnapshot stored, Predicate<Section> needed) {
        if (databaseFiles.isEmpty()) {
            return Promises.ok(true);
        }
        var files = databaseFiles.get();
        long allBytes = stored.parts().stream()
                .mapToLong(part -> bytesInFiles(part, any -> true))
                .sum();
        var groups = files.hasRoomFor(allBytes) ? needed : needed.and(this::isOwned);
        var wanted = stored.parts().stream()
                .filter(part -> part.image().isPresent())
                .filter(part -> MAX_BYTES_PER_NEEDED * bytesInFiles(part, groups) >= bytesInFiles(part, any -> true))
                .sorted(Comparator.comparingLong(part -> -bytesInFiles(part, needed.and(this::isOwned))))
                .toList();
        var last = files.expect(
                wanted.stream().map(part -> part.image().orElseThrow()).toList());
        for (var part : wanted) {
            last = last.andThen(previous ->
                    files.restore(part.image().orElseThrow(), store, origin).map(isOpen -> isOpen && opened.add(part)));
        }
        return last;
    }

    private static long bytesInFiles(SnapshotPart part, Predicate<Section> groups) {
        return part.sections().stream()
                .filter(ref -> part.isOutline(ref) && groups.test(ref.section()))
                .mapToLong(part::lengthOf)
                .sum();
    }

    /** Records where the key groups are, if later snapshots may refer to them, and measures the older objects. */
    private Promise<?> locate(StoredSnapshot stored) {
        var older = new TreeSet<String>();
        if (origin.isOfSameProgram() && databaseFiles.isEmpty()) { // on disk, each group has to get into the files
            for (var part : stored.parts()) {
                restored.found(part.sections().stream()
                        .filter(ref -> !part.isOutline(ref))
                        .toList());
            }
            started.snapshot().orElseThrow().parts().forEach(part -> older.addAll(part.older()));
        }
        return Promise.all(older.stream()
                .map(object -> restored.locations().measure(object, store))
                .toList());
    }

    private void readAll(
            StoredSnapshot stored, Predicate<Section> sections, Consumer<RuntimeException> onFailed, Runnable onDone) {
        var workers = started.assignment().workers();
        var parts = new ArrayList<Promise<List<Boolean>>>();
        for (var part : stored.parts()) {
            boolean isMine = workers.get(parts.size() % workers.size()) == workerId;
            var reads = new ArrayList<Supplier<Promise<Boolean>>>();
            for (var chain : IncrementalSnapshotIndex.chains(part.sections())) {
                var section = chain.getFirst().section();
                if (!sections.test(section)) {
                    continue;
                }
                boolean isKeyed = section.group() != Section.NO_GROUP;
                bytesLeft -= isKeyed ? chain.stream().mapToLong(part::lengthOf).sum() : 0;
                if (onGroupRead.isPresent() && isKeyed && bytesLeft <= 0) {
                    addLater(part, chain);
                } else {
                    reads.add(() -> read(part, chain, isMine));
                }
            }
            parts.add(new TaskLimit(MAX_READS).runAll(reads));
        }
        Outcomes.whenDone(Promises.all(parts), all -> onDone.run(), error -> onFailed.accept(failure(error)));
    }

    /** Adds a group that is either read whole, attached to its rows in the worker's files, or read in portions. */
    private void addLater(SnapshotPart part, List<SectionRef> chain) {
        var first = chain.getFirst();
        boolean isOpen = opened.contains(part);
        boolean hasPortions = part.isOutline(first)
                && (isOpen
                        ? !restored.keyGroups().keepsKeys(first.section())
                        : part.lengthOf(first) > StoredGroups.PORTION_BYTES);
        boolean leavesRows = isOpen || hasPortions;
        restored.keyGroups()
                .addLater(
                        first.section(),
                        chain.stream()
                                .mapToLong(leavesRows ? SectionRef::length : part::lengthOf)
                                .sum(),
                        onRead -> deliver(
                                chain.stream()
                                        .map(leavesRows ? part::readStored : part::read)
                                        .toList(),
                                onRead),
                        hasPortions
                                ? Optional.of(outline -> portions(part, part.outline(first, outline)))
                                : Optional.empty());
    }

    private Iterator<StoredGroups.Fetcher> portions(SnapshotPart part, OutlinedGroup group) {
        var portions = new GroupPortions(
                group,
                opened.contains(part)
                        ? databaseFiles.orElseThrow().rowsOf(part.image().orElseThrow())
                        : part.rows());
        return StoredGroups.fetchers(portions, (read, onRead) -> deliver(List.of(read), onRead));
    }

    private void deliver(List<Promise<byte[]>> reads, Consumer<List<byte[]>> onRead) {
        Promise.all(reads).whenDone(all -> {
            var errors = Outcomes.errors(all.orThrow());
            if (errors.isEmpty()) {
                onRead.accept(all.orThrow().stream().map(Outcome::orThrow).toList());
            }
            restored.keyGroups().fetched(errors.stream().findFirst().map(this::failure));
            onGroupRead.orElseThrow().run();
        });
    }

    private RuntimeException failure(RpcError error) {
        return incompatibility.orElseGet(
                () -> new UnreadableSnapshot(started.snapshot().orElseThrow().snapshot(), error));
    }

    /** Reads the sections of a chain one after the other, because they have to be added in order. */
    private Promise<Boolean> read(SnapshotPart part, List<SectionRef> chain, boolean isMine) {
        var ref = chain.getFirst();
        boolean hasDelta = ref.section().group() == Section.NO_GROUP && chain.size() > 1;
        var content = hasDelta ? readWithDelta(part, ref, chain.getLast()) : part.read(ref);
        return content.then(outcome -> {
            if (!(outcome instanceof Outcome.Ok<byte[]>(var bytes))) {
                return Promise.of(outcome.map(never -> true));
            }
            try {
                restored.add(ref.section(), bytes, isMine);
            } catch (CodecException e) { // the checksum has confirmed the bytes, so the program has changed
                var name = ref.section().operator();
                incompatibility = Optional.of(new PermanentFailure(
                        name,
                        "cannot restore its positions or its prepared output: " + e.getMessage() + "; "
                                + StateTypeSignature.advice(name),
                        e));
                return Promise.of(new Outcome.Failed<>(new RpcError(SnapshotStore.DAMAGED, e.toString())));
            }
            return chain.size() == 1 || hasDelta
                    ? Promises.ok(true)
                    : read(part, chain.subList(1, chain.size()), isMine);
        });
    }

    private static Promise<byte[]> readWithDelta(SnapshotPart part, SectionRef base, SectionRef delta) {
        return Promises.all(List.of(part.read(base), part.read(delta))).andThen(both -> {
            try {
                return Promises.ok(new DeltaBase(both.getFirst()).apply(new BytesIn(both.getLast(), delta.object())));
            } catch (CodecException e) {
                return Promise.of(new Outcome.Failed<>(new RpcError(SnapshotStore.DAMAGED, e.toString())));
            }
        });
    }
}
