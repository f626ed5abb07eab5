package dev.gyre.stream.control;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;

/** What a job needs next, from its state and from what was heard: at most one entry. Decides nothing that the state would not decide again. */
final class ControlEntryPlanner {
    /** Names of partitions in one entry: far below what an entry may be long, however long the names. */
    private static final int MAX_PARTITIONS = 500;

    /** Pauses between generations that fail grow to 32 times the first. */
    private static final int MAX_DOUBLINGS = 5;

    private final ControlState state;
    private final ControlSettings settings;
    private final WorkerReports heard;
    private final PendingRequests desk;
    private final ColdStartGate opening;
    /** What may be needed at a time, the most urgent first. Called from one place, they are compiled one by one, and not as one method that takes seconds. */
    private final List<LongFunction<Optional<ControlEntry>>> rules;

    private final TimeSinceChange<Optional<Operation>> operation = new TimeSinceChange<>();
    private final TimeSinceChange<Long> generation = new TimeSinceChange<>();
    /** A snapshot came to nothing since this node leads: there may be no room for as many as are to be kept, and older ones are of use to nobody who waits for a new one. */
    private boolean keepsLastAlone;
    /** Generations that have failed since a snapshot, the last of them, and that snapshot. */
    private int failures;

    private long failedIn;
    private long failedSince;
    private Optional<Savepoint> first = Optional.empty();
    /** Snapshots that are being copied, and until when. */
    private final TreeMap<Long, Long> inUse = new TreeMap<>();

    ControlEntryPlanner(
            ControlState state,
            ControlSettings settings,
            WorkerReports heard,
            PendingRequests desk,
            ColdStartGate opening) {
        this.state = state;
        this.settings = settings;
        this.heard = heard;
        this.desk = desk;
        this.opening = opening;
        this.rules = List.of(
                this::workers,
                now -> desk.settlement(),
                this::underWay,
                this::start,
                now -> state.phase() == JobPhase.RUNNING ? partitions() : Optional.empty(),
                now -> keepsLastAlone ? retire(1) : Optional.empty(), // first, to make room for the next
                now -> canBegin() ? begin(now) : Optional.empty(),
                now -> retire(settings.maxSnapshots()));
    }

    /** How long a generation in which something fails lasts at least: twice as long as the one before, until a snapshot is committed. */
    private long pauseNanos() {
        long last = state.lastCommitted().map(CommittedSnapshot::snapshot).orElse(0L);
        if (last != failedSince) {
            failedSince = last;
            failures = 0;
        }
        if (failedIn != state.generation()) {
            failedIn = state.generation();
            failures++;
        }
        return settings.retryDelay().toNanos() << Math.min(failures - 1, MAX_DOUBLINGS);
    }

    void startFrom(Savepoint savepoint) {
        first = Optional.of(savepoint);
    }

    void keep(long snapshot, long untilNanos) {
        inUse.headMap(state.committed().stream()
                        .mapToLong(CommittedSnapshot::snapshot)
                        .min()
                        .orElse(0))
                .clear();
        inUse.put(snapshot, untilNanos);
    }

    /** Time begins anew: this node did not lead before. */
    void forget() {
        failures = 0;
        operation.forget();
        generation.forget();
        keepsLastAlone = false;
    }

    Optional<ControlEntry> next(long nowNanos) {
        operation.age(state.operation(), nowNanos);
        generation.age(state.generation(), nowNanos);
        keepsLastAlone |= state.snapshotTrouble().isPresent();
        inUse.values().removeIf(until -> nowNanos - until >= 0);
        if (state.generation() == 0 && first.isPresent()) {
            return Optional.of(new ControlEntry.AdoptSavepoint(first.get()));
        }
        for (var rule : rules) {
            var entry = rule.apply(nowNanos);
            if (entry.isPresent()) {
                return entry;
            }
        }
        return Optional.empty();
    }

    /** When a snapshot is due, if no event brings something else before; {@link Long#MAX_VALUE}: at no time. */
    long wakeAt() {
        return settings.snapshotInterval()
                .filter(interval -> state.isIdle())
                .map(interval -> operation.sinceNanos() + interval.toNanos())
                .orElse(Long.MAX_VALUE);
    }

