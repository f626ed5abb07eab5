package dev.gyre.examples.sessions;

import dev.gyre.examples.Operands;
import dev.gyre.stream.Job;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.api.Keyed;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.api.WindowResult;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.TextFiles;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Finds visits of users. A visit ends when its user has not clicked for half an hour of event time, which is the time in the clicks and not
 * that of the machine.
 *
 * <p>Clicks may be half a minute out of order, and visits wait for that. Clicks that are up to ten minutes late still count: they emit a
 * corrected visit. Later ones are printed apart.
 */
public final class Sessions {
    private static final Duration OUT_OF_ORDER = Duration.ofSeconds(30);
    private static final Duration GAP = Duration.ofMinutes(30);
    private static final Duration LATENESS = Duration.ofMinutes(10);
    private static final int SAMPLE_HOURS = 8;
    private static final long SAMPLE_SEED = 1;

    private Sessions() {}

    static Job job(Source<String> clicks, Sink<Object> visits, Sink<Object> tooLate) {
        return Job.named(
                "sessions",
                flow -> flow.source("clicks", clicks)
                        .map(Click::parse)
                        .assignInstants(Click::at)
                        .maxOutOfOrderness(OUT_OF_ORDER)
                        .keyBy("user", Click::user)
                        .window(Windows.session(GAP))
                        .allowedLateness(LATENESS)
                        .lateTo(late -> late.map(click -> "too late: " + click.at() + " " + click.user())
                                .sink("too late", tooLate))
                        .count("visit")
                        .entries()
                        .map(Sessions::line)
                        .sink("visits", visits));
    }

    private static String line(Keyed<String, WindowResult<Long>> visit) {
        var window = visit.value();
        return window.startInstant() + " to " + window.endInstant().minus(GAP) + " " + visit.key() + ": "
                + window.value() + " clicks";
    }

    /**
     * Prints the visits of a day.
     *
     * @param commandLine a folder with files of clicks, one per line, as {@link Click#parse} reads them; without it, sample data is used
     */
    public static void main(String[] commandLine) throws InterruptedException {
        var args = Operands.orExit(
                commandLine, 0, 1, "usage: sessions [FOLDER]: files of lines such as 2026-01-01T09:00:00Z ann /home");
        Source<String> clicks = args.length == 1
                ? TextFiles.in(Path.of(args[0]))
                : new LineByLineSource(Click.sample(SAMPLE_HOURS, SAMPLE_SEED));
        try (var running = LocalJob.start(job(clicks, Sinks.stdout(), Sinks.stdout()), LocalJob.Settings.workers(2))) {
            running.await();
            running.failure().ifPresent(failure -> {
                throw failure;
            });
        }
    }
}
