package dev.gyre.formats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.dataformat.csv.CsvGenerator;
import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the code that exists only for speed with the library call that it replaces. */
class ShortcutsTest {
    private static final CsvMapper JACKSON = CsvMapper.builder()
            .enable(CsvGenerator.Feature.STRICT_CHECK_FOR_QUOTING)
            .build();

    private static String text(RandomGenerator random, String alphabet, int most) {
        var text = new StringBuilder();
        random.ints(random.nextInt(most + 1), 0, alphabet.length()).forEach(i -> text.append(alphabet.charAt(i)));
        return text.toString();
    }

    @Test
    @Sweep
    void rowsAreJoinedAsJacksonJoinsThem() {
        Seeds.of(500, 20_000).forEachRandom(random -> {
            // Gyre also quotes a cell that begins or ends with a blank.
            var cells = Stream.generate(() -> "a" + text(random, "b,;\"\n #\\é", 5) + "z")
                    .limit(1 + random.nextInt(4))
                    .toList();
            var row = new CsvDialect(',', new CsvOptions()).join(cells);

            assertThatCode(() -> assertThat(row + "\n").isEqualTo(JACKSON.writeValueAsString(cells)))
                    .doesNotThrowAnyException();
        });
    }

    record Note(String text, Optional<String> remark, double amount) {}

    @Test
    @Sweep
    void encodedRowsAreTheUtf8OfTheirLines() {
        var plain = Csv.of(Note.class);
        var formats = List.of(plain, plain.keepFormulas(), plain.delimiter('.'), plain.delimiter('§'));
        var encoders = formats.stream().map(Csv::newEncoder).toList();
        Seeds.of(2_000, 50_000).forEachRandom(random -> {
            var alphabet = "abcdefgh,.§\"\n\r\t ='é\u007f\u0080€\ufeff";
            var note = new Note(
                    text(random, alphabet, 4),
                    Optional.of(text(random, alphabet, 4)).filter(any -> random.nextBoolean()),
                    random.nextInt(-100, 100) / 4.0);
            int format = random.nextInt(formats.size());

            synchronized (encoders) {
                assertThat(encoders.get(format).encode(note))
                        .isEqualTo((formats.get(format).line(note) + "\n").getBytes(UTF_8));
            }
        });
    }

    record Faulty(int id, String text) {
        @Override
        public String text() {
            throw new IllegalStateException("no text");
        }
    }

    @Test
    void failingAccessorIsReportedAsByReflection() {
        var record = new Faulty(1, "a");
        var reflective = catchThrowable(() -> RecordType.shapeOf(Faulty.class).get(record, 1));

        assertThatThrownBy(() -> Csv.of(Faulty.class).line(record))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(reflective.getMessage())
                .hasCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    @Sweep
    void instantsArePrintedAsTheJdkPrintsThem() {
        Seeds.of(500, 20_000).forEachRandom(random -> {
            long seconds = random.nextLong(-100_000_000_000L, 300_000_000_000L);
            long nanosPerUnit = (long) Math.pow(10, random.nextInt(10));
            var time = Instant.ofEpochSecond(
                    random.nextBoolean() ? seconds : seconds / 60 * 60,
                    random.nextLong(1_000_000_000) / nanosPerUnit * nanosPerUnit * random.nextInt(2));

            assertThat(UtcTimestamps.print(time)).isEqualTo(time.toString());
        });
    }

    @Test
    @Sweep
    void fractionsAreParsedAsTheJdkParsesThem() {
        Seeds.of(2_000, 200_000).forEachRandom(random -> {
            var text = text(random, "0123456789012345678901234567890123456789..-+eE", 24);
            if (text.indexOf('.') != text.lastIndexOf('.')) {
                return; // such points may separate thousands
            }
            float single;
            try {
                single = Float.parseFloat(text);
            } catch (NumberFormatException e) {
                assertThatThrownBy(() -> NumberSyntax.PLAIN.parseDouble(text), text)
                        .isInstanceOf(MalformedRecordException.class);
                return;
            }
            if (Float.isFinite(single)) {
                assertThat(NumberSyntax.PLAIN.parseFloat(text)).as(text).isEqualTo(single);
                assertThat(NumberSyntax.PLAIN.parseDouble(text)).as(text).isEqualTo(Double.parseDouble(text));
            }
        });
    }
}
