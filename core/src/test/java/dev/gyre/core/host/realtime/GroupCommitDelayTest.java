package dev.gyre.core.host.realtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GroupCommitDelayTest {
    private long nowNanos;
    private long arrivalNanos = Long.MAX_VALUE;
    private final GroupCommitDelay delay = new GroupCommitDelay(() -> nowNanos += 100, () -> nowNanos < arrivalNanos);

    @Test
    void burstGoesOnAcrossAShortGapOnly() {
        arrivalNanos = GroupCommitDelay.GAP_NANOS / 2;
        assertThat(delay.awaitMore(GroupCommitDelay.BURST_MESSAGES)).isTrue();

        arrivalNanos = nowNanos + 2 * GroupCommitDelay.GAP_NANOS;
        assertThat(delay.awaitMore(GroupCommitDelay.BURST_MESSAGES)).isFalse();
    }

    @Test
    void singleMessagesWaitOnlySoonAfterABurst() {
        assertThat(waits(1)).isFalse();
        assertThat(waits(GroupCommitDelay.BURST_MESSAGES)).isTrue();
        for (int turn = 1; turn < GroupCommitDelay.BURST_TURNS; turn++) {
            assertThat(waits(1)).isTrue();
        }
        assertThat(waits(1)).isFalse();
    }

    private boolean waits(int taken) {
        long before = nowNanos;
        delay.awaitMore(taken);
        return nowNanos - before >= GroupCommitDelay.GAP_NANOS;
    }

    @Test
    void largeBatchDoesNotWait() {
        assertThat(waits(GroupCommitDelay.ENOUGH_MESSAGES)).isFalse();
    }
}
