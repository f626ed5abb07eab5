package dev.gyre.testsupport.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** Sweeps with faults that a search must report. Builds and searches run them only if they are named. */
class PlantedSweeps {
    private static final Seeds SEEDS = Seeds.of(1, 1);

    @Test
    @Sweep(weight = 0)
    void failsAtMultiplesOfSeven() {
        SEEDS.forEach(seed -> {
            System.out.print("an unfinished line of seed " + seed);
            assertThat(seed % 7).as("planted failure").isNotZero();
        });
    }

    @Test
    @Sweep(weight = 0)
    void hangsAtMultiplesOfFive() {
        long seed = SEEDS.first();
        while (isMultiple(seed, 5)) {
            Thread.onSpinWait();
        }
    }

    @Test
    @Sweep(weight = 0)
    void exitsAtMultiplesOfThree() {
        if (isMultiple(SEEDS.first(), 3)) {
            Runtime.getRuntime().halt(3);
        }
    }

    @Test
    @Sweep(weight = 0)
    void lacksAProgram() {
        SEEDS.forEach(seed -> Assumptions.abort("planted skip"));
    }

    private static boolean isMultiple(long seed, int divisor) {
        return seed % divisor == 0;
    }
}
