package dev.gyre.core.nemesis;

import dev.gyre.core.simulation.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The time of a test's faults and requests. It follows a timeline, except that it stands still during a
 * {@linkplain LongOutage long outage}: the nodes then keep running, but no fault ends and no request begins. A script
 * has the times of the agenda, so its other steps do not move if the outage is removed. Not thread-safe.
 */
public final class Agenda {
    /** Twice the usual maximum of a backoff. */
    private static final long BACKOFF_MAX_NANOS = Duration.ofMinutes(2).toNanos();

    private final Timeline timeline;
    private final List<Item> postponed = new ArrayList<>();

    /** The total length of the suspensions, by the time on the timeline at which each ended. */
    private final NavigableMap<Long, Long> lagByEnd = new TreeMap<>();

    private long lagNanos;
    private OptionalLong suspendedAtNanos = OptionalLong.empty();

    /** Creates an agenda that shows the time of the timeline. */
    public Agenda(Timeline timeline) {
        this.timeline = timeline;
    }

    /** Returns the timeline on which the nodes run. */
    public Timeline timeline() {
        return timeline;
    }

    /** Returns the current time of the agenda. */
    public long nowNanos() {
        return suspendedAtNanos.orElse(timeline.nowNanos() - lagNanos);
    }

    /** Returns the total length of the suspensions that have ended. */
    public long lagNanos() {
        return lagNanos;
    }

    /** Returns the additional time to recover that nodes get, because their retries slow down in a long outage. */
    public long backoffNanos() {
        return Math.min(lagNanos, BACKOFF_MAX_NANOS);
    }

    /** Returns the time that the agenda showed at a time of the timeline at which it was not suspended. */
    public long timeAt(long timelineNanos) {
        var lag = lagByEnd.floorEntry(timelineNanos);
        return timelineNanos - (lag == null ? 0 : lag.getValue());
    }

    /** Returns whether the time stands still. */
    public boolean isSuspended() {
        return suspendedAtNanos.isPresent();
    }

    /** Schedules an action for a time of the agenda. */
    public Item at(long nanos, Runnable action) {
        var item = new Item(nanos, action);
        item.schedule();
        return item;
    }

    /** Schedules an action after a delay, which does not count suspensions. */
    public Item after(long delayNanos, Runnable action) {
        return at(Math.addExact(nowNanos(), delayNanos), action);
    }

    /**
     * Schedules an action for the first instant after a delay at which nothing precedes it. A script schedules its
     * steps before all other events, so only such an action keeps its place among them when the script is followed.
     */
    Item firstAfter(long delayNanos, Runnable action) {
        var item = after(delayNanos, action);
        item.mustBeFirst = true;
        return item;
    }

    void suspend() {
        suspendedAtNanos = OptionalLong.of(nowNanos());
    }

    void resume() {
        lagNanos = timeline.nowNanos() - nowNanos();
        lagByEnd.put(timeline.nowNanos(), lagNanos);
        suspendedAtNanos = OptionalLong.empty();
        postponed.forEach(Item::schedule);
        postponed.clear();
    }

    /** A scheduled action. */
    public final class Item {
        private final Runnable action;
        private long dueNanos;
        private boolean mustBeFirst;
        private Timeline.@Nullable Handle handle;

        private Item(long dueNanos, Runnable action) {
            this.dueNanos = dueNanos;
            this.action = action;
        }

        private void schedule() {
            handle = timeline.at(dueNanos + lagNanos, this::fire);
        }

        private void fire() {
            if (isSuspended()) {
                postponed.add(this);
            } else if (nowNanos() < dueNanos) {
                schedule();
            } else if (mustBeFirst && timeline.stepsAtInstant() > 1) {
                dueNanos = nowNanos() + 1;
                schedule();
            } else {
                action.run();
            }
        }

        /** Cancels the action, unless it has run. */
        public void cancel() {
            postponed.remove(this);
            if (handle != null) {
                handle.cancel();
            }
        }
    }
}
