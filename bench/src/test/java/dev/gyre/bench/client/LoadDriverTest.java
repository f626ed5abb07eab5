package dev.gyre.bench.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class LoadDriverTest {
    private static final long MILLI = 1_000_000;
    private static final Duration LENGTH = Duration.ofSeconds(10);

    /** A cluster in virtual time that answers each millisecond, except during the two seconds after its first. */
    private static final class StallingCluster implements Writer {
        private final Queue<Completion> open = new ArrayDeque<>();
        private long now;
        private int mostOpen;

        @Override
        public void write(long number, Completion completion) {
            open.add(completion);
            mostOpen = Math.max(mostOpen, open.size());
        }

        @Override
        public void idle(long nanos) {
            long nextMilli = (now / MILLI + 1) * MILLI;
            now = Math.min(now + nanos, nextMilli);
            if (now == nextMilli && (now <= 1_000 * MILLI || now > 3_000 * MILLI)) {
                var answered = List.copyOf(open);
                open.clear();
                answered.forEach(Completion::acknowledged);
            }
        }
    }

    private final StallingCluster cluster = new StallingCluster();
    private final LoadDriver driver = new LoadDriver(cluster, () -> cluster.now);

    @Test
    void aFixedRateChargesAStallToEveryWriteThatWasDueEvenIfItWasSentLate() {
        var result = driver.fixedRate(10_000, LENGTH);

        assertThat(cluster.mostOpen).isEqualTo(LoadDriver.MAX_OPEN);
        assertThat(result.acknowledged()).isEqualTo(100_000);
        // A tenth of all writes were due in the first half of the stall, and waited for at least its second half.
        assertThat(result.latencies().getValueAtPercentile(90)).isCloseTo(1_000 * MILLI, withinPercentage(1));
    }

    @Test
    void aClosedLoopKeepsItsNumberOfWritesOpenAndWaitsForTheLastOnes() {
        var result = driver.closedLoop(4, LENGTH);

        assertThat(cluster.mostOpen).isEqualTo(4);
        assertThat(result.acknowledged()).isEqualTo(4 * 8_000).isEqualTo(driver.sent());
        assertThat(result.nanos()).isEqualTo(LENGTH.toNanos());
    }

    @Test
    void aLoadThatEndsDuringAStallStillSendsEveryWriteThatWasDue() {
        var result = driver.fixedRate(10_000, Duration.ofMillis(500), () -> cluster.now > 2_500 * MILLI);

        assertThat(result.acknowledged()).isCloseTo(30_000, withinPercentage(1));
        assertThat(result.silenceNanos()).isEqualTo(2_001 * MILLI);
    }
}
