package dev.gyre.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Problem;
import dev.gyre.raft.replicated.Growth;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateQuotaTest {
    private static void measureIfDue(StateQuota quota, LongSupplier size) {
        if (quota.isMeasurementDue()) {
            quota.measuredAt(quota.mark(), size.getAsLong());
        }
    }

    @Test
    void quotaCountsTheWritesThatFollowedTheCopy() {
        var quota = new StateQuota(10_000, () -> 20_000L, () -> 0);
        var mark = quota.mark();
        quota.applied(1, 4_000);
        quota.measuredAt(mark, 5_000);
        assertThat(quota.lastSizeBytes()).isEqualTo(5_000);

        quota.applied(1, 1_000);
        measureIfDue(quota, () -> 20_000);

        assertThat(quota.isExceeded()).isTrue();
    }

    /** A wide string takes twice the bytes of its JSON, and a list of short strings many times more. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 17, 300})
    void stateThatGrowsFasterThanItsCommandsExceedsTheQuotaByAnEighthAtMost(int growthPerByte) {
        var size = new AtomicLong();
        var quota = new StateQuota(80_000_000, size::get, () -> 0);

        while (!quota.isExceeded()) {
            size.addAndGet(10_000L * growthPerByte);
            quota.applied(1, 10_000);
            measureIfDue(quota, size::get);
        }

        assertThat(size.get()).isBetween(80_000_000L, 90_000_000L + 10_000L * growthPerByte);
    }

    @Test
    void stateThatDoesNotGrowIsSeldomMeasured() {
        var measurements = new AtomicInteger();
        var quota = new StateQuota(80_000_000, () -> 0L, () -> 0);

        for (int i = 0; i < 10_000; i++) {
            quota.applied(1, 10_000);
            measureIfDue(quota, () -> 1_000L + measurements.incrementAndGet());
        }

        assertThat(measurements).hasValue(6);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 60_000})
    void pauseDuringAMeasurementDoesNotDelayTheNextOne(long pauseMillis) {
        var nowMillis = new AtomicLong();
        var quota = new StateQuota(80_000_000, () -> 0L, () -> TimeUnit.MILLISECONDS.toNanos(nowMillis.get()));
        for (long millis : List.of(100L, 100 + pauseMillis)) {
            var mark = quota.mark();
            nowMillis.addAndGet(millis);
            quota.measuredAt(mark, 90_000_000);
        }
        assertThat(quota.restNanos()).isEqualTo(TimeUnit.MILLISECONDS.toNanos(900));
    }

    @Test
    void admissionLeavesTheMeasurementOfALargeStateToAPass() {
        var quota = new StateQuota(80_000_000, () -> 0L, () -> 0);
        quota.measured(90_000_000);
        quota.applied(1, 10);

        assertThatThrownBy(() -> quota.admit("put", Growth.POSSIBLE))
                .hasFieldOrPropertyWithValue("code", ErrorCode.TEMPORARILY_UNAVAILABLE);
        assertThat(quota.isRefreshWanted()).isTrue();

        quota.measuredAt(quota.mark(), 70_000_000);
        quota.admit("put", Growth.POSSIBLE);
        assertThat(quota.isExceeded()).isFalse();
    }

    @Test
    void sizeOfACopyDoesNotReplaceALaterMeasurement() {
        var quota = new StateQuota(10_000, () -> 0L, () -> 0);
        var mark = quota.mark();
        quota.measured(20_000);

        quota.measuredAt(mark, 5_000);

        assertThat(quota.isExceeded()).isTrue();
    }

    @Test
    void failureToMeasureIsForgottenWhenTheStateIsReplaced() {
        var quota = new StateQuota(10_000, () -> Long.parseLong("not a size"), () -> 0);
        quota.measure();
        assertThat(quota.problem()).map(Problem::code).contains("state-not-measurable");
        quota.measured(5_000);
        assertThat(quota.problem()).isEmpty();
    }
}
