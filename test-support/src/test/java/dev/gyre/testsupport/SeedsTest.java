package dev.gyre.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Properties;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.opentest4j.TestAbortedException;

class SeedsTest {
    @Test
    void pinnedSeedsRunFirstAndOnce() {
        assertThat(Seeds.select(3, null).pinned(2452, 2).list()).containsExactly(2452L, 2L, 1L, 3L);
    }

    @Test
    void selectedSeedReplacesAllOthers() {
        var seeds = Seeds.select(3, "147").pinned(2452);

        assertThat(seeds.list()).containsExactly(147L);
        assertThat(seeds.isReplay()).isTrue();
        assertThat(Seeds.select(1, null).isReplay()).isFalse();
    }

    @Test
    void selectedRangeIncludesBothEnds() {
        assertThat(Seeds.select(1, "7..9").list()).containsExactly(7L, 8L, 9L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "SEED", "9..7", "1-5", "0..9999999999"})
    void invalidSelectionIsRefused(String selection) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Seeds.select(1, selection))
                .withMessageStartingWith("-Dgyre.seed is \"" + selection + "\"; set it to");
    }

    @Test
    void parallelSweepRunsEachSeedOnce() {
        var seeds = Seeds.select(500, null).pinned(900);
        var run = new ConcurrentLinkedQueue<Long>();

        seeds.forEachInParallel(run::add);

        assertThat(run).containsExactlyInAnyOrderElementsOf(seeds.list());
    }

    @Test
    void earliestFailureIsReportedWithItsCommand() {
        assertThatThrownBy(() -> Seeds.select(500, null).forEachInParallel(seed -> {
                    if (seed >= 40) {
                        throw new IllegalStateException("broken at " + seed);
                    }
                }))
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith("seed 40 failed. Replay it with: mvn test -pl test-support -am"
                        + " -Dtest='SeedsTest#earliestFailureIsReportedWithItsCommand' -Dgyre.seed=40")
                .hasRootCauseMessage("broken at 40");
    }

    @Test
    void failedAssumptionSkipsTheTest() {
        var missing = new TestAbortedException(Program.POSTGRES.advice());

        assertThatThrownBy(() -> Seeds.select(3, null).forEachInParallel(seed -> {
                    throw missing;
                }))
                .isSameAs(missing);
    }

    @Test
    void failedAssumptionDoesNotHideTheFailureOfALaterSeed() {
        assertThatThrownBy(() -> Seeds.select(3, null).forEach(seed -> {
                    throw seed == 1 ? new TestAbortedException() : new IllegalStateException();
                }))
                .hasMessageStartingWith("seed 2 failed");
    }

    @Test
    void testThatIsNotMarkedAsASweepIsRefused() {
        assertThatThrownBy(() -> Seeds.of(1, 1).first())
                .hasMessageStartingWith("SeedsTest#testThatIsNotMarkedAsASweepIsRefused uses Seeds; mark it");
    }

    @Test
    void seedThatHangsFailsWithItsStack() {
        var properties = (Properties) System.getProperties().clone();
        System.setProperty(SeedLimit.PROPERTY, "1");
        try {
            assertThatThrownBy(() -> Seeds.select(1, "8").forEach(seed -> new CountDownLatch(1).await()))
                    .hasMessageStartingWith("seed 8 failed")
                    .hasMessageContaining("has not ended after 1 s")
                    .hasStackTraceContaining("CountDownLatch.await");
        } finally {
            System.setProperties(properties);
        }
    }

    @Test
    void errorIsReportedWithItsSeed() {
        assertThatThrownBy(() -> Seeds.select(1, "8").forEach(seed -> {
                    throw new StackOverflowError();
                }))
                .hasMessageStartingWith("seed 8 failed")
                .hasCauseInstanceOf(StackOverflowError.class);
    }
}
