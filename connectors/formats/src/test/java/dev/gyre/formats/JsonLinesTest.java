package dev.gyre.formats;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonLinesTest {
    record Part(String partName) {}

    record Event(
            int id,
            Instant at,
            List<Part> parts,
            Optional<String> note,
            @Nullable Boolean paid) {}

    record Dated(@JsonFormat(pattern = "dd.MM.yyyy") LocalDate day) {}

    private static final JsonLines<Event> JSON = JsonLines.of(Event.class);
    private static final String GOOD =
            "{\"id\":1,\"at\":\"1970-01-01 01:00:00+01\",\"parts\":[{\"partName\":\"a\"}]}\n";
    private static final Event EVENT = new Event(1, Instant.EPOCH, List.of(new Part("a")), Optional.empty(), null);

    private final Path folder;

    JsonLinesTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void blankLinesAndUnknownFieldsAreSkipped() throws IOException {
        var text = "\ufeff" + GOOD + "\n  \r\n" + GOOD.replace("{\"id", "{\"new\":[1],\"id");
        assertThat(Reading.of(folder, JSON, text)).isEqualTo(new Reading<>(List.of(EVENT, EVENT), List.of()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    {"at":"1970-01-01T00:00:00Z","parts":[]}                 | field "id": the value is missing
                    {"id":1,"parts":[]}                                      | field "at": the value is missing
                    {"id":1,"at":"1970-01-01T00:00:00Z","parts":[{}]}        | field "parts[0].partName": the value is missing
                    {"id":1.9,"at":"1970-01-01T00:00:00Z","parts":[]}        | field "id"
                    {"id":1,"at":1706776200000,"parts":[]}                   | a number has no unit
                    {"id":1,"at":"1970-01-01T00:00:00Z","parts":[],"paid":2} | field "paid"
                    {"id":1,"id":2,"at":"1970-01-01T00:00:00Z","parts":[]}   | Duplicate field 'id'
                    {"id":1,"at":"1970-01-01T00:00:00Z","parts":[]} {}       | write one value per line
                    {"id":1,"at":"1970-01-01T00:00:00Z","parts":[]},         | without commas between them
                    {"id":1,"at":[1970,1,1],"parts":[]}                      | field "at": an array or an object is not
                    {"id":1,"parts":[                                        | must be complete and on one line
                    [{"id":1}]                                               | JSON array
                    null                                                     | the line is null
                    """)
    void badLineIsRejectedWithLineAndCause(String line, String reason) throws IOException {
        var reading = Reading.of(folder, JSON, GOOD + line + "\n" + GOOD);
        assertThat(reading.records()).containsExactly(EVENT, EVENT);
        assertThat(reading.rejections()).singleElement().asString().contains("line 2 of input", reason);
    }

    @Test
    void annotationsAndMappersChangeTheRules() throws IOException {
        assertThat(Reading.of(folder, JsonLines.of(Dated.class), "{\"day\":\"01.02.2024\"}\n")
                        .records())
                .containsExactly(new Dated(LocalDate.of(2024, 2, 1)));
        var mapper = JsonLines.newMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
        var text = "{\"part_name\":\"a\"}\n{\"partName\":\"b\"}\n";
        var changed = Reading.of(folder, JsonLines.of(Part.class, mapper), text);
        assertThat(changed.records()).containsExactly(new Part("a"));
        assertThat(changed.rejections()).singleElement().asString().contains("line 2", "part_name", "missing");
        assertThat(Reading.of(folder, JsonLines.of(Part.class), text).records()).containsExactly(new Part("b"));
    }

    @ParameterizedTest
    @ValueSource(classes = {JsonNode.class, Map.class})
    void copyWithoutADeclaredTypeKeepsEveryDigit(Class<Object> type) throws IOException {
        var line = "{\"exact\":12345678901234567.89,\"plain\":[0.5,3]}";
        var format = JsonLines.of(type);

        assertThat(Reading.of(folder, format, line + "\n").records())
                .map(format::line)
                .containsExactly(line);
    }

    @Test
    void numberThatWouldChangeItsValueIsRejected() throws IOException {
        record Flat(double value) {}
        record Mixed(Optional<Byte> small, Optional<Date> date, Optional<Duration> length) {}

        assertThat(Reading.of(folder, JsonLines.of(Flat.class), "{\"value\":1e999}\n")
                        .rejections())
                .singleElement()
                .asString()
                .contains("out of the range");
        assertThat(Reading.of(
                                folder,
                                JsonLines.of(Mixed.class),
                                "{\"small\":200}\n{\"date\":1}\n{\"length\":1}\n{\"small\":-56}\n")
                        .rejections())
                .satisfiesExactly(
                        small -> assertThat(small).contains("out of the range"),
                        date -> assertThat(date).contains("has no unit"),
                        length -> assertThat(length).contains("has no unit"));
    }
}
