package dev.gyre.core.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class TrustedJsonTest {
    @Test
    void copyKeepsAllDigitsAndEndsWithTheValue() throws IOException {
        var value = "{\"a\":[0.10000000000000000000010,{}],\"b\":\"c\"}";
        try (var in = Json.MAPPER.createParser(value + " 1")) {
            in.nextToken();

            var copy = TrustedJson.write(ByteArrayOutputStream::new, out -> TrustedJson.copyExactly(in, out));

            assertThat(copy.toString(UTF_8)).isEqualTo(value);
        }
    }
}
