package dev.gyre.kafka;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ThrowingRunnable;

/** Waits for brokers and jobs, on the test's own thread. */
final class Eventually {
    /** Far more than anything takes, even while the other tests share the broker. */
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private Eventually() {}

    static ConditionFactory within(Duration timeout) {
        return Awaitility.await()
                .atMost(timeout)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .pollInSameThread()
                .dontCatchUncaughtExceptions();
    }

    static void holds(Callable<Boolean> condition) {
        within(TIMEOUT).until(condition);
    }

    static void passes(ThrowingRunnable assertions) {
        within(TIMEOUT).untilAsserted(assertions);
    }
}
