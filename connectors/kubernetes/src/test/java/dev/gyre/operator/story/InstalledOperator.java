package dev.gyre.operator.story;

import static dev.gyre.operator.story.ControlPlane.NAMESPACE;
import static dev.gyre.operator.story.Programs.LOOPBACK;

import dev.gyre.testsupport.FreePorts;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Installs the Helm chart, and runs the operator with the variables and the service account of its Deployment. */
final class InstalledOperator {
    static final String OWN_NAMESPACE = "gyre-system";
    static final String RELEASE = "gyre-operator";

    private static final Pattern NOT_IN_IMAGE =
            Pattern.compile("gyre-net|gyre-s3|netty-|micrometer-|junit-|mockito-|byte-buddy|assertj-");

    private final Programs programs;
    private final Map<String, String> environment = new HashMap<>();
    private final Image image;
    private final String probes;
    private Process process;

    InstalledOperator(Programs programs, ControlPlane cluster, KubernetesClient client, Path chart, Path folder)
            throws IOException {
        image = new Image(programs, folder, LoopbackOperator.class, NOT_IN_IMAGE);
        this.programs = programs;
        cluster.helm(
                "install",
                RELEASE,
                chart.toString(),
                "--namespace=" + OWN_NAMESPACE,
                "--create-namespace",
                "--set=watchNamespaces={" + NAMESPACE + "}");
        cluster.kubectl("label", "namespace", OWN_NAMESPACE, "pod-security.kubernetes.io/enforce=restricted");
        var pod = client.apps()
                .deployments()
                .inNamespace(OWN_NAMESPACE)
                .withName(RELEASE)
                .require()
                .getSpec()
                .getTemplate()
                .getSpec();
        var admissible = new PodBuilder()
                .withNewMetadata()
                .withNamespace(OWN_NAMESPACE)
                .withName(RELEASE)
                .endMetadata()
                .withSpec(pod)
                .build();
        client.resource(admissible).dryRun().create();

        pod.getContainers()
                .getFirst()
                .getEnv()
                .forEach(variable -> environment.put(variable.getName(), variable.getValue()));
        probes = LOOPBACK + ":" + FreePorts.next();
        environment.replace("GYRE_OPERATOR_PROBES", probes);
        var token = cluster.kubectl("create", "token", pod.getServiceAccountName(), "--namespace=" + OWN_NAMESPACE);
        environment.put("KUBECONFIG", cluster.kubeconfig("operator", token).toString());
        process = launch();
    }

    private Process launch() throws IOException {
        return programs.start("operator", environment, image.command(List.of()));
    }

    void killAndRestart() throws IOException {
        Programs.kill(process);
        process = launch();
    }

    /** Throws if the operator has exited. */
    void check() {
        if (!process.isAlive()) {
            throw new AssertionError("the operator has exited with code " + process.exitValue());
        }
    }

    int probe() throws IOException {
        var url = URI.create("http://" + probes + "/health/live").toURL();
        return ((HttpURLConnection) url.openConnection(Proxy.NO_PROXY)).getResponseCode();
    }

    String metrics() throws IOException {
        var url = URI.create("http://" + probes + "/metrics").toURL();
        try (var body = url.openConnection(Proxy.NO_PROXY).getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
