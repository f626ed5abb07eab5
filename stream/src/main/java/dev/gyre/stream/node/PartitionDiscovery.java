package dev.gyre.stream.node;

import dev.gyre.stream.api.Source;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Observation;
import dev.gyre.stream.control.Operation;
import dev.gyre.stream.control.PartitionId;
import dev.gyre.stream.control.PartitionOwner;
import dev.gyre.stream.control.Report;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.io.SharedFolders;
import dev.gyre.stream.stage.ConnectorCalls;
import dev.gyre.stream.stage.PartitionReaders;
import dev.gyre.stream.worker.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The listing and opening of source partitions at one node. One worker of the job lists the partitions and reports
 * them. The coordinator assigns them through the log, and each worker opens its own.
 *
 * <p>In a cluster, every worker lists the sources that read files, because their folders might not be shared.
 */
final class PartitionDiscovery {
    /** How soon a source is asked again that cannot list its partitions yet. */
    private static final long RETRY_NANOS = 50_000_000;

    private final Plan plan;
    private final ControlState state;
    private final int workerId;
    /** By source, when to list it next. Has only the sources that are listed periodically, or could not be. */
    private final TreeMap<String, Long> dueNanos = new TreeMap<>();

    /** By source, this node's view of the input folders that all workers list. */
    private final TreeMap<String, InputFolder> folders = new TreeMap<>();

    /** The partitions that the job has forgotten during a rescale, which the workers still have to hand over. */
    private final List<PartitionId> forgotten = new ArrayList<>();

    private final Consumer<Observation> observations;

    PartitionDiscovery(
            JobSettings settings, ControlState state, String node, int workerId, Consumer<Observation> observations) {
        this.plan = settings.plan();
        this.state = state;
        this.workerId = workerId;
        this.observations = observations;
        for (var vertex : plan.vertices()) {
            if (!settings.startsTogether() && vertex.part() instanceof Vertex.Part.Reads(var source)) {
                SharedFolders.input(source)
                        .ifPresent(files -> folders.put(
                                vertex.name(),
                                new InputFolder(vertex.name(), files, source.listedEvery(), node, state)));
            }
        }
    }

    /** Forgets what an earlier worker of this node has listed, before a new one runs together with {@code workers}. */
    void reset(List<Integer> workers) {
        dueNanos.clear();
        forgotten.clear();
        folders.values().forEach(folder -> folder.reset(workers));
    }

    /** Returns whether this worker is the one that lists partitions. */
    boolean isLister() {
        return state.lister().equals(Optional.of(workerId));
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
            if (workers.get(i % workers.size()) == workerId) {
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
            if (owner.owner() == workerId) {
                open(worker, owner.id());
            }
        }
        for (var stage : plan.stages()) {
            if (stage.root().part() instanceof Vertex.Part.Reads) {
                var source = stage.root().name();
                worker.partitionsAssigned(source, state.areAssigned(source), state.areAssignedSoFar(source));
            }
        }
    }

    private void open(Worker worker, PartitionId id) {
        var restored = worker.restored();
        boolean isUnread = restored.position(id.source(), id.partition()).isEmpty()
                && !restored.hasLostPosition(id.source(), id.partition());
        // A savepoint comes without the control log, so its positions stand for the first listing.
        boolean isFromSavepoint = state.lastCommitted().isEmpty() && restored.hasSource(id.source());
        if (isUnread && (isFromSavepoint || state.isDiscoveredLater(id))) {
            worker.source(id.source()).open(id.partition(), Optional.of(PartitionReaders.UNREAD));
        } else {
            worker.openPartition(id.source(), id.partition());
        }
    }

    /** Lists and reports the partitions of each source that is due. This calls user code. */
    void listDueSources(Worker worker, ReportSender reports, long nowNanos) {
        folders.values().forEach(folder -> folder.listIfDue(nowNanos).ifPresent(observations));
        for (var stage : plan.stages()) {
            var name = stage.root().name();
            if (stage.root().part() instanceof Vertex.Part.Reads(var source)) {
                finishDeselected(worker, name, source);
                if (isLister() && !folders.containsKey(name)) {
                    listIfDue(worker, name, source, nowNanos).ifPresent(reports::sendOnce);
                }
            }
        }
    }

    private Optional<Report> listIfDue(Worker worker, String name, Source<?> source, long nowNanos) {
        if (dueNanos.getOrDefault(name, Long.MIN_VALUE) > nowNanos) {
            return Optional.empty();
        }
        dueNanos.remove(name);
        var every = source.listedEvery();
        if (every.isEmpty() && state.isClosed(name)) {
            return Optional.empty();
        }
        if (ConnectorCalls.get(name, source::canListPartitions)) {
            every.ifPresent(wait -> dueNanos.put(name, nowNanos + wait.toNanos()));
            return Optional.of(
                    new Report.PartitionsListed(state.generation(), name, names(name, source), every.isEmpty()));
        }
        dueNanos.put(name, nowNanos + RETRY_NANOS);
        // The partitions of a savepoint must not wait, or the first snapshot would lack their positions.
        var saved = worker.restored().positions(name).keySet();
        return state.isListed(name) || saved.isEmpty()
                ? Optional.empty()
                : Optional.of(new Report.PartitionsListed(state.generation(), name, List.copyOf(saved), false));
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

    /** Has the worker drop a partition that its source no longer lists. */
    void forget(Worker worker, PartitionId partition) {
        forgotten.add(partition);
        if (state.operation().filter(Operation.Rescaling.class::isInstance).isEmpty()) {
            dropForgotten(worker);
        }
    }

    /** Has the worker drop the forgotten partitions. In a rescale that must wait, because their new owner awaits them. */
    void dropForgotten(Worker worker) {
        for (var id : forgotten) {
            worker.restored().forget(id);
            worker.source(id.source()).forget(id.partition());
        }
        forgotten.clear();
    }

    /** Returns the notices about input folders. */
    List<String> notices() {
        return folders.values().stream()
                .flatMap(folder -> folder.notice().stream())
                .toList();
    }

    private List<String> names(String name, Source<?> source) {
        var listed = ConnectorCalls.get(name, () -> List.copyOf(source.partitions()));
        if (!source.remembersPartitions()) {
            return listed;
        }
        var all = new TreeSet<>(state.knownPartitions(name));
        all.addAll(listed);
        return List.copyOf(all);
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
