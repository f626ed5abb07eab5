package dev.gyre.flink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.gyre.stream.stage.RoundMember;
import dev.gyre.stream.time.Round;
import dev.gyre.stream.time.StageReport;
import dev.gyre.stream.time.StreamReport;
import dev.gyre.stream.time.TimeGroup;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the rounds of two subtasks through a job manager. Each member is a mock whose only partition is active. */
class RoundExchangeTest {
    private static final TimeGroup GROUP =
            new TimeGroup(List.of(0), List.of(new TimeGroup.Timed(0, 1, false)), List.of(List.of(0)));

    private final LocalAggregates jobManager = new LocalAggregates();
    private long nowNanos;

    /** A subtask that answers every round at once. */
    private final class Subtask {
        final RoundExchange exchange;
        long round;
        long frontier = StreamReport.NO_TIME;

        Subtask(int attempt, int index, long reached) {
            var member = mock(RoundMember.class);
            when(member.report(anyLong()))
                    .thenAnswer(call -> new StageReport(
                            0,
                            round,
                            0,
                            0,
                            StageReport.Input.BEHIND,
                            false,
                            List.of(new StreamReport(reached, reached, frontier, StreamReport.UNBOUNDED, 0, false))));
            doAnswer(call -> {
                        Round latest = call.getArgument(0);
                        round = latest.number();
                        frontier = latest.frontiers().getFirst().watermark();
                        return null;
                    })
                    .when(member)
                    .answer(any());
            exchange = new RoundExchange(
                    jobManager, new RoundExchange.Place("job", attempt, index, 2), GROUP, member, Runnable::run);
        }
    }

    private void run(Subtask... subtasks) {
        for (int tick = 0; tick < 10; tick++) {
            nowNanos += 100_000_000;
            for (var subtask : subtasks) {
                var unused = subtask.exchange.tick(nowNanos);
            }
        }
    }

    @Test
    void restartedSubtasksDoNotGetTheFrontierOfAnEarlierAttempt() {
        var failed = new Subtask(0, 0, 100);
        run(failed, new Subtask(0, 1, 200));
        assertThat(failed.frontier).isEqualTo(100);

        var restarted = new Subtask(1, 0, 30);
        run(restarted, new Subtask(1, 1, 20), failed);

        assertThat(restarted.frontier).isEqualTo(20);
    }

    @Test
    void subtaskThatHasEndedIsNotAwaitedAlthoughAnOlderReportArrivesLater() throws IOException {
        var ended = new Subtask(0, 0, 10);
        var running = new Subtask(0, 1, 200);
        ended.exchange.end(0);

        run(running, ended);

        assertThat(running.frontier).isEqualTo(200);
    }
}
