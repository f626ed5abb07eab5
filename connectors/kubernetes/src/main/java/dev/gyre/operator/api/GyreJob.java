package dev.gyre.operator.api;

import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/** The custom resource that describes a job. */
@Group("gyre.dev")
@Version("v1alpha1")
public final class GyreJob extends CustomResource<JobSpec, JobStatus> implements Namespaced {
    private static final long serialVersionUID = 1;

    @Override
    protected JobStatus initStatus() {
        return JobStatus.NONE;
    }
}
