package dev.gyre.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextValuesTest {
    @Test
    @Sweep
    void timestampsAreThoseThatTheJdkHasPrinted() {
        Seeds.of(300, 3_000).forEachRandom(random -> {
            int step = (int) Math.pow(10, random.nextInt(3, 10));
            var time = LocalDateTime.ofEpochSecond(
                    random.nextLong(-62_135_596_800L, 253_402_300_800L),
                    random.nextInt(1_000_000_000) / step * step,
                    ZoneOffset.UTC);
            assertThat(TextValues.timestamp(
                            DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time).replace('T', ' ')))
                    .isEqualTo(time);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"infinity", "0044-03-15 12:00:00 BC", "10000-01-01 00:00:00"})
    void timestampsOutsideTheUsualYearsAreRefused(String text) {
        assertThatThrownBy(() -> TextValues.timestamp(text)).isInstanceOf(IllegalArgumentException.class);
    }
}
