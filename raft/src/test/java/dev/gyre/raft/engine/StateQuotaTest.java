package dev.gyre.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StateQuotaTest {
    @Test
    void quotaCountsTheWritesThatFollowedTheCopy() {
        var quota = new StateQuota(10_000, () -> 20_000L, () -> 0);
        var mark = quota.mark();
        quota.applied(1, 4_000);
        quota.measuredAt(mark, 5_000);
        assertThat(quota.lastSizeBytes()).isEqualTo(5_000);

        quota.applied(1, 1_000);
        quota.measureIfDue();

        assertThat(quota.isExceeded()).isTrue();
    }

    @Test
    void sizeOfACopyDoesNotReplaceALaterMeasurement() {
        var quota = new StateQuota(10_000, () -> 0L, () -> 0);
        var mark = quota.mark();
        quota.measured(20_000);

        quota.measuredAt(mark, 5_000);

        assertThat(quota.isExceeded()).isTrue();
    }
}
