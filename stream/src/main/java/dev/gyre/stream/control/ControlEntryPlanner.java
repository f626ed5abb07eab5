package dev.gyre.stream.control;

import dev.gyre.core.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Chooses the next entry for the leader to propose, from the replicated state, the workers' reports and the pending
 * requests. It evaluates a list of rules in order of urgency, and the first that yields an entry wins. Safety does not
 * depend on this class: {@link ControlState} checks every entry again when it is applied.
 */
final class ControlEntryPlanner {
    /** The backoff between failing generations grows to 32 times the retry delay. */
    private static final int MAX_DOUBLINGS = 5;

    /** For how many heartbeat timeouts lost workers are awaited before a minority may change the job's program. */
    private static final int TIMEOUTS_TO_RETURN = 10;

    /**
     * The pause between the snapshots that sinks ask for in a job without periodic ones. Output appears while somebody
     * watches, and a short batch job still takes only its final snapshot.
     */
    private static final Duration INTERVAL_FOR_SINKS = Duration.ofSeconds(5);

    /** For how many snapshots after a failed one no older ones are retained. */
    private static final int SNAPSHOTS_WITHOUT_OLDER = 100;

    private final ControlState state;
    private final ControlSettings settings;
    private final WorkerReports heard;
    private final PendingRequests requests;
    private final ColdStartGate coldStart;
    private final WorkerPool pool;
    /**
     * The rules, most urgent first. Calling them through a list keeps the JIT compiler from inlining them all into one
     * method, which would take seconds to compile.
     */
    private final List<LongFunction<Optional<ControlEntry>>> rules;

    private final TimeSinceChange<Optional<Operation>> operation = new TimeSinceChange<>();
    private final TimeSinceChange<Long> generation = new TimeSinceChange<>();
    private final TimeSinceChange<Long> minority = new TimeSinceChange<>();
    /**
     * The snapshot up to which only the last is retained. Set when a snapshot fails under this leader: the store may be
     * full, and older snapshots are worth less than a new one.
     */
    private long retainsOnlyLastUntil;
    /** The number of generations that have failed since snapshot {@code failedSince}. The last was {@code failedIn}. */
    private int failures;

    private long failedIn;
    private long failedSince;
    private Optional<Savepoint> initialSavepoint = Optional.empty();
    private boolean lacksSavepoint;
    private boolean repeatsFinalSnapshot;
    /** The first final snapshot that this leader has seen since the input ended, or 0. */
    private long firstFinal;

    /** The generation of that snapshot. A later one may be restored from it, and so has to end again. */
    private long firstFinalGeneration;

    private EntryGate gate = EntryGate.OPEN;
    private Optional<String> clusterId = Optional.empty();
    /** For each snapshot that is being copied to a savepoint, the time until which it is retained. */
    private final TreeMap<Long, Long> pinnedUntil = new TreeMap<>();

    ControlEntryPlanner(
            ControlState state,
            ControlSettings settings,
            WorkerReports heard,
            PendingRequests requests,
            ColdStartGate coldStart,
            WorkerPool pool) {
        this.state = state;
        this.settings = settings;
        this.heard = heard;
        this.requests = requests;
        this.coldStart = coldStart;
        this.pool = pool;
        this.rules = List.of(
                this::workers,
                now -> pool.update(),
                now -> requests.settlement(),
                this::finishOperation,
                this::start,
                now -> state.phase() == JobPhase.RUNNING ? partitions() : Optional.empty(),
                now -> retainsOnlyLast() ? retire(1) : Optional.empty(), // first, to make room for the next
                now -> canBegin() ? begin(now) : Optional.empty(),
                now -> retire(settings.maxSnapshots()));
    }

    /**
     * Returns the minimum duration of a failing generation, which doubles with each failure until a snapshot commits.
     */
    private long backoffNanos() {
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
        initialSavepoint = Optional.of(savepoint);
    }

    void passThrough(EntryGate entryGate) {
        gate = entryGate;
    }

    void lackSavepoint() {
        lacksSavepoint = true;
    }

