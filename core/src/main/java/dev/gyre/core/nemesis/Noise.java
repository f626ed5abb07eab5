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
    private Noise() {}

    /** Returns the targets of a fault of messages in half of the runs, and otherwise an empty result. */
    static Optional<List<String>> draw(String fault, RandomGenerator random) {
        if ((fault.equals(Faults.REORDER) || fault.equals(Faults.DUPLICATE)) && random.nextInt(3) == 0) {
            long delayMillis = (long) Draws.logUniform(random, 1_000, 10_000);
            return Optional.of(List.of(MessageFault.STRAY + share(random, 0.1, 0.8) + FaultArguments.SEPARATOR + delayMillis));
        }
        if (random.nextBoolean()) {
            return Optional.empty();
        }
        return switch (fault) {
            case Faults.LOSS -> Optional.of(List.of(share(random, 0.02, 0.15)));
            case Faults.DUPLICATE -> Optional.of(List.of(share(random, 0.1, 0.5)));
            case Faults.REORDER -> {
                long delayMillis = (long) Draws.logUniform(random, 400, 2_000); // about a timeout
                yield Optional.of(List.of(share(random, 0.05, 0.3) + FaultArguments.SEPARATOR + delayMillis));
            }
            default -> Optional.empty();
        };
    }

    private static String share(RandomGenerator random, double min, double max) {
        return Double.toString(Draws.logUniform(random, min, max));
    }
}
