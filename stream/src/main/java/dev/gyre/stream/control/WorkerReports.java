package dev.gyre.stream.control;

import dev.gyre.core.Problem;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/** The reports that a coordinator has received since it became the leader. All of them can be requested again. */
final class WorkerReports {
    /**
     * For how many timeouts traffic or a start can excuse missing heartbeats. Traffic cannot do so for good: a node that no
     * longer follows the log sends no heartbeats, but keeps its links.
     */
    private static final int MAX_TIMEOUTS = 4;

    /**
     * For how long an open connection excuses missing heartbeats. A new JVM on a busy machine can take seconds for its first
     * records, and a restart would only repeat that. A process that has ended has no connection.
     */
    private static final Duration MAX_SILENCE_WHILE_CONNECTED = Duration.ofSeconds(15);

    private final ControlState state;

    /** The time of each worker's last heartbeat. */
    private final SortedMap<Integer, Long> aliveNanos = new TreeMap<>();

    /** The time at which each worker's node last sent anything over its link to this node. */
    private final SortedMap<Integer, Long> trafficNanos = new TreeMap<>();

    /** Returns whether this node has an open connection to the node of a worker. */
    IntPredicate isConnected = worker -> false;

    /** The incarnations that have sent a heartbeat but are not registered yet, by worker. */
    final SortedMap<Integer, Observation.Joining> joining = new TreeMap<>();

    /** The workers' views of the sources that they all list, by source. */
    private final SortedMap<String, InputViews> inputs = new TreeMap<>();

    private long generation;
    private long version;
    private long snapshot;
    private long partitions;
    private final TreeSet<Integer> ready = new TreeSet<>();
    private final TreeSet<Integer> ended = new TreeSet<>();
    private final SortedMap<Integer, Long> committedOutput = new TreeMap<>();
    private final SortedMap<Long, TreeSet<Integer>> rescaled = new TreeMap<>();
    private final SortedMap<Integer, SnapshotPart> parts = new TreeMap<>();
    private Optional<String> snapshotFailure = Optional.empty();
    private Optional<String> failure = Optional.empty();
    private Optional<End> end = Optional.empty();

    /** The time at which a worker last said that it is writing the snapshot in progress. */
    private OptionalLong advancedNanos = OptionalLong.empty();

    /** The latest snapshot that a worker has asked for, and the latest that one has asked for urgently. */
    private long wanted;

    private long wantedUrgently;

    /** The partitions reported as finished, with the reporting worker. */
    final SortedMap<PartitionId, Integer> finished = new TreeMap<>();

    /** The latest partition listing of each source. */
    final SortedMap<String, Report.PartitionsListed> listed = new TreeMap<>();

    WorkerReports(ControlState state) {
        this.state = state;
    }

    void forget() {
        aliveNanos.clear();
        trafficNanos.clear();
        joining.clear();
        forgetGeneration();
    }

    private void forgetGeneration() {
        ready.clear();
        ended.clear();
        committedOutput.clear();
        rescaled.clear();
        parts.clear();
        snapshotFailure = Optional.empty();
        failure = Optional.empty();
        end = Optional.empty();
        finished.clear();
        listed.clear();
        inputs.clear();
        wanted = 0;
        wantedUrgently = 0;
    }

    /** Drops the reports that changes of the state have made obsolete. */
    void follow() {
        joining.entrySet().removeIf(one -> !isNew(one.getKey(), one.getValue().incarnation()));
        aliveNanos.keySet().removeIf(worker -> !state.isAlive(worker) && !joining.containsKey(worker));
        if (generation != state.generation()) {
            generation = state.generation();
            forgetGeneration();
        }
        if (version != state.version()) {
            version = state.version();
            ended.clear(); // a rescale may give an ended worker more input
        }
        long underWay = state.operation()
                .map(one -> one instanceof Operation.Snapshot own ? own.snapshot() : 0L)
                .orElse(0L);
        if (snapshot != underWay) {
            snapshot = underWay;
            advancedNanos = OptionalLong.empty();
            parts.clear();
            snapshotFailure = Optional.empty();
        }
        if (partitions != state.partitionsVersion()) { // not for every report: a job may have thousands of partitions
            partitions = state.partitionsVersion();
            finished.entrySet().removeIf(one -> !state.isPolledBy(one.getKey(), one.getValue()));
        }
    }

