package dev.gyre.stream.node;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Observation;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The workers for whose departure this node waits: its own when it shuts down, and those of nodes that it removes. It
 * keeps asking the leader to move the job off them, which ends their incarnations.
 */
final class Drains {
    private record Drain(long incarnation, Promise<Boolean> done) {}

    private final ControlState state;
    private final BiConsumer<Integer, Observation> coordinator;
    private final TreeMap<Integer, Drain> byWorker = new TreeMap<>();

    /** Creates the drains of a node that sends an observation on behalf of a worker by calling {@code coordinator}. */
    Drains(ControlState state, BiConsumer<Integer, Observation> coordinator) {
        this.state = state;
        this.coordinator = coordinator;
    }

    /** Returns a promise of true when the worker's incarnation has ended, or of false if there is no quorum. */
    Promise<Boolean> drain(int worker) {
        if (!state.isAlive(worker)) {
            return Promises.ok(true);
        }
        var drain = byWorker.computeIfAbsent(
                worker, absent -> new Drain(state.incarnation(worker).orElseThrow(), new Promise<>()));
        coordinator.accept(worker, new Observation.Leaving(drain.incarnation));
        return drain.done;
    }

    /** Completes the drains of the workers that have left. */
    void stateChanged() {
        for (int worker : List.copyOf(byWorker.keySet())) {
            var drain = byWorker.get(worker);
            if (drain != null
                    && !(state.isAlive(worker) && state.incarnation(worker).equals(Optional.of(drain.incarnation)))) {
                byWorker.remove(worker);
                drain.done.complete(new Outcome.Ok<>(true));
            }
        }
    }

    /** Repeats the requests, because they may be lost, or gives up if no leader can decide on them. */
    void repeat(boolean hasQuorum) {
        var drains = new TreeMap<>(byWorker);
        if (hasQuorum) {
            drains.forEach((worker, drain) -> coordinator.accept(worker, new Observation.Leaving(drain.incarnation)));
        } else {
            byWorker.clear();
            drains.values().forEach(drain -> drain.done.complete(new Outcome.Ok<>(false)));
        }
    }
}
