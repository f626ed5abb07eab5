package dev.gyre.maelstrom.cli;

import dev.gyre.core.checker.Validity;
import dev.gyre.maelstrom.result.Edn;
import dev.gyre.maelstrom.result.Results;
import java.util.ArrayList;
import java.util.Map;

/** Prints verdicts as people know them from Maelstrom. */
final class ResultsFormatter {
    /** The verdict that people look for when all holds. */
    static final String GOOD = "Everything looks good! ヽ(‘ー`)ノ";
    /** The verdict that people look for when something is wrong. */
    static final String BAD = "Analysis invalid! (ﾉಥ益ಥ）ﾉ ┻━┻";

    static final String UNKNOWN = "Too little was seen to say anything. ಠ~ಠ";

    private static final int SHOWN_MAX = 40;

    private ResultsFormatter() {}

    /** The problems, all figures, and the verdict, in paragraphs. */
    static String text(Results results) {
        var paragraphs = new ArrayList<String>();
        if (results.validity() != Validity.VALID) {
            paragraphs.add(String.join("\n", results.sentences()));
        }
        if (results.map().get("workload") instanceof Map<?, ?> workload && workload.containsKey("warning")) {
            paragraphs.add("Warning: " + workload.get("warning"));
        }
        paragraphs.add(Edn.abridge(results.map(), SHOWN_MAX));
        paragraphs.add(verdict(results.validity()));
        return String.join("\n\n", paragraphs);
    }

    static String verdict(Validity validity) {
        return switch (validity) {
            case VALID -> GOOD;
            case UNKNOWN -> UNKNOWN;
            case INVALID -> BAD;
        };
    }
}
