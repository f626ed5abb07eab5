package dev.gyre.operator.kube;

import dev.gyre.core.log.SafeLogger;
import dev.gyre.operator.api.GyreJob;
import dev.gyre.operator.api.JobStatus;
import dev.gyre.operator.api.SavepointHistory;
import dev.gyre.operator.plan.Statuses;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v1.ScaleBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;

/** Writes the status, the scale and the events of a job's resource during one reconciliation. */
public final class JobResource {
    private static final Logger LOG = SafeLogger.of(JobResource.class);

    private final KubernetesClient client;
    private GyreJob job;
    private final long generation;

    /** Creates the writer for a resource that has just been read. */
    public JobResource(KubernetesClient client, GyreJob job) {
        this.client = client;
        this.job = job;
        generation = job.getMetadata().getGeneration();
    }

    /** Returns the status that was last read or written. */
    public JobStatus status() {
        return job.getStatus();
    }

    /**
     * Writes a status if it is new, and an event for each change that a user would want to see. The write succeeds even
     * if the spec has changed meanwhile, so that the outcome of a long step is not lost.
     */
    public void publish(JobStatus status) {
        var previous = status();
        if (status.equals(previous)) {
            return;
        }
        var patch = List.of(
                Map.of(
                        "op",
                        "test",
                        "path",
                        "/metadata/uid",
                        "value",
                        job.getMetadata().getUid()),
                Map.of("op", "add", "path", "/status", "value", status));
        job = client.resource(job)
                .subresource("status")
                .patch(
                        PatchContext.of(PatchType.JSON),
                        client.getKubernetesSerialization().asJson(patch));

        var degraded = status.condition(Statuses.DEGRADED)
                .filter(condition -> condition.getStatus().equals("True"));
        if (degraded.isPresent()) {
            reportChange("Warning", degraded.get(), previous.condition(Statuses.DEGRADED));
        } else {
            status.condition(Statuses.READY)
                    .ifPresent(ready -> reportChange("Normal", ready, previous.condition(Statuses.READY)));
        }
        var savepoint = status.savepoint();
        if (savepoint != null && !savepoint.equals(previous.savepoint())) {
            if (savepoint.location() != null) {
                report("Normal", "SavepointCompleted", "Wrote savepoint " + savepoint.location());
            } else {
                report("Warning", "SavepointFailed", "Savepoint " + savepoint.name() + ": " + savepoint.message());
            }
        }
    }

    /** Writes the record of periodic savepoints, and an event for a new one. */
    public void publish(SavepointHistory history) {
        var before = status().savepointHistory().kept();
        publish(status().with(history));
        history.kept().stream()
                .limit(1)
                .filter(latest -> !before.contains(latest))
                .forEach(latest -> report("Normal", "SavepointCompleted", "Wrote savepoint " + latest.location()));
    }

    private void reportChange(String type, Condition condition, Optional<Condition> previous) {
        if (previous.filter(old -> old.getReason().equals(condition.getReason())
                        && condition.getMessage().equals(old.getMessage()))
                .isEmpty()) {
            report(type, condition.getReason(), condition.getMessage());
        }
    }

    private void report(String type, String reason, String message) {
        var metadata = job.getMetadata();
        LOG.info("{}/{}: {}: {}", metadata.getNamespace(), metadata.getName(), reason, message);
        var now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        var event = new EventBuilder()
                .withNewMetadata()
                .withNamespace(metadata.getNamespace())
                // Like the names of Kubernetes' own events, this one sorts by time.
                .withName(metadata.getName() + "."
                        + Long.toHexString(Instant.EPOCH.until(Instant.now(), ChronoUnit.NANOS)))
                .endMetadata()
                .withNewInvolvedObject()
                .withApiVersion(job.getApiVersion())
                .withKind(job.getKind())
                .withNamespace(metadata.getNamespace())
                .withName(metadata.getName())
                .withUid(metadata.getUid())
                .endInvolvedObject()
                .withType(type)
                .withReason(reason)
                .withMessage(message)
                .withFirstTimestamp(now)
                .withLastTimestamp(now)
                .withCount(1)
                .withNewSource("gyre-operator", null)
                .build();
        try {
            client.resource(event).create();
        } catch (KubernetesClientException e) {
            LOG.warn("{}/{}: cannot record the event: {}", metadata.getNamespace(), metadata.getName(), e.getMessage());
        }
    }

    /** Sets the replicas of the spec, unless the spec has changed since it was observed. */
    public void scale(int replicas) {
        var metadata = job.getMetadata();
        if (metadata.getGeneration() == generation) {
            client.resource(job)
                    .scale(new ScaleBuilder()
                            .withNewMetadata()
                            .withNamespace(metadata.getNamespace())
                            .withName(metadata.getName())
                            .withResourceVersion(metadata.getResourceVersion())
                            .endMetadata()
                            .withNewSpec(replicas)
                            .build());
        }
    }
}
