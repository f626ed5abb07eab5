package dev.gyre.stream.node;

import dev.gyre.core.Problem;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.checkpoint.RestoredState;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.control.Observation;
import dev.gyre.stream.control.Operation;
import dev.gyre.stream.control.PartitionId;
import dev.gyre.stream.control.PartitionOwner;
import dev.gyre.stream.control.Report;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.stage.ConnectorCalls;
import dev.gyre.stream.stage.PartitionReaders;
import dev.gyre.stream.stage.RoundMember;
import dev.gyre.stream.worker.Worker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.slf4j.Logger;

/**
 * The listing and opening of source partitions at one node. One worker of the job lists the partitions and reports
 * them. The coordinator assigns them through the log, and each worker opens its own.
 *
 * <p>In a cluster, every worker lists the sources that read files, because their folders might not be shared.
 *
 * <p>A savepoint has positions, but comes without the control log that knows their partitions. A snapshot stores only
 * the positions of known partitions, so none is taken before the first listing. For a source that remembers partitions,
 * that listing includes those of the savepoint.
 */
final class PartitionDiscovery {
    private static final Logger log = SafeLogger.of(PartitionDiscovery.class);

    /** How soon a source is asked again that cannot list its partitions yet. */
    private static final long RETRY_NANOS = 50_000_000;

    /** How soon a listing is repeated if the watermark waits for its partitions, because its report may have been lost. */
    private static final long REPEAT_NANOS = 500_000_000;

    /** The job's sources by name, in the order of their stages. */
    private final Map<String, Source<?>> sources = new LinkedHashMap<>();

    private final ControlState state;
    private final IntSupplier workerId;
    /** By source, when to list it next. Has only the sources that are listed periodically, are large, or could not be listed. */
    private final TreeMap<String, Long> dueNanos = new TreeMap<>();

    /** By bounded source, its listing, which is reported until the job has accepted it. */
    private final TreeMap<String, List<String>> unaccepted = new TreeMap<>();

    /** By source, this node's view of the input folders that all workers list. */
    private final TreeMap<String, InputFolder> folders = new TreeMap<>();

    /** The partitions that the job has forgotten during a rescale, which the workers still have to hand over. */
    private final List<PartitionId> forgotten = new ArrayList<>();

    /** By source, the listings for the rounds of event time. */
    private final TreeMap<String, RoundListing> roundListings = new TreeMap<>();

    /** The assignments of partitions since the generation began or a rescale was committed. All nodes count alike. */
    private long assignments;

    private final Consumer<Observation> observations;

    PartitionDiscovery(
            Plan plan, ControlState state, String node, Deployment deployment, Consumer<Observation> observations) {
        this.state = state;
        this.workerId = deployment::workerId;
        this.observations = observations;
        for (var stage : plan.stages()) {
            if (stage.root().part() instanceof Vertex.Part.Reads(var source)) {
                sources.put(stage.root().name(), source);
            }
        }
        sources.forEach((name, source) -> deployment
                .folderToCompare(source)
                .ifPresent(
                        files -> folders.put(name, new InputFolder(name, files, source.listedEvery(), node, state))));
    }

    /** Forgets what an earlier worker of this node has listed, before a new one runs together with {@code workers}. */
    void reset(List<Integer> workers) {
        dueNanos.clear();
        unaccepted.clear();
        forgotten.clear();
        folders.values().forEach(folder -> folder.reset(workers));
        sources.forEach((name, source) -> roundListings.put(name, new RoundListing(name, source, state)));
    }

    /** Counts the assignments of partitions. Call this for every decision, whether or not this node has a worker. */
    void count(Decision decision) {
        if (decision instanceof Decision.PartitionsAssigned) {
            assignments++;
        } else if (decision instanceof Decision.GenerationStarted || decision instanceof Decision.RescaleCommitted) {
            assignments = 0;
        }
    }

    /** Returns whether the program has a source. The job may still know the partitions of another program's sources. */
    boolean has(String source) {
        return sources.containsKey(source);
    }

    /** Returns whether this worker is the one that lists partitions. */
    boolean isLister() {
        return state.lister().equals(Optional.of(workerId.getAsInt()));
    }

    /**
     * Opens the partitions that are assigned to a new worker at the start of a generation.
     *
     * @param finished the partitions that were finished when the generation started. Their final positions are
     *     distributed over the workers, so that later snapshots still contain them
     */
    void begin(Worker worker, List<PartitionId> finished) {
        var workers = state.workers();
        for (int i = 0; i < finished.size(); i++) {
            if (workers.get(i % workers.size()) == workerId.getAsInt()
                    && has(finished.get(i).source())) {
                worker.keepPartition(finished.get(i).source(), finished.get(i).partition());
            }
        }
        open(worker, state.partitions());
    }

