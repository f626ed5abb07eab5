package dev.gyre.core.codec;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * A way to process deeply nested values. Jackson recurses once per level, so whether a deep value fits on the caller's
 * stack would depend on the thread and on what the JIT has compiled: a snapshot could be readable now and unreadable
 * after a restart. Work is therefore tried with {@link #SHALLOW_LEVELS} first, and repeated here if that is too few.
 */
public final class DeepStack {
    /** The nesting that fits on the stack of any thread. */
    public static final int SHALLOW_LEVELS = 200;

    /** The nesting that fits on the stack of {@link #call}. It also ends the descent into a cyclic value. */
    public static final int MAX_LEVELS = 10_000;

    /** Address space only: the pages that are never reached take no memory. */
    private static final long STACK_BYTES = 128L << 20;

    /** A computation that may recurse deeply. */
    @FunctionalInterface
    public interface Work<T> {
        /** Returns the result. */
        T run() throws IOException;
    }

    private DeepStack() {}

    /** Runs {@code work} on a thread with a large stack, waits for it, and returns or throws what it did. */
    public static <T> T call(Work<T> work) throws IOException {
        var task = new FutureTask<T>(work::run);
        new Thread(null, task, "gyre-deep-json", STACK_BYTES).start();
        boolean wasInterrupted = false;
        try {
            while (true) {
                try {
                    return task.get();
                } catch (InterruptedException e) {
                    wasInterrupted = true; // the work reads the caller's objects, so the caller must wait for it
                }
            }
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException cause -> throw cause;
                case RuntimeException cause -> throw cause;
                case Error cause -> throw cause;
                case null, default -> throw new IllegalStateException(e);
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
