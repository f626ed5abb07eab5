package dev.gyre.stream.checkpoint;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlEntry;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.Operation;
import dev.gyre.stream.control.Savepoint;
import dev.gyre.stream.control.SnapshotPart;
import dev.gyre.stream.snapshot.SnapshotLocation;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The protocol that lets a job outlive its cluster. The leader holds back two kinds of entry until a conditional write
 * has recorded them in the {@link Pointer} of the job's bucket or folder:
 *
 * <ul>
 *   <li><b>The commit of a snapshot.</b> Sinks commit their output only after the log has committed the snapshot, so
 *       the pointer is never behind the visible output. A snapshot that repeats the parts of the recorded one has no
 *       new output, and passes without a write.
 *   <li><b>The start of a generation.</b> The pointer may be ahead of the log, and name a snapshot that was aborted
 *       after all. That is harmless while the generation lasts: the snapshot is complete, and neither its objects nor
 *       its prepared output are deleted. A new generation, however, may discard that output. So the pointer is first
 *       set back to the snapshot that the generation restores. It also gets the new generation, which rules out the
 *       snapshots of the old one, should a former leader still try to record them.
 * </ul>
 *
 * <p>The pointer is never set back from a snapshot that the log could still commit, because a former leader's proposal
 * may be on its way. Such a snapshot is aborted in the log first.
 *
 * <p>A cluster that has never run and finds a pointer takes the job over: it writes its own id into the pointer, and
 * adopts the snapshot like a savepoint. From then on the conditional writes of the previous owner fail, so it can
 * neither commit a snapshot, with its output, nor start a generation. It may still commit the output of the adopted
 * snapshot, as the new owner does, and commits are idempotent.
 *
 * <p>Every decision is taken on the pointer as this node saw it last. That may be outdated, but a write then fails, and
 * an entry that an earlier pointer has recorded stays safe to propose.
 */
final class PointerGate {
    private static final Logger log = SafeLogger.of(PointerGate.class);

    /** The pause after a failure or a refusal, before the pointer is read again. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    /** How many aborted snapshots in a row may leave their objects in the bucket. */
    static final int ABORTED_MAX = 8;

    /** How often an idle job reads the pointer, to notice that it is fenced or has lost its bucket. */
    private static final Duration IDLE_READ_INTERVAL = Duration.ofMinutes(1);

    private final ControlState state;
    private final PointerStore store;
    private final SnapshotLocation location;
    private final LongSupplier clock;
    private final Runnable onChange;
    private final Consumer<String> onRefusal;

    private Pointer.@Nullable Seen seen;
    private boolean isRequesting;
    private boolean hasAnswered;
    private boolean hasFailed;
    private Optional<String> trouble = Optional.empty();
    private boolean isPausing;
    private long pausedNanos;
    private long seenNanos;

    /** The last unchanged snapshot for which the pointer was read again. */
    private long rereadFor;

    /**
     * Creates the gate of one location.
     *
     * @param onChange is run when a request has finished, after which an entry may pass
     * @param onRefusal receives the reason if this cluster must not run the job there
     */
    PointerGate(
            ControlState state, PointerStore store, LongSupplier clock, Runnable onChange, Consumer<String> onRefusal) {
        this.state = state;
        this.store = store;
        this.location = store.location();
        this.clock = clock;
        this.onChange = onChange;
        this.onRefusal = onRefusal;
    }

    /** Returns why the last entry could not pass, unless it merely waits for a request. */
    Optional<String> trouble() {
        return trouble;
    }

    /** Returns whether there is known to be no pointer, or nothing can be found out. */
    boolean hasNothingToResume() {
        var known = look();
        return known == null ? hasFailed && !hasAnswered : known.pointer().isEmpty();
    }

    /**
     * Returns the savepoint from which a cluster that has never run starts, and takes the job over if the bucket has it.
     *
     * @param whyNoTakeover why this program cannot continue the job of another cluster, if it cannot
     */
    Optional<Savepoint> origin(Optional<Savepoint> named, int groups, Optional<String> whyNoTakeover) {
        var known = look();
        if (known == null) {
            return Optional.empty();
        }
        if (known.pointer().isEmpty()) {
            return named;
        }
        var pointer = known.pointer().get();
        if (isOwn(pointer)) {
            return pointer.takingOver() ? Optional.of(pointer.toSavepoint(location)) : named;
        }
        whyNoTakeover
                .or(() -> whyNoTakeover(pointer, named, groups))
                .ifPresentOrElse(
                        why -> refuse(location + " holds the job of another cluster, which this one cannot continue: "
                                + why + ". To run a separate job, use another " + nameOf("prefix")),
                        () -> {
                            log.warn(
                                    "cluster {} takes the job in {} over from cluster {}, at snapshot {}",
                                    cluster(),
                                    location,
                                    pointer.cluster(),
                                    pointer.snapshotId());
                            write(known, pointer.takenOverBy(cluster()));
                        });
        return Optional.empty();
    }

