package dev.gyre.core.simulation;

import dev.gyre.core.simulation.NodeOutput.Line;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The end of each node's log, reduced to what fits into the report of a failure. Not thread-safe. */
final class LogTail {
    /** Bounds the memory for the lines of one node, from which those to show are chosen. */
    private static final int KEPT_MAX = 500;

    /** Keeps the logs of a few nodes within one screen. */
    private static final int SHOWN_MAX = 8;

    /** The limit on lines that differ only in their numbers, so that a recurring line does not displace all others. */
    private static final int SIMILAR_MAX = 3;

    private static final int TEXT_MAX = 160;

    private static final Pattern STACK_TRACE = Pattern.compile("\\s+(at |\\.\\.\\. \\d+ ).*");
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    /** Matches the thread at the start of a line and the package of a logger, which say nothing in a simulation. */
    private static final Pattern NOISE = Pattern.compile(
            "^([\\d:.]+ )?\\[[^]]*] (?=TRACE|DEBUG|INFO|WARN|ERROR)|\\b([a-z]\\w*\\.)+(?=[A-Z][\\w$]* --? )");

    private final Map<String, ArrayDeque<Line>> byNode = new TreeMap<>();
    private long count;

    void add(Line line) {
        if (line.text().isBlank() || STACK_TRACE.matcher(line.text()).matches()) {
            return;
        }
        count++;
        var lines = byNode.computeIfAbsent(line.node(), node -> new ArrayDeque<>());
        if (lines.size() == KEPT_MAX) {
            lines.removeFirst();
        }
        lines.add(line);
    }

    /** Returns the number of lines that the nodes have written, not counting stack traces. */
    long count() {
        return count;
    }

    /** Returns the lines to show, in order of time. */
    List<Line> shown() {
        return byNode.values().stream()
                .flatMap(lines -> lastOf(lines).stream())
                .sorted(Comparator.comparingLong(Line::atNanos))
                .map(line -> new Line(line.atNanos(), line.node(), shortened(line.text())))
                .toList();
    }

    private static List<Line> lastOf(ArrayDeque<Line> lines) {
        var similar = new TreeMap<String, Integer>();
        var last = new ArrayList<Line>();
        for (var line : lines.reversed()) {
            int seen = similar.merge(NUMBER.matcher(line.text()).replaceAll("0"), 1, Integer::sum);
            if (last.size() < SHOWN_MAX && (lines.size() <= SHOWN_MAX || seen <= SIMILAR_MAX)) {
                last.add(line);
            }
        }
        return last.reversed();
    }

    private static String shortened(String text) {
        return Wording.abridged(NOISE.matcher(text).replaceAll(""), TEXT_MAX);
    }
}
