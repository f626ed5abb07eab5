package dev.gyre.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.codec.CompactForm;
import dev.gyre.core.codec.Json;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.raft.storage.Roster;
import dev.gyre.raft.wire.RaftWire.Beat;
import dev.gyre.raft.wire.RaftWire.RaftAppend;
import dev.gyre.raft.wire.RaftWire.RaftAppendAck;
import dev.gyre.raft.wire.RaftWire.RaftBeats;
import dev.gyre.raft.wire.RaftWire.RaftForward;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeat;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeatAck;
import dev.gyre.raft.wire.RaftWire.RaftReadIndex;
import dev.gyre.raft.wire.RaftWire.RaftReadIndexReply;
import dev.gyre.raft.wire.RaftWire.RaftTimeoutNow;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The bytes in these tests are those of protocol 3, which released nodes expect. */
class CompactFormsTest {
    private static final EntryCodec<Word> CODEC = EntryCodec.json(Word.class);

    record Word(String text) {}

    private static CompactForm<Object> formOf(RaftWire message) {
        return Objects.requireNonNull(
                PayloadTypes.of(RaftWire.class).of(message).compactForm());
    }

    /** Checks the bytes of a message, in which "#" abbreviates seven zero bytes, and returns what they are read as. */
    private static Object carried(RaftWire message, String hex) throws IOException {
        var form = formOf(message);
        assertThat(form.fits(message)).isTrue();
        var bytes = new ByteArrayOutputStream();
        form.write(message, new DataOutputStream(bytes));
        assertThat(HexFormat.of().formatHex(bytes.toByteArray()))
                .isEqualTo(hex.replace("#", "00".repeat(7)).replace(" ", ""));
        return form.read(ByteBuffer.wrap(bytes.toByteArray()));
    }

    private static void assertCarried(RaftWire message, String hex) throws IOException {
        assertThat(carried(message, hex)).isEqualTo(message);
    }

    @Test
    void heartbeatsAndAcknowledgementsKeepTheirBytes() throws IOException {
        assertCarried(new RaftAppendAck("g", 1, 2), "000167 #01 #02");
        assertCarried(new RaftHeartbeatAck("g", 1, 2), "000167 #01 #02");
        assertCarried(new RaftHeartbeat("g", 1, 2, 3, null, null), "000167 #01 #02 #03 00");
        assertCarried(new RaftHeartbeat("g", 1, 2, 3, -1L, null), "000167 #01 #02 #03 01ffffffffffffffff");
        assertCarried(new RaftBeats(List.of(), null, null, true, null), "00000000 00 00 02");
        assertCarried(
                new RaftBeats(
                        List.of(new Beat("g", 1, 2L, 3, 4L, true), new Beat("h", 5, null, 6, null, null)), 7L, false),
                "00000002 000167 #01 01#02 #03 01#04 02 000168 #05 00 #06 00 00 01#07 01 00");
    }

    @Test
    void appendKeepsItsBytes() throws IOException {
        var word = new Word("a");
        var bytes = CODEC.encode(word);
        List<Entry<Proposal<Word>>> entries =
                List.of(new Entry.Data<>(3, 1, new Proposal<>("n", 9, word, bytes), bytes.length));
        var sent = new RaftAppend("g", 6, new Position(2, 1), 4, Entries.of(entries, CODEC), 5L, null);
        var entry = "#01 %08x 016e #09 %s"
                .formatted(10 + bytes.length, HexFormat.of().formatHex(bytes));

        var received = (RaftAppend) carried(sent, "000167 #06 #02 #01 #04 01#05 " + entry);

        assertThat(received.withEntries(sent.entries())).isEqualTo(sent);
        assertThat(Json.MAPPER.writeValueAsString(Entries.of(received.entries().read(3, CODEC), CODEC)))
                .isEqualTo(Json.MAPPER.writeValueAsString(sent.entries()));
    }

    private static RaftBeats bundle(RaftWire.OfGroup... messages) {
        return new RaftBeats(List.of(), null, null, null, List.of(messages));
    }

    @Test
    void bundledMessagesFollowTheBytesThatReleasedNodesRead() throws IOException {
        assertCarried(bundle(), "00000000 00 00 00 00000000");
        assertCarried(
                bundle(
                        new RaftAppendAck("g", 1, 2),
                        new RaftReadIndex("h", 3, 4),
                        new RaftReadIndexReply("g", 5, 6, 7)),
                "00000000 00 00 00 00000003 02 000167 #01 #02 04 000168 #03 #04 05 000167 #05 #06 #07");
    }

    @Test
    void bundledEntriesAndProposalsKeepTheirBytes() throws IOException {
        var codec = EntryCodec.bytes();
        var value = new byte[] {7, 8};
        var proposal = new Proposal<>("n", 9, value, value);
        List<Entry<Proposal<byte[]>>> entries = List.of(new Entry.Data<>(3, 1, proposal, value.length));
        var sent = bundle(
                new RaftAppend("g", 6, new Position(2, 1), 4, Entries.of(entries, codec), null, null),
                new RaftForward("h", 1, 2, Forwarded.of(List.of(proposal), codec)));

        var received = (RaftBeats) carried(
                sent,
                "00000000 00 00 00 00000002 01 000167 #06 #02 #01 #04 00 00000018 #01 0000000c 016e #09 0708"
                        + " 03 000168 #01 #02 00000001 #09 00000002 0708");

        assertThat(received.messages())
                .satisfiesExactly(
                        first -> assertThat(((RaftAppend) first).entries().read(3, codec))
                                .isEqualTo(entries),
                        second -> assertThat(((RaftForward) second).proposals().read("n", codec))
                                .containsExactly(proposal));
    }

    @Test
    void messagesWithRareComponentsDoNotFit() {
        var none = Entries.of(List.of(), CODEC);
        var firstOfTerm = Entries.of(List.of(new Entry.NoOp<Proposal<Word>>(1, 1)), CODEC);

        assertThat(List.of(
                        new RaftAppend("g", 1, Position.START, 0, none, null, Roster.NONE),
                        new RaftAppend("g", 1, Position.START, 0, firstOfTerm, null, null),
                        new RaftHeartbeat("g", 1, 2, 3, null, Roster.NONE),
                        new RaftHeartbeat("g", 1, 2, 3, null, null, List.of("n2")),
                        new RaftBeats(List.of(new Beat("g", 1, 2L, 3, null, null, List.of("n2"))), null, null),
                        bundle(new RaftAppend("g", 1, Position.START, 0, none, null, Roster.NONE)),
                        bundle(new RaftTimeoutNow("g", 1))))
                .noneMatch(message -> formOf(message).fits(message));
    }

    @Test
    void formsKnowAllComponents() {
        assertThat(Stream.of(
                                RaftAppend.class,
                                RaftAppendAck.class,
                                RaftHeartbeat.class,
                                RaftHeartbeatAck.class,
                                RaftBeats.class,
                                Beat.class,
                                RaftForward.class,
                                RaftReadIndex.class,
                                RaftReadIndexReply.class)
                        .map(type -> type.getRecordComponents().length))
                .as("a message that has the new component must not fit its compact form")
                .containsExactly(7, 3, 7, 3, 5, 7, 4, 3, 4);
    }
}
