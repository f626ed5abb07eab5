package dev.gyre.net;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The numbers that a node's service tells operators, as meters in any registry: each appears there when it is told for the first time. For any thread. */
final class ServiceGaugeMeterBinder implements MeterBinder {
    private final String node;
    private final List<MeterRegistry> registries = new ArrayList<>();
    /** Registries read it without the lock. */
    private final Map<Id, Double> values = new ConcurrentHashMap<>();

    private record Id(String name, String which) {}

    ServiceGaugeMeterBinder(String node) {
        this.node = node;
    }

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
