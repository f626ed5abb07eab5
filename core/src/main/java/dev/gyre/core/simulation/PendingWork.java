package dev.gyre.core.simulation;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The calls and delayed actions of a scenario that have not completed. Their callbacks may hold assertions, so a run must
 * not end without them.
 *
 * <p><em>Final work</em> is whatever the scenario starts once the cluster has settled, and all that this leads to. It is
 * awaited as a whole. Other work may be an endless loop, such as a client that polls, so what is open at the end of the run
 * is awaited with only a few steps of what follows from it. Not thread-safe.
 */
final class PendingWork {
    /** The steps of other work that are awaited: enough for an action, its call, a delay and another call. */
    private static final int LATE_STEPS = 4;

    private static final int ALL_STEPS = Integer.MAX_VALUE;

    private final Timeline timeline;
    private final Set<Item> open = new LinkedHashSet<>();
    private int awaited;
    /** The number of steps that are awaited of the work that the running code starts. */
    private int stepsToAwait;

    /** An open call, or an action that is scheduled. */
    final class Item {
        private final Supplier<String> description;
        private final Runnable whenDue;
        private final Timeline.Handle due;
        /** The number of steps to await, of which this item is the first. */
        private int steps;

        private Item(long delayNanos, Supplier<String> description, Runnable whenDue) {
            this.description = description;
            this.whenDue = whenDue;
            this.due = timeline.after(delayNanos, () -> complete(whenDue));
        }

        /** Ends this item, and runs {@code continuation} as a part of the same work. */
        void complete(Runnable continuation) {
            int further = steps == ALL_STEPS ? ALL_STEPS : Math.max(0, steps - 1);
            cancel();
            within(further, continuation);
        }

        /** Ends this item without running anything. */
        void cancel() {
            due.cancel();
            open.remove(this);
            await(0);
        }

        private void await(int newSteps) {
            awaited += Integer.signum(newSteps) - Integer.signum(steps);
            steps = newSteps;
        }
    }

    PendingWork(Timeline timeline) {
        this.timeline = timeline;
    }

    /** Adds an item that runs {@code whenDue} after a delay, unless it has ended by then. */
    Item schedule(long delayNanos, Supplier<String> description, Runnable whenDue) {
        var item = new Item(delayNanos, description, whenDue);
        open.add(item);
        item.await(stepsToAwait);
        return item;
    }

    /** Runs an action as final work. */
    void runAsFinal(Runnable action) {
        within(ALL_STEPS, action);
    }

    private void within(int steps, Runnable action) {
        int outer = stepsToAwait;
        stepsToAwait = steps;
        try {
            action.run();
        } finally {
            stepsToAwait = outer;
        }
    }

    /** Awaits the items that are open now, and a few steps of what follows from them. */
    void awaitOpen() {
        open.forEach(item -> item.await(LATE_STEPS));
    }

    /** Stops awaiting the items that are open now. */
    void abandon() {
        open.forEach(item -> item.await(0));
    }

    /** Returns whether an awaited item is open. */
    boolean isAwaiting() {
        return awaited > 0;
    }

    /**
     * Makes the awaited items due now: calls time out, and actions run. A later step of other work is abandoned instead,
     * because it may be a poll that has only just begun.
     */
    void hurry() {
        for (var item : List.copyOf(open)) {
            if (item.steps >= LATE_STEPS) {
                item.complete(item.whenDue);
            } else {
                item.await(0);
            }
        }
    }

    /** Describes the oldest open item of the final work, if there is one. */
    Optional<String> oldestFinal() {
        return open.stream().filter(item -> item.steps == ALL_STEPS).findFirst().map(item -> item.description.get());
    }
}
