package dev.gyre.core.search;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;

/**
 * Runs seeds, and passes their results on in order, so that the first failure does not depend on the number of threads.
 * Some seeds run twice, to check that they are deterministic.
 *
 * @param <T> the result of a run
 */
public final class Sweep<T extends Trial> {
    /** The seeds started ahead of the one that is awaited, per thread: enough to bridge a slow seed. */
    private static final int AHEAD_PER_THREAD = 16;

    private final Runner<T> runner;
    private final IntToLongFunction seeds;
    private final Length length;
    private final int repeatEvery;
    private final long startNanos = System.nanoTime();
    private long progressEveryNanos = Long.MAX_VALUE;
    private Consumer<String> progress = line -> {};
    private long lastProgressNanos;
    private int passed;

    /** The reason for a run. */
    public enum Purpose {
        /** The only run of a seed. */
        SINGLE,
        /** The first of two runs, which need transcripts. */
        FIRST,
        /** The second of them. */
        SECOND
    }

    /** Runs seeds. */
    @FunctionalInterface
    public interface Runner<T> {
        /** Runs a seed, and returns its failure instead of throwing it. */
        T run(long seed, Purpose purpose);
    }

    /**
     * The result of a seed.
     *
     * @param trial its first run, or the second if only that has failed
     * @param difference the first event in which its two runs differ
     */
    public record Seed<T>(long number, T trial, boolean isRepeated, Optional<String> difference) {}

    /** The length of a sweep: at least {@code minSeeds}, and then up to {@code maxSeeds} while the budget lasts. */
    public record Length(int minSeeds, int maxSeeds, long budgetNanos) {}

    /**
     * Creates a sweep, whose time starts now.
     *
     * @param seeds returns the seed at a position, from 0
     * @param repeatEvery one in this many seeds runs twice, starting with the first; 0 for none
     */
    public Sweep(Runner<T> runner, IntToLongFunction seeds, Length length, int repeatEvery) {
        this.runner = runner;
        this.seeds = seeds;
        this.length = length;
        this.repeatEvery = repeatEvery;
    }

    /** Passes a line about the progress to a listener at intervals. */
    public void reportProgress(long everyNanos, Consumer<String> listener) {
        progressEveryNanos = everyNanos;
        progress = listener;
    }

    /**
     * Runs the seeds on the calling thread, and returns the first that fails.
     *
     * @param onPassed receives each seed before that one
     */
    public Optional<Seed<T>> run(Consumer<Seed<T>> onPassed) {
        return collect(() -> runSeed(passed), onPassed);
    }

    /** Runs the seeds as {@link #run} does, but on several threads. The listener is called on the calling thread. */
    public Optional<Seed<T>> runInParallel(int threads, Consumer<Seed<T>> onPassed) {
        // The pool is not awaited, because a later seed may never end.
        var pool = Executors.newFixedThreadPool(
                threads, Thread.ofPlatform().name("gyre-sweep-", 0).daemon().factory());
        var running = new ArrayDeque<CompletableFuture<Seed<T>>>();
        int ahead = threads * AHEAD_PER_THREAD;
        try {
            return collect(
                    () -> {
                        while (running.size() < Math.min(ahead, length.maxSeeds - passed)) {
                            int index = passed + running.size();
                            running.add(CompletableFuture.supplyAsync(() -> runSeed(index), pool));
                        }
                        return running.remove().join();
                    },
                    onPassed);
        } finally {
            pool.shutdownNow();
        }
    }

    private Optional<Seed<T>> collect(Supplier<Seed<T>> next, Consumer<Seed<T>> onPassed) {
        while (continues()) {
            var seed = next.get();
            if (seed.trial.hasFailed()) {
                return Optional.of(seed);
            }
            onPassed.accept(seed);
            passed++;
            if (continues() && elapsedNanos() - lastProgressNanos >= progressEveryNanos) {
                lastProgressNanos = elapsedNanos();
                progress.accept(describeProgress());
            }
        }
        return Optional.empty();
    }

    private boolean continues() {
        return passed < length.minSeeds || (passed < length.maxSeeds && elapsedNanos() < length.budgetNanos);
    }

    private Seed<T> runSeed(int index) {
        long number = seeds.applyAsLong(index);
        boolean repeats = repeatEvery > 0 && index % repeatEvery == 0;
        var first = runner.run(number, repeats ? Purpose.FIRST : Purpose.SINGLE);
        if (!repeats || first.hasFailed()) {
            return new Seed<>(number, first, false, Optional.empty());
        }
        var second = runner.run(number, Purpose.SECOND);
        return new Seed<>(number, second.hasFailed() ? second : first, true, difference(first, second));
    }

    /** Describes the first difference between two runs of one seed that have transcripts. */
    public static Optional<String> difference(Trial first, Trial second) {
        return first.transcript()
                .orElseThrow()
                .difference(second.transcript().orElseThrow())
                .or(() -> first.hasFailed() == second.hasFailed()
                        ? Optional.empty()
                        : Optional.of("it passes in one run and fails in the next"));
    }

    private String describeProgress() {
        return passed < length.minSeeds
                ? passed + " of " + length.minSeeds + " seeds passed"
                : passed + (passed == 1 ? " seed" : " seeds") + " passed in "
                        + TimeUnit.NANOSECONDS.toSeconds(elapsedNanos()) + " s of "
                        + TimeUnit.NANOSECONDS.toSeconds(length.budgetNanos) + " s";
    }

    /** Returns the number of seeds that have passed. */
    public int passed() {
        return passed;
    }

    /** Returns the real time since the sweep was created. */
    public long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }
}
