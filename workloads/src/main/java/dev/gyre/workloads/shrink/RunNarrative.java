package dev.gyre.workloads.shrink;

import dev.gyre.workloads.result.Story;
import dev.gyre.workloads.text.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Describes a shrunk run: one line per fault and operation in time order, then the verdict and the relevant messages.
 */
public final class RunNarrative {
    private RunNarrative() {}

    /** Returns the description of a shrunk run, marking the operations that the verdict concerns. */
    public static List<String> of(Shrunk shrunk) {
        var after = shrunk.after();
        var story = Story.of(after.run(), after.results());
        var output = new ArrayList<String>();
        output.add(heading(shrunk) + ":");
        for (var step : story.steps()) {
            output.addAll(omitted(step.omittedBefore()));
            output.add(String.format(
                    Locale.ROOT,
                    "%s %11s  %s",
                    step.isBlamed() ? "►" : " ",
                    Phrases.seconds(step.atNanos(), 3),
                    step.text()));
        }
        output.addAll(omitted(story.omittedAtEnd()));
        output.add("");
        output.add(after.results().sentences().getFirst());
        var events = after.run().events();
        long begin = events.isEmpty() ? 0 : events.getFirst().atNanos();
        var messages = shrunk.messages().lines(after.script().nodes(), begin);
        if (!messages.isEmpty()) {
            output.add("");
            output.addAll(messages);
        }
        return output;
    }

    private static List<String> omitted(int steps) {
        return steps == 0 ? List.of() : List.of(" ".repeat(15) + "… " + Phrases.count(steps, "more step"));
    }

    /** Describes how much smaller a run has become. */
    public static String heading(Shrunk shrunk) {
        return "Shrunk from " + shrunk.before().script().describeSize() + " to "
                + shrunk.after().script().describeSize();
    }
}
