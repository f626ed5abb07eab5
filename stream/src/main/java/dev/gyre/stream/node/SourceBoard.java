package dev.gyre.stream.node;

import dev.gyre.stream.control.SourceStatus;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * The latest {@link SourceReport} of each worker. The nodes of one process share a board. In a cluster, the leader fills
 * its own from the workers' heartbeats. Thread-safe.
 */
public final class SourceBoard {
    private final TreeMap<Integer, SourceReport> reports = new TreeMap<>();

    synchronized void put(int worker, SourceReport report) {
        reports.put(worker, report);
    }

    /** Drops the reports of all other workers. */
    synchronized void retain(IntPredicate workers) {
        reports.keySet().removeIf(worker -> !workers.test(worker));
    }

    synchronized SourceReport sum() {
        return SourceReport.sum(reports.values());
    }

    /** Returns the status of each source over all workers, in order of name. */
    public List<SourceStatus> sources() {
        return sum().sources();
    }
}
