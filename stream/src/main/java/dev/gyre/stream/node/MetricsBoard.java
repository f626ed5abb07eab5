package dev.gyre.stream.node;

import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.metrics.JobMetrics;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * The latest {@link MetricsReport} of each worker, and the latest {@link JobSummary}. The nodes of one process share a
 * board. In a cluster, the leader fills its own from the workers' heartbeats. Thread-safe.
 */
public final class MetricsBoard {
    private final TreeMap<Integer, MetricsReport> reports = new TreeMap<>();
    private volatile Optional<JobSummary> summary = Optional.empty();

    synchronized void put(int worker, MetricsReport report) {
        reports.put(worker, report.after(reports.getOrDefault(worker, MetricsReport.EMPTY)));
    }

    void put(JobSummary latest) {
        summary = Optional.of(latest);
    }

    /** Drops the reports of all other workers. */
    synchronized void retain(IntPredicate workers) {
        reports.keySet().removeIf(worker -> !workers.test(worker));
    }

    private synchronized List<MetricsReport> reports() {
        return List.copyOf(reports.values());
    }

    /** Returns the sources and the warnings of all workers together. */
    MetricsReport sum() {
        return MetricsReport.sum(reports());
    }

    /** Returns the measurements of all workers together. */
    Measurements measurements() {
        return Measurements.sum(reports().stream()
                .flatMap(report -> report.measurements().stream())
                .toList());
    }

    /** Returns the clues of all workers together. */
    Clues clues() {
        return Clues.sum(reports().stream()
                .flatMap(report -> report.measurements().flatMap(Measurements::clues).stream())
                .toList());
    }

    /** Returns the status of each source over all workers, in order of name. */
    public List<SourceStatus> sources() {
        return sum().sources();
    }

    /** Returns the metrics of the job, once its leader has applied a decision. */
    public Optional<JobMetrics> metrics() {
        return summary.map(known -> known.with(sources(), measurements()));
    }
}
