package dev.gyre.replica.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.state.ReplicatedState;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * Serves watches as long polls on the replicated history of events. The node keeps nothing about a watch between two
 * requests, so a client can continue at any member, and a slow client costs the node no memory.
 */
final class Watches {
    private static final Duration WAIT = Duration.ofSeconds(5);

    /** As many as a node has open proposals. Every batch of events is matched against each of them. */
    private static final int MAX_WAITING = 1 << 16;

    private static final class Poll {
        final String prefix;
        final Promise<ReplicaProtocol> reply = new Promise<>();

        /** Advances past the events of other topics, which may be discarded while the poll waits. */
        long after;

        Poll(String prefix, long after) {
            this.prefix = prefix;
            this.after = after;
        }

        void complete(Outcome<ReplicaProtocol> outcome) {
            if (!reply.isDone()) {
                reply.complete(outcome);
            }
        }
    }

    private final NodeContext<?, Runnable> node;
    private final ReplicatedState<?, ?, ?> state;
    private final StateExecutor executor;
    private final Applier applier;
    private final SequencedSet<Poll> waiting = new LinkedHashSet<>();
    private long lastEventIndex;
    private boolean isWakeUpPending;

    Watches(NodeContext<?, Runnable> node, ReplicatedState<?, ?, ?> state, StateExecutor executor, Applier applier) {
        this.node = node;
        this.state = state;
        this.executor = executor;
        this.applier = applier;
        applier.onChange(this::stateChanged);
    }

    Promise<ReplicaProtocol> serve(ReplicaProtocol.Watch watch) {
        if (watch.after().isEmpty()) {
            return applier.readCurrent(
                    () -> new ReplicaProtocol.WatchOk(state.summary().index(), List.of()));
        }
        if (waiting.size() >= MAX_WAITING) {
            return Promise.of(Outcome.of(
                    new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, MAX_WAITING + " watches are already waiting")));
        }
        var poll = new Poll(watch.prefix(), watch.after().getAsLong());
        var timeout = node.timers().after(WAIT, () -> expire(poll));
        poll.reply.whenDone(outcome -> {
            timeout.cancel();
            waiting.remove(poll);
        });
        look(poll);
        return poll.reply;
    }

    private void look(Poll poll) {
        long after = poll.after;
        executor.read(() -> state.events(poll.prefix, after)).whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok<ReplicaProtocol>(ReplicaProtocol.WatchOk page)
                    && page.events().isEmpty()
                    && !poll.reply.isDone()) {
                poll.after = page.index();
                waiting.add(poll);
            } else {
                poll.complete(outcome);
            }
        });
    }

    private void stateChanged() {
        long latest = applier.summary().lastEventIndex();
        if (latest != lastEventIndex && !waiting.isEmpty() && !isWakeUpPending) {
            isWakeUpPending = true;
            node.signals().send(this::wakeUp);
        }
        lastEventIndex = latest;
    }

    private void wakeUp() {
        isWakeUpPending = false;
        var polls = List.copyOf(waiting);
        waiting.clear();
        polls.forEach(this::look);
    }

    /** Confirms with the leader that there are no events, so that a client does not stay at a member that is cut off. */
    private void expire(Poll poll) {
        long after = poll.after;
        applier.readCurrent(() -> {
                    long index = state.summary().index();
                    return after <= index
                            ? state.events(poll.prefix, after)
                            : new ReplicaProtocol.Refused(
                                    ReplicaProtocol.EVENTS_DISCARDED.value(),
                                    "cannot watch from index " + after + ": the log ends at index " + index
                                            + ". If the group was created anew, read its state and watch from there");
                })
                .whenDone(poll::complete);
    }
}
