package dev.gyre.workloads.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.workloads.engine.NodeEvent.BadLine;
import dev.gyre.workloads.engine.NodeEvent.Line;
import dev.gyre.workloads.engine.NodeEvent.Sent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LineDecoderTest {
    @Test
    void aMessageIsTakenApart() {
        var line = new Line(3, "{\"id\":1,\"src\":\"n0\",\"dest\":\"c1\",\"body\":{\"type\":\"hi\",\"msg_id\":1}}");

        assertThat(LineDecoder.decode("n0", line)).isInstanceOfSatisfying(Sent.class, sent -> {
            assertThat(sent.line()).contains(line);
            assertThat(sent.letter().src()).isEqualTo("n0");
            assertThat(sent.letter().dest()).isEqualTo("c1");
            assertThat(sent.letter().toBody().toString()).isEqualTo("{\"type\":\"hi\",\"msg_id\":1}");
        });
    }

    /**
     * Maelstrom requires {@code src}, {@code dest} and {@code body}, but does not validate bodies sent between nodes.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "null",
                "{\"type\":7}",
                "{\"type\":\"x\",\"in_reply_to\":null,\"msg_id\":null}",
                "{\"type\":\"x\",\"in_reply_to\":\"a\",\"msg_id\":1.5}",
                "{\"text\":\"a\ttab\"}"
            })
    void bodyIsFree(String body) {
        var line = new Line(1, " {\"src\":\"n0\",\"dest\":\"n1\",\"body\":" + body + "}\r");

        assertThat(LineDecoder.decode("n0", line)).isInstanceOf(Sent.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                                                                        | is empty
            hello                                                                     | is not JSON
            {"src":"n0"                                                               | is not JSON
            {"src":"n0","dest":"c1","body":{"type":"x"}} trailing                     | is not JSON
            [1]                                                                       | is not a JSON object
            {"dest":"c1","body":{"type":"x"}}                                         | lacks "src" or "dest"
            {"src":"n0","dest":7,"body":{"type":"x"}}                                 | lacks "src" or "dest"
            {"src":"n0","dest":"c1"}                                                  | lacks "body"
            {"src":"n0","dest":"c1","body":"x"}                                       | lacks "body"
            {"src":"n0","dest":"c1","body":{"type":"x"},"time":3}                     | has the unexpected field "time"
            """)
    void whatIsNoMessageIsNamed(String text, String problem) {
        assertThat(LineDecoder.decode("n0", new Line(1, text)))
                .isInstanceOfSatisfying(
                        BadLine.class, bad -> assertThat(bad.problem()).contains(problem));
    }
}
