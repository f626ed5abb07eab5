package dev.gyre.testsupport.search;

import dev.gyre.testsupport.search.Schedule.Turn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One search, whose time begins when it is created. The package's documentation has the design. */
final class Search {
    /** Further failures of a sweep most likely have the same cause, so other sweeps get its time. */
    static final int FAILURES_PER_SWEEP = 3;

    /** Seeds are drawn beyond those that builds run, and fit into an {@code int}. */
    private static final long FIRST_SEED = 1_000_000;

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(30);

    private final SearchOptions options;
    private final Random random;
    private final Path logs;
    private final Consumer<String> out;
    private final Schedule schedule;
    private final Tally tally;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final long startNanos = System.nanoTime();

    /**
     * Creates a search.
     *
     * @param logs the folder for the output of seeds that fail
     * @param out receives the progress, and each failure when it occurs
     */
    Search(List<SweepMethod> sweeps, SearchOptions options, Random random, Path logs, Consumer<String> out) {
        this.options = options;
        this.random = random;
        this.logs = logs;
        this.out = out;
        this.schedule = new Schedule(sweeps, options.workers(), random);
        this.tally = new Tally(sweeps);
    }

    Tally tally() {
        return tally;
    }

    /** Starts seeds until the time is over or all sweeps are retired, and waits for the last ones to end. */
    void run() throws InterruptedException, ExecutionException {
        var results = Stream.generate(() -> threads.submit(() -> {
                    takeTurns();
                    return null;
                }))
                .limit(options.workers())
                .toList();
        threads.shutdown();
        while (!threads.awaitTermination(PROGRESS_INTERVAL.toSeconds(), TimeUnit.SECONDS)) {
            var time = elapsed();
            out.accept("%d:%02d  %s".formatted(time.toMinutes(), time.toSecondsPart(), tally.summary()));
        }
        for (var result : results) {
            result.get();
        }
    }

    /** Abandons the running seeds, and waits until the workers have exited. */
    void stop() {
        threads.shutdownNow();
        threads.close();
    }

    private void takeTurns() throws IOException {
        try (var slot = new WorkerSlot(options.seedLimit())) {
            for (var turn = schedule.next(remaining()); turn.isPresent(); turn = schedule.next(remaining())) {
                take(turn.get(), slot);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void take(Turn turn, WorkerSlot slot) throws IOException, InterruptedException {
        var end = elapsed().plus(turn.length());
        do {
            runSeed(turn.sweep(), slot);
        } while (elapsed().compareTo(end) < 0 && remaining().isPositive() && !schedule.isRetired(turn.sweep()));
    }

    private void runSeed(SweepMethod sweep, WorkerSlot slot) throws IOException, InterruptedException {
        long seed = random.nextLong(FIRST_SEED, Integer.MAX_VALUE);
        var worker = slot.workerFor(sweep.module());
        var start = elapsed();
        var outcome = worker.run(sweep, seed);
        var time = elapsed().minus(start);
        switch (outcome.kind()) {
            case PASSED -> tally.passed(sweep, time);
            case SKIPPED -> {
                tally.skipped(sweep, outcome.reason());
                schedule.retire(sweep);
            }
            case FAILED, HUNG, CRASHED -> {
                var log = Files.write(logs.resolve(sweep.className() + "-" + seed + ".log"), worker.output());
                var failure = new Failure(sweep, seed, outcome, options.seedLimit(), log);
                out.accept(String.join("\n", failure.lines()));
                if (tally.failed(failure, time) == FAILURES_PER_SWEEP) {
                    out.accept(sweep + " has failed " + FAILURES_PER_SWEEP + " times, and gets no further seeds");
                    schedule.retire(sweep);
                }
                slot.clear();
            }
        }
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private Duration remaining() {
        return options.length().minus(elapsed());
    }
}
