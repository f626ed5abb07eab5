package dev.gyre.core.nemesis;

import dev.gyre.core.harness.Draws;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Crashes nodes in the middle of work that takes several steps on their disks: a recovery, or the replacement of files, as
 * for a snapshot. Such work is a small part of a run, so faults that choose among all moments seldom hit it.
 */
final class Interrupter {
    /** One in this many of the runs with a crash has an interrupter. */
    private static final int RUNS_PER_INTERRUPTER = 3;

    /** The latest crash after a step, which is about the time of a few syncs. */
    private static final double DELAY_MAX_NANOS = 2e7;

    private final List<FaultSwitch> crashes;
    private final RandomGenerator random;
    private final Sequence steps;
    private final Moment.Work work;
    private final int odds;

    private Interrupter(Agenda agenda, List<FaultSwitch> crashes, RandomGenerator random) {
        this.crashes = crashes;
        this.random = random;
        steps = new Sequence(agenda);
        work = random.nextBoolean() ? Moment.Work.RECOVERY : Moment.Work.FILES;
        odds = Draws.oneOf(random, List.of(2, 6));
    }

    /** Returns an interrupter for some of the runs that have the faults for it, and otherwise an empty result. */
    static Optional<Interrupter> draw(Agenda agenda, Map<String, FaultSwitch> faults, RandomGenerator random) {
        var crashes = Stream.of(Faults.KILL, Faults.KILL_PROCESS)
                .flatMap(name -> Stream.ofNullable(faults.get(name)))
                .toList();
        return crashes.isEmpty() || random.nextInt(RUNS_PER_INTERRUPTER) > 0
                ? Optional.empty()
                : Optional.of(new Interrupter(agenda, crashes, random));
    }

    /** Strikes after some of the moments of its kind of work, and returns whether this is one of them. */
    boolean strikes(Moment moment) {
        if (moment.work() != work || !steps.isDone() || random.nextInt(odds) > 0) {
            return false;
        }
        var crash = Draws.oneOf(random, crashes);
        long delayNanos = random.nextBoolean() ? 1 : (long) Draws.logUniform(random, 1e5, DELAY_MAX_NANOS);
        steps.after(delayNanos, crash::end)
                .then(() -> crash.begin(List.of(moment.node())))
                .then(crash::end);
        return true;
    }
}
