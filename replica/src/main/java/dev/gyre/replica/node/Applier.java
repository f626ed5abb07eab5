package dev.gyre.replica.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.SimulationHooks;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.engine.Control;
import dev.gyre.raft.engine.Engine;
import dev.gyre.raft.engine.StateQuota;
import dev.gyre.raft.group.Promises;
import dev.gyre.replica.state.Entry;
import dev.gyre.replica.state.MachineStorage;
import dev.gyre.replica.state.ReplicatedMachine;
import dev.gyre.replica.state.Summary;
import dev.gyre.replica.wire.Wire;
import java.util.ArrayList;
import java.util.List;

/** Passes committed entries to the engine, and returns each answer to the member that proposed the entry. */
final class Applier {
    private final RaftService<Entry> raft;
    private final Engine engine;
    private final MachineStorage<?, ?, ?> storage;
    private final ReplicatedMachine<?, ?, ?> machine;
    private final StateQuota quota;
    private final Throttle throttle;
    private final SimulationHooks hooks;
    private final String name;
    private final List<Runnable> listeners = new ArrayList<>();
    private Runnable onRestore = () -> {};
    private boolean hasEvents;
    private Summary summary;

    /** The answer to the entry that was delivered last. */
    private Promise<Wire> lastAnswer = new Promise<>();

    /** @param name the name under which a simulation compares the machines */
    Applier(
            RaftService<Entry> raft,
            Engine engine,
            MachineStorage<?, ?, ?> storage,
            StateQuota quota,
            Throttle throttle,
            SimulationHooks hooks,
            String name) {
        this.raft = raft;
        this.engine = engine;
        this.storage = storage;
        this.quota = quota;
        this.throttle = throttle;
        this.hooks = hooks;
        this.name = name;
        machine = storage.replicated();
        summary = machine.summary();
    }

    /** Returns the summary of the state after the last task that has reported one. */
    Summary summary() {
        return summary;
    }

    /** Registers an action that runs whenever the {@link #summary} has changed. */
    void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /** Registers the action that runs when a backup has replaced the state. */
    void onRestore(Runnable action) {
        onRestore = action;
    }

    /** Proposes an entry, and returns a promise of the answer that applying it yields. */
    Promise<Wire> propose(Entry entry) {
        // Raft completes its promise directly after it has delivered the entry.
        return Promises.andThen(raft.submit(entry), index -> lastAnswer);
    }

    /** Returns a promise of the {@link ReplicatedMachine#history} after the entry that was delivered last. */
    Promise<Long> historyOfLastEntry() {
        var history = new Promise<Long>();
        engine.update("read the state", machine::history, value -> history.complete(new Outcome.Ok<>(value)));
        return history;
    }

    /**
     * Applies a committed entry.
     *
     * @param here whether this process has proposed it, and so sends its answer
     */
    void apply(long index, long term, Entry entry, boolean here) {
        var answer = new Promise<Wire>();
        lastAnswer = answer;
        if (entry.operation() instanceof Entry.Restore(var control)) {
            engine.applyControl(index, control, () -> machine.stamp(entry), result -> {
                refresh();
                if (control instanceof Control.Commit && result instanceof Outcome.Ok) {
                    onRestore.run();
                }
                answer.complete(result.map(Wire.StepOk::new));
            });
            return;
        }
        engine.apply(index, () -> machine.isLong(entry), () -> machine.apply(index, term, entry, quota), result -> {
            if (result.isEmpty()) {
                answer.complete(skipped());
                return;
            }
            if (!hooks.equals(SimulationHooks.NONE)
                    && result.get().summary().failure().isEmpty()) {
                // An earlier process may have applied the call that has been refused since, or have run a
                // deleted group of the same name.
                var history = name + " (group " + result.get().summary().group() + ")"
                        + machine.lastRefused().map(call -> " without " + call).orElse("");
                storage.comparable().ifPresent(state -> hooks.applied(history, index, state));
            }
            if (here) {
                engine.replies().flush();
            }
            throttle.applied(
                    index,
                    entry.operation(),
                    result.get().answer(),
                    result.get().summary().sessions());
            changed(result.get().summary());
            answer.complete(
                    result.get().summary().failure().isEmpty() ? result.get().answer() : skipped());
        });
    }

    private Outcome<Wire> skipped() {
        return summary.failure().isEmpty()
                ? Engine.skipped()
                : Outcome.of(new RpcError(
                        ErrorCode.TIMEOUT,
                        RaftProblem.MACHINE_HALTED.problem("the entry is committed, but the machine has halted")));
    }

    /** Takes note that something other than an entry has changed the state. */
    void refresh() {
        engine.update("read the state", machine::summary, this::changed);
    }

    private void changed(Summary latest) {
        summary = latest;
        throttle.ledWith(latest.fencingToken());
        if (!hasEvents && latest.eventBytes() > 0) {
            hasEvents = true;
            engine.budgetEvents(this::limitEvents);
        }
        listeners.forEach(Runnable::run);
    }

    private void limitEvents(long heapBytes) {
        engine.update(
                "discard events",
                () -> {
                    machine.limitEvents(heapBytes);
                    return true;
                },
                done -> {});
    }
}