    /**
     * Opens those of {@code owners} that belong to this worker, and updates whether more partitions are to be expected.
     */
    void open(Worker worker, List<PartitionOwner> owners) {
        for (var owner : owners) {
            if (owner.owner() == workerId.getAsInt() && has(owner.id().source())) {
                open(worker, owner.id());
            }
        }
        sources.forEach((name, source) -> {
            if (state.hasFirstListing(name) && !source.remembersPartitions()) {
                dropUnknown(worker.restored(), name);
            }
            // A bounded source that is open awaits the listing of this run, which may add older records.
            boolean mayGrow = source.listedEvery().isPresent() && state.areAssignedSoFar(name);
            worker.partitionsAssigned(name, state.areAssigned(name), mayGrow);
            worker.rounds(name).assigned(assignments, isLister());
        });
    }

    private void open(Worker worker, PartitionId id) {
        var restored = worker.restored();
        boolean isUnread = restored.position(id.source(), id.partition()).isEmpty()
                && !restored.hasLostPosition(id.source(), id.partition());
        // Restored positions prove an earlier listing, also one that the control log does not record.
        boolean isDiscovered = state.isDiscoveredLater(id)
                || isFromSavepoint(worker, id.source())
                || !restored.positions(id.source()).isEmpty();
        if (isUnread && isDiscovered) {
            worker.source(id.source()).open(id.partition(), Optional.of(PartitionReaders.UNREAD));
        } else {
            worker.openPartition(id.source(), id.partition());
        }
    }

    /** Drops the restored positions of partitions that the job does not know, so that none is applied to a later one. */
    private void dropUnknown(RestoredState restored, String source) {
        var unknown = new TreeSet<>(restored.positions(source).keySet());
        state.knownPartitions(source).forEach(unknown::remove);
        unknown.forEach(partition -> restored.forget(new PartitionId(source, partition)));
        if (!unknown.isEmpty() && state.savepoint().isPresent() && isLister()) {
            log.warn(
                    "source \"{}\" does not list {} of the savepoint's partitions, such as \"{}\". Their positions are"
                            + " dropped, so if they are listed again, they are read from their beginning",
                    source,
                    unknown.size(),
                    unknown.first());
        }
    }

    private boolean isFromSavepoint(Worker worker, String source) {
        return state.savepoint().isPresent() && worker.restored().hasSource(source);
    }

    /** Returns whether the worker has restored a savepoint, and one of its sources has not been listed yet. */
    boolean awaitsFirstListing(Worker worker) {
        return sources.keySet().stream().anyMatch(source -> awaitsFirstListing(worker, source));
    }

    private boolean awaitsFirstListing(Worker worker, String source) {
        return isFromSavepoint(worker, source) && !state.hasFirstListing(source);
    }

    /** Returns the partitions that a savepoint adds to the listing of a source that remembers partitions. */
    private Set<String> saved(Worker worker, String source) {
        return awaitsFirstListing(worker, source)
                ? worker.restored().positions(source).keySet()
                : Collections.emptySet();
    }

    /** Lists and reports the partitions of each source that is due. This calls user code. */
    void listDueSources(Worker worker, ReportSender reports, long nowNanos) {
        folders.forEach((name, folder) ->
                folder.listIfDue(nowNanos, saved(worker, name)).ifPresent(this::observed));
        sources.forEach((name, source) -> {
            finishDeselected(worker, name, source);
            if (isLister() && !folders.containsKey(name)) {
                listIfDue(worker, name, source, nowNanos).ifPresent(reports::sendOnce);
            }
        });
    }

    private void observed(Observation.InputSeen view) {
        roundListing(view.source()).listed(view.present());
        observations.accept(view);
    }

    private RoundListing roundListing(String source) {
        return Objects.requireNonNull(roundListings.get(source));
    }

    /** Lists the sources for which a round waits, and returns whether the worker has news. This calls user code. */
    boolean serveRounds(Worker worker, ReportSender reports, long nowNanos) {
        boolean hasServed = false;
        for (var name : roundListings.keySet()) {
            var listing = roundListing(name);
            hasServed |= listing.serve(
                    worker.rounds(name), assignments, () -> listNow(worker, name, reports, nowNanos), nowNanos);
            if (listing.hasUnknown() && worker.rounds(name).listingRequest() != 0) {
                dueNanos.computeIfPresent(name, (source, due) -> Math.min(due, nowNanos + REPEAT_NANOS));
            }
        }
        return hasServed;
    }

    private void listNow(Worker worker, String name, ReportSender reports, long nowNanos) {
        var folder = folders.get(name);
        if (folder != null) {
            folder.list(nowNanos, saved(worker, name)).ifPresent(this::observed);
            return;
        }
        var names = names(worker, name, Objects.requireNonNull(sources.get(name)));
        roundListing(name).listed(names);
        if (roundListing(name).hasUnknown()) {
            reports.sendOnce(new Report.PartitionsListed(state.generation(), name, names, false));
        }
    }

