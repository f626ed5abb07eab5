package dev.gyre.bench.stream.driver;

import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.OwnAndForeignCpuMeter;
import dev.gyre.bench.stream.ExpectedOutput;
import dev.gyre.bench.stream.Feed;
import dev.gyre.bench.stream.OutputTally;
import dev.gyre.bench.stream.SnapshotDurations;
import dev.gyre.bench.stream.Workload;
import java.io.Serializable;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The task that runs one workload on one contender in a child JVM.
 *
 * @param contender the contender's name
 * @param warmUp the time under load before measuring starts
 * @param window the length of each measurement window
 * @param windows the number of windows
 */
record StreamChildJvmTask(String contender, Workload workload, Duration warmUp, Duration window, int windows)
        implements ChildJvm.Task {
    /** For engines that take long to start, and to stop, on a busy machine. */
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** All that came out is right. */
    record Right(long records) implements Serializable {}

    /** How long all windows and the warm-up take. */
    Duration length() {
        return warmUp.plus(window.multipliedBy(windows));
    }

    @Override
    public void run(Consumer<Serializable> results) throws InterruptedException, ExecutionException, TimeoutException {
        var engine = StreamContenders.named(contender).getFirst();
        var running = new FutureTask<>(() -> {
            engine.runner().run(workload);
            return true;
        });
        Feed.prepare(workload);
        new Thread(running, "contender").start();
        awaitRecords(running);
        ChildJvm.warmUp(warmUp, window, results, length -> runFor(running, length));
        for (int i = 0; i < windows; i++) {
            results.accept(measure(running));
        }
        Feed.end();
        running.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        results.accept(check());
    }

    private static void awaitRecords(Future<?> running)
            throws InterruptedException, ExecutionException, TimeoutException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (Feed.emitted() == 0) {
            runFor(running, Duration.ofMillis(1));
            if (System.nanoTime() > deadline) {
                throw new TimeoutException("no record within " + PATIENCE.toSeconds() + " s");
            }
        }
    }

    /** Lets it run; it must not end. */
    private static void runFor(Future<?> running, Duration duration) throws InterruptedException, ExecutionException {
        try {
            running.get(duration.toNanos(), TimeUnit.NANOSECONDS);
            throw new IllegalStateException("it ended before its feed did");
        } catch (TimeoutException e) {
            return; // as it should
        }
    }

    private StreamIntervalStats measure(Future<?> running) throws InterruptedException, ExecutionException {
        OutputTally.latencies();
        SnapshotDurations.drainNanos();
        var others = new OwnAndForeignCpuMeter();
        long before = Feed.emitted();
        long from = System.nanoTime();
        runFor(running, window);
        double seconds = (System.nanoTime() - from) / 1e9;
        long records = Feed.emitted() - before;
        double own = others.ownProcessors();
        double busy = others.processors();
        var latencies = OutputTally.latencies();
        var snapshots = SnapshotDurations.drainNanos().stream()
                .mapToLong(nanos -> nanos)
                .summaryStatistics();
        return new StreamIntervalStats(
                records / seconds,
                latencies.getValueAtPercentile(50) / 1e6,
                latencies.getValueAtPercentile(99) / 1e6,
                snapshots.getCount(),
                snapshots.getAverage() / 1e6,
                own,
                busy);
    }

    private Serializable check() {
        long[] emitted =
                IntStream.range(0, Feed.PARTITIONS).mapToLong(Feed::emitted).toArray();
        var expected = ExpectedOutput.of(workload, emitted);
        var found = OutputTally.result();
        return found.equals(expected)
                ? new Right(found.records())
                : new ChildJvm.Failure("wrong result: expected " + expected + ", found " + found);
    }
}
