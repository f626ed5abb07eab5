package dev.gyre.stream.http;

import dev.gyre.core.Monitoring;
import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.node.SourceMeters;
import java.util.List;
import java.util.TreeMap;
import java.util.function.DoubleConsumer;
import java.util.function.LongConsumer;

/** One scrape of a job's meters in the text format of Prometheus, with the names that they have in a cluster. */
final class PrometheusText implements Monitoring {
    /** The lines of each meter, which the format requires to be adjacent. */
    private final TreeMap<String, StringBuilder> meters = new TreeMap<>();

    private PrometheusText() {}

    static String of(List<SourceStatus> sources) {
        var text = new PrometheusText();
        sources.forEach(status -> new SourceMeters(text, status.source()).update(status));
        return text.meters.isEmpty() ? "# The job has not started yet.\n" : String.join("", text.meters.values());
    }

    @Override
    public DoubleConsumer gauge(String name, String help, String which) {
        return value -> add("gyre_" + name, "gauge", help, which, Double.toString(value));
    }

    @Override
    public LongConsumer counter(String name, String help, String which) {
        return value -> add("gyre_" + name + "_total", "counter", help, which, Long.toString(value));
    }

    private void add(String name, String type, String help, String which, String value) {
        var label = which.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
        var header = "# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n";
        meters.computeIfAbsent(name, absent -> new StringBuilder(header))
                .append(name + "{of=\"" + label + "\"} " + value + "\n");
    }
}
