package dev.gyre.raft;

import dev.gyre.raft.core.Message;
import dev.gyre.raft.core.Output;
import dev.gyre.raft.wire.Proposal;
import dev.gyre.raft.wire.RaftWire;
import dev.gyre.raft.wire.WireMessages;
import java.util.function.Supplier;

/** Puts the messages of a group's core on the wire. */
final class GroupSender<E> {
    private final GroupMultiplexer part;
    private final WireMessages<E> wire;
    private final Supplier<Gate> gate;
    private final LogWriter<?> disk;
    private final CommitNoticeCoalescer<Proposal<E>> commitNotices;

    GroupSender(GroupMultiplexer part, WireMessages<E> wire, Supplier<Gate> gate, LogWriter<?> disk) {
        this.part = part;
        this.wire = wire;
        this.gate = gate;
        this.disk = disk;
        this.commitNotices = new CommitNoticeCoalescer<>(part, this::send);
    }

    /** Sends all of a step that need not wait for the disk. */
    void sendReady(Output<Proposal<E>> output) {
        for (var message : output.send()) {
            commitNotices.send(message);
        }
        for (var chunk : output.chunks()) {
            // A snapshot that is gone meanwhile is asked for again.
            disk.content(chunk.snapshot(), chunk.offset(), chunk.lengthBytes())
                    .ifPresent(bytes -> send(chunk.with(bytes)));
        }
    }

    void send(Message<Proposal<E>> message) {
        part.send(message.to(), gate.get().toWire(message, wire));
    }

    /** Notes which followers have clients that wait for commits. */
    void received(String src, RaftWire.OfGroup message) {
        if (message instanceof RaftWire.RaftForward || message instanceof RaftWire.RaftReadIndex) {
            commitNotices.hasClients(src);
        }
    }
}
