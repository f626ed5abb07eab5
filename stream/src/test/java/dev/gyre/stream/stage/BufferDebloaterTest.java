package dev.gyre.stream.stage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.operator.ExchangeOutlet;
import org.junit.jupiter.api.Test;

/** Tests how the credit window follows the throughput of a stage. */
class BufferDebloaterTest {
    private static final long MILLI = 1_000_000;

    private final BufferDebloater inFlight = new BufferDebloater();
    private long now;

    /** Records consecutive batches that take {@code nanos} each, with a gap of {@code between} before each. */
    private void take(int batches, int records, long nanos, long between) {
        for (int i = 0; i < batches; i++) {
            now += between;
            inFlight.record(records, now, now + nanos);
            now += nanos;
        }
    }

    @Test
    void asManyAsTakeAQuarterOfASecond() {
        take(100, 1, 5 * MILLI, 0);
        assertThat(inFlight.window(1, ExchangeOutlet.MAX_CREDIT)).isEqualTo(50);
        assertThat(inFlight.window(2, ExchangeOutlet.MAX_CREDIT)).isEqualTo(25);
    }

    @Test
    void largeRecordsShrinkTheWindowAtOnceAndSmallOnesRestoreIt() {
        inFlight.weigh(100);
        inFlight.weigh(1 << 17);
        assertThat(inFlight.window(1, ExchangeOutlet.MAX_CREDIT)).isEqualTo(32);
        for (int i = 0; i < 50; i++) {
            inFlight.weigh(100);
        }
        assertThat(inFlight.window(1, ExchangeOutlet.MAX_CREDIT)).isEqualTo(ExchangeOutlet.MAX_CREDIT);
    }

    @Test
    void fastStageHasTheWholeWindow() {
        assertThat(inFlight.window(1, ExchangeOutlet.MAX_CREDIT)).isEqualTo(ExchangeOutlet.MAX_CREDIT);
        take(100, 1000, MILLI, 0);
        assertThat(inFlight.window(4, ExchangeOutlet.MAX_CREDIT)).isEqualTo(ExchangeOutlet.MAX_CREDIT);
    }

    @Test
    void timeBetweenBatchesCountsOnlyWhileTheyWait() {
        take(100, 1, 0, 5 * MILLI);
        assertThat(inFlight.window(1, ExchangeOutlet.MAX_CREDIT)).isEqualTo(50);
        for (int i = 0; i < 100_000; i++) {
            inFlight.idle();
            take(1, 1, MILLI / 1000, 5 * MILLI);
        }
        assertThat(inFlight.window(1, ExchangeOutlet.MAX_CREDIT)).isEqualTo(ExchangeOutlet.MAX_CREDIT);
    }

    @Test
    void someMayWaitHoweverLongTheyTakeAndThatIsForgotten() {
        take(3, 1, 60_000 * MILLI, 0);
        assertThat(inFlight.window(10, ExchangeOutlet.MAX_CREDIT)).isEqualTo(8);
        take(100, 1000, MILLI, 0);
        assertThat(inFlight.window(1, ExchangeOutlet.MAX_CREDIT)).isEqualTo(ExchangeOutlet.MAX_CREDIT);
    }
}
