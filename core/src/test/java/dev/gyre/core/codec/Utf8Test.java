package dev.gyre.core.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class Utf8Test {
    private static final List<String> CHARACTERS = List.of("", "?", "漢", "\ud83d", "\ude00");

    /** Returns every string of up to {@code length} of the characters. */
    private static Stream<String> strings(int length) {
        return length == 0
                ? Stream.of("")
                : strings(length - 1).flatMap(start -> CHARACTERS.stream().map(start::concat));
    }

    @Test
    void textIsRefusedExactlyIfTheJdkWouldChangeIt() {
        assertThat(strings(4)).allSatisfy(text -> {
            if (new String(text.getBytes(UTF_8), UTF_8).equals(text)) {
                assertThat(Utf8.encode(text)).isEqualTo(text.getBytes(UTF_8));
            } else {
                assertThatIllegalArgumentException().isThrownBy(() -> Utf8.encode(text));
            }
        });
    }

    @Test
    void refusalNamesTheCharacterAndItsIndex() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Utf8.encode("😀a\ud83d"))
                .withMessageContaining("\\uD83D at index 3");
    }

    @Test
    void jsonKeepsItsMeaningInUtf8() throws IOException {
        var mapper = new ObjectMapper();
        for (var text : strings(4).toList()) {
            var bytes = Utf8.encodableJson(mapper.writeValueAsString(text)).getBytes(UTF_8);
            assertThat(mapper.readValue(new String(bytes, UTF_8), String.class)).isEqualTo(text);
        }
    }
}
