package dev.gyre.stream.time;

import static dev.gyre.stream.time.StreamReport.NO_TIME;
import static dev.gyre.stream.time.StreamReport.UNBOUNDED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.time.Round.Question;
import java.nio.LongBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the rounds of two streams that meet, each in its own stage, on one worker. The second advances while idle. */
class RoundLeaderTest {
    private static final long SECOND = 1_000_000_000;

    private final RoundLeader leader = new RoundLeader(
            new TimeGroup(
                    List.of(0, 1),
                    List.of(new TimeGroup.Timed(0, 1, false), new TimeGroup.Timed(1, 3, true)),
                    List.of(List.of(0), List.of(1), List.of(0, 1))),
            1);

    private static StreamReport silent(long reached) {
        return new StreamReport(UNBOUNDED, reached, reached, UNBOUNDED, 0, true);
    }

    /** Passes in a report of each stream that answers a round, and steps the leader. */
    private void report(long answered, long nowNanos, StreamReport... streams) {
        for (int stage = 0; stage < streams.length; stage++) {
            leader.receive(
                    0,
                    new StageReport(stage, answered, 0, 0, StageReport.Input.BEHIND, false, List.of(streams[stage])));
        }
        var unused = leader.step(nowNanos);
    }

    private List<Long> frontiers() {
        return leader.round().frontiers().stream().map(Frontier::watermark).toList();
    }

    @Test
    void activeStreamsWithFixedPartitionsNeedNoRound() {
        report(0, 0, StreamReport.activeAt(10), StreamReport.activeAt(99));

        assertThat(leader.round().number()).isZero();
        assertThat(leader.wakeAt()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void silentStreamFollowsOnlyWhatWasReadBeforeTheRoundBegan() {
        report(0, 0, StreamReport.activeAt(50), silent(10));
        assertThat(leader.round().question()).isEqualTo(Question.CAUGHT_UP);
        assertThat(frontiers()).containsExactly(NO_TIME, NO_TIME);

        report(1, 0, StreamReport.activeAt(70), silent(10));

        assertThat(frontiers()).containsExactly(50L, 50L);
        assertThat(leader.round().number()).isEqualTo(2);
    }

    @Test
    void partitionThatWakesDuringTheRoundHoldsItsFrontier() {
        report(0, 0, StreamReport.activeAt(50), silent(10));

        report(1, 0, StreamReport.activeAt(50), StreamReport.activeAt(11));

        assertThat(frontiers()).containsExactly(50L, 11L);
    }

    @Test
    void clockMovesBothStreamsOnlyWhileBothAreSilent() {
        report(0, 0, StreamReport.activeAt(10), silent(10));
        assertThat(leader.wakeAt()).isEqualTo(Long.MAX_VALUE);

        report(0, SECOND, silent(10), silent(10));
        report(0, 3 * SECOND, silent(10), silent(10));
        assertThat(leader.round().question()).isEqualTo(Question.UNCHANGED);
        report(1, 3 * SECOND, silent(10), silent(10));

        assertThat(frontiers()).containsOnly(10 + 2 * SECOND);
    }

    @Test
    void messagesSurviveTheirWireFormat() {
        report(0, 0, StreamReport.activeAt(50), silent(10));
        var report = new StageReport(
                1, 2, 3, 4, StageReport.Input.PAUSED, false, List.of(new StreamReport(5, 6, 7, 8, 9, true), silent(1)));

        assertThat(Round.read(LongBuffer.wrap(leader.round().toArray()))).isEqualTo(leader.round());
        assertThat(StageReport.read(LongBuffer.wrap(report.toArray()))).isEqualTo(report);
    }
}
