package dev.gyre.maelstrom.report;

import dev.gyre.workloads.result.Story;
import dev.gyre.workloads.text.Phrases;
import java.util.List;

/** Renders the parts of the main page that explain a failure. */
final class FailureSections {
    static final String STYLE = """
            pre,.steps td,.activity td{font:13px/1.45 ui-monospace,SFMono-Regular,Menlo,Consolas,monospace}
            pre{margin:8px 0;padding:8px 12px;background:#f4f6f8;border-radius:4px;white-space:pre-wrap;overflow-wrap:anywhere}
            pre.command{user-select:all;margin-top:2px}
            .verdict h2{margin:14px 0 4px}
            .steps td,.activity td{padding:2px 12px 2px 6px}
            td.narrow{width:1%;white-space:nowrap;text-align:right;color:MUTED}
            td.route{width:1%;white-space:nowrap}
            td.log{white-space:pre-wrap;border-left:1px solid GRID;min-width:180px}
            .blamed{background:BLAMED}.blamed td{font-weight:600;color:INK}
            .error{color:RED}
            .activity{max-height:600px;overflow:auto}
            .activity th{position:sticky;top:0;background:#fff;width:auto;padding-left:6px}
            """.replace("BLAMED", Palette.PINK_FILL)
            .replace("MUTED", Palette.MUTED)
            .replace("GRID", Palette.GRID)
            .replace("INK", Palette.INK)
            .replace("RED", Palette.RED);

    /** Room for a stack trace with its causes. */
    private static final int BLOCK_MAX_CHARS = 8_000;

    private static final int BODY_MAX_CHARS = 300;

    private final MarkupWriter html;
    private final FailureView failure;

    FailureSections(MarkupWriter html, FailureView failure) {
        this.html = html;
        this.failure = failure;
    }

    /** Draws sentences. Those with several lines, such as stack traces, keep their layout. */
    static void drawSentences(MarkupWriter html, List<String> sentences) {
        for (var sentence : sentences) {
            if (sentence.contains("\n")) {
                html.element("pre", TextSanitizer.cut(sentence, BLOCK_MAX_CHARS));
            } else {
                html.element("p", TextSanitizer.cut(sentence));
            }
        }
    }

    /** Draws the cause, the steps that lead to it, the further evidence and the command that replays the run. */
    void drawCause() {
        var sentences = failure.sentences();
        html.element("p", TextSanitizer.cut(sentences.getFirst()));
        if (!failure.story().steps().isEmpty()) {
            html.element("h2", failure.shrinking().orElse("The steps that lead to it"));
            drawStory(failure.story());
        }
        drawSentences(html, sentences.subList(1, sentences.size()));
        html.open("div", "class", "head").element("h2", "Run it again");
        if (failure.shrinking().isPresent()) {
            html.element("a", "The report of the shrunk run", "href", RunReport.SHRUNK + "/" + RunReport.INDEX);
        }
        html.close();
        drawReplay(html, failure.folder().toString());
    }

    static void drawReplay(MarkupWriter html, String folder) {
        html.element("pre", "maelstrom replay " + Phrases.quoted(folder), "class", "command");
    }

    private void drawStory(Story story) {
        html.open("table", "class", "steps");
        for (var step : story.steps()) {
            drawGap(step.omittedBefore(), "more step", 3);
            html.open("tr", "class", step.isBlamed() ? "blamed" : "step");
            html.element("td", (step.isBlamed() ? "► " : "") + time(step.atNanos()), "class", "narrow");
            var number = step.operation();
            html.element("td", number.isPresent() ? "operation " + number.getAsInt() : "", "class", "narrow");
            html.element("td", TextSanitizer.cut(step.text())).close();
        }
        drawGap(story.omittedAtEnd(), "more step", 3);
        html.close();
    }

    private void drawGap(long count, String noun, int columns) {
        if (count > 0) {
            html.open("tr")
                    .element("td", "… " + NumberFormats.count(count, noun), "colspan", columns, "class", "muted")
                    .close();
        }
    }

    /** Draws the messages, and beside them a column for the log of each node that logged something. */
    void drawActivity() {
        var activity = failure.activity();
        if (activity.tail().isEmpty()) {
            return;
        }
        var nodes = List.copyOf(activity.loggingNodes());
        html.open("section")
                .element("h2", nodes.isEmpty() ? "Messages up to the failure" : "Messages and logs up to the failure");
        html.open("div", "class", "activity").open("table").open("tr");
        html.element("th", "time").element("th", "delivery").element("th", "message");
        nodes.forEach(node -> html.element("th", "log of " + node));
        html.close();
        activity.head().forEach(row -> drawRow(row, nodes));
        drawGap(activity.omitted(), "more row", 3 + nodes.size());
        activity.tail().forEach(row -> drawRow(row, nodes));
        html.close().close().close();
    }

    private void drawRow(Activity.Row row, List<String> nodes) {
        html.open("tr").element("td", time(row.atNanos), "class", "narrow");
        row.message.ifPresentOrElse(this::drawMessage, () -> html.element("td", "", "colspan", 2));
        var log = String.join("\n", row.lines)
                + (row.omittedLines == 0 ? "" : "\n… " + NumberFormats.count(row.omittedLines, "more line"));
        nodes.forEach(node -> html.element("td", node.equals(row.node) ? log : "", "class", "log"));
        html.close();
    }

    private void drawMessage(DiagramEvent message) {
        boolean isLost = message.fate() == DiagramEvent.Fate.DROPPED;
        var route = message.route().src()
                + (isLost ? " ╳ " : " → ")
                + message.route().dest();
        html.element("td", TextSanitizer.cut(route), "class", "route");
        html.open("td", "class", isLost || message.words().error() ? "error" : "message");
        html.text((isLost ? "lost (" + TextSanitizer.cut(message.reason()) + "): " : "")
                + Phrases.abridged(message.words().body(), BODY_MAX_CHARS));
        html.close();
    }

    private static String time(long nanos) {
        return NumberFormats.seconds(nanos, 3) + " s";
    }
}
