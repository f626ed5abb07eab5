package dev.gyre.core.host;

import dev.gyre.core.ServiceFactory;
import dev.gyre.core.codec.IncomingMessage;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One kind of node of an {@link Application}: its name, its service, its number of nodes, and the roles that it calls. The nodes of a role
 * are each other's peers, and form one cluster.
 *
 * <p>This class is immutable: each method that sets something returns a new role.
 *
 * @param <M> the payload type of the service
 * @param <S> the signal type of the service
 * @since 0.6.0
 */
public final class ServiceRole<M, S> {
    /** Other characters separate the targets of faults, and the parts of settings. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]*");

    private final String name;
    private final Class<M> payloads;
    private final ServiceFactory<M, S> factory;
    private final boolean isStub;
    private final int count;
    private final List<String> callees;

    private ServiceRole(
            String name,
            Class<M> payloads,
            ServiceFactory<M, S> factory,
            boolean isStub,
            int count,
            List<String> callees) {
        this.name = name;
        this.payloads = payloads;
        this.factory = factory;
        this.isStub = isStub;
        this.count = count;
        this.callees = callees;
    }

    /**
     * Returns a role with three nodes, which are named after it: {@code store0}, {@code store1} and {@code store2}.
     *
     * @param name letters, digits, {@code -} and {@code _}. It must not be {@code c} alone or with a number, which denotes a client
     * @param payloads the sealed interface of the service's payloads
     * @param factory creates the service, at every start of a node
     * @throws IllegalArgumentException if the name is not valid
     */
    public static <M, S> ServiceRole<M, S> of(String name, Class<M> payloads, ServiceFactory<M, S> factory) {
        return new ServiceRole<>(requireName(name), payloads, factory, false, 3, List.of());
    }

    /**
     * Returns a role that stands for an outside system, such as a payment service. It has one node, whose id is the name. A simulation
     * never crashes that node, so it can keep its state in memory.
     *
     * @throws IllegalArgumentException if the name is not {@linkplain #of valid}
     */
    public static <M, S> ServiceRole<M, S> stub(String name, Class<M> payloads, ServiceFactory<M, S> factory) {
        return new ServiceRole<>(requireName(name), payloads, factory, true, 1, List.of());
    }

    private static String requireName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "the name of a role must start with a letter, and have only letters, digits,"
                            + " - and _, but was \"" + name + "\"");
        }
        if (IncomingMessage.isReservedId(name)) {
            throw new IllegalArgumentException("a role cannot be named \"" + name
                    + "\", because ids such as c1 denote clients; choose another name");
        }
        return name;
    }

    /**
     * Returns this role with another number of nodes.
     *
     * @throws IllegalArgumentException if {@code nodeCount} is less than 1, or if this is a stub and it is more
     */
    public ServiceRole<M, S> nodes(int nodeCount) {
        if (nodeCount < 1 || (isStub && nodeCount > 1)) {
            throw new IllegalArgumentException("the role " + name + " must have " + (isStub ? "exactly" : "at least")
                    + " 1 node, but the count was " + nodeCount);
        }
        return new ServiceRole<>(name, payloads, factory, isStub, nodeCount, callees);
    }

    /**
     * Returns this role with further roles whose nodes it may call with {@link dev.gyre.core.Network#rpc}. It gets the addresses of only
     * these, and is a client to them.
     *
     * @param roles the names of the roles
     */
    public ServiceRole<M, S> calling(String... roles) {
        var all = Stream.concat(callees.stream(), Stream.of(roles)).distinct().toList();
        return new ServiceRole<>(name, payloads, factory, isStub, count, all);
    }

    /** Returns the name. */
    public String name() {
        return name;
    }

    /** Returns the sealed interface of the service's payloads. */
    public Class<M> payloads() {
        return payloads;
    }

    /** Returns the factory of the service. */
    public ServiceFactory<M, S> factory() {
        return factory;
    }

    /** Returns whether this role stands for an outside system. */
    public boolean isStub() {
        return isStub;
    }

    /** Returns the names of the roles that this one calls. */
    public List<String> callees() {
        return callees;
    }

    /** Returns the ids of the nodes. */
    public List<String> nodeIds() {
        return isStub
                ? List.of(name)
                : IntStream.range(0, count).mapToObj(i -> name + i).toList();
    }

    /** Returns whether an id is this role's name with a number, as that of a node that an operator adds later is too. */
    boolean names(String id) {
        return isStub
                ? id.equals(name)
                : id.startsWith(name) && id.substring(name.length()).matches("\\d+");
    }

    /** Returns the name and the ids of the nodes. */
    @Override
    public String toString() {
        return name + nodeIds();
    }
}
