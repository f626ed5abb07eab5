package dev.gyre.operator.story;

import static dev.gyre.operator.story.Programs.LOOPBACK;
import static org.awaitility.Awaitility.await;

import dev.gyre.operator.security.Tokens;
import dev.gyre.testsupport.FreePorts;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A real etcd, API server and controller manager on the loopback address, and the tools that call them. */
final class ControlPlane {
    static final String NAMESPACE = "jobs";

    private final Programs programs;
    private final Path folder;
    private final int port;
    private final Path adminConfig;

    ControlPlane(Programs programs, Path folder) throws IOException {
        this.programs = programs;
        this.folder = Files.createDirectories(folder);
        port = FreePorts.next();
        var token = Tokens.generate();
        adminConfig = kubeconfig("admin", token);
        startApiServer(startEtcd(), token);
        await("the API server")
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(500))
                .until(() -> tryKubectl("get", "--raw=/readyz").code() == 0);
        startControllers();
        kubectl("create", "namespace", NAMESPACE);
        kubectl("label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=restricted");
    }

    private String startEtcd() throws IOException {
        var clients = "http://" + LOOPBACK + ":" + FreePorts.next();
        var peers = "http://" + LOOPBACK + ":" + FreePorts.next();
        programs.start(
                "etcd",
                Map.of(),
                List.of(
                        "etcd",
                        "--data-dir=" + folder.resolve("etcd"),
                        "--listen-client-urls=" + clients,
                        "--advertise-client-urls=" + clients,
                        "--listen-peer-urls=" + peers,
                        "--initial-advertise-peer-urls=" + peers,
                        "--initial-cluster=default=" + peers));
        return clients;
    }

    private void startApiServer(String etcd, String token) throws IOException {
        var tokens = Files.writeString(folder.resolve("tokens.csv"), token + ",admin,admin,system:masters\n");
        var key = folder.resolve("accounts.key").toString();
        programs.check(Map.of(), List.of("openssl", "genrsa", "-out", key, "2048"));
        programs.start(
                "kube-apiserver",
                Map.of(),
                List.of(
                        "kube-apiserver",
                        "--etcd-servers=" + etcd,
                        "--bind-address=" + LOOPBACK,
                        "--advertise-address=" + LOOPBACK,
                        "--endpoint-reconciler-type=none",
                        "--secure-port=" + port,
                        "--cert-dir=" + folder,
                        "--token-auth-file=" + tokens,
                        "--authorization-mode=RBAC",
                        "--enable-admission-plugins=OwnerReferencesPermissionEnforcement",
                        "--service-account-key-file=" + key,
                        "--service-account-signing-key-file=" + key,
                        "--service-account-issuer=https://" + LOOPBACK + ":" + port));
    }

    private void startControllers() throws IOException {
        programs.start(
                "kube-controller-manager",
                Map.of(),
                List.of(
                        "kube-controller-manager",
                        "--kubeconfig=" + adminConfig,
                        "--bind-address=" + LOOPBACK,
                        "--secure-port=0",
                        "--leader-elect=false",
                        "--controllers=statefulset,garbagecollector,serviceaccount,disruption,pvc-protection"));
    }

    /** Writes a configuration with which a client presents {@code token} to this API server. */
    Path kubeconfig(String user, String token) throws IOException {
        return Files.writeString(folder.resolve(user + ".kubeconfig"), """
                apiVersion: v1
                kind: Config
                current-context: story
                clusters: [{name: story, cluster: {server: "https://%s:%d", certificate-authority: "%s"}}]
                users: [{name: user, user: {token: "%s"}}]
                contexts: [{name: story, context: {cluster: story, user: user, namespace: %s}}]
                """.formatted(
                        LOOPBACK, port, folder.resolve("apiserver.crt"), token, NAMESPACE));
    }

    /** Returns a new client with all rights. */
    KubernetesClient client() {
        return new KubernetesClientBuilder()
                .withConfig(Config.fromKubeconfig(adminConfig.toFile()))
                .build();
    }

    String kubectl(String... arguments) {
        return programs.check(environment(), command("kubectl", arguments));
    }

    Programs.Result tryKubectl(String... arguments) {
        return programs.run(environment(), command("kubectl", arguments));
    }

    String helm(String... arguments) {
        return programs.check(environment(), command("helm", arguments));
    }

    private Map<String, String> environment() {
        return Map.of("KUBECONFIG", adminConfig.toString());
    }

    private static List<String> command(String program, String... arguments) {
        return Stream.concat(Stream.of(program), Stream.of(arguments)).toList();
    }
}
