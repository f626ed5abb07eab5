package dev.gyre.operator.story;

import static dev.gyre.operator.story.ControlPlane.NAMESPACE;
import static dev.gyre.operator.story.Programs.LOOPBACK;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.gyre.testsupport.FreePorts;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Starts containers as a pod's spec describes them. All share one network and file system, so each address of a pod
 * is translated to a port of the loopback address, and each mount path to a folder.
 */
final class ContainerRuntime {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\((\\w+)\\)");
    private static final Pattern LABEL = Pattern.compile("metadata\\.labels\\['(.*)']");
    private static final Pattern WILDCARD = Pattern.compile("0\\.0\\.0\\.0:(\\d+)");
    private static final Pattern HOST = Pattern.compile("([\\w-]+)\\.[\\w-]+\\." + NAMESPACE + "\\.svc:(\\d+)");

    private final Programs programs;
    private final KubernetesClient client;
    private final Image image;
    private final Path volumes;
    private final Map<String, Integer> ports = new ConcurrentHashMap<>();

    ContainerRuntime(Programs programs, KubernetesClient client, Image image, Path volumes) {
        this.image = image;
        this.programs = programs;
        this.client = client;
        this.volumes = volumes;
    }

    int port(String pod, int port) {
        return ports.computeIfAbsent(pod + ":" + port, address -> FreePorts.next());
    }

    /** Every image runs {@link CountingJob}, whose first argument is the image's tag. */
    Container start(Pod pod) throws IOException {
        var name = pod.getMetadata().getName();
        var spec = pod.getSpec().getContainers().getFirst();
        var mounts = new HashMap<String, Path>();
        for (var mount : spec.getVolumeMounts()) {
            for (var volume : pod.getSpec().getVolumes()) {
                if (volume.getName().equals(mount.getName())) {
                    mounts.put(mount.getMountPath(), mount(pod, volume));
                }
            }
        }
        var environment = new LinkedHashMap<String, String>();
        for (var from : spec.getEnvFrom()) {
            environment.putAll(
                    from.getSecretRef() != null
                            ? secret(from.getSecretRef().getName())
                            : configMap(from.getConfigMapRef().getName()));
        }
        spec.getEnv().forEach(variable -> environment.put(variable.getName(), value(pod, variable, environment)));
        var arguments = new ArrayList<String>();
        arguments.add(spec.getImage().substring(spec.getImage().indexOf(':') + 1));
        arguments.addAll(spec.getArgs());
        environment.replaceAll((variable, value) -> translate(name, value, mounts));

        var probe = spec.getReadinessProbe().getHttpGet();
        var readiness = "http://" + LOOPBACK + ":" + port(name, probe.getPort().getIntVal()) + probe.getPath();
        return new Container(programs, name, environment, image.command(arguments), URI.create(readiness));
    }

    private String value(Pod pod, EnvVar variable, Map<String, String> earlier) {
        if (variable.getValueFrom() == null) {
            return VARIABLE.matcher(variable.getValue()).replaceAll(use -> requireNonNull(earlier.get(use.group(1))));
        }
        var label = LABEL.matcher(variable.getValueFrom().getFieldRef().getFieldPath());
        if (!label.matches()) {
            throw new IllegalArgumentException("this kubelet cannot provide " + variable);
        }
        return requireNonNull(pod.getMetadata().getLabels().get(label.group(1)));
    }

    private String translate(String pod, String value, Map<String, Path> mounts) {
        for (var mount : mounts.entrySet()) {
            if (Path.of(value).startsWith(mount.getKey())) {
                return mount.getValue() + value.substring(mount.getKey().length());
            }
        }
        var listening = WILDCARD.matcher(value).replaceAll(address -> local(pod, address.group(1)));
        return HOST.matcher(listening).replaceAll(address -> local(address.group(1), address.group(2)));
    }

    private String local(String pod, String port) {
        return LOOPBACK + ":" + port(pod, Integer.parseInt(port));
    }

    /** The folder of a claim is named after its uid, so it outlives the pod but not the claim. */
    private Path mount(Pod pod, Volume volume) throws IOException {
        if (volume.getPersistentVolumeClaim() != null) {
            var claim = client.persistentVolumeClaims()
                    .inNamespace(NAMESPACE)
                    .withName(volume.getPersistentVolumeClaim().getClaimName())
                    .require();
            return Files.createDirectories(volumes.resolve(claim.getMetadata().getUid()));
        }
        var folder = Files.createDirectories(volumes.resolve(pod.getMetadata().getUid() + "-" + volume.getName()));
        if (volume.getSecret() != null) {
            for (var file : secret(volume.getSecret().getSecretName()).entrySet()) {
                Files.writeString(folder.resolve(file.getKey()), file.getValue());
            }
        }
        return folder;
    }

    private Map<String, String> configMap(String name) {
        return client.configMaps()
                .inNamespace(NAMESPACE)
                .withName(name)
                .require()
                .getData();
    }

    Map<String, String> secret(String name) {
        var data = new HashMap<>(
                client.secrets().inNamespace(NAMESPACE).withName(name).require().getData());
        data.replaceAll((key, value) -> new String(Base64.getDecoder().decode(value), UTF_8));
        return data;
    }
}
