package dev.gyre.replica.node;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.SimulationHooks;
import dev.gyre.raft.RaftService;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.state.Entry;
import dev.gyre.replica.state.ReplicatedState;
import dev.gyre.replica.state.Summary;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** Applies committed entries to the state, and returns each answer to the member that proposed the entry. */
final class Applier {
    private final RaftService<Entry> raft;
    private final ReplicatedState<?, ?, ?> state;
    private final StateExecutor executor;
    private final SimulationHooks hooks;
    private final List<Runnable> listeners = new ArrayList<>();
    private Summary summary;

    /** The answer to the entry that was delivered last. */
    private Promise<ReplicaProtocol> lastAnswer = new Promise<>();

    Applier(RaftService<Entry> raft, ReplicatedState<?, ?, ?> state, StateExecutor executor, SimulationHooks hooks) {
        this.raft = raft;
        this.state = state;
        this.executor = executor;
        this.hooks = hooks;
        summary = state.summary();
    }

    /** Returns the summary of the state after the last task that has reported one. */
    Summary summary() {
        return summary;
    }

    /** Registers an action that runs whenever the {@link #summary} has changed. */
    void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /** Proposes an entry, and returns a promise of the answer that applying it yields. */
    Promise<ReplicaProtocol> propose(Entry entry) {
        // Raft completes its promise directly after it has delivered the entry.
        return raft.submit(entry).then(outcome -> switch (outcome) {
            case Outcome.Ok<Long> committed -> lastAnswer;
            case Outcome.Failed<Long>(var error) -> Promise.of(Outcome.of(error));
            case Outcome.Unknown<Long>(var error) -> Promise.of(Outcome.of(error));
        });
    }

    /** Applies a committed entry. */
    void apply(long index, long term, Entry entry) {
        var answer = new Promise<ReplicaProtocol>();
        lastAnswer = answer;
        executor.update(
                () -> "apply the entry at index " + index,
                () -> {
                    var result = state.apply(index, term, entry);
                    if (!hooks.equals(SimulationHooks.NONE) && result.summary().index() == index) {
                        // Other versions of the program may represent the same state differently.
                        var name = "the machine in version " + state.supportedVersion();
                        state.comparable().ifPresent(machine -> hooks.applied(name, index, machine));
                    }
                    return result;
                },
                result -> {
                    changed(result.summary());
                    answer.complete(result.answer());
                });
    }

    /** Takes note that a snapshot has replaced the state. */
    void restored() {
        executor.update(() -> "read the restored state", state::summary, this::changed);
    }

    /** Returns a promise of the result of {@code work} on a state that includes every acknowledged command. */
    <T> Promise<T> readCurrent(Callable<T> work) {
        return raft.read().then(outcome -> switch (outcome) {
            case Outcome.Ok<Long> confirmed -> executor.read(work);
            case Outcome.Failed<Long>(var error) -> Promise.of(Outcome.of(error));
            case Outcome.Unknown<Long>(var error) -> Promise.of(Outcome.of(error));
        });
    }

    private void changed(Summary latest) {
        summary = latest;
        listeners.forEach(Runnable::run);
    }
}
