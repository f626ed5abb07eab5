package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import dev.gyre.core.codec.Json;
import dev.gyre.core.json.WireFeature;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.raft.wire.Entries;
import dev.gyre.raft.wire.Proposal;
import dev.gyre.testsupport.Effort;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PackedEntriesTest {
    private static final ObjectMapper MAPPER = Json.MAPPER;
    private static final EntryCodec<Word> CODEC = EntryCodec.json(Word.class);
    private static final List<Entry<Proposal<Word>>> DATA =
            List.of(data(7, 2, "n0", "a"), data(8, 2, "n0", ""), data(9, 3, "n11", "ä"));

    record Word(String text) {}

    private static Entry<Proposal<Word>> data(long index, long term, String origin, String text) {
        var bytes = CODEC.encode(new Word(text));
        return new Entry.Data<>(index, term, new Proposal<>(origin, 100 + index, new Word(text), bytes), bytes.length);
    }

    private static JsonNode packed(List<Entry<Proposal<Word>>> entries) throws IOException {
        var tokens = new TokenBuffer(MAPPER, false);
        MAPPER.writer().withAttribute(WireFeature.PACKED, true).writeValue(tokens, Entries.of(entries, CODEC));
        return MAPPER.readTree(tokens.asParser());
    }

    private static List<Entry<Proposal<Word>>> read(JsonNode wire) throws IOException {
        return MAPPER.treeToValue(wire, Entries.class).read(7, CODEC);
    }

    @Test
    void entriesThatWerePackedForOnePeerAreStillListedForAPeerThatCannotUnpack() throws IOException {
        var shared = Entries.of(DATA, CODEC);
        var packing = MAPPER.writer().withAttribute(WireFeature.PACKED, true);
        var packed = packing.writeValueAsString(shared);

        assertThat(MAPPER.writeValueAsString(shared))
                .isEqualTo(MAPPER.writeValueAsString(Entries.of(DATA, CODEC)))
                .isNotEqualTo(packed);
        assertThat(packing.writeValueAsString(shared)).isEqualTo(packed);
    }

    @Test
    void dataEntriesTravelAsOneValue() throws IOException {
        assertThat(packed(DATA).isBinary()).isTrue();
        assertThat(read(packed(DATA))).isEqualTo(DATA);
        assertThat(read(packed(List.of()))).isEmpty();
    }

    @Test
    void otherEntriesAreListed() throws IOException {
        List<Entry<Proposal<Word>>> first = List.of(new Entry.NoOp<>(7, 2));
        assertThat(read(packed(first))).isEqualTo(first);
    }

    @Test
    void receiverWithoutTheFeatureGetsJson() throws IOException {
        var json = MAPPER.readTree(MAPPER.writeValueAsString(Entries.of(DATA, CODEC)));
        assertThat(json.at("/2/value/text").asText()).isEqualTo("ä");
        assertThat(read(json)).isEqualTo(DATA);
    }

    @Test
    void damagedBytesAreRefusedOrDecodeToValidValues() throws IOException {
        var whole = packed(DATA).binaryValue();
        var random = new SplittableRandom(1);
        int attempts = Effort.scale(500, 5_000);
        int refused = 0;
        for (int i = 0; i < attempts; i++) {
            var damaged = Arrays.copyOf(whole, i % 2 == 0 ? whole.length : 1 + random.nextInt(whole.length));
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            List<Entry<Proposal<Word>>> entries;
            try {
                entries = read(new BinaryNode(damaged));
            } catch (IllegalArgumentException e) {
                refused++;
                continue;
            }
            entries.forEach(entry -> assertThat(
                            ((Entry.Data<Proposal<Word>>) entry).value().value())
                    .isNotNull());
        }
        assertThat(refused).isBetween(attempts / 2, attempts * 98 / 100);
    }
}
