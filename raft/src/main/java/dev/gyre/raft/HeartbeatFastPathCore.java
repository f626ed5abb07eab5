package dev.gyre.raft;

import dev.gyre.raft.core.Input;
import dev.gyre.raft.core.Message;
import dev.gyre.raft.core.Notice;
import dev.gyre.raft.core.Output;
import dev.gyre.raft.core.RaftCore;
import dev.gyre.raft.wire.Proposal;
import dev.gyre.raft.wire.RaftWire;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeat;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeatAck;
import org.jspecify.annotations.Nullable;

/**
 * What there is of a group once its log was read.
 *
 * <p><b>Heartbeats of quiet groups.</b> They change nothing but how long a follower is patient, and with a thousand groups come in tens of thousands a second. So one that repeats the last is answered here, and waits:
 * before the core is stepped for anything else, it is stepped for that, with the time at which it came. For the core it is as if it had been there at once.
 */
final class HeartbeatFastPathCore<E> {
    /** To be asked; for inputs there is {@link #step}. */
    final RaftCore<Proposal<E>> core;

    final ProposalRouter<E> proposals;
    Notice.LeadershipChanged leadership;

    /** The last input of the core, if that was a heartbeat and all that came of it was a confirmation. */
    private Message.@Nullable Heartbeat<Proposal<E>> last;

    private Message.@Nullable Heartbeat<Proposal<E>> waiting;
    private long waitingNanos;

    HeartbeatFastPathCore(RaftCore<Proposal<E>> core, ProposalRouter<E> proposals) {
        this.core = core;
        this.proposals = proposals;
        this.leadership = core.status().leadership();
    }

    Output<Proposal<E>> step(Input<Proposal<E>> input, long nowNanos) {
        var before = waiting;
        if (before != null) {
            waiting = null;
            core.step(new Input.Received<>(before), waitingNanos); // it was answered
        }
        var output = core.step(input, nowNanos);
        last = input instanceof Input.Received<Proposal<E>>(Message.Heartbeat<Proposal<E>> beat)
                        && onlyConfirms(output, beat)
                ? beat
                : null;
        return output;
    }

    /** Whether the core has last taken a heartbeat of this leader, which changed nothing. */
    boolean isLastInputHeartbeatOf(String leader) {
        return last != null && last.from().equals(leader);
    }

    /** Has that heartbeat count as if it had come again at a later time. */
    void repeatHeartbeat(long nanos) {
        waitingNanos = waiting != null && waitingNanos - nanos > 0 ? waitingNanos : nanos;
        waiting = last;
    }

    /** A deposed leader gets an answer too, with the later term. That one confirms nothing. */
    private static boolean onlyConfirms(Output<?> output, Message.Heartbeat<?> beat) {
        return output.send().size() == 1
                && output.send().getFirst() instanceof Message.HeartbeatAck<?> ack
                && ack.term() == beat.term()
                && output.sendWhenDurable().isEmpty()
                && output.write().isEmpty()
                && output.committed().isEmpty()
                && output.restore().isEmpty()
                && output.reads().isEmpty()
                && output.notices().isEmpty();
    }

    /** The answer to a message that is a heartbeat, and only repeats the last: then it needs no step. */
    @Nullable RaftHeartbeatAck answerToRepeated(String from, RaftWire.OfGroup message, long nowNanos) {
        var before = last;
        if (before == null
                || !(message instanceof RaftHeartbeat beat)
                || beat.round() == 0
                || beat.term() != before.term()
                || beat.commit() != before.commitIndex()
                || !from.equals(before.from())) {
            return null;
        }
        waiting = new Message.Heartbeat<>(from, before.to(), beat.term(), beat.commit(), beat.round());
        waitingNanos = nowNanos;
        return new RaftHeartbeatAck(beat.group(), beat.term(), beat.round());
    }
}