    private static Optional<String> whyNoTakeover(Pointer pointer, Optional<Savepoint> named, int groups) {
        if (pointer.groups() != groups) {
            return Optional.of("that job has " + pointer.groups() + " key groups, but this program has " + groups);
        }
        if (pointer.snapshotLocation().equals(Optional.of(SnapshotRouter.OWN_STORAGE))) {
            return Optional.of("that cluster was moving here, and its last snapshot is still on its own disks");
        }
        return named.filter(savepoint -> !pointer.origin().equals(Optional.of(Pointer.identity(savepoint))))
                .map(savepoint -> "this program starts from the savepoint in " + savepoint.folder()
                        + ", and that job did not. To continue it, remove the call of startingFrom");
    }

    /**
     * Admits the start of a generation.
     *
     * @param snapshotLocation where the snapshot to restore is, unless it is in this bucket
     */
    Optional<ControlEntry> admitStart(
            ControlEntry.StartGeneration start, int groups, Optional<String> snapshotLocation) {
        var known = look();
        if (known == null) {
            return Optional.empty();
        }
        var restored = restored();
        if (known.pointer().isPresent()) {
            var pointer = known.pointer().get();
            if (state.generation() == 0 && (!isOwn(pointer) || pointer.takingOver())) {
                return Optional.empty(); // see origin
            }
            if (!isOwn(pointer)) {
                return fenced(pointer);
            }
            boolean isRestored = pointer.snapshotId()
                    == restored.map(CommittedSnapshot::snapshot).orElse(0L);
            if (pointer.generation() > start.generation()
                    || pointer.snapshotId() >= state.nextSnapshot()
                    || (pointer.takingOver() && (!isRestored || pointer.generation() != state.generation()))) {
                return ahead(pointer);
            }
            if (isInProgress(pointer.snapshotId())) {
                return abort(pointer.snapshotId(), "generation " + start.generation() + " is about to start");
            }
            if (pointer.generation() == start.generation() && isRestored) {
                return pass(start);
            }
        }
        write(known, next(known, start.generation(), groups, restored, snapshotLocation));
        return Optional.empty();
    }

    /** Admits the commit of the snapshot in progress. */
    Optional<ControlEntry> admitCommit(ControlEntry.CommitSnapshot commit, Operation.Snapshot operation) {
        var older = new TreeSet<String>();
        commit.parts().forEach(part -> older.addAll(part.older()));
        state.lastCommitted().ifPresent(last -> older.removeAll(last.objects()));
        if (!older.isEmpty()) { // the log would refuse the entry
            return abort(commit.snapshot(), "it refers to " + older + ", which the last snapshot does not need");
        }
        var known = look();
        if (known == null) {
            return Optional.empty();
        }
        if (known.pointer().isPresent()) {
            var pointer = known.pointer().get();
            if (!isOwn(pointer)) {
                return fenced(pointer);
            }
            if (pointer.takingOver()
                    || pointer.snapshotId() > commit.snapshot()
                    || pointer.abortedUpTo() >= commit.snapshot()) {
                return ahead(pointer);
            }
            if (pointer.generation() > commit.generation()) {
                return restart(pointer);
            }
            if (pointer.snapshotId() == commit.snapshot()) {
                return pass(commit);
            }
        }
        var snapshot = new CommittedSnapshot(
                commit.snapshot(),
                commit.generation(),
                operation.version(),
                commit.parts().stream()
                        .sorted(Comparator.comparingInt(SnapshotPart::worker))
                        .toList(),
                operation.finished(),
                operation.finishedSources());
        if (known.pointer().filter(pointer -> pointer.standsFor(snapshot)).isPresent()) {
            return admitUnchanged(commit, operation.request().isPresent());
        }
        write(known, next(known, commit.generation(), state.groups(), Optional.of(snapshot), Optional.empty()));
        return Optional.empty();
    }

    private Optional<ControlEntry> admitUnchanged(ControlEntry.CommitSnapshot commit, boolean isRequested) {
        boolean isReadDue = isRequested || clock.getAsLong() - seenNanos >= IDLE_READ_INTERVAL.toNanos();
        if (!isReadDue || rereadFor == commit.snapshot()) {
            return pass(commit);
        }
        rereadFor = commit.snapshot();
        seen = null;
        look();
        return Optional.empty();
    }

    /**
     * Rules out the aborted snapshots if there are many, as when only one worker cannot write. Until then a former
     * leader could record one, so their objects cannot be deleted. Call this while no snapshot is in progress.
     */
    void ruleOutAborted() {
        long committed = restored().map(CommittedSnapshot::snapshot).orElse(0L);
        long last = state.nextSnapshot() - 1;
        var known = last - committed < ABORTED_MAX ? null : look();
        if (known != null) {
            known.pointer()
                    .filter(pointer -> isOwn(pointer) && last - pointer.abortedUpTo() >= ABORTED_MAX)
                    .ifPresent(pointer -> write(known, pointer.withAbortedUpTo(last)));
        }
    }

