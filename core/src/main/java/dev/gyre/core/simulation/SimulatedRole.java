package dev.gyre.core.simulation;

import dev.gyre.core.ServiceFactory;
import dev.gyre.core.host.ServiceRole;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.search.FaultSelection;
import dev.gyre.core.search.Program;
import java.util.List;
import java.util.Optional;

/**
 * One kind of node in a simulation of a whole application: its service, its number of nodes, and the faults that it must
 * tolerate. The nodes of all roles share one network, and call each other by id.
 *
 * <pre>{@code
 * var stores = SimulatedRole.of("store", Store.class, StoreNode::new).nodes(3);
 * var bank = SimulatedRole.stub("bank", Bank.class, BankStub::new);
 * var gateways = SimulatedRole.of("gateway", Shop.class, Gateway::new).nodes(2);
 * var simulation = Simulation.of(gateways).with(stores).with(bank);
 * }</pre>
 *
 * <p>This class is immutable: each method that sets something returns a new role.
 *
 * @param <M> the payload type of the service
 * @param <S> the signal type of the service
 * @see Simulation#with(SimulatedRole)
 * @since 0.5.0
 */
public final class SimulatedRole<M, S> {
    private final ServiceRole<M, S> role;
    private final Options options;

    /** One version of a role's program. */
    record Version<P, T>(Class<P> payloads, ServiceFactory<P, T> factory) {
        static <P, T> Version<P, T> of(Program<P, T> program) {
            return new Version<>(program.payloads(), program.factory());
        }

        void installOn(SimulatedNode<?, ?> node) {
            node.upgrade(payloads, factory);
        }
    }

    /** The settings that a role may leave to its simulation. */
    private record Options(
            List<String> arguments,
            Optional<List<String>> peers,
            Optional<FaultSelection> faults,
            Optional<Version<?, ?>> upgrade) {}

    private SimulatedRole(ServiceRole<M, S> role, Options options) {
        this.role = role;
        this.options = options;
    }

    /**
     * Returns the simulated form of a role of an application, to which settings for the simulation can be added.
     *
     * @since 0.6.0
     */
    public static <M, S> SimulatedRole<M, S> of(ServiceRole<M, S> role) {
        var plain =
                new SimulatedRole<>(role, new Options(List.of(), Optional.empty(), Optional.empty(), Optional.empty()));
        return role.isStub() ? plain.nemesis(FaultSelection.WITHOUT_CRASHES) : plain;
    }

    /**
     * Returns a role with three nodes, which suffer all faults of their simulation. They are named after the role:
     * {@code store0}, {@code store1} and so on.
     *
     * @param name letters, digits, {@code -} and {@code _}. It must not be {@code c} alone or with a number, which denotes a client
     * @param payloads the sealed interface of the service's payloads
     * @param factory creates the service, at every start and restart of a node
     * @throws IllegalArgumentException if the name is not valid
     */
    public static <M, S> SimulatedRole<M, S> of(String name, Class<M> payloads, ServiceFactory<M, S> factory) {
        return of(ServiceRole.of(name, payloads, factory));
    }

    /**
     * Returns a role that stands for an outside system, such as a payment service. It has one node, whose id is the name. That
     * node never crashes, so it can keep its state in memory, but it is paused, and its messages are lost and delayed.
     *
     * @throws IllegalArgumentException if the name is not {@linkplain #of(String, Class, ServiceFactory) valid}
     */
    public static <M, S> SimulatedRole<M, S> stub(String name, Class<M> payloads, ServiceFactory<M, S> factory) {
        return of(ServiceRole.stub(name, payloads, factory));
    }

    private SimulatedRole<M, S> with(Options changed) {
        return new SimulatedRole<>(role, changed);
    }

    /**
     * Returns this role with another number of nodes.
     *
     * @throws IllegalArgumentException if {@code nodeCount} is less than 1, or if this is a stub and it is more
     */
    public SimulatedRole<M, S> nodes(int nodeCount) {
        return new SimulatedRole<>(role.nodes(nodeCount), options);
    }

    /** Returns this role with a value of {@link dev.gyre.core.NodeContext#arguments}. By default there are none. */
    public SimulatedRole<M, S> arguments(String... arguments) {
        return with(new Options(List.of(arguments), options.peers, options.faults, options.upgrade));
    }

    /**
     * Returns this role with a value of {@link dev.gyre.core.NodeContext#nodeIds}, for roles that form one cluster. By default
     * those are the role's own nodes. A node can call those of other roles in any case, but as on a real network it cannot
     * send them one-way messages, and a call to them is never duplicated.
     *
     * @param nodeIds ids of the simulation's nodes, which must include those of this role
     */
    public SimulatedRole<M, S> peers(List<String> nodeIds) {
        return with(new Options(options.arguments, Optional.of(List.copyOf(nodeIds)), options.faults, options.upgrade));
    }

    /**
     * Returns this role with a limit on its faults. Of those that the simulation allows, only these strike its nodes and the
     * links to them.
     *
     * @param names as for {@link Simulation#nemesis}. Without a name, no fault strikes the role
     * @throws IllegalArgumentException if a name is unknown
     */
    public SimulatedRole<M, S> nemesis(String... names) {
        var selection = FaultSelection.parse(String.join(",", names));
        selection.requireKnown(Roles.FURTHER_FAULTS);
        return with(new Options(options.arguments, options.peers, Optional.of(selection), options.upgrade));
    }

    /**
     * Returns this role with a newer version of its service. During the chaos phase, the nemesis shuts the nodes down
     * gracefully, one at a time, and starts each with the newer version on the same disk. A run may end with both versions.
     * {@link SimulationRun#upgrade} upgrades a node at a time of the scenario's choice.
     *
     * @param payloads the protocol of the newer version. If it is another class, messages are converted through JSON
     */
    public <N, T> SimulatedRole<M, S> upgradesTo(Class<N> payloads, ServiceFactory<N, T> factory) {
        var newer = new Version<>(payloads, factory);
        return with(new Options(options.arguments, options.peers, options.faults, Optional.of(newer)));
    }

    /** Returns the name. */
    public String name() {
        return role.name();
    }

    /** Returns the ids of the nodes. */
    public List<String> nodeIds() {
        return role.nodeIds();
    }

    Version<M, S> firstVersion() {
        return new Version<>(role.payloads(), role.factory());
    }

    Optional<Version<?, ?>> newerVersion() {
        return options.upgrade;
    }

    List<String> nodeArguments() {
        return options.arguments;
    }

    Optional<List<String>> givenPeers() {
        return options.peers;
    }

    /** Returns whether this is one of the given roles, without settings for the simulation. */
    boolean isPlainAmong(List<ServiceRole<?, ?>> described) {
        return described.contains(role) && options.equals(of(role).options);
    }

    boolean isStub() {
        return role.isStub();
    }

    boolean allows(String fault) {
        return options.faults.map(selection -> selection.selects(fault)).orElse(true);
    }

    /** Returns whether the nemesis upgrades this role. Only a minus sign prevents that, because a newer version asks for it. */
    boolean isUpgraded() {
        return options.upgrade.isPresent()
                && options.faults.stream()
                        .noneMatch(selection -> selection.excluded().contains(Faults.UPGRADE));
    }

    /** Returns the name and the ids of the nodes. */
    @Override
    public String toString() {
        return role.toString();
    }
}
