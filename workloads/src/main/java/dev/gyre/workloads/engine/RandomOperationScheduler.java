package dev.gyre.workloads.engine;

import dev.gyre.core.harness.Draws;
import dev.gyre.core.nemesis.Agenda;
import dev.gyre.workloads.engine.RunPlan.Load;
import dev.gyre.workloads.spec.Generator;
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

    /** A prompted request arrives after the fastest restart, and before most timeouts. */
    private static final double PROMPT_MIN_NANOS = 1e5;

    private static final double PROMPT_MAX_NANOS = 5e7;
    private static final int PROMPTED_MAX = 3;

    private final Agenda agenda;
    private final List<ClientWorker<I, ?>> workers;
    private final Generator<I> generator;
    private final RandomGenerator random;
    private final long pauseMaxNanos;
    private final boolean hasLoad;
    private final BitSet exhausted = new BitSet();
    private long dueNanos;
    private boolean waiting;
    private boolean stopped;
    private Agenda.Item timer;

    /** Creates a scheduler that does nothing until it is started. */
    RandomOperationScheduler(
            Agenda agenda,
            List<ClientWorker<I, ?>> workers,
            Generator<I> generator,
            RandomGenerator random,
            Load load) {
        this.agenda = agenda;
        this.workers = workers;
        this.generator = generator;
        this.random = random;
        this.pauseMaxNanos = load.ratePerSecond() == 0 ? 0 : (long) (2 * NANOS_PER_SECOND / load.ratePerSecond());
        this.hasLoad = load.ratePerSecond() > 0;
        this.timer = agenda.at(0, () -> {});
    }

    @Override
    public void start() {
        stopped = !hasLoad;
        dueNanos = agenda.nowNanos();
        due();
    }

    @Override
    public void stop() {
        stopped = true;
        timer.cancel();
    }

    @Override
    public void freed() {
        if (agenda.isSuspended()) {
            agenda.after(0, this::freed);
            return;
        }
        if (waiting && !stopped) {
            dueNanos = agenda.nowNanos();
            due();
        }
    }

    @Override
    public void prompt(String node) {
        for (int left = random.nextInt(PROMPTED_MAX + 1); left > 0; left--) {
            agenda.after((long) Draws.logUniform(random, PROMPT_MIN_NANOS, PROMPT_MAX_NANOS), () -> invokeOn(node));
        }
    }

    private void invokeOn(String node) {
        workers.stream()
                .filter(worker -> !stopped && !worker.isBusy() && worker.node().equals(node))
                .findFirst()
                .ifPresent(worker -> generator.next(worker.index()).ifPresent(worker::invoke));
    }

    private void due() {
        waiting = true;
        for (var worker = pick(); worker.isPresent() && !stopped; worker = pick()) {
            var input = generator.next(worker.get().index());
            if (input.isPresent()) {
                waiting = false;
                dueNanos += random.nextLong(pauseMaxNanos + 1);
                timer = agenda.at(dueNanos, this::due);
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