    void repeatFinalSnapshot() {
        repeatsFinalSnapshot = true;
    }

    void nameCluster(String id) {
        clusterId = Optional.of(id);
    }

    void keep(long snapshot, long untilNanos) {
        pinnedUntil
                .headMap(state.committed().stream()
                        .mapToLong(CommittedSnapshot::snapshot)
                        .min()
                        .orElse(0))
                .clear();
        pinnedUntil.put(snapshot, untilNanos);
    }

    /** Resets timers and counters when leadership changes. */
    void forget() {
        failures = 0;
        operation.forget();
        generation.forget();
        minority.forget();
        retainsOnlyLastUntil = 0;
        firstFinal = 0;
    }

    Optional<ControlEntry> next(long nowNanos) {
        operation.age(state.operation(), nowNanos);
        generation.age(state.generation(), nowNanos);
        if (state.snapshotTrouble().isPresent()) {
            retainsOnlyLastUntil = state.nextSnapshot() + SNAPSHOTS_WITHOUT_OLDER;
        }
        pinnedUntil.values().removeIf(until -> nowNanos - until >= 0);
        var origin = state.generation() == 0 ? gate.origin(initialSavepoint) : Optional.<Savepoint>empty();
        if (origin.isPresent()) {
            return Optional.of(new ControlEntry.AdoptSavepoint(origin.get()));
        }
        for (var rule : rules) {
            var entry = rule.apply(nowNanos).flatMap(gate::admit);
            if (entry.isPresent()) {
                return entry;
            }
        }
        return Optional.empty();
    }

    /** Returns the pause before the next snapshot that no user has requested, or empty if none is planned. */
    private Optional<Duration> snapshotInterval() {
        var wanted = Optional.of(INTERVAL_FOR_SINKS).filter(interval -> heard.isSnapshotWanted());
        var regular = Stream.concat(settings.snapshotInterval().stream(), wanted.stream())
                .min(Duration::compareTo)
                .filter(interval -> !awaitsFinalOutput());
        if (!heard.isSnapshotUrgent()) {
            return regular;
        }
        var urgent = wasLastSnapshotCommitted() ? Duration.ZERO : settings.retryDelay();
        return regular.filter(interval -> interval.compareTo(urgent) < 0).or(() -> Optional.of(urgent));
    }

    /**
     * Returns whether the job completes once its sinks have committed the last snapshot. Another snapshot would become
     * the last one, so a job whose sinks take longer than the interval would never complete.
     */
    private boolean awaitsFinalOutput() {
        return heard.haveEnded()
                && state.isSnapshotLast()
                && !state.isRescaledSinceSnapshot()
                && !heard.haveShown(state.lastCommitted().orElseThrow().snapshot());
    }

    /** Returns the time at which the next snapshot is due, or {@link Long#MAX_VALUE} if none is. */
    long wakeAt() {
        if (state.isIdle() && state.isRescaledSinceSnapshot() && !wasLastSnapshotCommitted()) {
            // No periodic snapshot overtakes this one, which is due just after the delay.
            return operation.sinceNanos() + settings.retryDelay().toNanos() + 1;
        }
        return snapshotInterval()
                .filter(interval -> state.isIdle())
                .map(interval -> operation.sinceNanos() + interval.toNanos())
                .orElse(Long.MAX_VALUE);
    }

    /** Returns a notice if the job has failed permanently, a rescale is slow, workers see different input, or a link is cut. */
    Optional<Problem> notice(long nowNanos) {
        if (coldStart.isTogether() && heard.end().isPresent()) {
            return heard.end().map(WorkerReports.End::problem);
        }
        return state.operation()
                .filter(one -> one instanceof Operation.Rescaling && hasLasted(settings.rescaleTimeout(), nowNanos))
                .map(one -> JobProblem.RESCALE_SLOW.problem(
                        "a rescale takes longer than " + settings.rescaleTimeout() + ": " + one.describe()))
                .or(() ->
                        heard.inputDispute(InputViews.NOTICE_AFTER, nowNanos).map(JobProblem.INPUT_NOT_SHARED::problem))
                .or(gate::finding)
                .or(pool::cutFinding);
    }

