package dev.gyre.core.host;

import dev.gyre.core.Internal;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.config.Configuration;
import java.util.List;
import java.util.ServiceLoader;

/**
 * The service provider interface through which {@link Node#run} starts a node on the network. The artifact
 * {@code gyre-net} implements it. Applications do not need to implement or call it.
 *
 * @hidden
 */
@Internal
public interface NetworkHost {
    /**
     * The system property that turns the process into a training run for the JVM's ahead-of-time cache. Its value is a
     * file with sample requests, one JSON body per line. The process ignores the host's settings, runs three nodes in a
     * temporary folder under that load for a while, and exits. See {@code docs/reference/startup.md}.
     */
    String TRAINING_PROPERTY = "gyre.training";

    /**
     * Runs a node and blocks until it stops.
     *
     * @param configuration the settings of the process, which have been checked
     * @return the exit code for the process
     */
    <M, S> int run(Class<M> payloads, ServiceFactory<M, S> factory, Configuration configuration);

    /**
     * Runs one node of an application or all of them, and blocks until they stop.
     *
     * @param flags the arguments of the process, which have not been checked
     * @return the exit code for the process
     */
    int run(Application application, boolean isAll, List<String> flags);

    /**
     * Returns the implementation that is on the class path or module path.
     *
     * @throws IllegalStateException if there is none
     */
    static NetworkHost find() {
        return ServiceLoader.load(NetworkHost.class)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("listening on the network requires the artifact"
                        + " dev.gyre:gyre-net: add it to the dependencies, or leave out --listen"));
    }
}
