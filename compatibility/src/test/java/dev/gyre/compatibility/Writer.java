package dev.gyre.compatibility;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/** A client that writes the keys 0, 1, 2 and so on through the nodes in turn, and repeats each until it is acknowledged. */
final class Writer {
    /** Leaves the processors to the step. */
    private static final Duration BACKGROUND_PAUSE = Duration.ofMillis(20);

    /** Keeps the work of a test independent of how long a node takes to start. */
    private static final int BACKGROUND_WRITES_MAX = 40;

    private final ClusterMonitor monitor;
    private final Supplier<List<String>> nodes;
    private final BiPredicate<String, Integer> write;
    private int acknowledged;
    private int attempts;

    /** A step of an upgrade. */
    interface Step {
        void run() throws Exception;
    }

    /**
     * @param nodes returns the nodes that may be asked at present
     * @param write sends a key to a node, and returns whether the write was acknowledged
     */
    Writer(ClusterMonitor monitor, Supplier<List<String>> nodes, BiPredicate<String, Integer> write) {
        this.monitor = monitor;
        this.nodes = nodes;
        this.write = write;
    }

    /** Returns the number of keys that have been written. */
    int acknowledged() {
        return acknowledged;
    }

    /** Writes the next {@code count} keys. */
    void write(int count) {
        for (int i = 0; i < count; i++) {
            monitor.until("key " + acknowledged + " is written", this::attempt, Boolean::booleanValue);
            acknowledged++;
        }
    }

    private boolean attempt() {
        var candidates = nodes.get();
        return write.test(candidates.get(attempts++ % candidates.size()), acknowledged);
    }

    /** Runs a step while another thread writes at least one key. */
    void writeDuring(Step step) throws Exception {
        var done = new CountDownLatch(1);
        var background = CompletableFuture.runAsync(
                () -> writeUntil(done), task -> Thread.ofPlatform().daemon().start(task));
        try {
            step.run();
        } finally {
            done.countDown();
        }
        background.join();
    }

    private void writeUntil(CountDownLatch done) {
        try {
            for (int i = 0; i < BACKGROUND_WRITES_MAX; i++) {
                write(1);
                if (done.await(BACKGROUND_PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
