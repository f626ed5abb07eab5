package dev.gyre.operator.plan;

import java.time.Duration;
import java.util.Optional;

/**
 * One pod of a job.
 *
 * @param upToDate whether the pod was created from the current template
 * @param started whether the job's container is running and the pod is not being deleted
 * @param ready whether, in addition, the node passes its readiness probe
 * @param unreadyFor how long the pod has not been ready; zero if it is ready
 * @param trouble why the job's container is not running, as Kubernetes reports it
 */
public record PodState(
        String name,
        int ordinal,
        boolean upToDate,
        boolean terminating,
        boolean started,
        boolean ready,
        Duration unreadyFor,
        Optional<String> trouble) {
    /** Returns the id of the node that runs in the pod with an ordinal. */
    public static String node(int ordinal) {
        return "n" + ordinal;
    }

    /** Returns the id of the node that runs in this pod. */
    public String node() {
        return node(ordinal);
    }
}
