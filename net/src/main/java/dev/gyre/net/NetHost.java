package dev.gyre.net;

import dev.gyre.core.Internal;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.StorageException;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.config.Configuration;
import dev.gyre.core.config.InvalidSetting;
import dev.gyre.core.host.Application;
import dev.gyre.core.host.NetworkHost;
import dev.gyre.core.host.ServiceRole;
import dev.gyre.core.host.StdioHost;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.net.host.ShutdownSignals;
import dev.gyre.net.training.TrainingRequests;
import dev.gyre.net.training.TrainingRun;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Internal. The {@link NetworkHost} that {@link dev.gyre.core.host.Node#run Node.run} finds through
 * {@link java.util.ServiceLoader} when a process is started with {@code --listen}. It is public only for that purpose;
 * applications use {@code Node.run} or {@link NetNode}.
 *
 * @hidden
 */
@Internal
public final class NetHost implements NetworkHost {
    private static final int EXIT_MISUSE = 2;

    private static final Logger log = SafeLogger.of(NetHost.class);

    /** Creates the host. Called by {@link java.util.ServiceLoader}. */
    public NetHost() {}

    /**
     * Runs a node until it fails or the process receives SIGTERM or SIGINT. Once the node has started, its addresses
     * are printed to standard output. Unless the security property {@code networkaddress.cache.ttl} is set, this method
     * also turns off the JVM's cache of host names.
     *
     * <p>If the system property {@value #TRAINING_PROPERTY} is set, this method performs a training run instead.
     *
     * @param configuration the settings of the process
     * @return the exit code: 0 after a graceful shutdown, 2 for wrong settings, 70 for a broken invariant, 74 for a
     *     storage failure, and 1 for any other failure
     */
    @Override
    public <M, S> int run(Class<M> payloads, ServiceFactory<M, S> factory, Configuration configuration) {
        var training = System.getProperty(TRAINING_PROPERTY);
        return exitCodeOf(() -> training == null
                ? serve(payloads, factory, configuration)
                : train(payloads, factory, configuration, Path.of(training)));
    }

    /** Runs nodes of an application until the process is terminated or one of them fails. The exit codes are those of a single node. */
    @Override
    public int run(Application application, boolean isAll, List<String> flags) {
        return exitCodeOf(() -> {
            var all = isAll ? RoleSettings.ofAll(application, flags) : List.of(RoleSettings.ofOne(application, flags));
            var nodes = all.stream()
                    .<NetNode<?, ?>>map(node -> start(node, node.role()))
                    .toList();
            return await(nodes, all.getFirst().settings().stopTimeout());
        });
    }

    private static <M, S> NetNode<M, S> start(RoleSettings node, ServiceRole<M, S> role) {
        return start(node.settings(), node.options(), role.payloads(), node.configuring(role.factory()));
    }

    private static int exitCodeOf(IntSupplier program) {
        disableDnsCache();
        try {
            return program.getAsInt();
        } catch (IllegalArgumentException e) {
            System.err.println("error: " + e.getMessage());
            return EXIT_MISUSE;
        } catch (IllegalStateException e) {
            if (e.getCause() instanceof InvalidSetting setting) {
                System.err.println("error: " + setting.getMessage());
                return EXIT_MISUSE;
            }
            log.error("the node cannot start: {}", e.getMessage());
            return exitCode(e.getCause());
        }
    }

    private static <M, S> int serve(Class<M> payloads, ServiceFactory<M, S> factory, Configuration config) {
        var parser = new SettingsParser(config);
        var settings = parser.settings();
        var node = start(settings, parser.options(), payloads, parser.configuring(factory));
        return await(List.of(node), settings.stopTimeout());
    }

    private static <M, S> int train(Class<M> payloads, ServiceFactory<M, S> factory, Configuration config, Path file) {
        var requests = TrainingRequests.read(file, PayloadTypes.of(payloads).requireWire());
        Function<TrainingRun.Placement, TrainingRun.Server> starter = placement -> {
            var settings = placement.settings().withArguments(config.serviceArguments());
            var node = start(settings, NetOptions.DEFAULT, payloads, config.forTraining(factory));
            return new TrainingRun.Server(node.address(), node.httpAddress().orElseThrow(), node::close);
        };
        var run = new TrainingRun<>(requests, starter, addresses -> {
            var client = NetClient.to(addresses, payloads);
            return new TrainingRun.Client<M>(client::call, client::close);
        });
        try {
            System.out.println("the training run has served " + run.run(TrainingRun.requestCount()) + " requests");
            return StdioHost.EXIT_OK;
        } catch (IOException | IllegalStateException e) {
            log.error("the training run has failed: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return StdioHost.EXIT_FAILED;
    }

    private static <M, S> NetNode<M, S> start(
            NetSettings settings, NetOptions options, Class<M> payloads, ServiceFactory<M, S> factory) {
        var node = NetNode.launch(settings, options, payloads, factory);
        if (settings.isInsecure()) {
            log.warn(
                    "{} runs with --insecure: unless it has certificates, anyone who can reach {} can pose as a peer",
                    settings.nodeId(),
                    node.address());
        }
        // Programs that start a node with port 0 parse these lines.
        System.out.println(settings.nodeId() + " listens at " + node.address());
        node.httpAddress().ifPresent(at -> System.out.println(settings.nodeId() + " answers over HTTP at " + at));
        node.probesAddress().ifPresent(at -> System.out.println(settings.nodeId() + " answers probes at " + at));
        return node;
    }

    /** Makes every connection resolve its host name again, because a peer may come back at another IP address. */
    private static void disableDnsCache() {
        if (Security.getProperty("networkaddress.cache.ttl") == null) {
            Security.setProperty("networkaddress.cache.ttl", "0");
            Security.setProperty("networkaddress.cache.negative.ttl", "0");
        }
    }

    /** Waits until all nodes have been shut down, or one has failed. They stop together, so that none waits for a successor in vain. */
    private static int await(List<NetNode<?, ?>> nodes, Duration stopTimeout) {
        ShutdownSignals.handle(() ->
                nodes.forEach(node -> Thread.ofPlatform().name("gyre-stop").start(() -> {
                    if (!node.stop(stopTimeout)) {
                        Runtime.getRuntime().halt(StdioHost.EXIT_FAILED);
                    }
                })));
        var ends = nodes.stream().map(NetNode::ended).toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.anyOf(ends).get();
            CompletableFuture.allOf(ends).get();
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
