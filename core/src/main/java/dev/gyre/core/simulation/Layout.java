package dev.gyre.core.simulation;

import dev.gyre.core.Internal;
import dev.gyre.core.host.Application;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.simulation.ScenarioScript.Group;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The nodes of one run, simulated or real, and their roles. Added services and clients are not among them. Not thread-safe.
 *
 * @hidden
 */
@Internal
public final class Layout {
    private final Roles roles;
    private final List<Group> groups;
    private final List<List<String>> clusters;
    private final Map<String, Group> groupsByNode = new LinkedHashMap<>();
    private final Map<String, List<String>> sparedByFault = new LinkedHashMap<>();

    /** @param groups the nodes of each role, beginning with the one that clients call */
    Layout(Roles roles, List<Group> groups) {
        this.roles = roles;
        this.groups = groups;
        this.clusters = groups.stream().map(Group::machines).toList();
        groups.forEach(group -> group.machines().forEach(id -> groupsByNode.put(id, group)));
    }

    /** Returns the layout of one cluster. */
    public static Layout of(List<String> nodes) {
        return of(nodes, Optional.empty());
    }

    /**
     * Returns the layout of one cluster or of an application.
     *
     * @param entries the nodes that clients call. In an application they are of one role, and shrinking may have removed its others
     * @throws IllegalArgumentException if they belong to no role of the application
     */
    public static Layout of(List<String> entries, Optional<Application> application) {
        var roles = application
                .map(it -> Roles.of(it, it.roleOf(entries.getFirst())))
                .orElse(Roles.NONE);
        var groups = new ArrayList<>(List.of(new Group(roles.ownName(), entries, Optional.empty())));
        roles.others().forEach(role -> groups.add(new Group(role.name(), role.nodeIds(), Optional.empty())));
        return new Layout(roles, groups);
    }

    /** Returns the founders of the role that clients call. */
    public List<String> entries() {
        return groups.getFirst().founders();
    }

    /** Returns the nodes of each role, beginning with that of the {@link #entries}, and including those that may join. */
    public List<List<String>> clusters() {
        return clusters;
    }

    /** Returns all nodes. */
    public List<String> nodes() {
        return List.copyOf(groupsByNode.keySet());
    }

    boolean contains(String id) {
        return groupsByNode.containsKey(id);
    }

    /** Returns the role of a node, unless it is a numbered one or the id denotes no node. */
    private Optional<SimulatedRole<?, ?>> roleOf(String id) {
        return Optional.ofNullable(groupsByNode.get(id)).flatMap(group -> roles.named(group.role()));
    }

    /** Returns the role of a node if it is not that of the {@link #entries}. */
    Optional<SimulatedRole<?, ?>> otherRoleOf(String id) {
        return roleOf(id).filter(role -> !roles.isOwn(role));
    }

    /** Returns the {@code nodeIds()} of a node or of an added service. */
    public List<String> peersOf(String id) {
        return roleOf(id)
                .flatMap(SimulatedRole::givenPeers)
                .orElse(groupsByNode.getOrDefault(id, groups.getFirst()).founders());
    }

    /** Returns whether two ids are those of nodes in different clusters. */
    public boolean isRemote(String one, String other) {
        var from = groupsByNode.get(one);
        var to = groupsByNode.get(other);
        return from != null
                && to != null
                && !from.role().equals(to.role())
                && !roles.listsPeer(from.role(), other)
                && !roles.listsPeer(to.role(), one);
    }

    /** Returns the nodes that stand for outside systems. */
    public List<String> stubs() {
        return roles.all()
                .filter(SimulatedRole::isStub)
                .map(SimulatedRole::name)
                .toList();
    }

    /** Returns the nodes that a fault must not strike. */
    public List<String> spared(String fault) {
        return sparedByFault.computeIfAbsent(
                fault,
                absent -> groups.stream()
                        .filter(group -> roles.spares(group.role(), fault))
                        .flatMap(group -> group.machines().stream())
                        .toList());
    }

    /** Returns the founders of the roles that are clusters of their own, and that allow at least one of these faults of an operator. */
    public List<List<String>> administrable(List<String> faults) {
        return groups.stream()
                .filter(group -> roles.isCluster(group.role()))
                .filter(group -> faults.stream().anyMatch(fault -> !roles.spares(group.role(), fault)))
                .map(Group::founders)
                .toList();
    }

    /** Configures a network with the nodes, the calls allowed between them, and the messages exempt from faults. */
    public void configure(SimulatedNetwork network) {
        nodes().forEach(network::nameNode);
        stubs().forEach(network::nameStub);
        if (groups.size() > 1) {
            network.treatAsRemote(
                    letter -> isRemote(letter.src(), letter.dest()),
                    letter -> roles.mayCall(roleName(letter.src()), roleName(letter.dest())));
        }
        spared(Faults.LOSS).forEach(id -> network.spare(id, SimulatedNetwork.Fate.LOST));
        spared(Faults.DUPLICATE).forEach(id -> network.spare(id, SimulatedNetwork.Fate.REPEATED));
        spared(Faults.REORDER).forEach(id -> network.spare(id, SimulatedNetwork.Fate.HELD));
    }

    private String roleName(String id) {
        var group = groupsByNode.get(id);
        return group == null ? "" : group.role();
    }
}
