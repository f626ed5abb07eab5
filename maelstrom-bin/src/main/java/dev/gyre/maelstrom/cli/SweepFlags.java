package dev.gyre.maelstrom.cli;

import dev.gyre.core.search.Sweep;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that say how many seeds a simulation runs. */
final class SweepFlags {
    /** Without flags, a sweep runs at least this many seeds, however slow they are. */
    private static final int USUAL_MIN_SEEDS = 100;

    /** It then continues within these limits. The rarer bugs of a consensus protocol show in one of some hundred seeds. */
    private static final int USUAL_MAX_SEEDS = 3_000;

    private static final int USUAL_SECONDS = 45;

    @Option(
            names = "--seeds",
            paramLabel = "N",
            description = "The number of seeds to run, starting at --seed. Default: " + USUAL_MIN_SEEDS
                    + ", and then up to " + USUAL_MAX_SEEDS + " for as long as the sweep has taken less than "
                    + USUAL_SECONDS + " s.")
    private @Nullable Integer seeds;

    @Option(
            names = "--budget",
            paramLabel = "SECONDS",
            description = "Run seeds until this much real time has passed, but at least one and at most --seeds.")
    private @Nullable Double budgetSeconds;

    /**
     * Returns the length of the sweep.
     *
     * @throws UsageError if a flag is invalid
     */
    Sweep.Length length() {
        if (seeds != null) {
            FlagParsers.atLeastOne("--seeds", seeds);
        }
        if (budgetSeconds != null) {
            return new Sweep.Length(
                    1,
                    Objects.requireNonNullElse(seeds, Integer.MAX_VALUE),
                    FlagParsers.nanos("--budget", budgetSeconds));
        }
        return seeds == null
                ? new Sweep.Length(USUAL_MIN_SEEDS, USUAL_MAX_SEEDS, TimeUnit.SECONDS.toNanos(USUAL_SECONDS))
                : new Sweep.Length(seeds, seeds, 0);
    }
}
