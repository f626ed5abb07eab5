package dev.gyre.stream.monitor;

import dev.gyre.core.Problem;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.metrics.JobMetrics;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * The latest {@link MetricsReport} of each worker, and the latest {@link JobSummary}. The nodes of one process share a
 * board. In a cluster, the leader fills its own from the workers' heartbeats. Thread-safe.
 */
public final class MetricsBoard {
    /** A worker that has not reported for this long counts as blocked. */
    private static final Duration SILENCE = Duration.ofSeconds(5);

    private final TreeMap<Integer, MetricsReport> reports = new TreeMap<>();

    /** For each worker that has not reported since, when {@link #checkSilence} first saw its latest report. */
    private final TreeMap<Integer, Long> seenNanos = new TreeMap<>();

    private final TreeSet<Integer> blocked = new TreeSet<>();

    private volatile Optional<JobSummary> summary = Optional.empty();

    synchronized void put(int worker, MetricsReport report) {
        reports.put(worker, report.after(reports.getOrDefault(worker, MetricsReport.EMPTY)));
        seenNanos.remove(worker);
        blocked.remove(worker);
    }

    /**
     * Finds the workers that should report and do not. Their last rates are withdrawn, since they would look healthy.
     *
     * @param isLost returns whether the job has declared a worker lost, which then stays blocked until it returns
     */
    synchronized void checkSilence(List<Integer> running, IntPredicate isLost, long nowNanos) {
        seenNanos.keySet().retainAll(running);
        blocked.removeIf(worker -> !running.contains(worker) && !isLost.test(worker));
        for (int worker : running) {
            long silentNanos = nowNanos - seenNanos.computeIfAbsent(worker, absent -> nowNanos);
            if (silentNanos >= SILENCE.toNanos() && blocked.add(worker)) {
                reports.computeIfPresent(worker, (same, report) -> report.whileBlocked());
            }
        }
    }

    /** Returns a notice for each blocked worker. */
    synchronized List<Problem> silenceNotices() {
        return blocked.stream()
                .map(worker -> JobProblem.WORKER_BLOCKED.problem(
                        "worker " + worker + " has not reported for more than " + SILENCE.toSeconds()
                                + " s: a function, source or sink may be blocking its thread. The log shows where"))
                .toList();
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