    /** Returns whether the current operation, or the absence of one, has lasted longer than {@code time}. */
    private boolean hasLasted(Duration time, long nowNanos) {
        return operation.age(state.operation(), nowNanos) > time.toNanos();
    }

    private Optional<ControlEntry> workers(long nowNanos) {
        for (var pending : heard.joining.entrySet()) {
            if (state.cluster().isEmpty() && clusterId.isPresent()) {
                return Optional.of(new ControlEntry.NameCluster(clusterId.get()));
            }
            var next = pending.getValue();
            return Optional.of(new ControlEntry.AdmitWorker(pending.getKey(), next.incarnation(), next.program()));
        }
        var gone = coldStart.loseOne();
        if (gone.isPresent()) {
            return gone;
        }
        for (int worker : state.alive()) {
            if (heard.isSilent(worker, settings.heartbeatTimeout().toNanos(), nowNanos)) {
                return Optional.of(lost(worker));
            }
        }
        return Optional.empty();
    }

    private ControlEntry lost(int worker) {
        return new ControlEntry.WorkerLost(worker, state.incarnation(worker).orElseThrow());
    }

    private Optional<ControlEntry> finishOperation(long nowNanos) {
        if (state.operation().isEmpty()) {
            return Optional.empty();
        }
        long currentGeneration = state.generation();
        return switch (state.operation().get()) {
            case Operation.Snapshot snapshot -> {
                var parts = heard.parts(snapshot);
                yield parts.isPresent()
                        ? Optional.of(
                                new ControlEntry.CommitSnapshot(snapshot.snapshot(), currentGeneration, parts.get()))
                        : whyAbort(nowNanos)
                                .map(reason ->
                                        new ControlEntry.AbortSnapshot(snapshot.snapshot(), currentGeneration, reason));
            }
            // A rescale has no timeout, because key groups may already have moved. If a worker fails, the generation
            // restarts, and the request fails with the reason.
            case Operation.Rescaling rescaling when state.phase() != JobPhase.RUNNING -> Optional.empty();
            case Operation.Rescaling rescaling ->
                heard.haveRescaled(rescaling)
                        ? Optional.of(new ControlEntry.CommitRescale(rescaling.version(), currentGeneration))
                        : heard.failure()
                                .map(reason -> new ControlEntry.AbortRescale(
                                        rescaling.version(), currentGeneration, reason, Optional.empty()));
        };
    }

    private Optional<String> whyAbort(long nowNanos) {
        return (hasLasted(settings.snapshotTimeout(), nowNanos)
                        && !heard.hasSnapshotAdvanced(settings.snapshotTimeout(), nowNanos))
                ? Optional.of("it took longer than " + settings.snapshotTimeout())
                : heard.snapshotFailure();
    }

    private Optional<ControlEntry> start(long nowNanos) {
        if (heard.end().isPresent() && (coldStart.isTogether() || state.phase() == JobPhase.RUNNING)) {
            return stop(heard.end().get());
        }
        var dispute = heard.inputDispute(InputViews.FAIL_AFTER, nowNanos);
        if (dispute.isPresent()) {
            return Optional.of(new ControlEntry.Stop(state.generation(), dispute.get()));
        }
        boolean isWanted = switch (state.phase()) {
            case STARTING ->
                !(lacksSavepoint && state.generation() == 0)
                        && !awaitsProgram(nowNanos)
                        && !pool.awaitsFittingProgram();
            case RUNNING ->
                pool.isGenerationCut()
                        || (heard.failure().isPresent()
                                && generation.age(state.generation(), nowNanos) > backoffNanos());
            case SUSPENDED, COMPLETE -> false;
        };
        var workers = isWanted ? workersToStart(nowNanos) : List.<Integer>of();
        if (workers.isEmpty()) {
            return Optional.empty();
        }
        if (coldStart.isColdStart() && state.phase() == JobPhase.STARTING && state.isAnySourceClosed()) {
            return Optional.of(new ControlEntry.ReopenSources(state.generation()));
        }
        return Optional.of(new ControlEntry.StartGeneration(
                state.generation() + 1, workers, state.lastCommitted().map(CommittedSnapshot::snapshot)));
    }

