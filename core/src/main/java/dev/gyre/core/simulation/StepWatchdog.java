package dev.gyre.core.simulation;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects and ends an endless step of the nodes that one thread runs.
 *
 * <p>Another thread calls {@link #tick} periodically. A step's length is counted in ticks and not read from a clock, so
 * a pause of the machine or the JVM counts as one tick. No step is endless in a JVM that has a debugger's agent.
 *
 * <p>The JVM cannot stop a thread. An endless step is therefore interrupted, and its next use of the node's clock,
 * timers or network throws. If it continues regardless, only ending the JVM remains.
 */
final class StepWatchdog implements AutoCloseable {
    static final String PROPERTY = "gyre.stepTimeoutSeconds";
    static final Duration TICK = Duration.ofSeconds(1);

    /** Far above the time of a step that loads classes on an overloaded machine. */
    private static final int DEFAULT_LIMIT_TICKS = 30;

    /** The limit in a method that has been stuck before, because reports and shrinking repeat a failed run. */
    private static final int REPEAT_TICKS = 2;

    /** The time that an endless step gets to unwind. */
    static final int GRACE_TICKS = 5;

    private static final Set<String> STUCK_METHODS = ConcurrentHashMap.newKeySet();
    private static final ThreadLocal<@Nullable StepWatchdog> CURRENT = new ThreadLocal<>();

    private final Thread thread = Thread.currentThread();
    private final @Nullable StepWatchdog outer = CURRENT.get();
    private final int limitTicks;
    private String node = "";
    private int depth;
    private int ticks;
    private volatile @Nullable EndlessStep verdict;

    private StepWatchdog(int limitTicks) {
        this.limitTicks = limitTicks;
    }

    /** Watches the nodes that the calling thread starts, until it closes the result. */
    static StepWatchdog open() {
        var limit = System.getProperty(PROPERTY, String.valueOf(DEFAULT_LIMIT_TICKS));
        if (!limit.matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException(
                    PROPERTY + " must be a number of seconds, or 0 for no limit, but was \"" + limit + "\"");
        }
        var watchdog = new StepWatchdog(Integer.parseInt(limit));
        CURRENT.set(watchdog);
        return watchdog;
    }

    /** Returns the watchdog of the calling thread, or one without a limit if none is open. */
    static StepWatchdog current() {
        var current = CURRENT.get();
        return current == null ? new StepWatchdog(0) : current;
    }

    /** Runs a step of a node, and throws {@link EndlessStep} if it has exceeded the limit, however it has ended. */
    void run(String id, Runnable step) {
        enter(id);
        try {
            step.run();
        } finally {
            leave();
        }
    }

    private synchronized void enter(String id) {
        if (depth++ == 0) {
            node = id;
            ticks = 0;
        }
    }

    private synchronized void leave() {
        var endless = verdict;
        if (--depth == 0 && endless != null) {
            verdict = null;
            var unused = Thread.interrupted();
            throw endless;
        }
    }

    /** Throws {@link EndlessStep} if the current step has exceeded the limit. */
    void checkLimit() {
        var endless = verdict;
        if (endless != null) {
            throw endless;
        }
    }

    /** Counts one tick against the current step. Returns its failure if it is endless and cannot be ended. */
    synchronized Optional<EndlessStep> tick() {
        if (depth == 0 || limitTicks == 0) {
            return Optional.empty();
        }
        ticks++;
        if (verdict != null) {
            return ticks < GRACE_TICKS ? Optional.empty() : Optional.of(verdict);
        }
        if (ticks > Math.min(REPEAT_TICKS, limitTicks)) {
            examine();
        }
        return Optional.empty();
    }

    private void examine() {
        var stack = thread.getStackTrace();
        var method = UserFrames.of(List.of(stack)).stream()
                .findFirst()
                .map(frame -> frame.getClassName() + "." + frame.getMethodName());
        if ((ticks > limitTicks || method.filter(STUCK_METHODS::contains).isPresent()) && !hasDebugger()) {
            method.ifPresent(STUCK_METHODS::add);
            verdict = new EndlessStep(node, stack);
            ticks = 0;
            thread.interrupt();
        }
    }

    private static boolean hasDebugger() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .anyMatch(option -> option.matches("-(agentlib:|agentpath:.*|Xrun)jdwp.*"));
    }

    @Override
    public void close() {
        CURRENT.set(outer);
    }
}
