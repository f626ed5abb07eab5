package dev.gyre.core.simulation;

import dev.gyre.core.Internal;
import dev.gyre.core.explain.Rerun;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A source of independent random streams derived from one seed. Each stream has a named purpose, so drawing more
 * numbers for one purpose does not change those of another. The numbers are the same on every JDK.
 *
 * <p>The values can be {@linkplain #recordingTo recorded} and {@linkplain #replaying replayed}. An instance that does
 * neither may be shared between threads, but the streams themselves are not thread-safe.
 */
public final class RandomStreams {
    /** The fractional part of the golden ratio in 64 bits, which separates similar seeds and purposes. */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private final long seed;
    private final @Nullable Choices replayed;
    private final @Nullable Choices record;
    private final @Nullable Rerun rerun;

    /** Creates the streams for {@code seed}, which may be any number. */
    public RandomStreams(long seed) {
        this(seed, null, null, null);
    }

    private RandomStreams(long seed, @Nullable Choices replayed, @Nullable Choices record, @Nullable Rerun rerun) {
        this.seed = seed;
        this.replayed = replayed;
        this.record = record;
        this.rerun = rerun;
    }

    /** Returns streams that yield the recorded values, and 0 once those are exhausted. */
    public static RandomStreams replaying(Choices choices) {
        return new RandomStreams(0, choices, new Choices(), null);
    }

    /** Returns streams with the same values that also append every value drawn to {@code choices}. */
    public RandomStreams recordingTo(Choices choices) {
        choices.seed = originalSeed();
        return new RandomStreams(seed, replayed, choices, rerun);
    }

    /**
     * Returns these streams with the numbers of a repeated run, which may differ from some time on.
     *
     * @hidden
     * @since 0.4.0
     */
    @Internal
    @SuppressWarnings("exports")
    public RandomStreams varying(Rerun repeated) {
        return new RandomStreams(seed, replayed, record, repeated);
    }

    /** Returns the seed, or 0 if these streams replay recorded choices. */
    public long seed() {
        return seed;
    }

    /**
     * Returns the seed, or that of the recorded run if these streams replay choices.
     *
     * @hidden
     * @since 0.4.0
     */
    @Internal
    public long originalSeed() {
        return replayed == null ? seed : replayed.seed;
    }

    /** Returns a new stream for {@code purpose}. The same seed and purpose always give the same sequence. */
    public RandomGenerator fork(String purpose) {
        if (record == null) {
            return fresh(purpose);
        }
        int stream = record.newStream(purpose);
        var source = replayed == null ? fresh(purpose) : replay(replayed.of(record.name(stream)));
        return (Drawn) () -> {
            long value = source.nextLong();
            record.add(stream, value);
            return value;
        };
    }

    private Drawn fresh(String purpose) {
        long hash = 0;
        for (int i = 0; i < purpose.length(); i++) {
            hash = hash * 31 + purpose.charAt(i);
        }
        // One step of the generator mixes the sum well, so that related purposes share nothing.
        var random = new SplittableRandom(new SplittableRandom(seed ^ (hash * SPREAD)).nextLong());
        var repeated = rerun;
        return repeated == null ? random::nextLong : () -> repeated.vary(random.nextLong());
    }

    /**
     * A generator that derives all values from {@link #nextLong}, so that a sequence of longs determines it completely.
     */
    @FunctionalInterface
    private interface Drawn extends RandomGenerator {}

    private static Drawn replay(long[] values) {
        var rest = Arrays.stream(values).iterator();
        return () -> rest.hasNext() ? rest.nextLong() : 0;
    }
}
