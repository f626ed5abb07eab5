package dev.gyre.core.simulation;

import dev.gyre.core.Internal;
import dev.gyre.core.explain.Rerun;
import dev.gyre.core.harness.Dice;
import dev.gyre.core.harness.StableDice;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A source of independent random streams derived from one seed. Each stream has a named purpose, so drawing more
 * numbers for one purpose does not change those of another. The numbers are the same on every JDK.
 *
 * <p>An instance may be shared between threads, but the streams themselves are not thread-safe.
 */
public final class RandomStreams {
    /** The fractional part of the golden ratio in 64 bits, which separates similar seeds and purposes. */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private final long seed;
    private final boolean isStable;
    private final @Nullable Rerun rerun;
    private final @Nullable LongSupplier clock;
    private final Map<String, Dice> stableDice = new TreeMap<>();

    /** Creates the streams for {@code seed}, which may be any number. */
    public RandomStreams(long seed) {
        this(seed, false, null, null);
    }

    private RandomStreams(long seed, boolean isStable, @Nullable Rerun rerun, @Nullable LongSupplier clock) {
        this.seed = seed;
        this.isStable = isStable;
        this.rerun = rerun;
        this.clock = clock;
    }

    /**
     * Returns these streams with dice that are stable once they have a clock.
     *
     * @hidden
     * @since 0.5.0
     */
    @Internal
    public RandomStreams stable() {
        return isStable ? this : new RandomStreams(seed, true, rerun, clock);
    }

    /**
     * Returns these streams for one run, and for one thread. Only such streams can take another future.
     *
     * @hidden
     * @since 0.5.0
     */
    @Internal
    public RandomStreams on(Timeline timeline) {
        return new RandomStreams(seed, isStable, rerun, timeline::nowNanos);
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
        return new RandomStreams(seed, isStable, repeated, clock);
    }

    /** Returns the seed. */
    public long seed() {
        return seed;
    }

    /** Returns a new stream for {@code purpose}. The same seed and purpose always give the same sequence. */
    public RandomGenerator fork(String purpose) {
        return branching(new SplittableRandom(key(purpose))::nextLong);
    }

    /**
     * Returns the dice for a purpose. Unless they are stable, they are a new stream.
     *
     * @hidden
     * @since 0.5.0
     */
    @Internal
    @SuppressWarnings("exports")
    public Dice dice(String purpose) {
        var time = clock;
        return isStable && time != null
                ? stableDice.computeIfAbsent(purpose, absent -> branching(new StableDice(key(purpose), time)))
                : Dice.of(fork(purpose));
    }

    /** Returns the dice for one life of a node. Stable ones serve all its lives, because removing a crash renumbers those. */
    Dice dice(String purpose, int life) {
        return dice(isStable ? purpose : purpose + " life " + life);
    }

    private long key(String purpose) {
        long hash = 0;
        for (int i = 0; i < purpose.length(); i++) {
            hash = hash * 31 + purpose.charAt(i);
        }
        // One step of the generator mixes the sum well, so that related purposes share nothing.
        return new SplittableRandom(seed ^ (hash * SPREAD)).nextLong();
    }

    private Dice branching(Dice source) {
        var time = clock;
        var repeated = rerun;
        if (time == null || repeated == null) {
            return source;
        }
        return new Derived(source, () -> {
            long value = source.nextLong();
            return repeated.shares(time.getAsLong()) ? value : StableDice.mix(value + (repeated.future() + 1) * SPREAD);
        });
    }

    /** Dice whose numbers are computed from those of others. */
    private record Derived(Dice source, LongSupplier numbers) implements Dice {
        @Override
        public Dice about(int subject) {
            source.about(subject);
            return this;
        }

        @Override
        public long nextLong() {
            return numbers.getAsLong();
        }
    }
}
