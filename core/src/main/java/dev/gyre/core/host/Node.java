package dev.gyre.core.host;

import dev.gyre.core.Service;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.config.Configuration;
import dev.gyre.core.config.Help;
import dev.gyre.core.config.Setting;
import dev.gyre.core.log.SafeLogger;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;

/**
 * The entry point for running a node as a process.
 *
 * <pre>{@code
 * public static void main(String[] args) {
 *     Node.run(Msg.class, Counter::new, args);
 * }
 * }</pre>
 *
 * <p>By default the node exchanges JSON lines on standard input and output, as Maelstrom and Gyre's workbench expect.
 * With {@code --listen}, the same program is a TCP server.
 */
public final class Node {
    /** The flag that names the data folder. A node keeps its files in a subfolder named after its id. */
    public static final String DATA_DIR = "--data-dir";

    /**
     * The environment variable that names the data folder if {@value #DATA_DIR} is not given. The workbench sets it.
     */
    public static final String DATA_VARIABLE = "GYRE_DATA_DIR";

    /** Longer than a graceful shutdown should take, and shorter than most process supervisors wait before they kill. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(8);

    private static final Logger log = SafeLogger.of(Node.class);

    private Node() {}

    /**
     * Runs a node on the calling thread, and exits the JVM when the node stops. This method does not return.
     *
     * <p>The node reads messages from standard input and writes messages to standard output. {@code System.out} is
     * redirected to standard error, so that printing cannot corrupt the protocol. The node shuts down gracefully at the
     * end of its input or on SIGTERM. {@link StdioHost} defines the exit codes.
     *
     * <p>If {@code --listen} is set, the node runs as a server on the network instead, which requires the
     * artifact {@code gyre-net}. With {@value #DATA_DIR}, the node keeps its
     * {@linkplain dev.gyre.core.NodeContext#storage files} in a subfolder named after its id. {@link NodeConfig}
     * describes where these settings come from and which arguments the service sees.
     *
     * <p>An invalid setting, an unknown argument or an unknown {@code GYRE_} variable ends the
     * process with exit code 2 and one line on standard error. {@code --help} lists the
     * host's flags.
     *
     * @param payloads the sealed interface of the service's payloads
     * @param factory creates the service once the node's id is known
     * @param arguments the command-line arguments of the process
     */
    public static <M, S> void run(Class<M> payloads, ServiceFactory<M, S> factory, String... arguments) {
        var config = NodeConfig.orExit(arguments).configuration();
        if (config.isHelp()) {
            Help.printAndExit(NodeConfig.help());
        }
        boolean isTraining = System.getProperty(NetworkHost.TRAINING_PROPERTY) != null;
        try {
            if (!isTraining) { // A training run ignores the host's settings, whose files need not exist yet.
                config.check();
            }
        } catch (IllegalArgumentException e) {
            throw Help.exit(e);
        }
        if (config.isNetwork() || isTraining) {
            exitWith(network -> network.run(payloads, factory, config));
            return;
        }
        System.setOut(System.err);
        var host = host(payloads, factory, config);
        var stopped = new CountDownLatch(1);
        var node = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> shutDownGracefully(host, node, stopped), "gyre-end"));
        int code = host.run(new FileInputStream(FileDescriptor.in), new FileOutputStream(FileDescriptor.out));
        stopped.countDown();
        System.exit(code);
    }

    /** Runs something on the network, and exits with its code. */
    static void exitWith(ToIntFunction<NetworkHost> program) {
        NetworkHost host;
        try {
            host = NetworkHost.find();
        } catch (IllegalStateException e) {
            log.error("{}", e.getMessage());
            System.exit(StdioHost.EXIT_FAILED);
            return;
        }
        System.exit(program.applyAsInt(host));
    }

    /** Shuts the node down gracefully from a shutdown hook. The JVM stays alive until this method returns. */
    private static void shutDownGracefully(StdioHost<?, ?> host, Thread node, CountDownLatch stopped) {
        boolean isExit = Arrays.stream(node.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
        if (isExit) {
            return; // the node's thread called System.exit and is waiting for this hook
        }
        host.stop();
        try {
            if (!stopped.await(SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                log.error("the node did not shut down within {}; exiting anyway", SHUTDOWN_TIMEOUT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static <M, S> StdioHost<M, S> host(Class<M> payloads, ServiceFactory<M, S> factory, Configuration config) {
        var host = new StdioHost<>(payloads, config, factory);
        return config.get(Setting.DATA_DIR)
                .map(given -> Path.of(given.value()))
                .map(host::dataIn)
                .orElse(host);
    }

    /** Runs a node whose service does not need its context, as {@link #run(Class, ServiceFactory, String...)} does. */
    public static <M, S> void run(Class<M> payloads, Supplier<? extends Service<M, S>> factory, String... arguments) {
        run(payloads, (ServiceFactory<M, S>) node -> factory.get(), arguments);
    }
}
