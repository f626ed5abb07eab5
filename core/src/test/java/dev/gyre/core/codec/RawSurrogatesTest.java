package dev.gyre.core.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RawSurrogatesTest {
    private static final List<String> PIECES = List.of("\ud83d", "\ude00", "\\", "u", "D83D", "\"", "\u0001", "ü");

    @Test
    @Sweep
    void keyWithAnyEscapesIsReadAsItWasWritten() {
        Seeds.of(200, 5000).forEach(seed -> {
            var random = new Random(seed);
            var key = random.ints(random.nextInt(3000), 0, PIECES.size())
                    .mapToObj(PIECES::get)
                    .collect(Collectors.joining());
            var json = Json.MAPPER.writeValueAsBytes(Map.of(key, 1));

            String read = TrustedJson.read(json, 0, json.length, in -> {
                in.nextToken();
                return in.nextFieldName();
            });

            assertThat(read).as(new String(json, UTF_8)).isEqualTo(key);
        });
    }
}
