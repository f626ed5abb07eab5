package dev.gyre.raft.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.gyre.core.Request;
import dev.gyre.raft.replicated.Command;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CommandCodecTest {
    sealed interface Msg {
        record Acquire(long holder) implements Msg {}

        record AcquireOk() implements Msg {}

        record Tag(Map<String, Object> tags) implements Msg {}
    }

    private final CommandCodec<Msg> codec = new CommandCodec<>(Msg.class);

    @Test
    void commandIsReadAsItWasWritten() {
        for (var msgId : new OptionalLong[] {OptionalLong.of(3), OptionalLong.empty()}) {
            var command = new Command<Msg>(new Request("c\"ö},{\\", msgId), new Msg.Acquire(7));
            assertThat(codec.decode(codec.encode(command))).isEqualTo(command);
        }
    }

    @Test
    void proposerAppliesWhatTheOtherReplicasDecode() {
        var key = "k".repeat(60_000) + "\ud83d";
        var proposed = new Command<Msg>(new Request("c1", OptionalLong.empty()), new Msg.Tag(Map.of(key, 1L)));
        var bytes = codec.encode(proposed);

        var applied = codec.afterJourney(proposed, bytes);

        assertThat(applied).isEqualTo(codec.decode(bytes));
        assertThat(applied.request()).isEqualTo(new Msg.Tag(Map.of(key, 1)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[",
                "7",
                "[]",
                "[{}]",
                "[{},{}",
                "[{},{}]x",
                "[}",
                "[{\"a",
                "[{},{\"a\\",
                "[{\"type\":\"request\",\"src\":\"c1\"},{\"type\":\"steal\"}]"
            })
    void whatIsNoCommandIsRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> codec.decode(text.getBytes(StandardCharsets.UTF_8)));
    }
}
