package dev.gyre.core.simulation;

import dev.gyre.core.host.Application;
import dev.gyre.core.host.ServiceRole;
import dev.gyre.core.nemesis.Faults;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The roles of a simulation.
 *
 * @param own the role of the simulation's own nodes, unless they are just numbered
 * @param others the roles that run beside them
 * @param application the description from which they come, if there is one
 */
record Roles(Optional<SimulatedRole<?, ?>> own, List<SimulatedRole<?, ?>> others, Optional<Application> application) {
    /** The faults that a scenario can have besides those that {@link Faults} lists for every test. */
    static final List<String> FURTHER_FAULTS = Stream.concat(Faults.scenarioNames().stream(), Operators.FAULTS.stream())
            .toList();

    static final Roles NONE = new Roles(Optional.empty(), List.of(), Optional.empty());

    /** Returns the roles of an application, of which one is replaced by {@code own}. */
    static Roles of(Application application, ServiceRole<?, ?> own) {
        var others = application.roles().stream()
                .filter(role -> !role.name().equals(own.name()))
                .<SimulatedRole<?, ?>>map(SimulatedRole::of)
                .toList();
        if (others.size() == application.roles().size()) {
            throw new IllegalArgumentException(own.name() + " is none of the roles " + application.roles());
        }
        return new Roles(Optional.of(SimulatedRole.of(own)), others, Optional.of(application));
    }

    Roles withOwn(Optional<SimulatedRole<?, ?>> role) {
        return new Roles(role, others, application);
    }

    /** Adds a role, or replaces that of the application with a variant. */
    Roles with(SimulatedRole<?, ?> role) {
        var names = others.stream().map(SimulatedRole::name).toList();
        int index = names.indexOf(role.name());
        if (isOwn(role) || (index >= 0 && described(role.name()).isEmpty())) {
            throw new IllegalArgumentException("the simulation already has a role named " + role.name()
                    + (isOwn(role) ? "; to replace its own role, call running" : ""));
        }
        var more = new ArrayList<>(others);
        if (index >= 0) {
            more.set(index, role);
        } else {
            more.add(role);
        }
        return new Roles(own, List.copyOf(more), application);
    }

    private Optional<ServiceRole<?, ?>> described(String name) {
        for (var role : application.map(Application::roles).orElse(List.of())) {
            if (role.name().equals(name)) {
                return Optional.of(role);
            }
        }
        return Optional.empty();
    }

    /** Returns whether one role may call another. That is limited only between the roles of the application. */
    boolean mayCall(String caller, String callee) {
        var from = described(caller);
        return from.isEmpty()
                || from.get().callees().contains(callee)
                || described(callee).isEmpty();
    }

    Stream<SimulatedRole<?, ?>> all() {
        return Stream.concat(own.stream(), others.stream());
    }

    boolean isEmpty() {
        return own.isEmpty() && others.isEmpty();
    }

    /** Returns whether the roles are exactly those of the application, or there are none. */
    boolean isAsDescribed() {
        var described = application.map(Application::roles).orElse(List.of());
        return all().count() == described.size() && all().allMatch(role -> role.isPlainAmong(described));
    }

    boolean isOwn(SimulatedRole<?, ?> role) {
        return own.filter(it -> it.name().equals(role.name())).isPresent();
    }

    /** Returns whether the nodes of a role form a cluster of their own, which an operator can administer. */
    boolean isCluster(String name) {
        return named(name)
                .map(role -> !role.isStub() && (isOwn(role) || role.givenPeers().isEmpty()))
                .orElse(name.equals(ownName()));
    }

    /** Returns the simulation's role of the same name. */
    SimulatedRole<?, ?> find(SimulatedRole<?, ?> role) {
        return named(role.name())
                .orElseThrow(() -> new IllegalArgumentException("the simulation has no role named " + role.name()
                        + "; add it with Simulation.with. Its roles are " + all().toList()));
    }

    /** Returns the role of a founder, unless that is a numbered node or an added service. */
    Optional<SimulatedRole<?, ?>> of(String node) {
        return all().filter(role -> role.nodeIds().contains(node)).findFirst();
    }

    /** Returns the role of a name, if there is one. */
    Optional<SimulatedRole<?, ?>> named(String name) {
        for (var role : others) { // this runs for each message between two roles
            if (role.name().equals(name)) {
                return Optional.of(role);
            }
        }
        return own.filter(role -> role.name().equals(name));
    }

    /** Returns whether a role was given a node of another role as a peer. */
    boolean listsPeer(String role, String node) {
        return named(role).flatMap(SimulatedRole::givenPeers).orElse(List.of()).contains(node);
    }

    /** Returns the name of the simulation's own role, which is {@code n} for numbered nodes. */
    String ownName() {
        return own.map(SimulatedRole::name).orElse("n");
    }

    /** Returns whether a fault must not strike a role. An upgrade is not subject to the limits of a role. */
    boolean spares(String role, String fault) {
        return !fault.equals(Faults.UPGRADE)
                && named(role).filter(it -> !it.allows(fault)).isPresent();
    }

    /** Returns the nodes that the nemesis upgrades. */
    List<String> upgradable() {
        return all().filter(SimulatedRole::isUpgraded)
                .flatMap(role -> role.nodeIds().stream())
                .toList();
    }

    /** Throws unless the peers of each role include its own nodes, and are all among the given ones. */
    void requirePeersAmong(List<String> nodes) {
        all().forEach(role -> role.givenPeers().ifPresent(peers -> {
            if (!peers.containsAll(role.nodeIds()) || !nodes.containsAll(peers)) {
                throw new IllegalArgumentException("the peers of the role " + role.name() + " must include "
                        + role.nodeIds() + " and be among " + nodes + ", but were " + peers);
            }
        }));
    }
}
