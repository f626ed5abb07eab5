package dev.gyre.workloads.engine;

import dev.gyre.core.host.Application;
import dev.gyre.core.host.ServiceRole;
import dev.gyre.core.search.FaultSelection;
import dev.gyre.core.simulation.Letter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The nodes of a run, and their roles if they belong to an {@link Application}. This class is immutable. */
public final class Layout {
    private static final FaultSelection FAULTS_OF_STUBS = FaultSelection.parse(FaultSelection.WITHOUT_CRASHES);

    private final List<String> entries;
    private final List<List<String>> clusters = new ArrayList<>();
    private final Map<String, ServiceRole<?, ?>> roles = new LinkedHashMap<>();

    /**
     * Creates the layout.
     *
     * @param entries the nodes that the workers call. In an application they are of one role, and shrinking may have removed its others
     * @throws IllegalArgumentException if they belong to no role of the application
     */
    public Layout(List<String> entries, Optional<Application> application) {
        this.entries = entries;
        clusters.add(entries);
        application.ifPresent(described -> {
            var own = described.roleOf(entries.getFirst());
            described.roles().stream()
                    .filter(role -> !role.name().equals(own.name()))
                    .forEach(role -> clusters.add(role.nodeIds()));
            nodes().forEach(id -> roles.put(id, described.roleOf(id)));
        });
    }

    /** Returns the layout of one cluster. */
    public static Layout of(List<String> nodes) {
        return new Layout(nodes, Optional.empty());
    }

    /** Returns the nodes that the workers call. */
    public List<String> entries() {
        return entries;
    }

    /** Returns the nodes of each role, beginning with the {@link #entries}. */
    public List<List<String>> clusters() {
        return List.copyOf(clusters);
    }

    /** Returns all nodes. */
    public List<String> nodes() {
        return clusters.stream().flatMap(List::stream).toList();
    }

    /** Returns whether there is more than one role. */
    public boolean hasRoles() {
        return clusters.size() > 1;
    }

    /** Returns the role of a node, unless the id is that of a client or a service, or there is no application. */
    public Optional<ServiceRole<?, ?>> roleOf(String id) {
        return Optional.ofNullable(roles.get(id));
    }

    /** Returns the nodes of the same role as a node, including itself. */
    public List<String> clusterOf(String node) {
        return clusters.stream().filter(ids -> ids.contains(node)).findFirst().orElseThrow();
    }

    /** Returns whether two ids are those of nodes with different roles. */
    public boolean isRemote(String one, String other) {
        var from = roles.get(one);
        var to = roles.get(other);
        return from != null && to != null && !from.name().equals(to.name());
    }

    /** Returns whether the role of a message's sender calls that of its receiver. */
    boolean isDeclared(Letter letter) {
        var callees = roleOf(letter.src()).map(ServiceRole::callees).orElse(List.of());
        return roleOf(letter.dest())
                .map(ServiceRole::name)
                .filter(callees::contains)
                .isPresent();
    }

    /** Returns the nodes that stand for outside systems. */
    List<String> stubs() {
        return roles.values().stream()
                .filter(ServiceRole::isStub)
                .map(ServiceRole::name)
                .toList();
    }

    /** Returns the nodes that a fault must not strike. */
    List<String> spared(String fault) {
        var stubs = stubs();
        return stubs.isEmpty() || FAULTS_OF_STUBS.selects(fault) ? List.of() : stubs;
    }
}
