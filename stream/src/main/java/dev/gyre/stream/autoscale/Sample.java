package dev.gyre.stream.autoscale;

import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.metrics.JobMetrics;
import dev.gyre.stream.metrics.WorkerMetrics;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The counters of a job at one time.
 *
 * @param sources the sources, in order of name
 * @param workers the workers, in order of node
 */
record Sample(long atNanos, List<SourceStatus> sources, List<WorkerMetrics> workers) {
    static Sample of(JobMetrics metrics, long nowNanos) {
        var workers = metrics.workers().stream().sorted(Comparator.comparing(WorkerMetrics::node));
        return new Sample(nowNanos, metrics.sources(), workers.toList());
    }

    /** Returns whether this sample has the same workers and sources as {@code earlier}, and no counter has been reset. */
    boolean continues(Sample earlier) {
        return workers.size() == earlier.workers.size()
                && sources.size() == earlier.sources.size()
                && IntStream.range(0, workers.size()).allMatch(i -> continues(workers.get(i), earlier.workers.get(i)))
                && IntStream.range(0, sources.size())
                        .allMatch(i -> sources.get(i).records()
                                >= earlier.sources.get(i).records());
    }

    private static boolean continues(WorkerMetrics worker, WorkerMetrics earlier) {
        return worker.node().equals(earlier.node()) && worker.uptimeNanos() >= earlier.uptimeNanos();
    }
}
