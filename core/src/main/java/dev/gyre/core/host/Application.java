package dev.gyre.core.host;

import dev.gyre.core.config.Configuration;
import dev.gyre.core.config.Help;
import dev.gyre.core.config.Setting;
import java.util.List;

/**
 * A system of several {@linkplain ServiceRole roles}. It is described once, and then runs as processes, on a {@link LocalHost} and in a
 * {@link dev.gyre.core.simulation.Simulation}.
 *
 * <pre>{@code
 * public static final Application APPLICATION = Application.of(GATEWAYS, STORES, TREASURERS, PAYMENTS);
 * }</pre>
 *
 * <p>This class is immutable.
 *
 * @since 0.6.0
 */
public final class Application {
    /** The first argument that starts all nodes in one process. */
    private static final String ALL = "all";

    private final List<ServiceRole<?, ?>> roles;

    private Application(List<ServiceRole<?, ?>> roles) {
        this.roles = roles;
    }

    /**
     * Returns the application that consists of these roles.
     *
     * @throws IllegalArgumentException if there is none, if an id could belong to two roles, or if a role calls one that is missing
     */
    public static Application of(ServiceRole<?, ?>... roles) {
        var all = List.of(roles);
        var names = all.stream().map(ServiceRole::name).toList();
        if (all.isEmpty()) {
            throw new IllegalArgumentException("an application needs at least one role");
        }
        for (var role : all) {
            var id = role.nodeIds().getFirst();
            var claimants = all.stream()
                    .filter(other -> other.name().equals(role.name()) || other.names(id))
                    .toList();
            if (claimants.size() > 1) {
                throw new IllegalArgumentException(
                        "the ids of the roles " + claimants + " cannot be told apart; rename one");
            }
            if (role.callees().contains(role.name()) || !names.containsAll(role.callees())) {
                throw new IllegalArgumentException("the role " + role.name() + " calls " + role.callees()
                        + ", which must be other roles among " + names);
            }
        }
        return new Application(all);
    }

    /** Returns the roles, in the order in which they were given. */
    public List<ServiceRole<?, ?>> roles() {
        return roles;
    }

    /** Returns the ids of all nodes, role by role. */
    public List<String> nodeIds() {
        return roles.stream().flatMap(role -> role.nodeIds().stream()).toList();
    }

    /**
     * Returns the role of a node. Its id is the name of the role and a number, which may be beyond the role's size.
     *
     * @throws IllegalArgumentException if there is no such role
     */
    public ServiceRole<?, ?> roleOf(String id) {
        return roles.stream()
                .filter(role -> role.names(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(id + " belongs to none of the roles " + roles));
    }

    /**
     * Runs the application on the network, and exits the JVM when it stops. This method does not return, and requires the artifact
     * {@code gyre-net}. It takes the settings of {@link Node#run}.
     *
     * <p>With {@code --node}, the process is that node. {@code --peers} lists the addresses of the nodes of all roles, so it can be the
     * same for every process. The node calls those of other roles with the authorities of its {@code --tls-ca}, and with the token in
     * the variable {@code GYRE_TOKEN}.
     *
     * <p>If the first argument is {@code all}, the process runs every node. Unless {@code --peers} is given, they listen on loopback at
     * consecutive ports from 7000 on, in the order of {@link #nodeIds}. The ports of {@code --http} and {@code --probes} are consecutive too.
     *
     * @param arguments the command-line arguments of the process
     */
    public void run(String... arguments) {
        var words = List.of(arguments);
        boolean isAll = !words.isEmpty() && words.getFirst().equals(ALL);
        var flags = isAll ? words.subList(1, words.size()) : words;
        try {
            var config = Configuration.of(Configuration.Kind.SERVER, flags);
            if (config.isHelp()) {
                Help.printAndExit(help());
            }
            if (isAll == config.get(Setting.NODE).isPresent()) {
                throw new IllegalArgumentException("give either --node, or all as the first argument.\n" + usage());
            }
        } catch (IllegalArgumentException e) {
            throw Help.exit(e);
        }
        Node.exitWith(host -> host.run(this, isAll, flags));
    }

    String help() {
        return usage() + "\n\n" + Help.of(NodeConfig::applies);
    }

    private String usage() {
        return """
                usage: --node ID --peers ID=HOST:PORT,... [FLAG...]   runs one node; the list has the nodes of all roles
                       all [FLAG...]                                  runs all nodes in this process
                nodes: %s""".formatted(String.join(" ", nodeIds()));
    }
}
