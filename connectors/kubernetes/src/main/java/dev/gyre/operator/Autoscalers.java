package dev.gyre.operator;

import dev.gyre.operator.api.GyreJob;
import dev.gyre.operator.api.JobSpec;
import dev.gyre.operator.plan.Observation.Advice;
import dev.gyre.stream.autoscale.Autoscaler;
import dev.gyre.stream.autoscale.AutoscalerSettings;
import dev.gyre.stream.metrics.JobMetrics;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The autoscalers of all jobs. Their recent measurements are all that the operator keeps in memory: after a restart, an
 * autoscaler recommends no change until it has measured a full window again.
 */
final class Autoscalers {
    /** Longer than any reconciliation, so an autoscaler that is idle for this long belongs to a deleted job. */
    private static final Duration RETENTION = Duration.ofHours(1);

    /** The highest target of an autoscaler. The schema accepts up to 95, and must keep accepting stored specs. */
    private static final int MAX_TARGET_PERCENT = 90;

    private record Entry(Autoscaler autoscaler, long usedNanos) {}

    private final Map<String, Entry> entriesByUid = new ConcurrentHashMap<>();

    /** Passes a measurement to a job's autoscaler. The SDK never reconciles one job on two threads at once. */
    Optional<Advice> observe(GyreJob job, JobSpec.Autoscaling spec, JobMetrics metrics, long nowNanos) {
        entriesByUid.values().removeIf(entry -> nowNanos - entry.usedNanos() > RETENTION.toNanos());
        var settings = AutoscalerSettings.between(spec.minReplicas(), spec.maxReplicas())
                .withTargetUtilization(Math.min(spec.targetUtilizationPercent(), MAX_TARGET_PERCENT) / 100.0)
                .withWindow(Duration.ofSeconds(spec.windowSeconds()))
                .withStabilization(Duration.ofSeconds(spec.stabilizationSeconds()))
                .withScaleDownDelay(Duration.ofSeconds(spec.scaleDownDelaySeconds()))
                .withCatchUp(Duration.ofSeconds(spec.catchUpSeconds()));
        var uid = job.getMetadata().getUid();
        var known = entriesByUid.get(uid);
        boolean isNew = known == null || !known.autoscaler().settings().equals(settings);
        if (isNew && metrics.parallelism() != job.getSpec().replicas()) {
            // It would begin by recommending the current workers, and so undo the scaling that is in progress.
            return Optional.empty();
        }
        var autoscaler = known == null || isNew ? new Autoscaler(settings) : known.autoscaler();
        entriesByUid.put(uid, new Entry(autoscaler, nowNanos));
        var recommendation = autoscaler.observe(metrics, nowNanos);
        return Optional.of(new Advice(recommendation.workers(), recommendation.reason()));
    }

    /** Discards the measurements of a job, because they no longer describe it. */
    void reset(GyreJob job) {
        entriesByUid.remove(job.getMetadata().getUid());
    }
}
