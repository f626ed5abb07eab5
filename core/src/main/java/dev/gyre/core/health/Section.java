package dev.gyre.core.health;

import java.util.EnumMap;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The watches and findings of the host, or of one Raft group. Thread-safe. */
public final class Section {
    private final LongSupplier clockNanos;
    private final long stallTimeoutNanos;
    private final List<Watch> watches = new CopyOnWriteArrayList<>();
    private volatile List<Finding> reported = List.of();

    Section(LongSupplier clockNanos, long stallTimeoutNanos) {
        this.clockNanos = clockNanos;
        this.stallTimeoutNanos = stallTimeoutNanos;
    }

    /**
     * Adds a watch. If several watches of one part have stalled, only the one that was added last is reported, because
     * it is the closest to the cause.
     *
     * @param description returns what is wrong and what to do, given the seconds without progress. Any thread may call it
     */
    public Watch watch(Part part, String component, LongFunction<String> description) {
        return watch(part, component, 0, description);
    }

    /** Adds a watch whose limit is at least {@code minLimitNanos}, whatever the stall timeout is. */
    public Watch watch(Part part, String component, long minLimitNanos, LongFunction<String> description) {
        var watch = new Watch(part, component, clockNanos, stallTimeoutNanos, minLimitNanos, description);
        watches.add(watch);
        return watch;
    }

    /** Replaces the findings that do not come from a watch. */
    public void report(List<Finding> findings) {
        reported = List.copyOf(findings);
    }

    /** Returns how long a part has been without progress if that exceeds its limit, and otherwise 0. */
    public long stalledNanos(Part part) {
        long longest = 0;
        for (var watch : watches) {
            longest = watch.part() == part ? Math.max(longest, watch.stalledNanos()) : longest;
        }
        return longest;
    }

    /** Returns a finding for each part that has stalled. */
    public List<Finding> stalls() {
        var byPart = new EnumMap<Part, Finding>(Part.class);
        watches.forEach(watch -> watch.finding().ifPresent(finding -> byPart.put(watch.part(), finding)));
        return List.copyOf(byPart.values());
    }

    /** Returns the stalls, and then the reported findings. */
    public List<Finding> findings() {
        return Stream.concat(stalls().stream(), reported.stream()).toList();
    }
}
