package dev.gyre.core.simulation;

import dev.gyre.core.Internal;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * Keeps a simulated node that calls {@link System#exit} from ending the test process as if it had succeeded. This is a
 * low-level class for custom test harnesses; every {@link Simulation} uses it.
 *
 * <p>The JVM offers no way to refuse an exit. A shutdown hook therefore looks for a watched thread that is exiting
 * while it runs a node, reports it, and halts the JVM with another status. An exit from any other code is not affected.
 *
 * @hidden
 */
@Internal
public final class ExitGuard implements AutoCloseable {
    /** Holds one guard for each run that is in progress. */
    private static final Queue<ExitGuard> OPEN = new ConcurrentLinkedQueue<>();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(ExitGuard::inspect, "gyre-simulation-exit"));
    }

    private final Thread thread = Thread.currentThread();
    private final Timeline timeline;
    private final ToIntFunction<Exit> report;

    /**
     * A call of {@link System#exit} by a node.
     *
     * @param node the id of the node
     * @param atNanos the virtual time of the call
     * @param stack the frames of the node's code that made the call, innermost first
     * @hidden
     */
    @Internal
    public record Exit(String node, long atNanos, List<StackTraceElement> stack) {
        /** Returns a sentence with the node and the time, followed by a line for each frame. */
        public String describe() {
            return String.format(Locale.ROOT, "%s called System.exit at %.6f s", node, atNanos / 1e9)
                    + stack.stream().map(frame -> "\n    at " + frame).collect(Collectors.joining());
        }
    }

    private ExitGuard(Timeline timeline, ToIntFunction<Exit> report) {
        this.timeline = timeline;
        this.report = report;
    }

    /**
     * Watches the nodes that the calling thread runs on {@code timeline}, until the guard is closed.
     *
     * @param report reports an exit and returns the status with which the JVM is halted. It runs in a shutdown hook,
     *     while the calling thread is blocked for good
     */
    public static ExitGuard watch(Timeline timeline, ToIntFunction<Exit> report) {
        var guard = new ExitGuard(timeline, report);
        OPEN.add(guard);
        return guard;
    }

    private static void inspect() {
        OPEN.forEach(guard -> guard.exit().ifPresent(guard::halt));
    }

    private Optional<Exit> exit() {
        var fromExit = Arrays.stream(thread.getStackTrace())
                .dropWhile(frame -> !(frame.getClassName().equals(Runtime.class.getName())
                        && frame.getMethodName().equals("exit")))
                .toList();
        return timeline.runningNode()
                .filter(node -> !fromExit.isEmpty())
                .map(node -> new Exit(node, timeline.nowNanos(), UserFrames.of(fromExit)));
    }

    private void halt(Exit exit) {
        int status = 1;
        try {
            status = report.applyAsInt(exit);
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }

    /** Stops watching. */
    @Override
    public void close() {
        OPEN.remove(this);
    }
}
