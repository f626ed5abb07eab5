package dev.gyre.maelstrom.engine;

import dev.gyre.core.simulation.Timeline;
import dev.gyre.core.simulation.Timeline.Handle;
import dev.gyre.maelstrom.engine.RunPlan.Load;
import dev.gyre.maelstrom.workload.Generator;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Starts operations on idle workers. The pauses between them are random, from 0 to twice the mean. If all workers are busy, the next
 * operation waits for the first idle one, and the pauses continue from there. It can be started again after it has stopped.
 */
final class RandomOperationScheduler<I> implements OperationScheduler {
    private static final double NANOS_PER_SECOND = 1e9;

    private final Timeline timeline;
    private final List<ClientWorker<I, ?>> workers;
    private final Generator<I> generator;
    private final RandomGenerator random;
    private final long pauseMaxNanos;
    private final boolean hasLoad;
    private final BitSet exhausted = new BitSet();
    private long dueNanos;
    private boolean waiting;
    private boolean stopped;
    private Handle timer;

    /** Creates a scheduler that does nothing until it is started. */
    RandomOperationScheduler(
            Timeline timeline,
            List<ClientWorker<I, ?>> workers,
            Generator<I> generator,
            RandomGenerator random,
            Load load) {
        this.timeline = timeline;
        this.workers = workers;
        this.generator = generator;
        this.random = random;
        this.pauseMaxNanos = load.ratePerSecond() == 0 ? 0 : (long) (2 * NANOS_PER_SECOND / load.ratePerSecond());
        this.hasLoad = load.ratePerSecond() > 0;
        this.timer = timeline.at(0, () -> {});
    }

    @Override
    public void start() {
        stopped = !hasLoad;
        dueNanos = timeline.nowNanos();
        due();
    }

    @Override
    public void stop() {
        stopped = true;
        timer.cancel();
    }

    @Override
    public void freed() {
        if (waiting && !stopped) {
            dueNanos = timeline.nowNanos();
            due();
        }
    }

    private void due() {
        waiting = true;
        for (var worker = pick(); worker.isPresent() && !stopped; worker = pick()) {
            var input = generator.next(worker.get().index());
            if (input.isPresent()) {
                waiting = false;
                dueNanos += random.nextLong(pauseMaxNanos + 1);
                timer = timeline.at(dueNanos, this::due);
                worker.get().invoke(input.get());
                return;
            }
            exhausted.set(worker.get().index());
        }
    }

    private Optional<ClientWorker<I, ?>> pick() {
        var free = new ArrayList<ClientWorker<I, ?>>(workers.size());
        for (var worker : workers) {
            if (!worker.isBusy() && !exhausted.get(worker.index())) {
                free.add(worker);
            }
        }
        return free.isEmpty() ? Optional.empty() : Optional.of(free.get(random.nextInt(free.size())));
    }
}
