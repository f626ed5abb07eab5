package dev.gyre.replica.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.admin.Promises;
import dev.gyre.raft.engine.Attempt;
import dev.gyre.raft.engine.Engine;
import dev.gyre.replica.state.ReplicatedMachine;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.DoubleConsumer;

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
        final boolean isFirst;
        final Promise<Wire> reply = new Promise<>();

        /** Advances past the events of other topics, which may be discarded while the poll waits. */
        long after;

        Poll(String prefix, long after, boolean isFirst) {
            this.isFirst = isFirst;
            this.prefix = prefix;
            this.after = after;
        }

        void complete(Outcome<Wire> outcome) {
            if (!reply.isDone()) {
                reply.complete(outcome);
            }
        }
    }

    private final NodeContext<?, Runnable> node;
    private final ReplicatedMachine<?, ?, ?> machine;
    private final Engine engine;
    private final Applier applier;
    private final DoubleConsumer gauge;
    private final SequencedSet<Poll> waiting = new LinkedHashSet<>();
    private int openCount;
    private long lastEventIndex;
    private boolean isWakeUpPending;

    Watches(
            NodeContext<?, Runnable> node,
            ReplicatedMachine<?, ?, ?> machine,
            Engine engine,
            Applier applier,
            DoubleConsumer gauge) {
        this.node = node;
        this.machine = machine;
        this.engine = engine;
        this.applier = applier;
        this.gauge = gauge;
        applier.onChange(this::stateChanged);
    }

    /** @param isLocal whether the client is in this node, and so cannot move to another */
    Promise<Wire> serve(Wire.Watch watch, boolean isLocal) {
        if (watch.after().isEmpty()) {
            return engine.<Wire>readCurrent(
                            () -> new Wire.Events(0, machine.summary().index(), List.of()))
                    .map(Attempt::get);
        }
        if (openCount >= MAX_WAITING) {
            return Promises.unavailable(RaftProblem.GROUP_BUSY.problem(MAX_WAITING + " watches are already waiting"));
        }
        var poll = new Poll(watch.prefix(), watch.after().getAsLong(), watch.isFirst());
        long logIndex = applier.summary().logIndex();
        var timeout = node.timers().after(WAIT, () -> expire(poll, isLocal ? logIndex : 0));
        gauge.accept(++openCount);
        poll.reply.whenDone(outcome -> {
            timeout.cancel();
            waiting.remove(poll);
            gauge.accept(--openCount);
        });
        look(poll);
        return poll.reply;
    }

    private void look(Poll poll) {
        long after = poll.after;
        engine.read(() -> machine.events(poll.prefix, after)).map(Attempt::get).whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok<Wire>(Wire.Events page)
                    && page.events().isEmpty()
                    && (!poll.isFirst || page.identity() == 0)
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

    /**
     * Confirms with the leader that there are no events, so that a client does not stay at a member that is cut off.
     *
     * @param localLogIndex for a client in this node, the last entry that had been applied when its poll began
     */
    private void expire(Poll poll, long localLogIndex) {
        // A node that has applied entries, is not a member and gets no further ones is not merely waiting to be added.
        var refusal = engine.refusal()
                .filter(reason ->
                        localLogIndex > 0 && localLogIndex == applier.summary().logIndex());
        if (refusal.isPresent()) {
            poll.complete(Outcome.of(new RpcError(ErrorCode.ABORT, refusal.get())));
            return;
        }
        long after = poll.after;
        engine.readCurrent(() -> machine.currentEvents(poll.prefix, after))
                .map(Attempt::get)
                .whenDone(poll::complete);
    }
}