    void sawTraffic(int worker, long nowNanos) {
        trafficNanos.put(worker, nowNanos);
    }

    /** Returns whether a live worker has been silent for too long. The timeout starts with the first call. */
    boolean isSilent(int worker, long timeoutNanos, long nowNanos) {
        long heartbeatNanos = aliveNanos.computeIfAbsent(worker, unknown -> nowNanos);
        boolean hasTraffic = nowNanos - trafficNanos.getOrDefault(worker, heartbeatNanos) <= timeoutNanos;
        long silenceNanos = nowNanos - heartbeatNanos;
        return silenceNanos > timeoutNanos
                && (silenceNanos > MAX_SILENCE_WHILE_CONNECTED.toNanos() || !isConnected.test(worker))
                && (silenceNanos > MAX_TIMEOUTS * timeoutNanos || !(hasTraffic || isStarting(worker)));
    }

    /**
     * Returns whether a worker has yet to get its state. It loads the job's classes and opens its connectors in one step,
     * which can outlast a timeout in a new JVM. A new leader has no reports, and so also looks at the last snapshot.
     */
    private boolean isStarting(int worker) {
        return state.takesPart(worker)
                && !ready.contains(worker)
                && state.lastCommitted().stream()
                        .filter(last -> last.generation() == state.generation())
                        .flatMap(last -> last.parts().stream())
                        .noneMatch(part -> part.worker() == worker);
    }

    /** Restarts all heartbeat timeouts, after this node was unable to receive heartbeats. */
    void resetHeartbeats(long nowNanos) {
        aliveNanos.replaceAll((worker, then) -> nowNanos);
    }

    void report(int worker, Report report, long nowNanos) {
        follow();
        switch (report) {
            case Report.Alive beat -> alive(beat.worker(), beat.incarnation(), nowNanos);
            case Report.Ready(var reportGeneration) -> addIf(reportGeneration == generation, ready, worker);
            case Report.Ended(var reportGeneration, var reportVersion) ->
                addIf(reportGeneration == generation && reportVersion == version, ended, worker);
            case Report.Shown(var reportGeneration, var id) -> {
                if (reportGeneration == generation) {
                    committedOutput.merge(worker, id, Math::max);
                }
            }
            case Report.Failed(var reportGeneration, var reason, var isPermanent) -> {
                if (reportGeneration == generation && failure.isEmpty()) {
                    failure = Optional.of("worker " + worker + ": " + reason);
                }
                if (reportGeneration == generation && isPermanent.orElse(false)) {
                    end = Optional.of(new End(worker, reason));
                }
            }
            case Report.SnapshotTaken(var reportGeneration, var id, var part) -> {
                if (reportGeneration == generation && id == snapshot && part.worker() == worker) {
                    parts.putIfAbsent(worker, part);
                }
            }
            case Report.SnapshotFailed(var reportGeneration, var id, var reason) -> {
                if (reportGeneration == generation && id == snapshot) {
                    snapshotFailure = Optional.of("worker " + worker + ": " + reason);
                }
            }
            case Report.RescaleDone(var reportGeneration, var to) -> {
                if (reportGeneration == generation) {
                    rescaled.computeIfAbsent(to, unknown -> new TreeSet<>()).add(worker);
                    ready.add(worker);
                }
            }
            case Report.PartitionsListed list -> {
                if (list.generation() == generation && state.lister().equals(Optional.of(worker))) {
                    listed.put(list.source(), list);
                }
            }
            case Report.PartitionFinished(var reportGeneration, var source, var partition) -> {
                var id = new PartitionId(source, partition);
                if (reportGeneration == generation && state.isPolledBy(id, worker)) {
                    finished.put(id, worker);
                }
            }
        }
    }

