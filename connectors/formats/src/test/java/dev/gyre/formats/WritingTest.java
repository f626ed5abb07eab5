package dev.gyre.formats;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WritingTest {
    record Row(String text, double real, Instant at, DayOfWeek day, Optional<UUID> id) {}

    record Entry(String text, BigDecimal amount, LocalDate day) {}

    private static final List<Row> ROWS = Stream.of("", " a ", "a,b;c", "\"", "a\nb", "a\r\nb", "a\rb", "#", "\ufeffë")
            .map(text -> new Row(
                    text,
                    -1.234,
                    Instant.ofEpochSecond(1, 1),
                    DayOfWeek.MONDAY,
                    text.isEmpty() ? Optional.empty() : Optional.of(new UUID(1, 2))))
            .toList();

    @Test
    void writtenRecordsAreReadBack(@TempDir Path folder) throws IOException {
        var plain = Csv.of(Row.class);
        for (var csv : List.of(plain, plain.delimiter(';').decimalComma().missingValues("NULL"))) {
            var text = ROWS.stream().map(csv::line).collect(joining("\n", csv.header() + "\n", "\n"));
            assertThat(Reading.of(folder, csv, text)).isEqualTo(new Reading<>(ROWS, List.of()));
        }
        var json = JsonLines.of(Row.class);
        assertThat(Reading.of(folder, json, ROWS.stream().map(json::line).collect(joining("\n"))))
                .isEqualTo(new Reading<>(ROWS, List.of()));
    }

    @Test
    void formulasAreEscapedOnRequestButNumbersAreNot() {
        var csv = Csv.of(Entry.class).delimiter(';').decimalComma().datePattern("dd.MM.yyyy");
        for (var text : List.of("=A1", "+A1", "-A1", "@A1", " =A1", "\tA1")) {
            var entry = new Entry(text, new BigDecimal("-1.5"), LocalDate.of(2024, 2, 1));
            assertThat(csv.escapeFormulas().line(entry)).isEqualTo("'" + text + ";-1,5;01.02.2024");
            assertThat(csv.line(entry)).doesNotContain("'");
        }
    }
}
