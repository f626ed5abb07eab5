package dev.gyre.net;

import dev.gyre.core.Monitoring;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** The meters and the readiness that a node's service reports. Thread-safe. */
final class NodeMonitor implements Monitoring, MeterBinder {
    private final String node;
    private final List<MeterRegistry> registries = new ArrayList<>();
    private final Map<Id, Double> values = new ConcurrentHashMap<>();
    private final Map<String, String> reasons = new ConcurrentSkipListMap<>();

    private record Id(String name, String which) {}

    NodeMonitor(String node) {
        this.node = node;
    }

    @Override
    public void notReady(String component, String reason) {
        reasons.put(component, reason);
    }

    @Override
    public void ready(String component) {
        reasons.remove(component);
    }

    /** Returns {@code "component: reason"} for each component that is not ready, ordered by component. */
    List<String> notReadyReasons() {
        return reasons.entrySet().stream()
                .map(entry -> entry.getKey() + ": " + entry.getValue())
                .toList();
    }

    /** Sets a gauge of {@link dev.gyre.core.NodeContext#gauge}. */
    synchronized void set(String name, String which, double value) {
        var id = new Id(name, which);
        if (values.put(id, value) == null) {
            registries.forEach(registry -> register(id, registry));
        }
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        registries.add(registry);
        values.keySet().forEach(id -> register(id, registry));
    }

    private void register(Id id, MeterRegistry registry) {
        Gauge.builder("gyre." + id.name.replace('_', '.'), values, all -> all.getOrDefault(id, 0.0))
                .tags("node", node, "of", id.which)
                .register(registry);
    }
}
