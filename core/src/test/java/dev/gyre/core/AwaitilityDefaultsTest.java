package dev.gyre.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Checks that the shared defaults reach a module's tests, because JUnit only logs a listener that fails. */
class AwaitilityDefaultsTest {
    @Test
    void waitOutlastsAPauseAndLeavesTheGlobalHandlerAlone() {
        var timeoutMillis = new AtomicLong();
        var handler = Thread.getDefaultUncaughtExceptionHandler();

        boolean isHandlerKept = await().conditionEvaluationListener(
                        poll -> timeoutMillis.set(poll.getElapsedTimeInMS() + poll.getRemainingTimeInMS()))
                .until(() -> Objects.equals(Thread.getDefaultUncaughtExceptionHandler(), handler), any -> true);

        assertThat(timeoutMillis).hasValueGreaterThan(30_000);
        assertThat(isHandlerKept).isTrue();
    }
}
