package dev.gyre.net;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.jspecify.annotations.Nullable;

/** The content of {@code /metrics}. The first scrape creates the registry, so a node starts without it. Thread-safe. */
final class PrometheusExporter implements AutoCloseable {
    private final MeterBinder nodeMeters;
    private @Nullable PrometheusMeterRegistry registry;

    PrometheusExporter(MeterBinder nodeMeters) {
        this.nodeMeters = nodeMeters;
    }

    /** Returns all meters in Prometheus' text format. */
    synchronized String scrape() {
        if (registry == null) {
            registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            nodeMeters.bindTo(registry);
        }
        return registry.scrape();
    }

    @Override
    public synchronized void close() {
        if (registry != null) {
            registry.close();
        }
    }
}
