package dev.gyre.stream.checkpoint;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.snapshot.Section;
import dev.gyre.stream.snapshot.SectionRef;
import dev.gyre.stream.snapshot.SnapshotPart;
import dev.gyre.stream.snapshot.SnapshotStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The reader of a snapshot for one worker. It first reads the sections that belong to no key from every part, and then
 * the key groups that the worker {@linkplain RestoredState#needs needs}. The snapshot may have been written by any number
 * of workers.
 */
public final class StateRestorer {
    private final Plan plan;
    private final SnapshotStore store;
    private final int workerId;
    private final Decision.GenerationStarted started;
    private final RestoredState restored;

    private Optional<RuntimeException> incompatibility = Optional.empty();

    /**
     * Creates a reader of the snapshot that {@code started} names.
     *
     * @param isFromEarlierRun whether the snapshot was written before this process ran the job
     */
    public StateRestorer(
            Plan plan,
            Types types,
            SnapshotStore store,
            int workerId,
            Decision.GenerationStarted started,
            boolean isFromEarlierRun) {
        this.plan = plan;
        this.store = store;
        this.workerId = workerId;
        this.started = started;
        this.restored = new RestoredState(types);
        started.snapshot().ifPresent(snapshot -> restored.finished(snapshot.finished()));
        if (isFromEarlierRun) {
            restored.markFromEarlierRun();
        }
    }

    /** Starts reading. Exactly one of the callbacks is called. */
    public void run(Consumer<RestoredState> onDone, Consumer<RuntimeException> onFailed) {
        var snapshot = started.snapshot().orElseThrow();
        var parts = snapshot.parts();
        var reads = new ArrayList<Promise<Boolean>>();
        var opened = new ArrayList<SnapshotPart>();
        var workers = started.assignment().workers();
        for (int i = 0; i < parts.size(); i++) {
            boolean isMine = workers.get(i % workers.size()) == workerId;
            var stored =
                    new SnapshotStore.Stored(parts.get(i).object(), parts.get(i).bytes());
            reads.add(SnapshotPart.open(store, stored).then(outcome -> {
                if (!(outcome instanceof Outcome.Ok<SnapshotPart>(var part))) {
                    return Promise.of(outcome.map(never -> true));
                }
                opened.add(part);
                return readUnkeyed(part, isMine);
            }));
        }
        Consumer<RpcError> onError = error ->
                onFailed.accept(incompatibility.orElseGet(() -> new UnreadableSnapshot(snapshot.snapshot(), error)));
        whenAll(
                reads,
                onError,
                () -> whenAll(
                        opened.stream().map(this::readKeyGroups).toList(), onError, () -> onDone.accept(restored)));
    }

    private static void whenAll(List<Promise<Boolean>> reads, Consumer<RpcError> onError, Runnable onDone) {
        Promise.all(reads).whenDone(all -> {
            var errors = Outcomes.errors(all.orThrow());
            if (errors.isEmpty()) {
                onDone.run();
            } else {
                onError.accept(errors.getFirst());
            }
        });
    }

    private Promise<Boolean> readUnkeyed(SnapshotPart part, boolean isMine) {
        restored.found(part.sections());
        var known = names();
        var reads = new BoundedReads();
        for (var chain : IncrementalSnapshotIndex.chains(part.sections())) {
            var ref = chain.getFirst();
            var name = ref.section().operator();
            if (plan.dropped().contains(name)) {
                continue;
            }
            if (!known.contains(name)) {
                var failure = missingOperator(name);
                incompatibility = Optional.of(failure);
                return Promise.of(new Outcome.Failed<>(
                        new RpcError(SnapshotStore.DAMAGED, String.valueOf(failure.getMessage()))));
            }
            if (ref.section().group() == Section.NO_GROUP) {
                reads.add(() -> read(part, chain, isMine));
            }
        }
        return reads.run();
    }

    private Promise<Boolean> readKeyGroups(SnapshotPart part) {
        var reads = new BoundedReads();
        for (var chain : IncrementalSnapshotIndex.chains(part.sections())) {
            var section = chain.getFirst().section();
            if (section.group() != Section.NO_GROUP
                    && !plan.dropped().contains(section.operator())
                    && restored.needs(section, started.assignment(), workerId)) {
                reads.add(() -> read(part, chain, false));
            }
        }
        return reads.run();
    }

    private static PermanentFailure missingOperator(String operator) {
        return new PermanentFailure(
                operator,
                "has state in the snapshot to restore, but this job has no operator, source or sink of that name: "
                        + "restore the name, or discard the state with flow.dropState(\"" + operator
                        + "\"), or start in a new folder");
    }

    private Set<String> names() {
        var names = new TreeSet<String>();
        names.add(RestoredState.WATERMARKS.operator());
        plan.vertices().stream().map(Vertex::name).forEach(names::add);
        return names;
    }

    /** Reads the sections of a chain one after the other, because they have to be added in order. */
    private Promise<Boolean> read(SnapshotPart part, List<SectionRef> chain, boolean isMine) {
        var ref = chain.getFirst();
        return part.read(ref).then(outcome -> {
            if (!(outcome instanceof Outcome.Ok<byte[]>(var bytes))) {
                return Promise.of(outcome.map(never -> true));
            }
            restored.add(ref.section(), bytes, isMine);
            return chain.size() == 1
                    ? Promise.of(new Outcome.Ok<>(true))
                    : read(part, chain.subList(1, chain.size()), isMine);
        });
    }
}
