package dev.gyre.core.nemesis;

import dev.gyre.core.harness.Draws;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Selects moments: those of a random subset of the signatures, and the more likely the rarer they are. */
final class Focus {
    private static final List<Double> SHARES = List.of(0.2, 0.35, 0.6);
    private static final List<Double> EAGERNESS = List.of(0.15, 0.4, 1.2);

    /** Less than 1, so that the nodes eventually get past every step. */
    private static final double CHANCE_MAX = 0.8;

    private final RandomGenerator random;
    private final Map<Long, Boolean> isIncluded = new LinkedHashMap<>();
    private final double share;
    private final double eagerness;
    private final boolean skipsRoutine;

    Focus(RandomGenerator random, boolean skipsRoutine) {
        this.random = random;
        this.skipsRoutine = skipsRoutine;
        share = Draws.oneOf(random, SHARES);
        eagerness = Draws.oneOf(random, EAGERNESS);
    }

    boolean selects(Moment moment) {
        return !(skipsRoutine && moment.isRoutine())
                && isIncluded.computeIfAbsent(moment.signature(), first -> random.nextDouble() < share)
                && random.nextDouble() < Math.min(CHANCE_MAX, eagerness * moment.rarity());
    }
}
