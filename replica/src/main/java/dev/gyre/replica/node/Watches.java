package dev.gyre.replica.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.engine.Attempt;
import dev.gyre.raft.engine.Engine;
import dev.gyre.raft.group.Promises;
import dev.gyre.replica.state.ReplicatedMachine;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.List;
import java.util.function.DoubleConsumer;

/**
 * Serves watches as long polls on the replicated history of events. The node keeps nothing about a watch between two
 * requests, so a client can continue at any member, and a slow client costs the node no memory.
 */
final class Watches {
    private static final Duration WAIT = Duration.ofSeconds(5);

    /** As many as a node has open proposals. */
    private static final int MAX_WAITING = 1 << 16;

    private final NodeContext<?, Runnable> node;
    private final ReplicatedMachine<?, ?, ?> machine;
    private final Engine engine;
    private final Applier applier;
    private final DoubleConsumer gauge;
    private final Polls polls;
    private int openCount;
    private long lastEventIndex;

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
        polls = new Polls(this::read, node.signals()::send);
        applier.onChange(this::stateChanged);
    }

    /** @param isLocal whether the client is in this node, and so cannot move to another */
    Promise<Wire> serve(Wire.Watch watch, boolean isLocal) {
        if (watch.after().isEmpty()) {
            return engine.<Wire>readCurrent(
                            () -> new Wire.Events(0, machine.summary().index(), List.of()))
                    .map(Attempt::get);
        }
        if (watch.after().getAsLong() < 0) {
            return Promise.of(Outcome.of(new RpcError(
                    ErrorCode.MALFORMED_REQUEST,
                    "the index after which a watch begins must not be negative, but was "
                            + watch.after().getAsLong())));
        }
        if (openCount >= MAX_WAITING) {
            return Promises.unavailable(RaftProblem.GROUP_BUSY.problem(MAX_WAITING + " watches are already waiting"));
        }
        var poll = new Polls.Poll(watch.prefix(), watch.after().getAsLong(), watch.isFirst());
        long logIndex = applier.summary().logIndex();
        var timeout = node.timers().after(WAIT, () -> expire(poll, isLocal ? logIndex : 0));
        gauge.accept(++openCount);
        poll.reply.whenDone(outcome -> {
            timeout.cancel();
            gauge.accept(--openCount);
        });
        polls.add(poll);
        return poll.reply;
    }

    private Promise<Polls.Page> read(String prefix, long after) {
        return engine.read(() -> new Polls.Page(
                        machine.events(prefix, after), machine.summary().index()))
                .map(Attempt::get);
    }

    private void stateChanged() {
        long latest = applier.summary().lastEventIndex();
        if (latest != lastEventIndex) {
            lastEventIndex = latest;
            polls.published();
        }
    }

    /**
     * Confirms with the leader that there are no events, so that a client does not stay at a member that is cut off.
     *
     * @param localLogIndex for a client in this node, the last entry that had been applied when its poll began
     */
    private void expire(Polls.Poll poll, long localLogIndex) {
        // A node that has applied entries, is not a member and gets no further ones is not merely waiting to be added.
        var refusal = engine.refusal()
                .filter(reason ->
                        localLogIndex > 0 && localLogIndex == applier.summary().logIndex());
        if (refusal.isPresent()) {
            poll.complete(Outcome.of(new RpcError(ErrorCode.ABORT, refusal.get())));
            return;
        }
        long after = polls.positionOf(poll);
        engine.readCurrent(() -> machine.currentEvents(poll.prefix, after))
                .map(Attempt::get)
                .whenDone(poll::complete);
    }
}
