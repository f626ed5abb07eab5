package dev.gyre.testsupport;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;
import org.junit.platform.engine.support.hierarchical.ThrowableCollector;

/**
 * The time limit of a seed, which turns a hang into a failure. {@code -Dgyre.seedLimit} sets it in seconds. It does not
 * apply under a debugger.
 *
 * <p>An endless loop cannot be interrupted, so seeds run on a daemon thread, which is abandoned when the limit expires.
 */
public final class SeedLimit implements AutoCloseable {
    /** The name of the system property. */
    public static final String PROPERTY = "gyre.seedLimit";

    /** Most seeds take less than a second. This allows for a busy machine, and for shrinking a failure. */
    private static final Duration DEFAULT = Duration.ofMinutes(5);

    private static final boolean IS_DEBUGGED = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .anyMatch(option -> option.startsWith("-agentlib:jdwp") || option.startsWith("-Xrunjdwp"));

    private final Duration limit;
    private final ExecutorService executor = Executors.newSingleThreadExecutor(SeedThread::new);
    private volatile Thread thread = Thread.currentThread();

    /** The failure of a seed that has not ended in time. Its stack trace is that of the seed's thread. */
    public static final class Exceeded extends AssertionError {
        private static final long serialVersionUID = 1;

        private Exceeded(Duration limit, Thread thread) {
            super("the seed has not ended after " + limit.toSeconds() + " s. The stack trace shows where it is;"
                    + " if it is only slow, raise -D" + PROPERTY);
            setStackTrace(thread.getStackTrace());
        }
    }

    private static final class SeedThread extends Thread {
        SeedThread(Runnable work) {
            super(work, "seed");
            setDaemon(true);
        }
    }

    SeedLimit(Duration limit) {
        this.limit = limit;
    }

    static Duration setting() {
        return parse(System.getProperty(PROPERTY));
    }

    static Duration parse(@Nullable String seconds) {
        if (seconds == null) {
            return DEFAULT;
        }
        if (!seconds.matches("[1-9]\\d{0,8}")) {
            throw new IllegalArgumentException(
                    "-D" + PROPERTY + " is \"" + seconds + "\"; set it to a positive whole number of seconds");
        }
        return Duration.ofSeconds(Long.parseLong(seconds));
    }

    /**
     * Runs a seed, and returns what it has thrown. If it takes too long, the result is {@link Exceeded}, and this object
     * must not run another. If the caller already runs under a limit, only that one applies.
     */
    Optional<Throwable> failureOf(Executable seed) {
        if (IS_DEBUGGED || Thread.currentThread() instanceof SeedThread) {
            return runHere(seed);
        }
        try {
            return executor.submit(() -> runHere(seed)).get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException expired) {
            return Optional.of(new Exceeded(limit, thread));
        } catch (ExecutionException outOfMemory) {
            return Optional.of(outOfMemory);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Optional.of(interrupted);
        }
    }

    private Optional<Throwable> runHere(Executable seed) {
        thread = Thread.currentThread();
        var collector = new ThrowableCollector(thrown -> false);
        collector.execute(seed::execute);
        return Optional.ofNullable(collector.getThrowable());
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
