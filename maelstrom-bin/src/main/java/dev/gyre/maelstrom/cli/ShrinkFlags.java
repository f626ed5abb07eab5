package dev.gyre.maelstrom.cli;

import dev.gyre.core.harness.ShrinkBudget;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The flag that limits the time for shrinking. */
final class ShrinkFlags {
    /** The maximum number of attempts. Most runs need 100 to 500, of 5 to 100 ms each. */
    private static final int RUNS_MAX = 2_000;

    @Option(
            names = "--shrink-time",
            paramLabel = "SECONDS",
            defaultValue = "" + ShrinkBudget.DEFAULT_SECONDS,
            description =
                    "Stop shrinking after this time, and report the smallest run so far. Default: ${DEFAULT-VALUE}.")
    private double seconds;

    /**
     * Returns a budget whose time starts now.
     *
     * @throws UsageError if the flag is invalid
     */
    ShrinkBudget budget(Console console) {
        var time = Duration.ofNanos(FlagParsers.nanos("--shrink-time", seconds));
        return new ShrinkBudget(RUNS_MAX, time, console.progressEveryNanos(), console::progress);
    }
}
