package dev.gyre.workloads.result;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A measure of performance in the {@link Results} of a run. Lower values are better. */
// The list is unmodifiable, but Error Prone cannot see that from its type.
@SuppressWarnings("ImmutableEnumChecker")
public enum Figure {
    /** The messages between nodes and services, per operation. */
    MESSAGES("server msgs-per-op", "net", "servers", "msgs-per-op"),
    /** The median duration of the successful operations. */
    MEDIAN_LATENCY("latency, median, ms", "perf", "latencies", "0.5"),
    /** The 99th percentile of those durations. */
    P99_LATENCY("latency, p99, ms", "perf", "latencies", "0.99"),
    /** The longest of those durations. */
    MAX_LATENCY("latency, max, ms", "perf", "latencies", "1"),
    /** The median time after which an element of a set is in every read. */
    MEDIAN_STABLE_LATENCY("stable latency, median, ms", "workload", "stable-latencies", "0.5"),
    /** The longest of those times. */
    MAX_STABLE_LATENCY("stable latency, max, ms", "workload", "stable-latencies", "1");

    private final String label;
    private final List<String> path;

    Figure(String label, String... path) {
        this.label = label;
        this.path = List.of(path);
    }

    /** Returns the name for tables, with the unit. */
    public String label() {
        return label;
    }

    /** Returns the value in a result map, or empty if the run has not measured it. */
    public Optional<Double> in(Map<String, Object> results) {
        Object value = results;
        for (var key : path) {
            value = value instanceof Map<?, ?> map ? map.get(key) : null;
        }
        return value instanceof Number number ? Optional.of(number.doubleValue()) : Optional.empty();
    }
}
