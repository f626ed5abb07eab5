package dev.gyre.testsupport;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/**
 * The seeds of a randomized test. They start at 1, and the {@link Effort} decides how many there are.
 *
 * <p>{@code -Dgyre.seed=147} replaces them with one seed, and {@code -Dgyre.seed=1000..2000} with a range that includes
 * both ends.
 */
public final class Seeds {
    static final String PROPERTY = "gyre.seed";
    private static final Pattern SELECTION = Pattern.compile("(\\d{1,18})(?:\\.\\.(\\d{1,18}))?");

    private final long first;
    private final int count;
    private final boolean isSelected;
    private final List<Long> pinned;

    private Seeds(long first, int count, boolean isSelected, List<Long> pinned) {
        this.first = first;
        this.count = count;
        this.isSelected = isSelected;
        this.pinned = pinned;
    }

    /** The part of a test that runs once for each seed. */
    @FunctionalInterface
    public interface Run {
        /** Runs the test with a seed, and throws if it fails. */
        void with(long seed) throws Exception;
    }

    /**
     * Returns the seeds of a test.
     *
     * @param quick the number of seeds in {@code mvn verify}
     * @param full the number of seeds in the {@code soak} profile
     */
    public static Seeds of(int quick, int full) {
        return select(Effort.scale(quick, full), System.getProperty(PROPERTY));
    }

    static Seeds select(int count, @Nullable String selection) {
        if (selection == null) {
            return new Seeds(1, count, false, List.of());
        }
        var range = SELECTION.matcher(selection);
        if (range.matches()) {
            long first = Long.parseLong(range.group(1));
            long last = range.group(2) == null ? first : Long.parseLong(range.group(2));
            if (first <= last && last - first < Integer.MAX_VALUE) {
                return new Seeds(first, (int) (last - first + 1), true, List.of());
            }
        }
        throw new IllegalArgumentException("-D" + PROPERTY + " is \"" + selection
                + "\"; set it to a seed such as 147, or to a rising range such as 1000..2000");
    }

    /** Returns these seeds together with some that once failed, which run first at every effort. */
    public Seeds pinned(long... onceFailed) {
        return isSelected
                ? this
                : new Seeds(
                        first, count, false, Arrays.stream(onceFailed).boxed().toList());
    }

    /** Returns the first of the consecutive seeds. */
    public long first() {
        return first;
    }

    /** Returns the number of consecutive seeds, which does not include the pinned ones. */
    public int count() {
        return count;
    }

    /** Returns whether one seed was selected on the command line, in which case a test may trace or shrink its run. */
    public boolean isReplay() {
        return isSelected && count == 1;
    }

    /** Returns the pinned seeds and then the consecutive ones, each once. */
    public LongStream stream() {
        return LongStream.concat(
                pinned.stream().mapToLong(Long::longValue),
                LongStream.range(first, first + count).filter(seed -> !pinned.contains(seed)));
    }

    /** Returns the seeds of {@link #stream} as a list. */
    public List<Long> list() {
        return stream().boxed().toList();
    }

    /**
     * Runs a test for each seed, and stops at the first that fails. A long sweep prints its progress once a minute.
     * If a seed is skipped, as for a missing {@link Program}, and none fails, the test is skipped.
     *
     * @throws AssertionError if a seed fails; the message has the command that replays it
     */
    public void forEach(Run run) {
        forEach(run, 1);
    }

    /** Runs a test as {@link #forEach} does, with a random number generator for each seed. */
    public void forEachRandom(Consumer<Random> run) {
        forEach(seed -> run.accept(new Random(seed)));
    }

    /**
     * Runs a test for each seed, on all processors. Each run stays on one thread. If several seeds fail, the one that
     * {@link #forEach} would have stopped at is reported.
     *
     * @throws AssertionError if a seed fails; the message has the command that replays it
     */
    public void forEachInParallel(Run run) {
        forEach(run, Runtime.getRuntime().availableProcessors());
    }

    private void forEach(Run run, int threads) {
        var seeds =
                isReplay() ? new long[] {first} : SeedDivider.shareOf(stream().toArray());
        var next = new AtomicInteger();
        var failures = new ConcurrentSkipListMap<Integer, Throwable>();
        var skips = new ConcurrentSkipListMap<Integer, RuntimeException>();
        var progress =
                new SweepProgress(ReplayCommand.runningTest(), seeds.length, System::nanoTime, System.out::println);
        // Seeds are handed out in order, so all that precede a failed one have been started, and run to their end.
        IntStream.range(0, threads).parallel().forEach(thread -> {
            while (failures.isEmpty()) {
                int index = next.getAndIncrement();
                if (index >= seeds.length) {
                    return;
                }
                try {
                    run.with(seeds[index]);
                    progress.seedPassed();
                } catch (Exception | Error failure) {
                    // A catch clause would need JUnit, without which TestSettings loads this class.
                    if (failure instanceof TestAbortedException skip) {
                        skips.put(index, skip);
                    } else {
                        failures.put(index, failure);
                    }
                }
            }
        });
        var earliest = failures.firstEntry();
        if (earliest != null) {
            throw failure(seeds[earliest.getKey()], earliest.getValue());
        }
        var skipped = skips.firstEntry();
        if (skipped != null) {
            throw skipped.getValue();
        }
    }

    /**
     * Returns the error to throw when a seed has failed, for a test that does not use {@link #forEach}. Call it on the
     * thread of the test, whose name it takes from the stack.
     */
    public static AssertionError failure(long seed, Throwable cause) {
        return new AssertionError(
                "seed " + seed + " failed. Replay it with: " + ReplayCommand.of(seed) + "\n" + cause.getMessage(),
                cause);
    }
}
