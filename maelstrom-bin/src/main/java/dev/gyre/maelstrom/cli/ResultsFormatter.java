package dev.gyre.maelstrom.cli;

import dev.gyre.core.checker.Validity;
import dev.gyre.workloads.result.Edn;
import dev.gyre.workloads.result.Results;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Formats results and verdicts in Maelstrom's style. */
final class ResultsFormatter {
    /** Maelstrom's verdict line for a valid history. Scripts match on it. */
    static final String GOOD = "Everything looks good! ヽ(‘ー`)ノ";
    /** Maelstrom's verdict line for an invalid history. Scripts match on it. */
    static final String BAD = "Analysis invalid! (ﾉಥ益ಥ）ﾉ ┻━┻";

    static final String UNKNOWN = "Analysis inconclusive: validity is unknown. ಠ~ಠ";

    private static final int SHOWN_MAX = 40;

    private ResultsFormatter() {}

    /** Returns the problems found, the result map and the verdict, as paragraphs. */
    static String text(Results results) {
        return text(results, List.of());
    }

    /** Returns the same paragraphs, with the steps that lead to the failure after the problems. */
    static String text(Results results, List<String> steps) {
        var paragraphs = new ArrayList<String>();
        if (results.validity() != Validity.VALID) {
            paragraphs.add(String.join("\n", results.sentences()));
        }
        if (!steps.isEmpty()) {
            paragraphs.add(String.join("\n", steps));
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
