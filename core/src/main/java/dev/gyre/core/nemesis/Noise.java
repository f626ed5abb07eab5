package dev.gyre.core.nemesis;

import dev.gyre.core.harness.Draws;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Faults of a random share of the messages that last for a whole guided run. Where each request is an exchange of its
 * own, as in a transaction, they disturb many exchanges at once, while a rule disturbs one at a time.
 */
final class Noise {
    /** One in this many runs with reordering has stray messages. Unlike stray duplicates, they also hold up elections. */
    private static final int RUNS_PER_STRAY = 5;

    private Noise() {}

    /** Returns the targets of a fault of messages, or an empty result if the fault should rather be aimed. */
    static Optional<List<String>> draw(String fault, RandomGenerator random) {
        Optional<String> target = switch (fault) {
            case Faults.LOSS -> random.nextBoolean() ? Optional.of(share(random, 0.02, 0.15)) : Optional.empty();
            case Faults.DUPLICATE -> Optional.of(random.nextBoolean() ? strays(random) : share(random, 0.1, 0.5));
            case Faults.REORDER -> {
                if (random.nextInt(RUNS_PER_STRAY) == 0) {
                    yield Optional.of(strays(random));
                }
                long delayMillis = (long) Draws.logUniform(random, 400, 2_000); // about a timeout
                yield random.nextBoolean()
                        ? Optional.of(share(random, 0.05, 0.3) + FaultArguments.SEPARATOR + delayMillis)
                        : Optional.empty();
            }
            default -> Optional.empty();
        };
        return target.map(List::of);
    }

    private static String strays(RandomGenerator random) {
        long delayMillis = (long) Draws.logUniform(random, 1_000, 10_000); // some elections
        return MessageFault.STRAY + share(random, 0.1, 0.8) + FaultArguments.SEPARATOR + delayMillis;
    }

    private static String share(RandomGenerator random, double min, double max) {
        return Double.toString(Draws.logUniform(random, min, max));
    }
}
