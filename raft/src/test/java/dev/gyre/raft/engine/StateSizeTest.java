package dev.gyre.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.json.StateCodec;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class StateSizeTest {
    private static long sizeOf(String... texts) {
        return StateSize.of(("[\"" + String.join("\",\"", texts) + "\"]").getBytes(StandardCharsets.UTF_8));
    }

    static final class Lists {
        private final List<String> hidden = new ArrayList<>();
        public final List<String> visible = new ArrayList<>();
        public String json = "";
    }

    record Holder(Lists lists) {}

    private static long sizeOf(Lists lists) throws Exception {
        var codec = StateCodec.of(Holder.class, new Holder(new Lists()));
        long size = StateSize.of(codec.encode(new Holder(lists)));
        assertThat(codec.writeSnapshot(new Holder(lists), StateSize::new).bytes())
                .isEqualTo(size);
        return size;
    }

    @Test
    void privateFieldCountsLikeAPublicOneAndItsEscapes() throws Exception {
        var texts = new ArrayList<>(Collections.nCopies(4999, "short"));
        texts.add("’wide");
        var inPrivate = new Lists();
        inPrivate.hidden.addAll(texts);
        var inPublic = new Lists();
        inPublic.visible.addAll(texts);

        assertThat(sizeOf(inPrivate) - sizeOf(inPublic)).isEqualTo(2L * texts.size());
    }

    @Test
    void jsonInAStringOfTheApplicationCountsAsText() throws Exception {
        var lists = new Lists();
        lists.json = "[1,2,3]";

        assertThat(sizeOf(lists) - sizeOf(new Lists())).isEqualTo(lists.json.length());
    }

    @Test
    void oneCharacterOutsideLatin1DoublesItsOwnStringOnly() {
        var text = "x".repeat(1000);
        long plain = sizeOf(text, text);

        assertThat(sizeOf("é" + text, text) - plain).isEqualTo(2);
        assertThat(sizeOf("’" + text, text) - plain).isEqualTo(1003);
        assertThat(sizeOf(text + "’", text) - plain).isEqualTo(1003);
    }

    @Test
    @Sweep
    void sizeDoesNotDependOnHowTheJsonIsDividedIntoWrites() {
        var pieces = List.of("x", "text", "é", "ÿ", "Ā", "漢", "😀", "\\\"", "\\\\", "\",\"");
        Seeds.of(200, 2_000).forEachRandom(random -> {
            var list = random.ints(random.nextInt(20), 0, pieces.size())
                    .mapToObj(pieces::get)
                    .collect(Collectors.joining("", "[\"", "\"]"));
            var quoted = list.replace("\\", "\\\\").replace("\"", "\\\"");
            var json = ("{\"a\":{\"b\":" + list + "},\"@shape\":{\"c\":{\"json\":\"" + quoted + "\"}}}")
                    .getBytes(StandardCharsets.UTF_8);
            var byByte = new StateSize();
            for (byte next : json) {
                byByte.write(next);
            }

            var inTwoParts = new StateSize();
            int cut = random.nextInt(json.length);
            inTwoParts.write(json, 0, cut);
            inTwoParts.write(json, cut, json.length - cut);

            assertThat(inTwoParts.bytes()).isEqualTo(byByte.bytes());
            assertThat(inTwoParts.jsonBytes()).isEqualTo(json.length);
        });
    }
}
