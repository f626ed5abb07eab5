package dev.gyre.core.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The random generator of a scenario. It records the values that each action draws, so that the action draws the same
 * values when the shrinker removes other actions. Callbacks draw from the position that the last action had reached in the
 * original run. Not thread-safe.
 */
final class RecordingRandom implements RandomGenerator {
    private final RandomGenerator source;
    private final List<Action> actions = new ArrayList<>();
    private List<Long> past = List.of();
    private Optional<List<Long>> drawing = Optional.empty();
    private int next;
    private long position;

    /**
     * One execution of a {@link SimulationRun#every} action.
     *
     * @param number its position among all executions that became due
     * @param atNanos the time of the script at which it became due
     * @param position the number of values that the scenario had drawn before it
     * @param drawn the random values that it drew
     */
    record Action(int number, long atNanos, long position, List<Long> drawn) {
        /** Creates an execution that has not run before. */
        Action(int number, long atNanos) {
            this(number, atNanos, 0, List.of());
        }
    }

    RecordingRandom(RandomGenerator source) {
        this.source = source;
    }

    /** Runs an action, which first draws the values recorded in {@code before} and then new ones. */
    void during(Action before, Runnable action) {
        for (; position < before.position; position++) {
            var unused = source.nextLong();
        }
        long start = position;
        var drawn = new ArrayList<Long>();
        past = before.drawn;
        next = 0;
        drawing = Optional.of(drawn);
        try {
            action.run();
        } finally {
            past = List.of();
            drawing = Optional.empty();
            actions.add(new Action(before.number, before.atNanos, start, drawn));
        }
    }

    /** Returns the actions executed so far. */
    List<Action> actions() {
        return actions;
    }

    @Override
    public long nextLong() {
        long fresh = source.nextLong();
        position++;
        long value = next < past.size() ? past.get(next++) : fresh;
        drawing.ifPresent(drawn -> drawn.add(value));
        return value;
    }
}
