package dev.gyre.bench.stream.driver;

import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.OtherProcesses;
import dev.gyre.bench.stream.Feed;
import dev.gyre.bench.stream.OutputTally;
import dev.gyre.bench.stream.Reference;
import dev.gyre.bench.stream.SnapshotDurations;
import dev.gyre.bench.stream.StreamContender;
import dev.gyre.bench.stream.nexmark.PlainNexmark;
import java.io.Serializable;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** What is done in the JVM in which one contender runs one workload. */
public final class StreamProcess {
    /** For engines that take long to start, and to stop, on a busy machine. */
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final StreamRunSpec job;
    private final Consumer<Serializable> results;
    private final FutureTask<Boolean> running;

    private StreamProcess(StreamRunSpec job, Consumer<Serializable> results) {
        this.job = job;
        this.results = results;
        var contender = StreamContenders.named(job.contender()).getFirst();
        running = new FutureTask<>(task(contender));
    }

    private Callable<Boolean> task(StreamContender contender) {
        return () -> {
            contender.run(job.workload());
            return true;
        };
    }

    /** All that came out is right. */
    record Right(long records) implements Serializable {}

    /** Runs one job. */
    public static void main(String[] args) {
        ChildJvm.<StreamRunSpec>measure((job, results) -> new StreamProcess(job, results).run(), args);
    }

    private void run() throws InterruptedException, ExecutionException, TimeoutException {
        Feed.prepare(job.workload());
        new Thread(running, "contender").start();
        awaitRecords();
        ChildJvm.warmUp(job.warmUp(), job.window(), results, this::runFor);
        for (int i = 0; i < job.windows(); i++) {
            results.accept(measure());
        }
        Feed.end();
        running.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        check();
    }

    private void awaitRecords() throws InterruptedException, ExecutionException, TimeoutException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (Feed.emitted() == 0) {
            runFor(Duration.ofMillis(1));
            if (System.nanoTime() > deadline) {
                throw new TimeoutException("no record within " + PATIENCE.toSeconds() + " s");
            }
        }
    }

    /** Lets it run; it must not end. */
    private void runFor(Duration duration) throws InterruptedException, ExecutionException {
        try {
            running.get(duration.toNanos(), TimeUnit.NANOSECONDS);
            throw new IllegalStateException("it ended before its feed did");
        } catch (TimeoutException e) {
            return; // as it should
        }
    }

    private StreamIntervalStats measure() throws InterruptedException, ExecutionException {
        OutputTally.latencies();
        SnapshotDurations.drainNanos();
        var others = new OtherProcesses();
        long before = Feed.emitted();
        long from = System.nanoTime();
        runFor(job.window());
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

    private void check() {
        long[] emitted = new long[Feed.PARTITIONS];
        for (int i = 0; i < emitted.length; i++) {
            emitted[i] = Feed.emitted(i);
        }
        var workload = job.workload();
        var expected = workload.isNexmark() ? PlainNexmark.of(workload, emitted) : Reference.of(workload, emitted);
        var found = OutputTally.result();
        results.accept(
                found.equals(expected)
                        ? new Right(found.records())
                        : new ChildJvm.Failure("wrong result: expected " + expected + ", found " + found));
    }
}
