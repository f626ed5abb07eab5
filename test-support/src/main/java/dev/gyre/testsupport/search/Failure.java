package dev.gyre.testsupport.search;

import dev.gyre.testsupport.ReplayCommand;
import dev.gyre.testsupport.SeedLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A seed that has failed, hung or crashed its JVM.
 *
 * @param log the file with the seed's output and stack trace
 */
record Failure(SweepMethod sweep, long seed, Outcome outcome, Duration seedLimit, Path log) {
    /** The message of an assertion may quote a whole history, which the log has. */
    private static final int REASON_WIDTH = 300;

    List<String> lines() {
        var reason = outcome.reason();
        var limit = outcome.kind() == Outcome.Kind.HUNG ? " -D" + SeedLimit.PROPERTY + "=" + seedLimit.toSeconds() : "";
        return List.of(
                outcome.kind() + " " + sweep + ", seed " + seed,
                "    " + (reason.length() > REASON_WIDTH ? reason.substring(0, REASON_WIDTH) + "..." : reason),
                "    log:    " + log,
                "    replay: " + ReplayCommand.of(sweep.module().name(), sweep.name(), seed) + limit);
    }
}
