package dev.gyre.core.explain;

import dev.gyre.core.harness.ShrinkBudget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.function.IntConsumer;

/**
 * The settings for the report of a failure.
 *
 * @param pages the folder for pages, or empty if none are wanted
 * @param futuresTime the real time for finding the point of no return
 * @param step the step at which a debugger can stop, or zero
 * @param shrinkRuns the number of runs after which the shrinker had been stopped when that step got its number
 */
public record Reporting(Optional<Path> pages, Duration futuresTime, int step, OptionalInt shrinkRuns) {
    /** The system property for {@link #pages}. */
    public static final String PAGES = "gyre.pages";

    private static final String STEP = "gyre.step";
    private static final String FUTURES_SECONDS = "gyre.futuresSeconds";
    private static final int DEFAULT_FUTURES_SECONDS = 3;

    /**
     * Reads the system properties.
     *
     * @throws IllegalArgumentException if one is malformed
     */
    public static Reporting ofProperties() {
        return of(System.getProperties());
    }

    static Reporting of(Properties properties) {
        var seconds = properties.getProperty(FUTURES_SECONDS, String.valueOf(DEFAULT_FUTURES_SECONDS));
        var step = properties.getProperty(STEP, "0");
        int colon = step.indexOf(':');
        return new Reporting(
                Optional.ofNullable(properties.getProperty(PAGES)).map(Path::of),
                Duration.ofSeconds(number(FUTURES_SECONDS, seconds)),
                number(STEP, step.substring(colon + 1)),
                colon < 0 ? OptionalInt.empty() : OptionalInt.of(number(STEP, step.substring(0, colon))));
    }

    private static int number(String property, String digits) {
        if (!digits.matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException(property + " must be a whole number, but was \"" + digits + "\"");
        }
        return Integer.parseInt(digits);
    }

    /** Returns these settings with a folder for pages. */
    public Reporting withPages(Path folder) {
        return new Reporting(Optional.of(folder), futuresTime, step, shrinkRuns);
    }

    /** Returns these settings with a step for the debugger. */
    public Reporting withStep(int number) {
        return new Reporting(pages, futuresTime, number, shrinkRuns);
    }

    /**
     * Records a failed run and analyzes it. The point of no return takes many runs, so it is found only for a page, and
     * not under a debugger.
     *
     * @return the explanation, or empty if the failure did not recur
     */
    public Optional<Explanation> explain(Replayable run) {
        return explain(run, steps -> {});
    }

    /** Like {@link #explain(Replayable)}, with a listener for the number of the step that is being recorded. */
    public Optional<Explanation> explain(Replayable run, IntConsumer progress) {
        var blamed = run.blamed();
        var recorder = new Recorder().stopAt(step).endingAfter(blamed).reportingProgress(progress);
        if (!run.fails(Rerun.recorded(recorder))) {
            return Optional.empty();
        }
        var end =
                recorder.forEnd(blamed).filter(second -> run.fails(Rerun.recorded(second.reportingProgress(progress))));
        var explanation = new Explanation(end.orElse(recorder), blamed, run.verdict());
        if (step > 0) {
            explanation.stop = Optional.of(recorder.describeStop());
        } else if (pages.isPresent() && run.hasFutures()) {
            var budget = new ShrinkBudget(Integer.MAX_VALUE, futuresTime, Long.MAX_VALUE, line -> {});
            explanation.findNoReturn(
                    (sharedNanos, future) -> run.fails(Rerun.diverging(sharedNanos, future)),
                    () -> budget.takeRun(() -> "futures"));
        }
        return Optional.of(explanation);
    }

    /**
     * Writes the page of a test's failure, and returns the line of the report that says where it is.
     *
     * @param shrinking the budget with which the run was shrunk, if it was
     */
    public String writePage(
            Explanation explanation,
            long seed,
            String verdict,
            Optional<String> replay,
            Optional<ShrinkBudget> shrinking) {
        if (pages.isEmpty()) {
            return "For a page with every step, run with -D" + PAGES + "=FOLDER.";
        }
        // Shrinking is deterministic, except for where its time runs out.
        var runs = shrinking.filter(ShrinkBudget::isSpent).map(spent -> spent.runs() + ":");
        var stop = (replay.orElse("") + " -D" + STEP + "=" + runs.orElse("")).strip();
        return new FailurePage("seed " + seed, verdict, replay.orElse(""), stop)
                .publish(explanation, pages.get().resolve("seed-" + seed + ".html"));
    }
}