    /** Returns whether to wait for lost workers that have the job's program, instead of starting another program. */
    private boolean awaitsProgram(long nowNanos) {
        boolean isMinority = !coldStart.isTogether() && pool.wouldMinorityChangeProgram();
        if (!isMinority) {
            minority.forget();
        }
        return isMinority
                && minority.age(state.generation(), nowNanos)
                        < TIMEOUTS_TO_RETURN * settings.heartbeatTimeout().toNanos();
    }

    /**
     * Stops the job after a permanent failure. A cluster records this in the log, so that its nodes can be restarted
     * one by one with a corrected program before a user resumes it, or it returns to its previous program. A job in
     * one process reports the failure to its
     * caller instead, and stops the other workers by declaring the failed one lost.
     */
    private Optional<ControlEntry> stop(WorkerReports.End end) {
        if (!coldStart.isTogether()) {
            return Optional.of(
                    pool.canRevert()
                            ? new ControlEntry.RevertUpgrade(state.generation(), end.reason())
                            : new ControlEntry.Stop(state.generation(), end.reason()));
        }
        return state.phase() == JobPhase.RUNNING
                ? state.incarnation(end.worker())
                        .filter(incarnation -> state.isAlive(end.worker()))
                        .map(incarnation -> new ControlEntry.WorkerLost(end.worker(), incarnation))
                : Optional.empty();
    }

    /**
     * Returns the workers for the next generation, or an empty list to wait. They are the surviving workers of the last
     * generation, with spare ones in place of the others. Only the first generation of a cluster waits for
     * the full number.
     */
    private List<Integer> workersToStart(long nowNanos) {
        var desired = state.desiredWorkers();
        if (desired.isPresent() && state.hasRun()) {
            return pool.choose(Math.min(desired.get(), state.groups()));
        }
        if (state.workers().isEmpty()) {
            int wanted = desired.orElse(settings.workersToBegin());
            return pool.available().size() >= wanted ? pool.choose(wanted) : List.of();
        }
        int wanted = coldStart.wanted(state.places());
        return coldStart.isWaiting(wanted, nowNanos) ? List.of() : pool.choose(wanted);
    }

    private Optional<ControlEntry> partitions() {
        for (var list : List.copyOf(heard.listed.values())) {
            var entry = listed(list);
            if (entry.isPresent()) {
                return entry;
            }
            heard.listed.remove(list.source()); // nothing new, and the list may be long
        }
        if (heard.finished.isEmpty()) {
            return Optional.empty();
        }
        var source = heard.finished.firstKey().source();
        var names = heard.finished.keySet().stream()
                .takeWhile(id -> id.source().equals(source))
                .map(PartitionId::partition)
                .limit(SourcePartitionTable.MAX_PER_ENTRY)
                .toList();
        return Optional.of(new ControlEntry.PartitionsFinished(state.generation(), source, names));
    }

    private Optional<ControlEntry> listed(Report.PartitionsListed list) {
        var source = list.source();
        if (state.isClosed(source) && list.closed()) {
            return Optional.empty();
        }
        var known = state.knownPartitions(source);
        var named = new LinkedHashSet<>(list.partitions()); // usually sorted, which makes the sort below linear
        // Remove missing partitions first, because a closed source is not listed again.
        var gone = known.stream()
                .filter(partition -> !named.contains(partition))
                .limit(SourcePartitionTable.MAX_PER_ENTRY)
                .toList();
        if (!gone.isEmpty()) {
            return Optional.of(new ControlEntry.PartitionsGone(source, gone));
        }
        known.forEach(named::remove);
        var found = named.stream()
                .sorted()
                .limit(SourcePartitionTable.MAX_PER_ENTRY)
                .toList();
        boolean closes = list.closed() && found.size() == named.size();
        return found.isEmpty() && !closes && state.hasFirstListing(source)
                ? Optional.empty()
                : Optional.of(new ControlEntry.PartitionsFound(source, found, closes));
    }

