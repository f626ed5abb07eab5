package dev.gyre.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The desired state of a job. The API server has validated it and filled in the defaults.
 *
 * @param podTemplate untyped, because the schema does not validate it, and one unreadable resource would stop the watch
 *     on all of them
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record JobSpec(
        String image,
        List<String> args,
        int replicas,
        boolean suspend,
        Storage storage,
        @Nullable Snapshots snapshots,
        @Nullable Savepoint savepoint,
        @Nullable Autoscaling autoscaler,
        @Nullable JsonNode podTemplate) {
    /** The schema's limit on the replicas. The certificate of a job's nodes names this many. */
    public static final int MAX_REPLICAS = 256;

    /** The volume of each pod. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Storage(String size, @Nullable String storageClassName) {}

    /** The bucket for snapshots. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Snapshots(String location, @Nullable String credentialsSecret) {}

    /** A request for a savepoint, which its name identifies. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Savepoint(String name, String location) {}

    /** The settings of the autoscaler. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Autoscaling(
            int minReplicas,
            int maxReplicas,
            int targetUtilizationPercent,
            long windowSeconds,
            long stabilizationSeconds,
            long scaleDownDelaySeconds,
            long catchUpSeconds) {}
}