    /** Returns the snapshot that the next generation would restore. */
    private Optional<CommittedSnapshot> restored() {
        return state.lastCommitted().or(() -> state.savepoint().map(Savepoint::snapshot));
    }

    /** Starts the generation that a former leader has recorded, because the current one can commit nothing any more. */
    private Optional<ControlEntry> restart(Pointer pointer) {
        if (pointer.generation() > state.generation() + 1) {
            return ahead(pointer);
        }
        var last = state.lastCommitted().map(CommittedSnapshot::snapshot);
        return state.phase() == JobPhase.RUNNING
                ? pass(new ControlEntry.StartGeneration(pointer.generation(), state.workers(), last))
                : Optional.empty();
    }

    private Pointer next(
            Pointer.Seen known,
            long generation,
            int groups,
            Optional<CommittedSnapshot> snapshot,
            Optional<String> snapshotLocation) {
        long revision = known.pointer().map(Pointer::revision).orElse(0L) + 1;
        long abortedUpTo = known.pointer().map(Pointer::abortedUpTo).orElse(0L);
        var origin = known.pointer()
                .map(Pointer::origin)
                .orElseGet(() -> state.origin().map(Pointer::identity));
        return new Pointer(
                Pointer.VERSION,
                revision,
                cluster(),
                state.origin().flatMap(Savepoint::founder),
                false,
                generation,
                abortedUpTo,
                groups,
                origin,
                snapshot,
                snapshotLocation);
    }

    private String nameOf(String inBucket) {
        return location.folder().isPresent() ? "snapshot folder" : inBucket;
    }

    private String cluster() {
        return state.cluster().orElseThrow().id();
    }

    private boolean isOwn(Pointer pointer) {
        return pointer.cluster().equals(cluster());
    }

    private boolean isInProgress(long snapshot) {
        return state.operation().orElse(null) instanceof Operation.Snapshot begun && begun.snapshot() == snapshot;
    }

    private Optional<ControlEntry> pass(ControlEntry entry) {
        trouble = Optional.empty();
        return Optional.of(entry);
    }

    private Optional<ControlEntry> abort(long snapshot, String reason) {
        return Optional.of(new ControlEntry.AbortSnapshot(snapshot, state.generation(), reason));
    }

    private Optional<ControlEntry> fenced(Pointer pointer) {
        var reason = location + " belongs to cluster " + pointer.cluster() + ", so this cluster (" + cluster()
                + ") is fenced, and commits no snapshot and no output. If that cluster has taken the job over, shut"
                + " this one down. If they are separate jobs, give each its own " + nameOf("prefix");
        refuse(reason);
        if (state.phase() != JobPhase.RUNNING) {
            return Optional.empty();
        }
        trouble = Optional.empty(); // the status of a suspended job has the reason
        return Optional.of(new ControlEntry.Stop(state.generation(), reason));
    }

    /** Holds the entry of a node whose log lacks what the pointer knows: a former leader, or one from a backup. */
    private Optional<ControlEntry> ahead(Pointer pointer) {
        refuse(location + " is at generation " + pointer.generation() + " and snapshot " + pointer.snapshotId()
                + ", which this node's log has not reached. If the data folders were restored from a backup, start"
                + " all nodes with empty ones, and the job resumes from the " + nameOf("bucket"));
        return Optional.empty();
    }

    private void refuse(String reason) {
        pause(reason);
        onRefusal.accept(reason);
    }

    private void pause(String reason) {
        trouble = Optional.of(reason);
        seen = null;
        isPausing = true;
        pausedNanos = clock.getAsLong();
    }

    /** Returns the pointer as it was seen last, or else begins to read it and returns null. */
    private Pointer.@Nullable Seen look() {
        isPausing = isPausing && clock.getAsLong() - pausedNanos < RETRY_DELAY.toNanos();
        if (state.cluster().isEmpty() || isRequesting || isPausing) {
            return null;
        }
        var known = seen;
        if (known == null) {
            request(store.read(cluster()).map(Optional::of));
        }
        return known;
    }

    private void write(Pointer.Seen before, Pointer pointer) {
        request(store.replace(before, pointer));
    }

    /** Awaits a request whose result is the pointer, or empty after a conflict. */
    private void request(Promise<Optional<Pointer.Seen>> request) {
        isRequesting = true;
        seen = null;
        boolean isAsynchronous = !request.isDone();
        request.whenDone(outcome -> {
            isRequesting = false;
            hasFailed = !(outcome instanceof Outcome.Ok);
            Outcomes.error(outcome)
                    .ifPresentOrElse(
                            error -> pause("the job commits no snapshot and no output, and cannot start or recover,"
                                    + " until it can update its " + nameOf("bucket") + ": " + error.text()),
                            () -> {
                                hasAnswered = true;
                                seenNanos = clock.getAsLong();
                                seen = outcome.orThrow().orElse(null);
                            });
            if (isAsynchronous) { // otherwise the coordinator is on the stack, and its next tick continues
                onChange.run();
            }
        });
    }
}