    /** A notice, if the job has ended by a failure; or if a rescale takes too long, which goes on all the same. */
    Optional<String> notice(long nowNanos) {
        if (opening.isTogether() && heard.end().isPresent()) {
            return heard.end().map(WorkerReports.End::toString);
        }
        return state.operation()
                .filter(one -> one instanceof Operation.Rescaling && hasLasted(settings.rescaleTimeout(), nowNanos))
                .map(one -> "a rescale takes longer than " + settings.rescaleTimeout() + ": " + one);
    }

    /** Whether the same operation, or none, has been under way for longer than this. */
    private boolean hasLasted(Duration time, long nowNanos) {
        return operation.age(state.operation(), nowNanos) > time.toNanos();
    }

    private Optional<ControlEntry> workers(long nowNanos) {
        for (var life : heard.newLives.entrySet()) {
            return Optional.of(new ControlEntry.RegisterWorker(life.getKey(), life.getValue()));
        }
        var gone = opening.loseOne();
        if (gone.isPresent()) {
            return gone;
        }
        for (int worker : state.alive()) {
            long heardNanos = heard.aliveNanos.computeIfAbsent(worker, unknown -> nowNanos);
            if (nowNanos - heardNanos > settings.heartbeatTimeout().toNanos()) {
                return Optional.of(new ControlEntry.WorkerLost(
                        worker, state.incarnation(worker).orElseThrow()));
            }
        }
        return Optional.empty();
    }

    private Optional<ControlEntry> underWay(long nowNanos) {
        if (state.operation().isEmpty()) {
            return Optional.empty();
        }
        long in = state.generation();
        return switch (state.operation().get()) {
            case Operation.Snapshot snapshot -> {
                var parts = heard.parts(snapshot);
                yield parts.isPresent()
                        ? Optional.of(new ControlEntry.CommitSnapshot(snapshot.snapshot(), in, parts.get()))
                        : whyAbort(nowNanos)
                                .map(reason -> new ControlEntry.AbortSnapshot(snapshot.snapshot(), in, reason));
            }
            // Rolls forward, however long it takes: groups may have moved. When a worker fails, all begin again, and
            // who asked for the rescale is told why.
            case Operation.Rescaling rescaling when state.phase() != JobPhase.RUNNING -> Optional.empty();
            case Operation.Rescaling rescaling ->
                heard.haveRescaled(rescaling)
                        ? Optional.of(new ControlEntry.CommitRescale(rescaling.version(), in))
                        : heard.failure()
                                .map(reason -> new ControlEntry.AbortRescale(
                                        rescaling.version(), in, reason, Optional.empty()));
        };
    }

    private Optional<String> whyAbort(long nowNanos) {
        return hasLasted(settings.snapshotTimeout(), nowNanos)
                ? Optional.of("it took longer than " + settings.snapshotTimeout())
                : heard.snapshotFailure();
    }

    private Optional<ControlEntry> start(long nowNanos) {
        if (heard.end().isPresent() && (opening.isTogether() || state.phase() == JobPhase.RUNNING)) {
            return stop(heard.end().get());
        }
        boolean isWanted = switch (state.phase()) {
            case STARTING -> true;
            case RUNNING -> heard.failure().isPresent() && generation.age(state.generation(), nowNanos) > pauseNanos();
            case SUSPENDED, COMPLETE -> false;
        };
        var workers = isWanted ? workersToStart(nowNanos) : List.<Integer>of();
        return !workers.isEmpty()
                ? Optional.of(new ControlEntry.StartGeneration(
                        state.generation() + 1, workers, state.lastCommitted().map(CommittedSnapshot::snapshot)))
                : Optional.empty();
    }

    /**
     * No generation follows. Where nodes live on, the log has that: they are started again one by one, with a program that is corrected, and somebody tells when all are. Who has started a job on threads of
     * one process is told, and starts it again: the other workers stop when one of them is given up.
     */
    private Optional<ControlEntry> stop(WorkerReports.End end) {
        if (!opening.isTogether()) {
            return Optional.of(new ControlEntry.Stop(state.generation(), end.reason()));
        }
        return state.phase() == JobPhase.RUNNING
                ? state.incarnation(end.worker())
                        .filter(life -> state.isAlive(end.worker()))
                        .map(life -> new ControlEntry.WorkerLost(end.worker(), life))
                : Optional.empty();
    }

    /** Those who had the job and live, and spare ones for the others; as many as it is to begin with, when nobody had it. Empty to wait. */
    private List<Integer> workersToStart(long nowNanos) {
        if (state.workers().isEmpty()) {
            int wanted = settings.workersToBegin();
            return state.alive().size() >= wanted ? state.chooseWorkers(wanted) : List.of();
        }
        int wanted = opening.wanted(state.workers().size());
        return opening.isWaiting(wanted, nowNanos) ? List.of() : state.chooseWorkers(wanted);
    }

