package dev.gyre.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SweepProgressTest {
    @Test
    void reportsOnceAMinute() {
        var clock = new AtomicLong(Duration.ofHours(1).toNanos());
        var reports = new ArrayList<String>();
        var progress = new SweepProgress("JobTest#isExact", 10_000, clock::get, reports::add);

        for (int seed = 1; seed <= 7; seed++) {
            clock.addAndGet(Duration.ofSeconds(25).toNanos());
            progress.seedPassed();
        }

        assertThat(reports)
                .containsExactly(
                        "JobTest#isExact: 3 of 10,000 seeds have passed",
                        "JobTest#isExact: 6 of 10,000 seeds have passed");
    }
}
