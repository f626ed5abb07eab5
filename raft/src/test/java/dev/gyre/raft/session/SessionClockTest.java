package dev.gyre.raft.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SessionClockTest {
    private long monotonicNanos = -500;
    private final SessionClock clock = new SessionClock(() -> monotonicNanos);

    @Test
    void sessionOutlivesAnOutageLongerThanItsTimeoutAndExpiresAfterwards() {
        var sessions = new Sessions<>(new SessionSettings(1, 1, 1, 10), SessionSweep.CODEC);
        clock.leaderKnown(true);
        sessions.register(1);
        monotonicNanos += 2;

        clock.leaderKnown(false);
        monotonicNanos += 17;
        assertThat(sessions.advanceTo(clock.nowNanos())).isEmpty();
        clock.leaderKnown(true);

        monotonicNanos += 8;
        assertThat(sessions.advanceTo(clock.nowNanos())).isEmpty();
        monotonicNanos += 1;
        assertThat(sessions.advanceTo(clock.nowNanos())).containsExactly(1L);
    }

    @Test
    void clockContinuesFromTheLogAndIsNotSetBackByOlderEntries() {
        clock.catchUp(1_000);
        clock.leaderKnown(true);
        monotonicNanos += 5;
        clock.catchUp(1_001);

        assertThat(clock.nowNanos()).isEqualTo(1_005);
    }
}
