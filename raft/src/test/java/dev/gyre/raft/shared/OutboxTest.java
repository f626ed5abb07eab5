package dev.gyre.raft.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.raft.FakeNode;
import dev.gyre.raft.FakeNode.Sent;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.raft.wire.Entries;
import dev.gyre.raft.wire.Forwarded;
import dev.gyre.raft.wire.Proposal;
import dev.gyre.raft.wire.RaftWire.Beat;
import dev.gyre.raft.wire.RaftWire.RaftAppend;
import dev.gyre.raft.wire.RaftWire.RaftBeats;
import dev.gyre.raft.wire.RaftWire.RaftForward;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeat;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeatAck;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutboxTest {
    private final FakeNode node = new FakeNode("n0");

    private static RaftHeartbeat heartbeat(String group) {
        return new RaftHeartbeat(group, 1, 5, 2, null, null);
    }

    private static RaftForward largeForward(long ticket) {
        var bytes = new byte[Outbox.TURN_BYTES];
        var proposals = List.of(new Proposal<>("n0", ticket, bytes, bytes));
        return new RaftForward("a", 1, 1, Forwarded.of(proposals, EntryCodec.bytes()));
    }

    private static RaftAppend append(List<Entry<Proposal<byte[]>>> entries, EntryCodec<byte[]> codec) {
        return new RaftAppend("a", 1, Position.START, 0, Entries.of(entries, codec), null, null);
    }

    private static List<Entry<Proposal<byte[]>>> entryWithTicket(long ticket) {
        var bytes = new byte[8];
        return List.of(new Entry.Data<>(1, 1, new Proposal<>("n0", ticket, bytes, bytes), bytes.length));
    }

    @Test
    void appendsOfTheSameEntriesShareThemAndOthersDoNot() {
        var outbox = node.withGroups(1).outbox();
        var codec = EntryCodec.bytes();
        var entries = entryWithTicket(1);
        var first = append(entries, codec);
        var other = append(entryWithTicket(2), codec);

        outbox.send("n1", first, false);
        outbox.send("n2", append(entries, codec), false);
        outbox.send("n2", other, false);

        assertThat(node.takeMessages()).containsExactly(first, first, other);
    }

    @Test
    void heartbeatOfASingleGroupIsSentImmediately() {
        node.withGroups(1).outbox().send("n1", heartbeat("a"), false);

        assertThat(node.takeMessages()).containsExactly(heartbeat("a"));
    }

    @Test
    void heartbeatsOfSeveralGroupsShareOneMessagePerPeer() {
        var outbox = node.withGroups(2).outbox();

        outbox.send("n1", heartbeat("a"), false);
        outbox.send("n2", heartbeat("a"), false);
        outbox.send("n1", new RaftHeartbeatAck("b", 3, 4), true);
        assertThat(node.takeSent()).isEmpty();
        outbox.flush();

        var a = new Beat("a", 1, 5L, 2, null, null);
        var quietB = new Beat("b", 3, null, 4, null, true);
        assertThat(node.takeSent())
                .containsExactly(
                        new Sent("n1", new RaftBeats(List.of(a, quietB), null, null)),
                        new Sent("n2", new RaftBeats(List.of(a), null, null)));
    }

    @Test
    void entriesBeyondTheLimitWaitForLaterTurnsAndHeartbeatsOvertakeThem() {
        var outbox = node.withGroups(1).outbox();
        var forwards = List.of(largeForward(1), largeForward(2), largeForward(3));

        forwards.forEach(forward -> outbox.send("n1", forward, false));
        outbox.send("n1", heartbeat("a"), false);

        assertThat(node.takeMessages()).containsExactly(forwards.get(0), heartbeat("a"));
        outbox.flush();
        assertThat(node.takeMessages()).containsExactly(forwards.get(1));
        outbox.flush();
        assertThat(node.takeMessages()).containsExactly(forwards.get(2));
    }
}
