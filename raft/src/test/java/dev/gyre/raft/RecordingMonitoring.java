package dev.gyre.raft;

import dev.gyre.core.Monitoring;
import dev.gyre.core.Problem;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.DoubleConsumer;
import java.util.function.LongConsumer;

/** Keeps the value of each gauge and counter, the number of samples of each timer, and the reasons not to be ready. */
public final class RecordingMonitoring implements Monitoring {
    final Map<String, String> obstacles = new TreeMap<>();
    private final Map<String, Double> values = new TreeMap<>();

    public double value(String name) {
        return Objects.requireNonNull(values.get(name), name);
    }

    @Override
    public DoubleConsumer gauge(String name, String help, String which) {
        return value -> values.put(name, value);
    }

    @Override
    public LongConsumer counter(String name, String help, String which) {
        values.put(name, 0.0);
        return increment -> values.merge(name, (double) increment, Double::sum);
    }

    @Override
    public LongConsumer timer(String name, String help, String which) {
        var samples = counter(name, help, which);
        return nanos -> samples.accept(1);
    }

    @Override
    public void notReady(String component, Problem reason) {
        obstacles.put(component, reason.code());
    }

    @Override
    public void ready(String component) {
        obstacles.remove(component);
    }
}
