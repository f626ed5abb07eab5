package dev.gyre.operator;

import com.sun.net.httpserver.HttpServer;
import dev.gyre.operator.kube.Manifests;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.RuntimeInfo;
import io.javaoperatorsdk.operator.processing.retry.GenericRetry;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Function;

/**
 * The operator's process. The Helm chart configures it with these environment variables:
 *
 * <ul>
 * <li>{@code GYRE_OPERATOR_NAMESPACE}: the namespace in which the operator runs.
 * <li>{@code GYRE_OPERATOR_WATCH}: the namespaces of its jobs, separated by commas.
 * <li>{@code GYRE_OPERATOR_PROBES}: the {@code HOST:PORT} at which it serves {@code /health/live} and {@code /metrics}.
 * </ul>
 */
public final class GyreOperator {
    /** Any step may be interrupted, so there is no reason to wait long for one. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration MAX_RETRY_PAUSE = Duration.ofSeconds(30);

    /** The reconciler retries too, and more retries in the client would only delay the report of a refused request. */
    private static final int CLIENT_RETRIES = 2;

    private GyreOperator() {}

    /** Runs the operator until the process is ended. */
    public static void main(String[] arguments) throws IOException {
        run(pod -> new InetSocketAddress(pod.getStatus().getPodIP(), Manifests.PORT));
    }

    /** Starts the operator, which reaches the node in a pod at the address that {@code addressOf} returns. */
    public static void run(Function<Pod, InetSocketAddress> addressOf) throws IOException {
        var namespace = variable("GYRE_OPERATOR_NAMESPACE");
        var watched = variable("GYRE_OPERATOR_WATCH").split(",", -1);
        var probes = URI.create("//" + variable("GYRE_OPERATOR_PROBES"));

        var config = Config.autoConfigure(null);
        config.setRequestRetryBackoffLimit(CLIENT_RETRIES);
        var client = new KubernetesClientBuilder().withConfig(config).build();
        var operator = new Operator(settings -> settings.withKubernetesClient(client)
                .checkingCRDAndValidateLocalModel(false)
                .withReconciliationTerminationTimeout(STOP_TIMEOUT));
        // By default the SDK gives up after five attempts, and an outage of the API server would end a job's polling.
        var retry = new GenericRetry().withoutMaxAttempts().setMaxInterval(MAX_RETRY_PAUSE.toMillis());
        var reconciler = new JobReconciler(client, namespace, addressOf);
        operator.register(
                reconciler, settings -> settings.settingNamespaces(watched).withRetry(retry));
        operator.installShutdownHook(STOP_TIMEOUT);
        operator.start();
        serve(new InetSocketAddress(probes.getHost(), probes.getPort()), operator.getRuntimeInfo(), reconciler);
    }

    /** Serves the metrics, and a probe that fails when a watch has broken down and changes would go unseen. */
    private static void serve(InetSocketAddress address, RuntimeInfo runtime, JobReconciler reconciler)
            throws IOException {
        var server = HttpServer.create(address, 0);
        server.createContext("/health/live", exchange -> {
            try (exchange) {
                boolean healthy = runtime.allEventSourcesAreHealthy();
                exchange.sendResponseHeaders(
                        healthy ? HttpURLConnection.HTTP_OK : HttpURLConnection.HTTP_UNAVAILABLE, -1);
            }
        });
        server.createContext("/metrics", exchange -> {
            try (exchange) {
                byte[] text = reconciler.scrape().getBytes(StandardCharsets.UTF_8);
                exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, text.length);
                exchange.getResponseBody().write(text);
            }
        });
        server.start();
    }

    private static String variable(String name) {
        var value = System.getenv(name);
        if (value == null || value.isBlank()) {
            throw new IllegalArgumentException(
                    "the environment variable " + name + " must be set; the Helm chart does that");
        }
        return value;
    }
}