    private Optional<ControlEntry> partitions() {
        for (var list : List.copyOf(heard.listed.values())) {
            var entry = listed(list);
            if (entry.isPresent()) {
                return entry;
            }
            heard.listed.remove(list.source()); // there is nothing new in it, and lists may be long
        }
        if (heard.finished.isEmpty()) {
            return Optional.empty();
        }
        var source = heard.finished.firstKey().source();
        var names = heard.finished.keySet().stream()
                .takeWhile(id -> id.source().equals(source))
                .map(PartitionId::partition)
                .limit(MAX_PARTITIONS)
                .toList();
        return Optional.of(new ControlEntry.PartitionsFinished(state.generation(), source, names));
    }

    private Optional<ControlEntry> listed(Report.PartitionsListed list) {
        var source = list.source();
        if (state.isClosed(source) && list.closed()) {
            return Optional.empty();
        }
        var known = new TreeSet<>(state.knownPartitions(source));
        var named = new TreeSet<>(list.partitions());
        // First those that have gone: a source that is closed is not looked at again.
        var gone = known.stream()
                .filter(partition -> !named.contains(partition))
                .limit(MAX_PARTITIONS)
                .toList();
        if (!gone.isEmpty()) {
            return Optional.of(new ControlEntry.PartitionsGone(source, gone));
        }
        named.removeAll(known);
        var found = named.stream().limit(MAX_PARTITIONS).toList();
        boolean closes = list.closed() && found.size() == named.size();
        return found.isEmpty() && !closes && state.isListed(source)
                ? Optional.empty()
                : Optional.of(new ControlEntry.PartitionsFound(source, found, closes));
    }

    /** Workers that still restore what they start from are left alone, and where one has failed all begin anew first. A user who cancels or resumes waits for nobody. */
    private boolean canBegin() {
        return !state.isIdle() || (heard.areReady() && heard.failure().isEmpty());
    }

    private Optional<ControlEntry> begin(long nowNanos) {
        var own = state.isIdle() && isPatient(nowNanos) ? ownSnapshot() : Optional.<ControlEntry>empty();
        if (own.isEmpty() && state.isIdle() && state.isRescaledSinceSnapshot()) {
            return Optional.empty(); // the snapshot that follows a rescale comes before all else; it waits for a moment
        }
        return own.or(desk::next).or(() -> state.isIdle() ? byInterval(nowNanos) : Optional.empty());
    }

    /** After a snapshot that came to nothing, the coordinator's own ones wait for a while. */
    private boolean isPatient(long nowNanos) {
        long last = state.lastCommitted()
                .or(() -> state.savepoint().map(Savepoint::snapshot))
                .map(CommittedSnapshot::snapshot)
                .orElse(0L);
        return state.nextSnapshot() == last + 1 || hasLasted(settings.retryDelay(), nowNanos);
    }

    /** After a rescale, and before the end; and the end itself. */
    private Optional<ControlEntry> ownSnapshot() {
        if (state.areSourcesFinished() && heard.haveEnded()) {
            if (!state.isSnapshotLast()) {
                return Optional.of(snapshot());
            }
            long last = state.lastCommitted().orElseThrow().snapshot();
            return heard.haveShown(last)
                    ? Optional.of(new ControlEntry.Complete(state.generation(), last))
                    : Optional.empty();
        }
        return state.isRescaledSinceSnapshot() ? Optional.of(snapshot()) : Optional.empty();
    }

    private Optional<ControlEntry> byInterval(long nowNanos) {
        return settings.snapshotInterval()
                .filter(interval -> operation.age(state.operation(), nowNanos) >= interval.toNanos())
                .map(interval -> snapshot());
    }

    private ControlEntry snapshot() {
        return new ControlEntry.BeginSnapshot(
                state.nextSnapshot(), state.generation(), state.version(), Optional.empty());
    }

    private Optional<ControlEntry> retire(int most) {
        var committed = state.committed();
        for (int i = 0; i < committed.size() - most; i++) {
            if (!inUse.containsKey(committed.get(i).snapshot())) {
                return Optional.of(
                        new ControlEntry.RetireSnapshot(committed.get(i).snapshot()));
            }
        }
        return Optional.empty();
    }
}
