package dev.gyre.operator;

import dev.gyre.core.Monitoring;
import dev.gyre.operator.api.GyreJob;
import dev.gyre.operator.plan.Statuses;
import dev.gyre.operator.plan.Step;
import dev.gyre.stream.routes.PrometheusText;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The meters of the operator. Those of a job come from its resource, so they exist while it has no pods, and disappear
 * with it. Thread-safe.
 */
final class OperatorMetrics {
    private final Map<String, Long> steps = new ConcurrentSkipListMap<>();
    private final AtomicLong failures = new AtomicLong();

    void performed(Step.Action step) {
        steps.merge(step.getClass().getSimpleName(), 1L, Long::sum);
    }

    void failed() {
        failures.incrementAndGet();
    }

    /** Returns all meters in the text format of Prometheus. */
    String scrape(List<GyreJob> jobs) {
        return PrometheusText.of(meters -> {
            meters.gauge("kube_jobs", "Jobs that the operator watches.", "operator")
                    .accept(jobs.size());
            meters.counter("kube_failures", "Reconciliations that have failed.", "operator")
                    .accept(failures.get());
            steps.forEach((step, count) -> meters.counter("kube_steps", "Steps that were carried out.", step)
                    .accept(count));
            jobs.forEach(job -> add(
                    job,
                    meters.withMeterLabel("job_namespace", job.getMetadata().getNamespace())));
        });
    }

    private static void add(GyreJob job, Monitoring meters) {
        var name = job.getMetadata().getName();
        var spec = job.getSpec();
        var status = job.getStatus();
        meters.gauge("kube_job_replicas", "Replicas in the spec, which the autoscaler may have set.", name)
                .accept(spec.replicas());
        meters.gauge("kube_job_ready_pods", "Pods that are ready.", name).accept(status.readyReplicas());
        meters.gauge("kube_job_workers", "Workers that the job runs on.", name).accept(status.workers());
        meters.gauge("kube_job_should_run", "1 unless the job is suspended by its spec, or complete.", name)
                .accept(spec.suspend() || status.phase().equals("Complete") ? 0 : 1);
        for (var type : List.of(Statuses.READY, Statuses.AVAILABLE, Statuses.DEGRADED)) {
            boolean holds = status.condition(type)
                    .filter(condition -> condition.getStatus().equals("True"))
                    .isPresent();
            meters.withMeterLabel("condition", type)
                    .gauge("kube_job_condition", "1 if the condition is true.", name)
                    .accept(holds ? 1 : 0);
        }
        status.savepointHistory().kept().stream()
                .limit(1)
                .forEach(latest -> meters.gauge(
                                "kube_job_savepoint_timestamp_seconds",
                                "When the latest periodic savepoint was begun.",
                                name)
                        .accept((double) Instant.parse(latest.time()).getEpochSecond()));
    }
}
