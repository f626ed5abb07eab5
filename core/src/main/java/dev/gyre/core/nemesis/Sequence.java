package dev.gyre.core.nemesis;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs steps of faults in order, each at an instant of its own, so that a script repeats them exactly. */
final class Sequence {
    private final Agenda agenda;
    private final List<Step> steps = new ArrayList<>();
    private Agenda.@Nullable Item next;

    private record Step(long delayNanos, Runnable action) {}

    Sequence(Agenda agenda) {
        this.agenda = agenda;
    }

    /** Adds a step that follows the previous one as soon as possible. */
    Sequence then(Runnable action) {
        return after(1, action);
    }

    /** Adds a step that follows the previous one after a delay. */
    Sequence after(long delayNanos, Runnable action) {
        steps.add(new Step(delayNanos, action));
        if (next == null) {
            scheduleNext();
        }
        return this;
    }

    /** Drops the steps that have not run. */
    Sequence clear() {
        steps.clear();
        if (next != null) {
            next.cancel();
            next = null;
        }
        return this;
    }

    boolean isDone() {
        return steps.isEmpty();
    }

    private void scheduleNext() {
        next = steps.isEmpty() ? null : agenda.firstAfter(steps.getFirst().delayNanos, this::runNext);
    }

    private void runNext() {
        var step = steps.removeFirst();
        scheduleNext(); // first, because the action may run a node, whose step may change this sequence
        step.action.run();
    }
}
