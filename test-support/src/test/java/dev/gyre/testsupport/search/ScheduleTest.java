package dev.gyre.testsupport.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.search.Schedule.Turn;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScheduleTest {
    private static final SweepMethod LOG = sweep("raft", "LogTest#a", 1);
    private static final SweepMethod JOB = sweep("stream", "JobTest#a", 1);
    private static final SweepMethod ELECTION = sweep("raft", "ElectionTest#a", 10);

    private final Schedule schedule = new Schedule(List.of(LOG, JOB, ELECTION), 2, new Random(1));

    private static SweepMethod sweep(String module, String name, int weight) {
        return new SweepMethod(new TestModule(module, ""), name, name, weight);
    }

    private List<Turn> turns(int count) {
        return Stream.generate(() -> schedule.next(Duration.ofMinutes(12)).orElseThrow())
                .limit(count)
                .toList();
    }

    @Test
    void roundDividesItsTimeByWeight() {
        assertThat(turns(3))
                .containsExactlyInAnyOrder(
                        new Turn(LOG, Duration.ofMinutes(1)),
                        new Turn(JOB, Duration.ofMinutes(1)),
                        new Turn(ELECTION, Duration.ofMinutes(10)));
    }

    @Test
    void orderVariesButKeepsTheSweepsOfAModuleTogether() {
        assertThat(Stream.generate(() -> turns(3).get(1).sweep()).limit(30)).containsOnly(LOG, ELECTION);
    }

    @Test
    void retiredSweepsGetNoTurns() {
        var first = turns(1).getFirst().sweep();
        Stream.of(LOG, JOB, ELECTION).filter(sweep -> !sweep.equals(first)).forEach(schedule::retire);

        assertThat(turns(3)).extracting(Turn::sweep).containsOnly(first);

        schedule.retire(first);

        assertThat(schedule.next(Duration.ofMinutes(1))).isEmpty();
    }

    @Test
    void noTurnBeginsWhenTheTimeIsOver() {
        assertThat(schedule.next(Duration.ZERO)).isEmpty();
    }
}
