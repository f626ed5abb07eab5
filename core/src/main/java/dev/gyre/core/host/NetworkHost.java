package dev.gyre.core.host;

import dev.gyre.core.Internal;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.config.Argument;
import dev.gyre.core.config.Configuration;
import dev.gyre.core.config.Form;
import dev.gyre.core.config.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The service provider interface through which {@link Node#run} starts a node on the network. The artifact
 * {@code gyre-net} implements it. Applications do not need to implement or call it.
 *
 * @hidden
 */
@Internal
public interface NetworkHost {
    /** The flag that sets the address to listen on, and thereby selects the network host. */
    String LISTEN = "--listen";

    /** The environment variable that corresponds to {@value #LISTEN}. */
    String LISTEN_VARIABLE = "GYRE_LISTEN";

    /** The flag that names a configuration file. */
    String CONFIG = "--config";

    /** The environment variable that corresponds to {@value #CONFIG}. */
    String CONFIG_VARIABLE = "GYRE_CONFIG";

    /** The flag that sets the node's id. */
    String NODE = "--node";

    /**
     * The system property that turns the process into a training run for the JVM's ahead-of-time cache. Its value is a
     * file with sample requests, one JSON body per line. The process ignores the host's settings, runs three nodes in a
     * temporary folder under that load for a while, and exits. See {@code docs/reference/startup.md}.
     */
    String TRAINING_PROPERTY = "gyre.training";

    /** The flags of this host that take a value. */
    Set<String> FLAGS = Setting.all().stream()
            .filter(flag -> !flag.isForService() && flag.form() != Form.SWITCH)
            .map(Setting::flag)
            .collect(Collectors.toUnmodifiableSet());

    /** The flags of this host that take no value. */
    Set<String> SWITCHES = Set.of("--insecure", "--help");

    /**
     * Runs a node and blocks until it stops.
     *
     * @param arguments the command-line arguments of the process, including the host's flags
     * @return the exit code for the process
     */
    <M, S> int run(Class<M> payloads, ServiceFactory<M, S> factory, List<String> arguments);

    /** Returns whether the arguments, the environment or the configuration file say where the node listens. */
    static boolean isWanted(String... arguments) {
        return Configuration.listens(List.of(arguments), System.getenv());
    }

    /**
     * Returns the implementation that is on the class path or module path.
     *
     * @throws IllegalStateException if there is none
     */
    static NetworkHost find() {
        return ServiceLoader.load(NetworkHost.class)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("listening on the network requires the artifact"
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
            var flag = Setting.ofFlag(argument.name())
                    .filter(known ->
                            known.scope() == Setting.Scope.NETWORK || known.scope() == Setting.Scope.EVERY_HOST);
            if (flag.isPresent()) {
                i += argument.wordsAs(flag.get()) - 1;
            } else if (!SWITCHES.contains(words.get(i))) {
                rest.add(words.get(i));
            }
        }
        return rest.toArray(String[]::new);
    }
}
