package dev.gyre.replica.node;

import dev.gyre.core.Monitoring;
import dev.gyre.replica.state.Summary;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleConsumer;
import java.util.function.LongConsumer;

/** The gauges of one member. */
final class Meters {
    private final Monitoring monitoring;
    private final String group;
    private final List<String> names = new ArrayList<>();
    private final DoubleConsumer sessions;
    private final DoubleConsumer timers;
    private final DoubleConsumer eventBytes;
    private final LongConsumer evictions;
    private long reportedEvictions;

    Meters(Monitoring monitoring, String group) {
        this.monitoring = monitoring;
        this.group = group;
        sessions = gauge("replica_sessions", "Open sessions of clients.");
        timers = gauge("replica_timers", "Pending timers of the machine.");
        eventBytes = gauge("replica_event_history_bytes", "Size of the events that are retained for watches.");
        names.add("replica_evicted_sessions");
        evictions = monitoring.counter(names.getLast(), "Sessions that were ended to make room for new ones.", group);
    }

    /** Registers a gauge that starts at 0, and is removed with the others. */
    DoubleConsumer gauge(String name, String help) {
        names.add(name);
        var gauge = monitoring.gauge(name, help, group);
        gauge.accept(0);
        return gauge;
    }

    void update(Summary summary) {
        sessions.accept(summary.sessions());
        timers.accept(summary.timers());
        eventBytes.accept((double) summary.eventBytes());
        if (summary.evictions() > reportedEvictions) {
            evictions.accept(summary.evictions() - reportedEvictions);
            reportedEvictions = summary.evictions();
        }
    }

    void unregister() {
        names.forEach(name -> monitoring.unregisterMeter(name, group));
    }
}
