package dev.gyre.core.simulation;

import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The thread of a simulated node, which is any thread that has run it, except while it stands in for a background
 * thread. Only {@link #isCurrent} may be called by other threads.
 */
final class NodeThread {
    private final String node;
    private final Set<Thread> owners = new CopyOnWriteArraySet<>();
    private @Nullable Thread latest;
    private StepWatchdog watchdog = StepWatchdog.current();
    private boolean isInBackground;

    NodeThread(String node) {
        this.node = node;
    }

    /** Runs code of the node under the calling thread's watchdog. */
    void run(Runnable code) {
        var current = Thread.currentThread();
        if (!current.equals(latest)) {
            latest = current;
            owners.add(current);
            watchdog = StepWatchdog.current();
        }
        watchdog.run(node, code);
    }

    /** Runs work that a real host would run on another thread. */
    <T> T inBackground(Supplier<T> work) {
        boolean outer = isInBackground;
        isInBackground = true;
        try {
            return work.get();
        } finally {
            isInBackground = outer;
        }
    }

    boolean isInBackground() {
        return isInBackground;
    }

    boolean isCurrent() {
        return owners.contains(Thread.currentThread());
    }

    /** Throws {@link EndlessStep} if the current step has run for too long. */
    void checkLimit() {
        watchdog.checkLimit();
    }
}
