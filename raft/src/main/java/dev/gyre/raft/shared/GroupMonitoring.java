package dev.gyre.raft.shared;

import dev.gyre.core.Monitoring;
import dev.gyre.core.Problem;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.DoubleConsumer;
import java.util.function.LongConsumer;

/** One group's view of the node's monitoring. It remembers what the group has reported, in order to withdraw it. */
final class GroupMonitoring implements Monitoring {
    /** The node's monitoring, or none once the group has withdrawn. */
    private Monitoring all;

    private final String group;

    /** The names of the meters that carry the group's label. Meters with other labels are shared with other groups. */
    private final Set<String> meters = new LinkedHashSet<>();

    private final Set<String> components = new LinkedHashSet<>();

    GroupMonitoring(Monitoring all, String group) {
        this.all = all;
        this.group = group;
    }

    @Override
    public DoubleConsumer gauge(String name, String help, String which) {
        remember(name, which);
        return all.gauge(name, help, which);
    }

    @Override
    public LongConsumer counter(String name, String help, String which) {
        remember(name, which);
        return all.counter(name, help, which);
    }

    @Override
    public LongConsumer timer(String name, String help, String which) {
        remember(name, which);
        return all.timer(name, help, which);
    }

    private void remember(String name, String which) {
        if (which.equals(group)) {
            meters.add(name);
        }
    }

    @Override
    public void unregisterMeter(String name, String which) {
        all.unregisterMeter(name, which);
    }

    @Override
    public void notReady(String component, String reason) {
        notReady(component, Problem.unclassified(reason));
    }

    @Override
    public void notReady(String component, Problem reason) {
        components.add(component);
        all.notReady(component, reason);
    }

    @Override
    public void ready(String component) {
        all.ready(component);
    }

    /** Removes the group's meters, and its reasons for the node not to be ready. Later reports are ignored. */
    void withdraw() {
        meters.forEach(name -> all.unregisterMeter(name, group));
        components.forEach(all::ready);
        all = Monitoring.NONE;
    }
}
