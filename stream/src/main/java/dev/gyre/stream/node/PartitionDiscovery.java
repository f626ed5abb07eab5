package dev.gyre.stream.node;

import dev.gyre.stream.api.Source;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Observation;
import dev.gyre.stream.control.PartitionId;
import dev.gyre.stream.control.PartitionOwner;
import dev.gyre.stream.control.Report;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.io.SharedFolders;
import dev.gyre.stream.stage.ConnectorCalls;
import dev.gyre.stream.worker.Worker;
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
    private final Plan plan;
    private final ControlState state;
    private final int workerId;
    /** By source, when to list it next. Has only the sources that are listed periodically. */
    private final TreeMap<String, Long> dueNanos = new TreeMap<>();

    /** By source, this node's view of the input folders that all workers list. */
    private final TreeMap<String, InputFolder> folders = new TreeMap<>();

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
        folders.values().forEach(folder -> folder.reset(workers));
    }

    /** Returns whether this worker is the one that lists partitions. */
    private boolean isLister() {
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
                worker.openPartition(owner.id().source(), owner.id().partition());
            }
        }
        for (var stage : plan.stages()) {
            if (stage.root().part() instanceof Vertex.Part.Reads) {
                var source = stage.root().name();
                worker.partitionsAssigned(source, state.areAssigned(source), state.areAssignedSoFar(source));
            }
        }
    }

    /** Lists and reports the partitions of each source that is due. This calls user code. */
    void listDueSources(ReportSender reports, long nowNanos) {
        folders.values().forEach(folder -> folder.listIfDue(nowNanos).ifPresent(observations));
        if (!isLister()) {
            return;
        }
        for (var stage : plan.stages()) {
            var name = stage.root().name();
            if (stage.root().part() instanceof Vertex.Part.Reads(var source) && !folders.containsKey(name)) {
                var every = source.listedEvery();
                boolean isDue = every.isEmpty()
                        ? !state.isClosed(name)
                        : dueNanos.getOrDefault(name, Long.MIN_VALUE) <= nowNanos;
                if (isDue) {
                    every.ifPresent(wait -> dueNanos.put(name, nowNanos + wait.toNanos()));
                    reports.sendOnce(new Report.PartitionsListed(
                            state.generation(), name, names(name, source), every.isEmpty()));
                }
            }
        }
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
