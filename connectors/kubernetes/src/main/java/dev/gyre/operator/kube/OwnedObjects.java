package dev.gyre.operator.kube;

import dev.gyre.operator.api.GyreJob;
import dev.gyre.operator.security.Tokens;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads and writes the objects that belong to one job, and are deleted with it. It never touches an object of another
 * owner. Reads go to the API server, so the operator needs neither a cache of Secrets nor the right to list them.
 */
final class OwnedObjects {
    private static final String MANAGER = "gyre-operator";

    /** The annotation with a hash of the content that was last written, which spares a write at each reconciliation. */
    private static final String APPLIED = "gyre.dev/applied";

    private final KubernetesClient client;
    private final GyreJob job;

    OwnedObjects(KubernetesClient client, GyreJob job) {
        this.client = client;
        this.job = job;
    }

    /**
     * Returns an object, if it exists.
     *
     * @throws KubernetesClientException if it does not belong to the job
     */
    <T extends HasMetadata> Optional<T> find(Class<T> type, String name) {
        var found = client.resources(type)
                .inNamespace(job.getMetadata().getNamespace())
                .withName(name)
                .get();
        if (found != null && !found.hasOwnerReferenceFor(job)) {
            throw new KubernetesClientException("the " + found.getKind() + " " + name
                    + " exists and does not belong to this job; delete it, or give the job another name");
        }
        return Optional.ofNullable(found);
    }

    /** Creates or updates an object. */
    void apply(HasMetadata desired) {
        apply(desired, find(desired.getClass(), desired.getMetadata().getName()));
    }

    /** Creates or updates an object that the caller has read, and returns it as it is stored. */
    <T extends HasMetadata> T apply(T desired, Optional<? extends T> current) {
        var name = job.getMetadata().getName();
        var metadata = desired.getMetadata();
        metadata.setNamespace(job.getMetadata().getNamespace());
        metadata.setLabels(new TreeMap<>(Map.of(Manifests.JOB_LABEL, name, "app.kubernetes.io/managed-by", MANAGER)));
        metadata.setOwnerReferences(List.of(new OwnerReferenceBuilder()
                .withApiVersion(job.getApiVersion())
                .withKind(job.getKind())
                .withName(name)
                .withUid(job.getMetadata().getUid())
                .withController(true)
                .withBlockOwnerDeletion(true)
                .build()));
        var hash = Tokens.sha256(client.getKubernetesSerialization().asJson(desired));
        if (current.isPresent()
                && hash.equals(current.get().getMetadata().getAnnotations().get(APPLIED))) {
            return current.get();
        }
        metadata.setAnnotations(Map.of(APPLIED, hash));
        return client.resource(desired).fieldManager(MANAGER).forceConflicts().serverSideApply();
    }
}