    private Optional<Report> listIfDue(Worker worker, String name, Source<?> source, long nowNanos) {
        if (dueNanos.getOrDefault(name, Long.MIN_VALUE) > nowNanos) {
            return Optional.empty();
        }
        dueNanos.remove(name);
        var every = source.listedEvery();
        if (every.isEmpty() && state.isClosed(name)) {
            unaccepted.remove(name);
            return Optional.empty();
        }
        if (!ConnectorCalls.get(name, source::canListPartitions)) {
            dueNanos.put(name, nowNanos + RETRY_NANOS);
            return Optional.empty();
        }
        every.ifPresent(wait -> dueNanos.put(name, nowNanos + wait.toNanos()));
        var names = every.isEmpty()
                ? unaccepted.computeIfAbsent(name, bounded -> names(worker, name, source))
                : names(worker, name, source);
        if (every.isPresent()) {
            roundListing(name).listed(names);
        }
        long pauseNanos = pauseAfter(names.size());
        if (pauseNanos > RETRY_NANOS) {
            dueNanos.merge(name, nowNanos + pauseNanos, Math::max);
        }
        return Optional.of(new Report.PartitionsListed(state.generation(), name, names, every.isEmpty()));
    }

    /** Returns the least time after a listing of this size, in nanoseconds, so that listings do not starve the worker. */
    static long pauseAfter(int names) {
        return names * RoundMember.PAUSE_NANOS_PER_PARTITION;
    }

    /**
     * Lets a bounded source end when only partitions that it does not select are left. Until then they stay unfinished,
     * because a finished partition would not be opened by a program that selects it again.
     */
    private void finishDeselected(Worker worker, String name, Source<?> source) {
        var readers = worker.source(name).partitions();
        if (readers.hasDeselected() && state.isClosed(name) && !hasSelected(name, source)) {
            readers.finishDeselected();
        }
    }

    private boolean hasSelected(String name, Source<?> source) {
        return state.knownPartitions(name).stream()
                .filter(partition -> !state.isFinished(new PartitionId(name, partition)))
                .anyMatch(partition -> ConnectorCalls.get(name, () -> source.selectsPartition(partition)));
    }

    /** Sends this node's views of the input folders again. */
    void repeat(long nowNanos) {
        folders.values().forEach(folder -> folder.repeat(nowNanos).ifPresent(observations));
    }

    /** Returns whether a partition that has just ended lacks its file at this node. If so, the next view says so. */
    boolean isMissing(PartitionId partition) {
        var folder = folders.get(partition.source());
        return folder != null && folder.skipIfMissing(partition.partition());
    }

    /** Notes that the job no longer reads a partition. */
    void removed(PartitionId partition) {
        var folder = folders.get(partition.source());
        if (folder != null) {
            folder.finished(partition.partition());
        }
    }

    /** Drops a partition that its source does not list. During a rescale, this waits for the handover. */
    void forget(Worker worker, PartitionId partition) {
        if (state.operation().filter(Operation.Rescaling.class::isInstance).isPresent()) {
            forgotten.add(partition);
        } else {
            drop(worker, partition);
        }
    }

    private static void drop(Worker worker, PartitionId partition) {
        worker.restored().forget(partition);
        worker.source(partition.source()).forget(partition.partition());
    }

    /**
     * Has the worker drop the partitions that were forgotten during a rescale, and returns them.
     *
     * @param owners the owners that the rescale has given to the partitions. One that has been listed again is among
     *     them, and no other decision assigns it
     */
    Set<PartitionId> rescaleCommitted(Worker worker, List<PartitionOwner> owners) {
        var dropped = new TreeSet<>(forgotten);
        forgotten.clear();
        dropped.forEach(partition -> drop(worker, partition));
        sources.keySet().forEach(name -> worker.rounds(name).assigned(assignments, isLister()));
        for (var owner : owners) {
            if (owner.owner() == workerId.getAsInt() && dropped.contains(owner.id())) {
                open(worker, owner.id());
            }
        }
        return dropped;
    }

    /** Returns the notices about input folders. */
    List<Problem> notices() {
        return folders.values().stream()
                .flatMap(folder -> folder.notice().stream())
                .toList();
    }

    private List<String> names(Worker worker, String name, Source<?> source) {
        var listed = ConnectorCalls.get(name, () -> List.copyOf(source.partitions()));
        if (!source.remembersPartitions()) {
            return listed;
        }
        var all = new TreeSet<>(state.knownPartitions(name));
        all.addAll(saved(worker, name));
        all.addAll(listed);
        return List.copyOf(all);
    }

    /** Returns when {@link #serveRounds} is due, or {@link Long#MAX_VALUE} if it is not. */
    long roundsWakeAt() {
        return roundListings.values().stream()
                .mapToLong(RoundListing::wakeAt)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns when the next source is due to be listed, or {@link Long#MAX_VALUE} if none is. */
    long wakeAt() {
        long atNanos =
                isLister() ? dueNanos.values().stream().min(Long::compare).orElse(Long.MAX_VALUE) : Long.MAX_VALUE;
        for (var folder : folders.values()) {
            atNanos = Math.min(atNanos, folder.dueNanos());
        }
        return atNanos;
    }
}
