package dev.gyre.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Tests when a value may be read, in virtual time. */
class HorizonTest {
    private static final long LAG = 100;

    private final Horizon horizon = new Horizon(LAG);

    @Test
    void valueIsCompleteOneLagAfterItWasFirstSeen() {
        horizon.see(7, 0, 0);
        horizon.see(7, 30, 0);
        horizon.see(9, 60, 0);
        assertThat(horizon.limit(99)).isEmpty();
        assertThat(horizon.limit(100)).hasValue(7);
        assertThat(horizon.nanosUntilAdvance(100)).hasValue(60);
        assertThat(horizon.limit(160)).hasValue(9);
        assertThat(horizon.nanosUntilAdvance(160)).isEmpty();
    }

    @Test
    void coarseValueStaysOpenWhileItIsInUse() {
        horizon.see(5_000, 0, 1_000);
        assertThat(horizon.limit(1_099)).hasValue(4_999);
        assertThat(horizon.limit(1_100)).hasValue(5_000);
    }

    @Test
    void coarseValueIsCompleteOneLagAfterItsSuccessorAppears() {
        horizon.see(5_000, 0, 1_000);
        horizon.see(6_000, 200, 1_000);
        assertThat(horizon.limit(299)).hasValue(4_999);
        assertThat(horizon.limit(300)).hasValue(5_999);
        assertThat(horizon.limit(1_299)).hasValue(5_999);
    }

    @Test
    void limitDoesNotAdvanceToAValueThatHasGone() {
        horizon.see(1_000_000, 0, 0);
        horizon.see(8, 50, 0);
        assertThat(horizon.limit(500)).hasValue(8);
    }

    @Test
    void lowerMaximumWaitsForTheLagAgain() {
        horizon.see(1_000_000, 0, 0);
        assertThat(horizon.limit(100)).hasValue(1_000_000);
        horizon.see(8, 600, 0);
        assertThat(horizon.limit(699)).isEmpty();
        assertThat(horizon.limit(700)).hasValue(8);
    }

    @Test
    void samplesAreNotKeptBeyondTheLagWhileNothingIsFetched() {
        horizon.see(7, 0, 0);
        horizon.see(9, 500, 0);
        assertThat(horizon.nanosUntilAdvance(500)).hasValue(LAG);
    }

    @Test
    void resolutionIsTakenFromTheValue() {
        assertThat(reuse(ColumnType.INSTANT, "2026-05-01T10:00:07Z")).hasSeconds(1);
        assertThat(reuse(ColumnType.LOCAL_TIME, "2026-05-01T10:00:07.250Z")).hasMillis(1);
        assertThat(reuse(ColumnType.INSTANT, "2026-05-01T10:00:07.250001Z")).isZero();
    }

    @Test
    void dateIsInUseUntilItHasEndedInEveryZone() {
        assertThat(reuse(ColumnType.DATE, "2026-05-01T00:00:00Z")).hasHours(24);
        assertThat(reuse(ColumnType.DATE, "2026-04-30T00:00:00Z")).hasHours(2);
        assertThat(reuse(ColumnType.DATE, "2026-04-29T00:00:00Z")).isZero();
    }

    private static Duration reuse(ColumnType type, String value) {
        var now = Instant.parse("2026-05-01T10:00:00Z");
        return Duration.ofNanos(type.reusedForNanos(ColumnType.micros(Instant.parse(value)), now));
    }
}
