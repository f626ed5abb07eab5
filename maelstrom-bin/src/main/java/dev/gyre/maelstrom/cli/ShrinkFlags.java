package dev.gyre.maelstrom.cli;

import dev.gyre.core.harness.ShrinkBudget;
import dev.gyre.workloads.shrink.Shrunk;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The flag that limits the time for shrinking. */
final class ShrinkFlags {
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
        return new ShrinkBudget(Shrunk.RUNS_MAX, time, console.progressEveryNanos(), console::progress);
    }
}
