package dev.gyre.stream.graph;

import dev.gyre.stream.api.Spans;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.manifest.Declaration;
import dev.gyre.stream.window.IntervalBounds;
import java.time.Duration;
import java.util.List;

/** The parameters that the state of windows and joins depends on, and the changes of them that keep results exact. */
public final class WindowDeclarations {
    private static final String ALIGNED = "window aggregation";
    private static final String SESSIONS = "session aggregation";
    private static final String TRIGGERED = "window aggregation with a trigger";

    private static final String OTHER_BOUNDS = "the stored windows would overlap the new ones and split their records";

    private WindowDeclarations() {}

    /** Declares an aggregation in tumbling, sliding or session windows. */
    public static Declaration aggregation(Windows windows) {
        return switch (windows) {
            case Windows.Aligned aligned -> Declaration.of(ALIGNED).fixed("window", describe(aligned), OTHER_BOUNDS);
            case Windows.Session(long gap) ->
                Declaration.of(SESSIONS)
                        .fixed("gap", Duration.ofNanos(gap), "the stored sessions were divided by the old gap");
        };
    }

    /** Declares an aggregation in the windows of {@code spans}. */
    public static Declaration aggregation(Spans spans) {
        return Declaration.of(ALIGNED).fixed("window", spans.snapshotIdentity(), OTHER_BOUNDS);
    }

    /** Adds the name of a built-in aggregation, such as {@code count}. */
    public static Declaration withMethod(Declaration aggregation, String method) {
        return aggregation.fixed("aggregation", method, "the stored accumulators would be misread");
    }

    /** Adds the allowed lateness, which may change because the state keeps closed windows closed. */
    public static Declaration withLateness(Declaration aggregation, long latenessNanos) {
        return aggregation.free("allowed lateness", Duration.ofNanos(latenessNanos));
    }

    /** Declares an aggregation in the same windows that also emits early results. Its trigger may change. */
    public static Declaration withTrigger(Declaration aggregation) {
        return new Declaration(TRIGGERED, aggregation.parameters())
                .fixed("kind of window", aggregation.kind(), OTHER_BOUNDS);
    }

    /** Declares an outer window join. It stores the same records whichever side is the outer one. */
    public static Declaration outerJoin(Windows.Aligned windows) {
        return Declaration.of("outer window join").fixed("window", describe(windows), OTHER_BOUNDS);
    }

    /** Declares an outer interval join. It stores the same records whichever side is the outer one. */
    public static Declaration outerJoin(IntervalBounds bounds) {
        var reason = "the stored records were matched by the old bounds";
        return Declaration.of("outer interval join")
                .fixed("bound before", Duration.ofNanos(bounds.before()), reason)
                .fixed("bound after", Duration.ofNanos(bounds.after()), reason);
    }

    /** Declares a window join. */
    public static Declaration join(Windows.Aligned windows) {
        return Declaration.of("window join").fixed("window", describe(windows), OTHER_BOUNDS);
    }

    /** Declares an interval join. Narrower bounds need only records that the wider ones have kept. */
    public static Declaration join(IntervalBounds bounds) {
        var reason = "records that the wider bounds would pair have already been dropped";
        return Declaration.of("interval join")
                .mayDecrease("bound before", Duration.ofNanos(bounds.before()), reason)
                .mayDecrease("bound after", Duration.ofNanos(bounds.after()), reason);
    }

    static boolean isAggregation(Declaration declaration) {
        return List.of(ALIGNED, SESSIONS, TRIGGERED).contains(declaration.kind());
    }

    /** Describes tumbling windows like the equivalent {@link Spans}, which store the same state. */
    private static String describe(Windows.Aligned windows) {
        var size = Duration.ofNanos(windows.size());
        return windows.size() == windows.slide()
                ? Spans.of(size, Duration.ZERO).snapshotIdentity()
                : "sliding " + size + " every " + Duration.ofNanos(windows.slide());
    }
}
