package dev.gyre.stream.routes;

import dev.gyre.core.Monitoring;
import dev.gyre.core.Problem;
import dev.gyre.stream.metrics.JobMetrics;
import dev.gyre.stream.monitor.JobMeters;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.LongConsumer;

/** One scrape in the text format of Prometheus, for a process that has no registry of meters. */
public final class PrometheusText implements Monitoring {
    /** The lines of each meter, which the format requires to be adjacent. */
    private final SortedMap<String, StringBuilder> meters;

    /** The labels of this view, each followed by a comma. */
    private final String labels;

    private PrometheusText(SortedMap<String, StringBuilder> meters, String labels) {
        this.meters = meters;
        this.labels = labels;
    }

    /** Returns the meters of a job, with the names that they have in a cluster. */
    static String of(JobMetrics metrics, List<Problem> findings) {
        return of(text -> new JobMeters(text, metrics.job()).update(metrics, findings));
    }

    /** Returns the meters that {@code source} sets. */
    public static String of(Consumer<Monitoring> source) {
        var text = new PrometheusText(new TreeMap<>(), "");
        source.accept(text);
        return String.join("", text.meters.values());
    }

    @Override
    public Monitoring withMeterLabel(String label, String value) {
        return new PrometheusText(meters, labels + label(label, value) + ",");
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
        var header = "# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n";
        meters.computeIfAbsent(name, absent -> new StringBuilder(header))
                .append(name + "{" + labels + label("of", which) + "} " + value + "\n");
    }

    private static String label(String name, String value) {
        return name + "=\"" + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + "\"";
    }
}
