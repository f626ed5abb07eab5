package dev.gyre.testsupport;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The extension that limits a {@link Divided} test to the seeds of the current part. */
final class SeedDivider implements BeforeEachCallback, AfterEachCallback {
    static final String TAG = "divided";

    private static final ThreadLocal<Part> PART = ThreadLocal.withInitial(() -> Part.WHOLE);

    /** Returns the seeds that the test on this thread has to run, which are all of them unless it is divided. */
    static long[] shareOf(long[] seeds) {
        return PART.get().shareOf(seeds);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        PART.set(Part.parse(context.getConfigurationParameter(Part.PROPERTY).orElse(null)));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        PART.remove();
    }
}