    /**
     * Returns false while workers are still restoring, or after one has failed. A cancel or resume request, which
     * applies only when the job is not idle, need not wait.
     */
    private boolean canBegin() {
        return !state.isIdle() || (heard.areReady() && heard.failure().isEmpty());
    }

    private Optional<ControlEntry> begin(long nowNanos) {
        var own = state.isIdle() && isRetryDue(nowNanos) ? requiredEntry() : Optional.<ControlEntry>empty();
        if (own.isEmpty() && state.isIdle() && state.isRescaledSinceSnapshot()) {
            return Optional.empty(); // the snapshot after a rescale comes first, even while it is delayed
        }
        return own.or(requests::next)
                .or(() -> state.isIdle() ? pool.reshape(isRetryDue(nowNanos), nowNanos) : Optional.empty())
                .or(() -> state.isIdle() ? byInterval(nowNanos) : Optional.empty());
    }

    /** Returns whether the retry delay after an aborted snapshot has elapsed. */
    private boolean isRetryDue(long nowNanos) {
        return wasLastSnapshotCommitted() || hasLasted(settings.retryDelay(), nowNanos);
    }

    private boolean wasLastSnapshotCommitted() {
        long last = state.lastCommitted()
                .or(() -> state.savepoint().map(Savepoint::snapshot))
                .map(CommittedSnapshot::snapshot)
                .orElse(0L);
        return state.nextSnapshot() == last + 1;
    }

    /** Returns the snapshot that must follow a rescale or the end of the input, or the entry that completes the job. */
    private Optional<ControlEntry> requiredEntry() {
        if (state.areSourcesFinished() && heard.haveEnded()) {
            // A worker that joined after the last snapshot has no part in it, and never reports its output as shown.
            if (!state.isSnapshotLast() || state.isRescaledSinceSnapshot()) {
                firstFinal = 0;
                return Optional.of(snapshot());
            }
            long last = state.lastCommitted().orElseThrow().snapshot();
            if (firstFinal == 0 || firstFinalGeneration != state.generation()) {
                firstFinal = last;
                firstFinalGeneration = state.generation();
            }
            if (repeatsFinalSnapshot && last == firstFinal && heard.haveShown(last)) {
                return Optional.of(snapshot());
            }
            return heard.haveShown(last)
                    ? Optional.of(new ControlEntry.Complete(state.generation(), last))
                    : Optional.empty();
        }
        return state.isRescaledSinceSnapshot() ? Optional.of(snapshot()) : Optional.empty();
    }

    private Optional<ControlEntry> byInterval(long nowNanos) {
        return snapshotInterval()
                .filter(interval -> operation.age(state.operation(), nowNanos) >= interval.toNanos())
                .map(interval -> snapshot());
    }

    private ControlEntry snapshot() {
        return new ControlEntry.BeginSnapshot(
                state.nextSnapshot(), state.generation(), state.version(), Optional.empty());
    }

    private boolean retainsOnlyLast() {
        return state.nextSnapshot() < retainsOnlyLastUntil;
    }

    /** Retires first the snapshots that are no alternative to a later one, so that an idle job keeps those that are. */
    private Optional<ControlEntry> retire(int most) {
        var committed = new ArrayList<>(state.committed());
        for (int i = committed.size() - 2; i >= 0; i--) {
            var older = committed.get(i);
            if (!state.isResumable(older)
                    || older.parts().equals(committed.get(i + 1).parts())) {
                if (!pinnedUntil.containsKey(older.snapshot())) {
                    return Optional.of(new ControlEntry.RetireSnapshot(older.snapshot()));
                }
                committed.remove(i);
            }
        }
        for (int i = 0; i < committed.size() - most; i++) {
            if (!pinnedUntil.containsKey(committed.get(i).snapshot())) {
                return Optional.of(
                        new ControlEntry.RetireSnapshot(committed.get(i).snapshot()));
            }
        }
        return Optional.empty();
    }
}
