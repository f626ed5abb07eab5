package dev.gyre.net;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.StorageException;
import dev.gyre.core.host.NetworkHost;
import dev.gyre.core.host.NodeConfig;
import dev.gyre.core.host.StdioHost;
import java.security.Security;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node as a process on the network: what {@code Node.run} finds when it is told to listen. */
public final class NetHost implements NetworkHost {
    private static final int EXIT_MISUSE = 2;
    private static final Logger log = LoggerFactory.getLogger(NetHost.class);

    @Override
    public <M, S> int run(Class<M> payloads, ServiceFactory<M, S> factory, List<String> arguments) {
        forgetNames();
        NetNode<M, S> node;
        NetSettings settings;
        NetOptions options;
        try {
            var parser = new NetSettingsParser(NodeConfig.read(arguments.toArray(String[]::new)));
            settings = parser.settings();
            options = parser.options();
            node = NetNode.start(settings, options, payloads, factory);
        } catch (IllegalArgumentException e) {
            System.err.println("error: " + e.getMessage());
            return EXIT_MISUSE;
        } catch (IllegalStateException e) {
            log.error("the node does not start: {}", e.getMessage());
            return exitCode(e.getCause());
        }
        if (settings.isInsecure()) {
            log.warn(
                    "{} takes connections without encryption, from whoever can reach {}",
                    settings.nodeId(),
                    node.address());
        }
        System.out.println(
                settings.nodeId() + " listens at " + node.address()); // for whoever let the system choose the port
        node.httpAddress().ifPresent(at -> System.out.println(settings.nodeId() + " answers over HTTP at " + at));
        node.probesAddress().ifPresent(at -> System.out.println(settings.nodeId() + " answers probes at " + at));
        ShutdownSignals.handle(() -> {
            if (!node.stop(settings.stopTimeout())) {
                Runtime.getRuntime().halt(StdioHost.EXIT_FAILED);
            }
        });
        return await(node);
    }

    /** Peers come back at other addresses: a process that is a node looks a name up each time. */
    private static void forgetNames() {
        if (Security.getProperty("networkaddress.cache.ttl") == null) {
            Security.setProperty("networkaddress.cache.ttl", "0");
            Security.setProperty("networkaddress.cache.negative.ttl", "0");
        }
    }

    private static int await(NetNode<?, ?> node) {
        try {
            node.ended().get();
            return StdioHost.EXIT_OK;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return StdioHost.EXIT_FAILED;
        } catch (ExecutionException e) {
            return exitCode(e.getCause());
        }
    }

    private static int exitCode(@Nullable Throwable cause) {
        return switch (cause) {
            case StorageException disk -> StdioHost.EXIT_DISK;
            case InvariantViolation broken -> StdioHost.EXIT_BROKEN;
            case null, default -> StdioHost.EXIT_FAILED;
        };
    }
}
