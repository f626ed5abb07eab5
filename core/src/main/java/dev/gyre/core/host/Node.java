package dev.gyre.core.host;

import dev.gyre.core.Service;
import dev.gyre.core.ServiceFactory;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node as a process: what a {@code main} method calls. */
public final class Node {
    /** The argument that names the folder for nodes' files. */
    public static final String DATA_DIR = "--data-dir";

    /** The environment variable that names the folder for nodes' files when the argument does not: the workbench sets it. */
    public static final String DATA_VARIABLE = "GYRE_DATA_DIR";

    /** Longer than a node may take for it, and shorter than most who end processes wait. */
    private static final Duration END_PATIENCE = Duration.ofSeconds(8);

    private static final Logger log = LoggerFactory.getLogger(Node.class);

    private Node() {}

    /**
     * Runs a node on standard input and output until its input ends, then ends the process: with exit code 0, or with one of
     * {@link StdioHost}'s others. SIGTERM ends it in good order, too. Whatever prints to {@code System.out} in the meantime ends up on standard error, since
     * standard output belongs to the protocol alone.
     *
     * <p>If {@value NetworkHost#LISTEN} is set, the node runs as a server on the network instead. That needs the
     * artifact {@code gyre-net}. With {@value #DATA_DIR} the node keeps its {@linkplain
     * dev.gyre.core.NodeContext#storage files} in a subfolder named after its id. {@link NodeConfig} describes where
     * these settings come from, and which arguments the service sees.
     *
     * <p>Wrong settings end the process with exit code 2 and one line on standard error. {@code --help} lists the
     * host's flags.
     *
     * @param payloads the sealed interface of the service's payloads
     * @param factory makes the service
     * @param arguments what the process was started with
     */
    public static <M, S> void run(Class<M> payloads, ServiceFactory<M, S> factory, String... arguments) {
        var config = NodeConfig.orExit(arguments);
        if (config.isHelp()) {
            System.out.print(NodeConfig.help());
            System.exit(StdioHost.EXIT_OK);
        }
        try {
            config.check().forEach(warning -> log.warn("{}", warning));
        } catch (IllegalArgumentException e) {
            throw Flags.exit(e);
        }
        if (config.isNetwork()) {
            runOnNetwork(payloads, factory, List.of(arguments));
            return;
        }
        System.setOut(System.err);
        var host = host(payloads, factory, config);
        var hasEnded = new CountDownLatch(1);
        var node = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> endInGoodOrder(host, node, hasEnded), "gyre-end"));
        int code = host.run(new FileInputStream(FileDescriptor.in), new FileOutputStream(FileDescriptor.out));
        hasEnded.countDown();
        System.exit(code);
    }

    private static <M, S> void runOnNetwork(Class<M> payloads, ServiceFactory<M, S> factory, List<String> arguments) {
        NetworkHost host;
        try {
            host = NetworkHost.find();
        } catch (IllegalStateException e) {
            log.error("{}", e.getMessage());
            System.exit(StdioHost.EXIT_FAILED);
            return;
        }
        System.exit(host.run(payloads, factory, arguments));
    }

    /** On a signal that ends the process, such as SIGTERM: the process is there until this returns. */
    private static void endInGoodOrder(StdioHost<?, ?> host, Thread node, CountDownLatch hasEnded) {
        boolean isExit = Arrays.stream(node.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
        if (isExit) {
            return; // the node itself ends the process, and waits for this
        }
        host.stop();
        try {
            if (!hasEnded.await(END_PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
                log.error("the node has not ended within {}: the process ends without it", END_PATIENCE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static <M, S> StdioHost<M, S> host(Class<M> payloads, ServiceFactory<M, S> factory, NodeConfig config) {
        var host = new StdioHost<>(payloads, factory, config.serviceArguments());
        return config.value(DATA_DIR).map(Path::of).map(host::dataIn).orElse(host);
    }

    /** Runs a node whose service needs nothing of its context. */
    public static <M, S> void run(Class<M> payloads, Supplier<? extends Service<M, S>> factory, String... arguments) {
        run(payloads, (ServiceFactory<M, S>) node -> factory.get(), arguments);
    }
}
