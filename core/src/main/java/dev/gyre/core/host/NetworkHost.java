package dev.gyre.core.host;

import dev.gyre.core.ServiceFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs a node on a network instead of standard streams: what {@link Node#run} looks for when the process is told to listen. It is in the artifact {@code gyre-net};
 * nobody else calls it.
 */
public interface NetworkHost {
    /** The argument that says where a node on the network listens, and so that it is one. */
    String LISTEN = "--listen";

    /** The environment variable for the same. */
    String LISTEN_VARIABLE = "GYRE_LISTEN";

    /** The argument that names a file of settings, which may say that too. */
    String CONFIG = "--config";

    /** The environment variable for the same. */
    String CONFIG_VARIABLE = "GYRE_CONFIG";

    /** The argument that names the node. */
    String NODE = "--node";

    /** The flags of this host that take a value. */
    Set<String> FLAGS = HostFlag.settings().stream()
            .filter(flag -> flag.value() != HostFlag.Value.NONE)
            .map(HostFlag::flag)
            .collect(Collectors.toUnmodifiableSet());

    /** Those without a value. */
    Set<String> SWITCHES = Set.of("--insecure", "--help");

    /**
     * Runs a node until somebody ends it.
     *
     * @param arguments what the process was started with
     * @return the exit code of the process
     */
    <M, S> int run(Class<M> payloads, ServiceFactory<M, S> factory, List<String> arguments);

    /** Returns whether the arguments, the environment or the configuration file say where the node listens. */
    static boolean isWanted(String... arguments) {
        return NodeConfig.listens(List.of(arguments), System.getenv());
    }

    /**
     * The host on the class path or module path.
     *
     * @throws IllegalStateException when there is none
     */
    static NetworkHost find() {
        return ServiceLoader.load(NetworkHost.class)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("to listen on the network a node needs the artifact"
                        + " dev.gyre:gyre-net: add it to the dependencies, or leave out " + LISTEN + " and "
                        + LISTEN_VARIABLE));
    }

    /**
     * Returns the arguments without the flags of this host. A flag with a common name that a service may also use, such
     * as {@code --idle-timeout}, is kept.
     */
    static String[] withoutFlags(String... arguments) {
        var words = List.of(arguments);
        List<String> rest = new ArrayList<>();
        for (int i = 0; i < words.size(); i++) {
            var argument = Argument.at(words, i);
            var flag = HostFlag.of(argument.name())
                    .filter(known ->
                            known.scope() == HostFlag.Scope.NETWORK || known.scope() == HostFlag.Scope.EVERY_HOST);
            if (flag.isPresent()) {
                i += argument.wordsAs(flag.get()) - 1;
            } else if (!SWITCHES.contains(words.get(i))) {
                rest.add(words.get(i));
            }
        }
        return rest.toArray(String[]::new);
    }
}
