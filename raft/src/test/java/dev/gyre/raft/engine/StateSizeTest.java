package dev.gyre.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class StateSizeTest {
    private static long sizeOf(String... texts) {
        return StateSize.of(("[\"" + String.join("\",\"", texts) + "\"]").getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void oneCharacterOutsideLatin1DoublesItsOwnStringOnly() {
        var text = "x".repeat(1000);
        long plain = sizeOf(text, text);

        assertThat(sizeOf("é" + text, text) - plain).isEqualTo(2);
        assertThat(sizeOf("’" + text, text) - plain).isEqualTo(1003);
        assertThat(sizeOf(text + "’", text) - plain).isEqualTo(1003);
    }
}
