package dev.gyre.stream.checkpoint;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.async.TaskLimit;
import dev.gyre.stream.control.ClusterIdentity;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.Operation;
import dev.gyre.stream.control.SnapshotPart;
import dev.gyre.stream.snapshot.BucketSnapshots;
import dev.gyre.stream.snapshot.SnapshotStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * The catalogue of a job's stored objects. It knows which are needed, deletes the others, and reports those that are
 * missing.
 *
 * <p>An object is <em>needed</em> if a retained snapshot has it, as a part or as a file of one. A reader keeps its
 * snapshot retained with a {@linkplain SnapshotReaders#lease lease}. A new snapshot refers only to what its predecessor
 * needs and to what was written since, so any other object is <em>obsolete</em> if
 *
 * <ul>
 *   <li>it is older than the newest part of the last snapshot. A bucket's pointer has recorded that part. The id of the
 *       snapshot would not do: a fenced cluster commits unchanged snapshots whose ids its successor uses too;
 *   <li>an earlier generation has written it. The pointer was set back before the current one started;
 *   <li>or only aborted snapshots refer to it, which the pointer has ruled out. For a file, only its worker knows that.
 * </ul>
 *
 * <p>An obsolete object stays so, which makes it safe to act on an outdated copy of the log. Each node deletes its own
 * retired parts. The leader <em>sweeps</em> for all else: the files of retired parts, and whatever a listing shows. A
 * bucket is listed only after failures, and by a {@link SweepSchedule}.
 *
 * <p>All methods must be called on the node's thread.
 */
public final class FileCatalogue {
    private static final Logger log = SafeLogger.of(FileCatalogue.class);

    /** The first and the last snapshot that may refer to an object. */
    record Span(long first, long last) {}

    private final ControlState state;
    private final Supplier<SnapshotStore> running;
    private final Supplier<SnapshotStore> ofLastSnapshot;
    private final Predicate<String> isPredecessor;
    private final LongSupplier clock;
    private final Consumer<DamagedObjects.Damage> onDamage;
    private final PartFiles files = new PartFiles();
    private final SweepSchedule schedule = new SweepSchedule();

    private boolean isDue;
    private boolean isSweeping;
    private boolean isLeader;

    /** Whether anything was written since the last listing, so that there may be unfinished uploads. */
    private boolean mayHaveUploads = true;

    /** The snapshots that were aborted, and the generations that were started, since the last commit. */
    private int failures;

    /**
     * Creates the catalogue of a node.
     *
     * @param running returns the store that the job writes to
     * @param ofLastSnapshot returns the store of the last snapshot, which is another one while the job moves
     * @param isPredecessor tests for the clusters from which this one has taken the job over in a folder
     */
    FileCatalogue(
            ControlState state,
            Supplier<SnapshotStore> running,
            Supplier<SnapshotStore> ofLastSnapshot,
            Predicate<String> isPredecessor,
            LongSupplier clock,
            Consumer<DamagedObjects.Damage> onDamage) {
        this.state = state;
        this.running = running;
        this.ofLastSnapshot = ofLastSnapshot;
        this.clock = clock;
        this.isPredecessor = isPredecessor;
        this.onDamage = onDamage;
    }

    /** Follows a decision that is not merely replayed, at the node of {@code worker}. */
    public void apply(Decision decision, int worker) {
        boolean isListingFree = BucketSnapshots.remote(running.get()).isEmpty();
        switch (decision) {
            case Decision.GenerationStarted started -> failed(isListingFree);
            case Decision.SnapshotAborted aborted -> failed(isListingFree);
            case Decision.SnapshotCommitted(var snapshot)
            when writtenAt(snapshot) == snapshot.snapshot() -> {
                if (failures > 0 || isListingFree) {
                    schedule.listNow();
                }
                failures = 0;
                mayHaveUploads = true;
                isDue |= snapshot.objects().stream().anyMatch(ClusterIdentity::mayHaveFiles);
            }
            case Decision.SnapshotRetired(var snapshot, var objects)
            when !objects.isEmpty() -> {
                objects.stream()
                        .filter(object -> object.contains("-of-" + worker + "-"))
                        .forEach(object -> running.get()
                                .delete(object)
                                .whenDone(outcome -> log.debug("deletion of {}: {}", object, outcome)));
                isDue |= objects.stream().anyMatch(ClusterIdentity::mayHaveFiles);
                if (isListingFree) {
                    schedule.listSoon(clock.getAsLong());
                }
            }
            case Decision.Completed completed -> schedule.listSoon(clock.getAsLong());
            default -> {}
        }
    }

    private void failed(boolean isListingFree) {
        mayHaveUploads = true;
        failures++;
        if (isListingFree) {
            schedule.listSoon(clock.getAsLong());
        } else if (failures > 1 && failures % PointerGate.ABORTED_MAX == 1) { // the pointer has ruled out the others
            schedule.listNow();
        }
    }

    /** Returns the latest snapshot for which a part of {@code snapshot} was written. */
    private static long writtenAt(CommittedSnapshot snapshot) {
        return ObjectName.newestPart(snapshot)
                .flatMap(ClusterIdentity::snapshotOfAny)
                .orElse(0L);
    }

    /** Begins a sweep if one is due. Call this periodically and after each entry, once the node has caught up. */
    public void tick(boolean leads) {
        if (leads && !isLeader) {
            schedule.listNow();
        }
        isLeader = leads;
        long now = clock.getAsLong();
        boolean lists = schedule.isListingDue(now);
        // After a return to an older snapshot, the pointer may still name a discarded one.
        boolean maySweep = leads && state.hasRun() && state.cluster().isPresent() && !state.isRewound();
        if (isSweeping) {
            schedule.stillSweeping(now);
        } else if (maySweep && (isDue || lists)) {
            isDue = false;
            isSweeping = true;
            schedule.begun(lists, now);
            new Sweep().run(lists).whenDone(outcome -> {
                isSweeping = false;
                Outcomes.error(outcome).ifPresent(error -> {
                    mayHaveUploads = true;
                    schedule.failed(error, clock.getAsLong());
                });
                tick(isLeader);
            });
        }
    }

    /** Deletes the files that only aborted snapshots refer to, as far as those are ruled out, and returns their names. */
    Promise<List<String>> deleteAborted(Map<String, Span> spans) {
        var store = running.get();
        return ruledOut(store)
                .andThen(isRuledOut -> delete(
                        store,
                        spans.entrySet().stream()
                                .filter(file -> isRuledOut.test(file.getValue()))
                                .map(Map.Entry::getKey)));
    }

    /** Returns a test of whether no cluster can ever resume from some aborted snapshots. A bucket's pointer may name one. */
    private Promise<Predicate<Span>> ruledOut(SnapshotStore store) {
        var bucket = BucketSnapshots.remote(store).orElse(null);
        if (bucket == null) {
            return Promises.ok(span -> true);
        }
        var cluster = state.cluster().orElseThrow().id();
        return bucket.request(
                        objects -> Pointer.read(objects, bucket.location()).pointer())
                .map(read -> span -> read.filter(
                                pointer -> pointer.cluster().equals(cluster) && pointer.rulesOut(span.first, span.last))
                        .isPresent());
    }

    private static Promise<List<String>> delete(SnapshotStore store, Stream<String> objects) {
        var deletions = new TaskLimit(1); // leaves the other connections to the next snapshot
        return Promises.all(
                objects.map(name -> deletions.run(() -> store.delete(name)).map(SnapshotStore.Deleted::name))
                        .toList());
    }

    /** One sweep, which decides by the job's state at its beginning. */
    private final class Sweep {
        private final SnapshotStore store = running.get();
        private final boolean isInBucket = BucketSnapshots.remote(store).isPresent();
        private final boolean isOfOneJob = store.isOfOneJob();
        private final boolean isMoving = LocationFact.hasChanged(state);
        private final boolean isRunning = state.phase() == JobPhase.RUNNING;
        private final ClusterIdentity cluster = state.cluster().orElseThrow();
        private final long generation = state.generation();
        private final Optional<CommittedSnapshot> last = state.lastCommitted();
        private final long horizon = last.map(FileCatalogue::writtenAt).orElse(0L);
        private final long firstUndecided = state.operation().orElse(null) instanceof Operation.Snapshot begun
                ? begun.snapshot()
                : state.nextSnapshot();
        private final Set<String> needed = new TreeSet<>();
        private boolean knowsAllFiles = true;

        Promise<?> run(boolean lists) {
            state.committed().forEach(snapshot -> needed.addAll(snapshot.objects()));
            var reads = state.committed().stream()
                    .flatMap(snapshot -> snapshot.parts().stream())
                    .filter(part -> ClusterIdentity.mayHaveFiles(part.object()))
                    .distinct()
                    .map(this::addFiles)
                    .toList();
            return Promises.all(reads).andThen(read -> {
                var released = files.retain(needed);
                return lists
                        ? sweepAll()
                        : delete(store, released.stream().filter(name -> isObsolete(name, span -> false)))
                                .map(List::size);
            });
        }

        private Promise<Boolean> addFiles(SnapshotPart part) {
            var stored = new SnapshotStore.Stored(part.object(), part.bytes());
            return files.read(ofLastSnapshot.get(), stored, !part.older().isEmpty())
                    .then(outcome -> {
                        if (outcome instanceof Outcome.Failed<List<String>>(var error)
                                && UnreadableSnapshot.isLoss(error)) {
                            knowsAllFiles = false; // and the part may be put back
                            report(
                                    Stream.of(part.object())
                                            .filter(this::isStillInLast)
                                            .toList(),
                                    error.text());
                            return Promises.ok(false);
                        }
                        return Promise.of(outcome.map(needed::addAll));
                    });
        }

        private Promise<Integer> sweepAll() {
            boolean hasAborted =
                    firstUndecided > last.map(CommittedSnapshot::snapshot).orElse(0L) + 1;
            Promise<Predicate<Span>> aborted = hasAborted ? ruledOut(store) : Promises.ok(span -> false);
            return aborted.andThen(isRuledOut -> listAndDelete(name -> isObsolete(name, isRuledOut)))
                    .map(listed -> {
                        reportMissing(listed);
                        schedule.listed(listed.size(), isRunning);
                        return listed.size();
                    });
        }

        private Promise<Set<String>> listAndDelete(Predicate<String> isObsolete) {
            var listed = new TreeSet<String>();
            Predicate<String> visit = name -> {
                listed.add(name);
                return isObsolete.test(name);
            };
            var deleted = store instanceof BucketSnapshots bucket && mayHaveUploads
                    ? bucket.sweep(visit)
                    : store.list().andThen(names -> delete(store, names.stream().filter(visit)));
            mayHaveUploads = false;
            return deleted.map(names -> listed);
        }

        /** A bucket belongs to one cluster at a time, whereas a folder may be shared. Any thread may call this. */
        private boolean isObsolete(String object, Predicate<Span> isRuledOut) {
            var name = ObjectName.of(object).orElse(null);
            if (name == null || needed.contains(object) || (name.isFile() && !knowsAllFiles)) {
                return false;
            }
            boolean isOwn = name.cluster()
                    .map(cluster.id()::equals)
                    .orElse(isOfOneJob && name.snapshot() <= cluster.lastUnnamedSnapshot());
            if (name.snapshot() < horizon) {
                return isOwn
                        || (!isMoving
                                && (isInBucket
                                        || name.cluster().filter(isPredecessor).isPresent()));
            }
            boolean isAbortedPart = !name.isFile()
                    && name.snapshot() < firstUndecided
                    && isRuledOut.test(new Span(name.snapshot(), name.snapshot()));
            return isOwn && (isAbortedPart || (isRunning && name.generation() < generation));
        }

        /** Outside of buckets, {@link PartChecks} looks for the parts of every snapshot. */
        private void reportMissing(Set<String> listed) {
            var missing = last.stream()
                    .flatMap(snapshot -> snapshot.parts().stream())
                    .flatMap(part -> Stream.concat(
                            files.of(part.object()),
                            part.objects().stream().filter(object -> isInBucket && isStillInLast(object))))
                    .filter(object -> !listed.contains(object))
                    .distinct()
                    .toList();
            if (!missing.isEmpty()) {
                report(missing, missing.getFirst() + " is missing from the snapshot store");
            }
        }

        private boolean isStillInLast(String object) {
            return state.lastCommitted().orElseThrow().objects().contains(object);
        }

        private void report(List<String> objects, String reason) {
            if (!objects.isEmpty() && isLeader && isRunning && !isMoving) {
                onDamage.accept(new DamagedObjects.Damage(last.orElseThrow().snapshot(), objects, reason));
            }
        }
    }
}
