package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The steps themselves supply the ticks, so that no test depends on real time. */
class StepWatchdogTest {
    private final ScriptedNodes nodes = new ScriptedNodes();

    @Test
    void loopThatUsesTheContextFailsWithItsStackAndSoonerWhenRepeated() {
        try (var watchdog = StepWatchdog.open()) {
            var ticks = new ArrayList<String>();
            for (var id : List.of("n0", "n1")) {
                nodes.step(nodes.start(id), it -> {
                    while (it.context.nowNanos() == 0 && ticks.size() < 100) {
                        watchdog.tick();
                        ticks.add(id);
                    }
                });
            }
            assertThat(Collections.frequency(ticks, "n0")).isEqualTo(31);
            assertThat(Collections.frequency(ticks, "n1")).isEqualTo(3);
        }
        assertThat(nodes.failures).hasExactlyElementsOfTypes(EndlessStep.class, EndlessStep.class);
        assertThat(UserFrames.of(nodes.failures.getFirst()).getFirst().getFileName())
                .isEqualTo("StepWatchdogTest.java");
    }

    @Test
    void stepIsInterruptedAndThenGivenUp() {
        try (var watchdog = StepWatchdog.open()) {
            var interrupted = new ArrayList<Boolean>();
            nodes.step(nodes.start("n0"), it -> {
                while (watchdog.tick().isEmpty() && interrupted.size() < 100) {
                    interrupted.add(Thread.currentThread().isInterrupted());
                }
            });
            assertThat(Collections.frequency(interrupted, true)).isEqualTo(StepWatchdog.GRACE_TICKS);
        }
        assertThat(nodes.failures).hasExactlyElementsOfTypes(EndlessStep.class);
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void longRunOfShortStepsPasses() {
        try (var watchdog = StepWatchdog.open()) {
            var node = nodes.start("n0");
            for (int i = 0; i < 100; i++) {
                nodes.step(node, it -> watchdog.tick());
            }
            for (int i = 0; i < 100; i++) {
                assertThat(watchdog.tick()).isEmpty();
            }
        }
        assertThat(nodes.failures).isEmpty();
    }
}
