package dev.gyre.examples.sessions;

import dev.gyre.examples.Operands;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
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
 * Groups the clicks of each user into visits. It shows event time, watermarks, session windows and late records. To run
 * it on sample data, in the project's folder:
 *
 * <pre>
 * maelstrom-bin/sessions
 * </pre>
 *
 * <p>A visit ends when its user has not clicked for half an hour of event time, which is the time recorded in the
 * clicks. The watermark allows clicks to be 30 seconds out of order. A click that is up to ten minutes late still
 * counts, and emits a corrected visit. Later clicks go to a separate sink.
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
     * Runs the job and prints the visits.
     *
     * @param commandLine an optional folder of files with one click per line, as {@link Click#parse} reads them;
     *     without it, sample data is used
     */
    public static void main(String[] commandLine) throws InterruptedException {
        var args = Operands.orExit(
                commandLine,
                0,
                1,
                "usage: sessions [FOLDER]\n  FOLDER  files of clicks such as 2026-01-01T09:00:00Z ann"
                        + " /home (default: sample data)");
        Source<String> clicks = args.length == 1
                ? TextFiles.in(Path.of(args[0]))
                : new LineByLineSource(Click.sample(SAMPLE_HOURS, SAMPLE_SEED));
        try (var running = LocalJob.start(job(clicks, Sinks.stdout(), Sinks.stdout()), JobSettings.workers(2))) {
            running.await();
            running.failure().ifPresent(failure -> {
                throw failure;
            });
        }
    }
}
