package dev.gyre.net.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.health.Finding;
import dev.gyre.core.health.Severity;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValidityTest {
    @ParameterizedTest
    @CsvSource({
        "365, -1, NOT_READY, certificate-not-yet-valid",
        "365, 8400, , ",
        "365, 8440, WARNING, certificate-expiring",
        "365, 8761, NOT_READY, certificate-expired",
        "1, 16, , ",
        "1, 20, WARNING, certificate-expiring"
    })
    void noticeIsTwoWeeksOrAFifthOfAShortPeriod(
            int days, int ageHours, @Nullable Severity expected, @Nullable String code) {
        var validity = new Validity(Instant.EPOCH, Instant.EPOCH.plus(Duration.ofDays(days)));

        var finding = validity.findingAt(Instant.EPOCH.plus(Duration.ofHours(ageHours)), "n0");

        assertThat(finding.map(Finding::severity)).isEqualTo(Optional.ofNullable(expected));
        assertThat(finding.map(Finding::code)).isEqualTo(Optional.ofNullable(code));
    }
}
