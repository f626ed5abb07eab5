package dev.gyre.core.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The random numbers of a scenario's clients. It records what each action draws, so that the action draws the same in a run that leaves out
 * others. For one thread.
 */
final class RecordingRandom implements RandomGenerator {
    private final RandomGenerator source;
    private final List<Action> actions = new ArrayList<>();
    private List<Long> past = List.of();
    private Optional<List<Long>> drawing = Optional.empty();
    private int next;

    /**
     * An action of {@link SimulationRun#every} that was carried out.
     *
     * @param number how many were due before it
     * @param drawn the random numbers that it drew
     */
    record Action(int number, List<Long> drawn) {}

    RecordingRandom(RandomGenerator source) {
        this.source = source;
    }

    /** Carries out an action, which draws again what it drew in an earlier run, and then from the source. */
    void during(Action before, Runnable action) {
        var drawn = new ArrayList<Long>();
        past = before.drawn;
        next = 0;
        drawing = Optional.of(drawn);
        try {
            action.run();
        } finally {
            past = List.of();
            drawing = Optional.empty();
            actions.add(new Action(before.number, drawn));
        }
    }

    /** The actions so far. */
    List<Action> actions() {
        return actions;
    }

    @Override
    public long nextLong() {
        long value = next < past.size() ? past.get(next++) : source.nextLong();
        drawing.ifPresent(drawn -> drawn.add(value));
        return value;
    }
}
