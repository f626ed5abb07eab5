package dev.gyre.stream.testing;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits in real time for a source that works in the background. It is the only part of the kits that has a clock. */
record Patience(Duration timeout) {
    /** Tests {@code condition} every millisecond, and returns whether it has held within the timeout. */
    boolean holds(BooleanSupplier condition) {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNanos >= timeout.toNanos()) {
                return false;
            }
            try {
                TimeUnit.MILLISECONDS.sleep(1);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for the source", e);
            }
        }
        return true;
    }

    /** Waits until {@code condition} holds, and otherwise throws an {@link AssertionError} that describes the problem. */
    void await(BooleanSupplier condition, Supplier<String> problem) {
        if (!holds(condition)) {
            throw new AssertionError("after " + timeout + ", " + problem.get());
        }
    }
}