    void observe(int worker, Observation observation, long nowNanos) {
        follow();
        switch (observation) {
            case Observation.Joining next -> joins(worker, next, nowNanos);
            case Observation.Leaving(var incarnation) -> {} // for the pool
            case Observation.SnapshotWanted(var wishGeneration, var id, var isUrgent) -> {
                if (wishGeneration == generation) {
                    advancedNanos = id == snapshot ? OptionalLong.of(nowNanos) : advancedNanos;
                    wanted = Math.max(wanted, id);
                    wantedUrgently = isUrgent ? Math.max(wantedUrgently, id) : wantedUrgently;
                }
            }
            case Observation.InputSeen view -> {
                if (view.generation() == generation && state.workers().contains(worker)) {
                    var input = inputs.computeIfAbsent(view.source(), source -> new InputViews(state, source));
                    input.put(worker, view);
                    if (input.compare(nowNanos)) {
                        listed.put(view.source(), input.listing());
                        finished.putAll(input.deleted());
                    }
                }
            }
        }
    }

    /** Describes an input file that only some workers of the running job have seen for {@code duration}, if any. */
    Optional<String> inputDispute(Duration duration, long nowNanos) {
        for (var input : inputs.values()) {
            var dispute = state.phase() == JobPhase.RUNNING && input.compare(nowNanos)
                    ? input.dispute(duration, nowNanos)
                    : Optional.<String>empty();
            if (dispute.isPresent()) {
                return dispute;
            }
        }
        return Optional.empty();
    }

    private void joins(int worker, Observation.Joining next, long nowNanos) {
        if (isNew(worker, next.incarnation())) {
            joining.merge(worker, next, (known, other) -> known.incarnation() > other.incarnation() ? known : other);
        }
        alive(worker, next.incarnation(), nowNanos);
    }

    private void alive(int worker, long incarnation, long nowNanos) {
        if (isNew(worker, incarnation)
                || (state.isAlive(worker) && state.incarnation(worker).orElseThrow() == incarnation)) {
            aliveNanos.put(worker, nowNanos);
        }
    }

    private boolean isNew(int worker, long incarnation) {
        return state.incarnation(worker).map(known -> incarnation > known).orElse(true);
    }

    private static void addIf(boolean isCurrent, Collection<Integer> to, int worker) {
        if (isCurrent) {
            to.add(worker);
        }
    }

    /** Returns whether a sink has output that waits for the next snapshot. */
    boolean isSnapshotWanted() {
        return wanted == state.nextSnapshot();
    }

    /** Returns whether a sink runs out of room unless the next snapshot is taken. */
    boolean isSnapshotUrgent() {
        return wantedUrgently == state.nextSnapshot();
    }

    boolean areReady() {
        return ready.containsAll(state.workers());
    }

    boolean haveEnded() {
        return ended.containsAll(state.workers());
    }

    /** Returns whether the sinks of all workers have committed their output up to the given snapshot. */
    boolean haveShown(long committed) {
        return state.workers().stream().allMatch(worker -> committedOutput.getOrDefault(worker, 0L) >= committed);
    }

    /** Returns whether all participants have finished a rescale and none has failed, which could have lost state. */
    boolean haveRescaled(Operation.Rescaling rescaling) {
        return failure.isEmpty()
                && rescaled.getOrDefault(rescaling.version(), new TreeSet<>()).containsAll(rescaling.participants());
    }

    /** Returns the parts of a snapshot once all have been reported, unless a worker has failed. */
    Optional<List<SnapshotPart>> parts(Operation.Snapshot underWay) {
        return failure.isEmpty() && parts.keySet().containsAll(underWay.participants())
                ? Optional.of(List.copyOf(parts.values()))
                : Optional.empty();
    }

    /** Returns whether a worker has been writing the snapshot in progress within {@code time}. */
    boolean hasSnapshotAdvanced(Duration time, long nowNanos) {
        return advancedNanos.isPresent() && nowNanos - advancedNanos.getAsLong() <= time.toNanos();
    }

    /** Returns why the snapshot in progress must be aborted, if it must. */
    Optional<String> snapshotFailure() {
        return snapshotFailure.or(() -> failure);
    }

    Optional<String> failure() {
        return failure;
    }

    /**
     * A permanent failure, after which no generation is started.
     *
     * @param worker the worker that failed
     */
    record End(int worker, String reason) {
        Problem problem() {
            return JobProblem.JOB_FAILED.problem(
                    "the job has ended, as it would fail again at worker " + worker + ": " + reason);
        }
    }

    /**
     * Returns the permanent failure of this generation, if any. It is not replicated, so a new leader or a restarted
     * process tries once more, possibly with a corrected program.
     */
    Optional<End> end() {
        return end;
    }
}
