package dev.gyre.testsupport.search;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.random.RandomGenerator;

/**
 * The division of a search's time among its sweeps. It is thread-safe.
 *
 * <p>In each round, every sweep has one turn, whose length is proportional to its weight. The order is random, but keeps
 * the sweeps of a module together, because a change of module costs a new JVM and its JIT compilation.
 */
final class Schedule {
    /** A long search that is interrupted should still have visited all sweeps. */
    private static final Duration LONGEST_ROUND = Duration.ofMinutes(30);

    /** Shorter turns would spend most of their time on loading classes. */
    private static final Duration SHORTEST_TURN = Duration.ofMillis(500);

    private final List<SweepMethod> sweeps;
    private final int workers;
    private final RandomGenerator random;
    private final Queue<Turn> round = new ArrayDeque<>();

    /** The time during which one worker starts seeds of a sweep. */
    record Turn(SweepMethod sweep, Duration length) {}

    Schedule(List<SweepMethod> sweeps, int workers, RandomGenerator random) {
        this.sweeps = new ArrayList<>(sweeps);
        this.workers = workers;
        this.random = random;
    }

    /** Returns the next turn, unless no time or no sweep is left. */
    synchronized Optional<Turn> next(Duration remaining) {
        if (!remaining.isPositive() || sweeps.isEmpty()) {
            return Optional.empty();
        }
        if (round.isEmpty()) {
            // Each turn overruns by its last seed, so a round that planned for all of the time would not be completed.
            planRound(Collections.min(List.of(remaining.dividedBy(2), LONGEST_ROUND)));
        }
        return Optional.of(round.remove());
    }

    /** Gives a sweep no further turns. */
    synchronized void retire(SweepMethod sweep) {
        sweeps.remove(sweep);
        round.removeIf(turn -> turn.sweep().equals(sweep));
    }

    synchronized boolean isRetired(SweepMethod sweep) {
        return !sweeps.contains(sweep);
    }

    private void planRound(Duration length) {
        var share = length.multipliedBy(workers)
                .dividedBy(sweeps.stream().mapToInt(Schedule::weight).sum());
        var unit = Collections.max(List.of(share, SHORTEST_TURN));
        Collections.shuffle(sweeps, random);
        for (var ofModule : sweeps.stream()
                .collect(groupingBy(SweepMethod::module, LinkedHashMap::new, toList()))
                .values()) {
            ofModule.forEach(sweep -> round.add(new Turn(sweep, unit.multipliedBy(weight(sweep)))));
        }
    }

    private static int weight(SweepMethod sweep) {
        return Math.max(1, sweep.weight());
    }
}
