package dev.gyre.stream.node;

import dev.gyre.core.NodeContext;
import dev.gyre.stream.api.Lag;
import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.node.SourceReport.Warning;
import dev.gyre.stream.stage.SourceStage;
import dev.gyre.stream.state.DisplayText;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the sources of a node's worker, and publishes the result as meters, in the log and on the {@link SourceBoard}.
 * It outlives the workers, so that the counts of records continue across generations.
 */
final class SourceMonitor {
    private static final Logger log = LoggerFactory.getLogger(SourceMonitor.class);

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /** The time between two measurements. A source may have to look at each of its files for one. */
    private static final long INTERVAL_NANOS = NANOS_PER_SECOND;

    /** The longest warning, in characters. */
    private static final int MAX_WARNING = 1000;

    private final NodeContext<?, ?> node;
    private final int workerId;
    private final SourceBoard board;
    private final TreeMap<String, Counter> counters = new TreeMap<>();
    private SourceReport latest = SourceReport.EMPTY;
    private long sampledNanos;

    /** The records of one source at this node. */
    private static final class Counter {
        final SourceMeters meters;
        long total;
        /** The part of the total that the current worker has emitted. */
        long ofWorker;

        Counter(SourceMeters meters) {
            this.meters = meters;
        }

        /** Catches up with the worker's own count, and returns the number of new records. */
        long advanceTo(long emitted) {
            long added = emitted - ofWorker;
            ofWorker = emitted;
            total += added;
            return added;
        }
    }

    SourceMonitor(NodeContext<?, ?> node, int workerId, SourceBoard board) {
        this.node = node;
        this.workerId = workerId;
        this.board = board;
    }

    /** Returns the report of this node's worker. */
    SourceReport latest() {
        return latest;
    }

    /** Starts to measure the sources of a new worker. */
    void begin(List<SourceStage> sources) {
        counters.values().forEach(counter -> counter.ofWorker = 0);
        sampledNanos = node.nowNanos();
        publishCounts(sources, List.of());
    }

    boolean isDue(long nowNanos) {
        return nowNanos - sampledNanos >= INTERVAL_NANOS;
    }

    /**
     * Measures the sources. This calls user code.
     *
     * @param asksSources whether to include the warnings of the sources themselves, and not only of their partitions
     */
    void sample(List<SourceStage> sources, boolean asksSources) {
        long nowNanos = node.nowNanos();
        double seconds = (double) Math.max(1, nowNanos - sampledNanos) / NANOS_PER_SECOND;
        sampledNanos = nowNanos;
        var statuses = new ArrayList<SourceStatus>();
        var warnings = new ArrayList<Warning>();
        for (var source : sources) {
            var name = source.name();
            var sample = source.partitions().sample(asksSources);
            var counter = counter(name);
            double rate = counter.advanceTo(source.emitted()) / seconds;
            statuses.add(SourceStatus.of(
                    name, sample.partitions(), sample.unreachable(), counter.total, rate, sample.lag()));
            sample.warnings().forEach(text -> warnings.add(new Warning(name, DisplayText.of(text, MAX_WARNING), 0)));
        }
        publish(SourceReport.of(statuses, warnings));
    }

    /**
     * Publishes the final counts of a worker that is being closed. This calls no user code.
     *
     * @param keepsWarnings whether the latest warnings remain in the job's status
     */
    void end(List<SourceStage> sources, boolean keepsWarnings) {
        publishCounts(sources, keepsWarnings ? latest.warnings() : List.of());
    }

    private void publishCounts(List<SourceStage> sources, List<Warning> warnings) {
        var statuses = new ArrayList<SourceStatus>();
        for (var source : sources) {
            var counter = counter(source.name());
            counter.advanceTo(source.emitted());
            statuses.add(SourceStatus.of(source.name(), 0, 0, counter.total, 0, Lag.UNKNOWN));
        }
        publish(new SourceReport(statuses, warnings));
    }

    private Counter counter(String source) {
        return counters.computeIfAbsent(source, absent -> new Counter(new SourceMeters(node.monitoring(), source)));
    }

    private void publish(SourceReport report) {
        var logged = new TreeSet<String>();
        latest.warnings().forEach(warning -> logged.add(warning.kind()));
        for (var warning : report.warnings()) {
            if (!logged.contains(warning.kind())) {
                log.warn("{}: {}", node.nodeId(), warning.notice());
            }
        }
        report.sources().forEach(status -> counter(status.source()).meters.update(status));
        latest = report;
        board.put(workerId, report);
    }
}
