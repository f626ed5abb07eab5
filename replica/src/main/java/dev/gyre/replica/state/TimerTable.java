package dev.gyre.replica.state;

import dev.gyre.replica.Encoded;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The pending timers of a machine, by key and by deadline. */
final class TimerTable {
    record Pending(String key, long deadlineNanos, Encoded command) {}

    private final SortedMap<String, Pending> byKey = new TreeMap<>();
    private final NavigableSet<Pending> byDeadline =
            new TreeSet<>(Comparator.comparingLong(Pending::deadlineNanos).thenComparing(Pending::key));

    TimerTable(List<Pending> timers) {
        timers.forEach(this::put);
    }

    void put(Pending timer) {
        cancel(timer.key());
        byKey.put(timer.key(), timer);
        byDeadline.add(timer);
    }

    boolean cancel(String key) {
        var timer = byKey.remove(key);
        return timer != null && byDeadline.remove(timer);
    }

    /** Returns the earliest deadline, or {@link Long#MAX_VALUE} if no timer is pending. */
    long nextDeadlineNanos() {
        return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().deadlineNanos();
    }

    /** Removes and returns the timer with the earliest deadline. */
    Pending removeFirst() {
        var first = byDeadline.first();
        cancel(first.key());
        return first;
    }

    List<Pending> toList() {
        return List.copyOf(byDeadline);
    }
}
