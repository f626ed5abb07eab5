package dev.gyre.core.health;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Everything that is known to be wrong with one node. The probes, the status, the problems of a Raft group and the
 * health metrics are all views of it, so they cannot disagree.
 *
 * <p>It has two kinds of input. A {@link Finding} needs an operator: a {@link Part} has stalled, or some code has
 * reported a problem. A reason for {@linkplain #notReady not being ready} may pass by itself, as an election does.
 *
 * <p>Each Raft group has a readiness of its own, so that one that has failed does not take the others out of service. The
 * node's first group stands for its place in the cluster, and counts for the node, unless its machine has failed while
 * another group serves. A further group counts only while it is {@linkplain GroupReadiness#awaitFor awaited}.
 *
 * <p>No method waits for the node's thread, and stalls are computed when they are asked for, so the answers stay true
 * while that thread is blocked. Thread-safe.
 */
public final class Health implements HealthSource {
    /** Far longer than a step or a sync takes on a busy machine, and shorter than the usual periods of probes. */
    public static final Duration DEFAULT_STALL_TIMEOUT = Duration.ofSeconds(5);

    private final LongSupplier clockNanos;
    private final long stallTimeoutNanos;
    private final Section host;
    private final Map<String, Section> groups = new ConcurrentSkipListMap<>();
    private final Map<String, Finding> reasons = new ConcurrentSkipListMap<>();

    /** By component, in the order of their starts. */
    private final Map<String, GroupReadiness> raftGroups = Collections.synchronizedMap(new LinkedHashMap<>());

    /** @param clockNanos a monotonic clock that any thread may read */
    public Health(LongSupplier clockNanos, Duration stallTimeout) {
        this.clockNanos = clockNanos;
        this.stallTimeoutNanos = stallTimeout.toNanos();
        this.host = new Section(clockNanos, stallTimeoutNanos);
    }

    /** Returns the health of a node. If its host keeps none, the result is a new one that only the caller knows. */
    public static Health of(NodeContext<?, ?> node) {
        return node.monitoring() instanceof HealthSource source
                ? source.health()
                : new Health(node::nowNanos, DEFAULT_STALL_TIMEOUT);
    }

    @Override
    public Health health() {
        return this;
    }

    public long stallTimeoutNanos() {
        return stallTimeoutNanos;
    }

    /** Returns the section for the parts that all services of the node depend on. */
    public Section host() {
        return host;
    }

    /** Adds the watch of the node's disk. */
    public Watch watchDisk(String node) {
        return host.watch(
                Part.DISK,
                "disk",
                seconds -> "the disk of " + node + " has not completed a sync for " + seconds
                        + " s, so the node stores nothing. Check the disk, and do not stop another node meanwhile");
    }

    /** Adds an empty section that counts for the whole node. It replaces any earlier one of that name. */
    public Section addGroup(String name) {
        var section = new Section(clockNanos, stallTimeoutNanos);
        groups.put(name, section);
        return section;
    }

    public void removeGroup(String name, Section section) {
        groups.remove(name, section);
    }

    /** Adds a Raft group, which replaces any earlier one of that name. */
    public GroupReadiness addRaftGroup(String name) {
        var group = new GroupReadiness(name, new Section(clockNanos, stallTimeoutNanos), clockNanos);
        raftGroups.put(group.component(), group);
        return group;
    }

    public void removeRaftGroup(GroupReadiness group) {
        raftGroups.remove(group.component(), group);
    }

    private List<GroupReadiness> raftGroups() {
        return List.copyOf(raftGroups.values());
    }

    @Override
    public void notReady(String component, Problem reason) {
        var finding = new Finding(component, Severity.NOT_READY, reason);
        var group = raftGroups.get(component);
        if (group == null) {
            reasons.put(component, finding);
        } else {
            group.setRaftReason(Optional.of(finding));
        }
    }

    @Override
    public void ready(String component) {
        reasons.remove(component);
        var group = raftGroups.get(component);
        if (group != null) {
            group.setRaftReason(Optional.empty());
        }
    }

    /** Returns the findings of at least the given severity: those of the host, and then those of each group. */
    public List<Finding> findings(Severity least) {
        return sections()
                .flatMap(section -> section.findings().stream())
                .filter(finding -> finding.severity().isAtLeast(least))
                .toList();
    }

    /** Returns everything that keeps the node from serving. */
    public List<Finding> notReadyReasons() {
        var found = new ArrayList<>(sharedReasons().toList());
        var all = raftGroups();
        for (var group : all) {
            boolean counts = group.equals(all.getFirst())
                    ? !group.hasMachineFailed() || all.stream().noneMatch(GroupReadiness::servesClients)
                    : group.isAwaited() && !group.hasMachineFailed();
            if (counts) {
                found.addAll(group.reasons());
            }
        }
        return found;
    }

    /** Returns everything that keeps the node from serving a Raft group, or nothing if it does not run that group. */
    public Optional<List<Finding>> notReadyReasons(String group) {
        return Optional.ofNullable(raftGroups.get(GroupReadiness.componentOf(group)))
                .map(own ->
                        Stream.concat(sharedReasons(), own.reasons().stream()).toList());
    }

    /** Returns the Raft groups that have reasons of their own not to be ready, each with the first one. */
    public SortedMap<String, Finding> groupsNotReady() {
        var found = new TreeMap<String, Finding>();
        for (var group : raftGroups()) {
            group.reasons().stream().findFirst().ifPresent(reason -> found.put(group.name(), reason));
        }
        return found;
    }

    private Stream<Finding> sharedReasons() {
        return Stream.concat(
                        sharedSections().flatMap(section -> section.findings().stream()), reasons.values().stream())
                .filter(finding -> finding.severity().isAtLeast(Severity.NOT_READY));
    }

    /** Returns the longest time for which a part has been stalled in any section, or 0 if it makes progress in all. */
    public long stalledNanos(Part part) {
        return sections().mapToLong(section -> section.stalledNanos(part)).max().orElse(0);
    }

    private Stream<Section> sections() {
        return Stream.concat(sharedSections(), raftGroups().stream().map(GroupReadiness::section));
    }

    private Stream<Section> sharedSections() {
        return Stream.concat(Stream.of(host), groups.values().stream());
    }
}
