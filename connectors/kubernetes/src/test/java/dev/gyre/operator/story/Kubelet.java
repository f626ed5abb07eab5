package dev.gyre.operator.story;

import static dev.gyre.operator.story.ControlPlane.NAMESPACE;

import io.fabric8.kubernetes.api.model.BindingBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Plays the scheduler and the kubelet: it runs a {@link Container} for each pod, restarts it when it exits, reports
 * its readiness, and ends it when the pod is deleted.
 */
final class Kubelet implements AutoCloseable {
    /** The annotation that has the port which stands for the pod's port 7000. */
    static final String PORT = "story.gyre.dev/port";

    private static final int PERIOD_MILLIS = 300;

    private final KubernetesClient client;
    private final ContainerRuntime runtime;
    private final SharedIndexInformer<Pod> pods;
    private final Map<String, Container> containersByUid = new ConcurrentHashMap<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledFuture<?> loop;

    Kubelet(KubernetesClient client, ContainerRuntime runtime) {
        this.client = client;
        this.runtime = runtime;
        pods = client.pods().inNamespace(NAMESPACE).inform();
        loop = thread.scheduleWithFixedDelay(this::syncAll, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Throws if the kubelet has failed. */
    void check() {
        if (loop.isDone()) {
            throw new AssertionError("the kubelet has failed", loop.exceptionNow());
        }
    }

    /** Kills the process of a pod without warning. */
    void kill(Pod pod) {
        containersByUid.computeIfPresent(pod.getMetadata().getUid(), (uid, container) -> {
            container.kill();
            return container;
        });
    }

    private void syncAll() {
        var current = pods.getStore().list();
        var uids = current.stream().map(pod -> pod.getMetadata().getUid()).toList();
        containersByUid.forEach((uid, container) -> {
            if (!uids.contains(uid)) {
                container.kill();
                containersByUid.remove(uid);
            }
        });
        for (var pod : current) {
            try {
                sync(pod);
            } catch (IOException e) {
                throw new IllegalStateException(
                        "cannot run " + pod.getMetadata().getName(), e);
            } catch (KubernetesClientException e) {
                // The informer's copy of the pod was stale, and the next round has the current one.
                if (e.getCode() != HttpURLConnection.HTTP_CONFLICT && e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                    throw e;
                }
            }
        }
    }

    private void sync(Pod pod) throws IOException {
        var container = containersByUid.get(pod.getMetadata().getUid());
        if (pod.isMarkedForDeletion()) {
            if (container == null || container.terminate(pod.getMetadata().getDeletionGracePeriodSeconds())) {
                client.raw(path(pod), "DELETE", Map.of("gracePeriodSeconds", 0, "preconditions", uid(pod)));
            }
        } else if (pod.getSpec().getNodeName() == null) {
            bind(pod);
        } else if (container == null) {
            containersByUid.put(pod.getMetadata().getUid(), runtime.start(pod));
        } else {
            container.restartIfExited();
            report(pod, container.isReady());
        }
    }

    private static String path(Pod pod) {
        return "/api/v1/namespaces/" + NAMESPACE + "/pods/" + pod.getMetadata().getName();
    }

    private static Map<String, String> uid(Pod pod) {
        return Map.of("uid", pod.getMetadata().getUid());
    }

    /** The API server copies the annotations of a binding to the pod. */
    private void bind(Pod pod) {
        var binding = new BindingBuilder()
                .withNewMetadata()
                .withName(pod.getMetadata().getName())
                .withUid(pod.getMetadata().getUid())
                .addToAnnotations(
                        PORT, String.valueOf(runtime.port(pod.getMetadata().getName(), 7000)))
                .endMetadata()
                .withNewTarget()
                .withKind("Node")
                .withName("story")
                .endTarget()
                .build();
        client.raw(path(pod) + "/binding", "POST", binding);
    }

    private void report(Pod pod, boolean ready) {
        var value = ready ? "True" : "False";
        if (pod.getStatus().getConditions().stream()
                .anyMatch(known ->
                        known.getType().equals("Ready") && known.getStatus().equals(value))) {
            return;
        }
        var container = pod.getSpec().getContainers().getFirst();
        var status = new PodStatusBuilder(pod.getStatus())
                .withPhase("Running")
                .withPodIP(Programs.LOOPBACK)
                .withConditions(new PodConditionBuilder()
                        .withType("Ready")
                        .withStatus(value)
                        .withLastTransitionTime(
                                Instant.now().truncatedTo(ChronoUnit.SECONDS).toString())
                        .build())
                .withContainerStatuses()
                .addNewContainerStatus()
                .withName(container.getName())
                .withImage(container.getImage())
                .withReady(ready)
                .withNewState()
                .withNewRunning()
                .endRunning()
                .endState()
                .endContainerStatus()
                .build();
        client.resource(new PodBuilder(pod).withStatus(status).build()).updateStatus();
    }

    @Override
    public void close() {
        thread.close();
        pods.close();
    }
}
