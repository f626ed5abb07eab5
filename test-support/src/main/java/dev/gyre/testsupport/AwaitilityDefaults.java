package dev.gyre.testsupport;

import java.time.Duration;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/** Configures Awaitility before the tests of each module that has it. JUnit loads this class as a service. */
public final class AwaitilityDefaults implements TestExecutionListener {
    /** Outlasts the pauses of a busy machine, but reports the unmet condition before a test's usual limit of 60 s. */
    private static final Duration TIMEOUT = Duration.ofSeconds(50);

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        boolean areClassesConcurrent = plan.getConfigurationParameters()
                .get("junit.jupiter.execution.parallel.mode.classes.default", "concurrent"::equals)
                .orElse(false);
        ReflectionSupport.tryToLoadClass("org.awaitility.Awaitility")
                .toOptional()
                .ifPresent(awaitility -> configure(awaitility, areClassesConcurrent));
    }

    private static void configure(Class<?> awaitility, boolean areClassesConcurrent) {
        try {
            awaitility.getMethod("setDefaultTimeout", Duration.class).invoke(null, TIMEOUT);
            if (areClassesConcurrent) {
                // The handler is global, so a thread that dies in one test would fail a wait in another.
                awaitility.getMethod("doNotCatchUncaughtExceptionsByDefault").invoke(null);
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Awaitility cannot be configured", e);
        }
    }
}
