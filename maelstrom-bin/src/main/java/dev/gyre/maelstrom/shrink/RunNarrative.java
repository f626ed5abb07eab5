package dev.gyre.maelstrom.shrink;

import dev.gyre.maelstrom.engine.HistoryEvent;
import dev.gyre.maelstrom.shrink.Shrinker.Shrunk;
import dev.gyre.maelstrom.text.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Tells what happened in a small run: a line for each fault and each operation, in order of time; the verdict; the messages that matter. */
public final class RunNarrative {
    /** A run that was made smaller has fewer; what a person reads at a glance. */
    private static final int LINES_MAX = 16;

    private static final int VALUE_MAX = 60;
    private static final double NANOS_PER_SECOND = 1e9;

    private final Script script;
    private final List<HistoryEvent> events;
    private final List<Line> lines = new ArrayList<>();

    /**
     * A line.
     *
     * @param operation the number of the operation, as in verdicts; -1 if it is none
     */
    private record Line(long atNanos, int operation, String text) {}

    private RunNarrative(Script script, List<HistoryEvent> events) {
        this.script = script;
        this.events = events;
    }

    /** The lines of a run that was made smaller. Operations that the verdict names are marked. */
    public static List<String> of(Shrunk shrunk) {
        var script = shrunk.after().script();
        var events = shrunk.after().run().events();
        var verdict = shrunk.after().results().sentences().getFirst();
        var story = new RunNarrative(script, events);
        story.tell();
        var told = new ArrayList<String>();
        told.add("Shrunk from " + size(shrunk.before().script()) + " to " + size(script) + ":");
        told.addAll(story.marked(verdict));
        told.add("");
        told.add(verdict);
        long begin = events.isEmpty() ? 0 : events.getFirst().atNanos();
        var messages = shrunk.messages().lines(script.nodes(), begin);
        if (!messages.isEmpty()) {
            told.add("");
            told.addAll(messages);
        }
        return told;
    }

    /** How much is in a script, in words. */
    public static String size(Script script) {
        return Phrases.count(script.nodes().size(), "node") + ", "
                + Phrases.count(script.schedule().faults().size(), "fault") + " and "
                + Phrases.count(script.schedule().requests().size(), "operation");
    }

    private void tell() {
        int operations = 0;
        var open = new TreeMap<String, Integer>();
        for (var event : events) {
            if (event.isNemesis()) {
                lines.add(new Line(event.atNanos(), -1, fault(event)));
            } else if (event.type() != HistoryEvent.Type.INVOKE) {
                answer(event, open);
            } else if (!event.function().equals(HistoryEvent.CRASH)) {
                open.put(event.process(), lines.size());
                lines.add(new Line(event.atNanos(), operations++, asked(event)));
            }
        }
    }

    private static String fault(HistoryEvent event) {
        return event.startsFault()
                ? "fault: " + event.fault() + " " + event.value().asText()
                : "repaired: " + event.fault();
    }

    private String asked(HistoryEvent event) {
        int worker = Integer.parseInt(event.process()) % script.workers();
        var node = script.nodes().get(worker % script.nodes().size());
        return node + ": " + event.function() + value(event);
    }

    private void answer(HistoryEvent event, Map<String, Integer> open) {
        var index = open.remove(event.process());
        if (index == null) {
            return;
        }
        var line = lines.get(index);
        var answer = switch (event.type()) {
            case OK ->
                line.text.endsWith(value(event)) ? "ok" : shown(event.value().toString());
            case FAIL -> "failed: " + shown(event.error().orElse(""));
            default -> "unknown: " + shown(event.error().orElse(""));
        };
        lines.set(index, new Line(line.atNanos, line.operation, line.text + " → " + answer));
    }

    private static String value(HistoryEvent event) {
        return event.value().isNull() ? "" : " " + shown(event.value().toString());
    }

    private static String shown(String text) {
        return Phrases.fitted(text, VALUE_MAX);
    }

    /** If there are too many lines, those that the verdict does not name are left out first. */
    private List<String> marked(String verdict) {
        long named = lines.stream().filter(line -> isNamed(line, verdict)).count();
        long others = Math.max(0, LINES_MAX - named);
        int left = 0;
        var told = new ArrayList<String>();
        for (var line : lines) {
            boolean isNamed = isNamed(line, verdict);
            others -= isNamed ? 0 : 1;
            if ((others < 0 && !isNamed) || told.size() == LINES_MAX) {
                left++;
                continue;
            }
            told.add(String.format(
                    Locale.ROOT, "%s %9.3f s  %s", isNamed ? "►" : " ", line.atNanos / NANOS_PER_SECOND, line.text));
        }
        if (left > 0) {
            told.add("  and " + left + " more");
        }
        return told;
    }

    /** Verdicts name operations as {@code operation 7}, and transactions as {@code T7}. */
    private static boolean isNamed(Line line, String verdict) {
        return line.operation >= 0 && verdict.matches("(?s).*\\b(operation |T)" + line.operation + "\\b.*");
    }
}
