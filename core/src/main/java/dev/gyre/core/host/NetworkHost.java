package dev.gyre.core.host;

import dev.gyre.core.ServiceFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.Set;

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

    /** The arguments that belong to this host, each with a value after it. */
    Set<String> FLAGS = Set.of(
            LISTEN,
            NODE,
            "--peers",
            "--cluster",
            "--http",
            "--tls-cert",
            "--tls-key",
            "--tls-ca",
            "--stop-timeout",
            "--advertise",
            "--probes",
            "--auth-tokens",
            "--auth-clients",
            "--tls-client-ca",
            "--max-connections",
            "--idle-timeout",
            CONFIG,
            Node.DATA_DIR);

    /** Those without a value. */
    Set<String> SWITCHES = Set.of("--insecure", "--help");

    /**
     * Runs a node until somebody ends it.
     *
     * @param arguments what the process was started with
     * @return the exit code of the process
     */
    <M, S> int run(Class<M> payloads, ServiceFactory<M, S> factory, List<String> arguments);

    /** Whether a process that was started so is to be a node on the network: its arguments, the environment or its file of settings say where it listens. */
    static boolean isWanted(String... arguments) {
        var all = Arrays.asList(arguments);
        return all.contains(LISTEN) || System.getenv(LISTEN_VARIABLE) != null || isWantedByFile(all);
    }

    private static boolean isWantedByFile(List<String> arguments) {
        int value = arguments.indexOf(CONFIG) + 1;
        var file = value > 0 && value < arguments.size() ? arguments.get(value) : System.getenv(CONFIG_VARIABLE);
        if (file == null) {
            return false;
        }
        var settings = new Properties();
        try (var in = Files.newBufferedReader(Path.of(file))) {
            settings.load(in);
        } catch (IOException | IllegalArgumentException e) {
            return arguments.contains(
                    NODE); // which the host on the network reports; else it may be a flag of the service
        }
        return settings.containsKey(LISTEN.substring(2));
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

    /** The arguments that are for the service. */
    static String[] withoutFlags(String... arguments) {
        List<String> rest = new ArrayList<>();
        for (int i = 0; i < arguments.length; i++) {
            if (FLAGS.contains(arguments[i])) {
                i++; // its value
            } else if (!SWITCHES.contains(arguments[i])) {
                rest.add(arguments[i]);
            }
        }
        return rest.toArray(String[]::new);
    }
}
