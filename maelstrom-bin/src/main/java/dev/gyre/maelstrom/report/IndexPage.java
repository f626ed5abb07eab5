package dev.gyre.maelstrom.report;

import dev.gyre.core.checker.Validity;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/** Renders the main page of a run's report: the verdict and its explanation, results, settings, charts and links to logs. */
public final class IndexPage {
    private static final String STYLE = """
            body{margin:0;font:15px/1.5 FONT;color:INK;background:#f4f6f8}
            main{max-width:1080px;margin:0 auto;padding:24px 20px 60px}
            section{background:#fff;border:1px solid GRID;border-radius:8px;padding:16px 20px;margin:0 0 18px;overflow-x:auto}
            h1{font-size:22px;margin:0 0 4px}
            h2{font-size:16px;margin:0 0 8px}
            .verdict{border-left:8px solid}
            .valid{border-left-color:OK}.invalid{border-left-color:FAILED}.unknown{border-left-color:UNKNOWN}
            .valid strong{color:OK}.invalid strong{color:FAILED}.unknown strong{color:UNKNOWN}
            .verdict strong{font-size:18px}
            .verdict p{margin:6px 0;white-space:pre-wrap;overflow-wrap:anywhere}
            .verdict strong+p{font-size:16px}
            @media(max-width:600px){main{padding:8px 8px 40px}section{padding:10px 12px}h1{font-size:18px}}
            .tally{color:MUTED}
            .muted{color:MUTED}
            a{color:BLUE}
            code{font:13px ui-monospace,SFMono-Regular,Menlo,Consolas,monospace;overflow-wrap:anywhere}
            dl{display:grid;grid-template-columns:max-content 1fr;gap:2px 16px;margin:12px 0 0}
            dt{color:MUTED}dd{margin:0;overflow-wrap:anywhere}
            section&gt;object{display:block;width:100%}
            .window{display:block;box-sizing:border-box;width:100%;height:600px;overflow:auto;border:1px solid GRID;border-radius:4px}
            .head{display:flex;justify-content:space-between;align-items:baseline}
            table{border-collapse:collapse;width:100%}
            td table{margin:-3px 0 -4px}
            th,td{text-align:left;vertical-align:top;font-weight:400;padding:3px 12px 3px 0;border-top:1px solid GRID;overflow-wrap:anywhere}
            tr:first-child&gt;th,tr:first-child&gt;td{border-top:0}
            th{color:MUTED;width:1%;white-space:nowrap}
            .false{color:FAILED;font-weight:600}.true{color:OK;font-weight:600}
            ul{margin:0;padding:0;list-style:none;display:flex;flex-wrap:wrap;gap:4px 18px}
            """.replace("&gt;", ">")
            .replace("FONT", Palette.FONT)
            .replace("INK", Palette.INK)
            .replace("MUTED", Palette.MUTED)
            .replace("GRID", Palette.GRID)
            .replace("BLUE", Palette.BLUE)
            .replace("UNKNOWN", Palette.ORANGE)
            .replace("FAILED", Palette.PINK)
            .replace("OK", Palette.GREEN);

    private static final String PLAIN_IN_LINKS = "/-._~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private final MarkupWriter html;

    private IndexPage(String title) {
        html = MarkupWriter.html(title, STYLE + FailureSections.STYLE);
    }

    /** Returns the page as HTML. It embeds the other report files by the names that {@link RunReport} defines. */
    public static String render(RunView run, List<OperationView> operations, List<FaultWindow> faults) {
        var page = new IndexPage(run.title() + ": " + name(run.validity()));
        page.html.open("main");
        page.drawVerdict(run, tally(operations, faults));
        page.drawResults(run);
        page.drawSettings(run);
        page.drawChart(RunReport.LATENCY_RAW);
        page.drawChart(RunReport.LATENCY_QUANTILES);
        page.drawChart(RunReport.RATE);
        if (run.hasDiagram()) {
            page.drawMessages();
        }
        page.drawTimeline();
        page.drawLogs(run.logs());
        return page.html.finish();
    }

    private static String name(Validity validity) {
        return validity.name().toLowerCase(Locale.ROOT);
    }

    private static String verdict(Validity validity) {
        return switch (validity) {
            case VALID -> "Valid. Everything looks good!";
            case UNKNOWN -> "Unknown. The run could not be checked conclusively.";
            case INVALID -> "Invalid. The run failed a check.";
        };
    }

    private static String tally(List<OperationView> operations, List<FaultWindow> faults) {
        String ended = operations.isEmpty() ? "" : ": " + OperationsByFunction.tally(operations);
        return NumberFormats.count(operations.size(), "operation") + ended + ". "
                + (faults.isEmpty() ? "No faults." : NumberFormats.count(faults.size(), "fault") + ".");
    }

    private void drawVerdict(RunView run, String tally) {
        html.open("section", "class", "verdict " + name(run.validity()));
        html.element("h1", run.title()).element("strong", verdict(run.validity()));
        if (run.failure().isEmpty()) {
            FailureSections.drawSentences(html, run.sentences());
            html.element("p", tally, "class", "tally").close();
            return;
        }
        var failure = run.failure().get();
        var sections = new FailureSections(html, failure);
        sections.drawCause();
        html.close();
        html.open("section").element("h2", "The whole run");
        if (failure.shrinking().isPresent()) {
            html.element("p", "The rest of this page shows the run before it was shrunk.", "class", "muted");
            FailureSections.drawSentences(html, run.sentences());
            FailureSections.drawReplay(html, String.valueOf(failure.folder().getParent()));
        }
        html.element("p", tally, "class", "tally").close();
    }

    private void drawSettings(RunView run) {
        if (!run.facts().isEmpty()) {
            html.open("section").element("h2", "Settings").open("dl");
            run.facts()
                    .forEach((name, value) -> html.element("dt", name)
                            .open("dd")
                            .element("code", TextSanitizer.cut(value))
                            .close());
            html.close().close();
        }
    }

    private void drawChart(String file) {
        html.open("section");
        drawObject(file);
        html.close();
    }

    /** Embeds the message diagram in a scrollable frame, because it is larger than the page. */
    private void drawMessages() {
        openWindow("Messages", RunReport.MESSAGES);
        html.open("div", "class", "window");
        drawObject(RunReport.MESSAGES);
        html.close().close();
    }

    private void drawTimeline() {
        openWindow("Timeline", RunReport.TIMELINE);
        html.element("iframe", "", "src", RunReport.TIMELINE, "title", "Timeline", "class", "window", "sandbox", "");
        html.close();
    }

    /** Embeds an SVG file as an object rather than an image, so that its tooltips work. */
    private void drawObject(String file) {
        html.open("object", "type", "image/svg+xml", "data", file);
        html.element("a", file, "href", file).close();
    }

    private void openWindow(String title, String file) {
        html.open("section").open("div", "class", "head").element("h2", title);
        html.element("a", "Open full size", "href", file).close();
    }

    private void drawResults(RunView run) {
        html.open("section").element("h2", "Results");
        if (run.results().isEmpty()) {
            html.element("p", "No results.", "class", "muted");
        } else {
            new ResultTable(html).draw(run.results());
        }
        html.close();
    }

    private void drawLogs(List<String> logs) {
        html.open("section").element("h2", "Node logs and messages").open("ul");
        for (String log : logs) {
            html.open("li").element("a", log, "href", link(log)).close();
        }
        html.open("li")
                .element("a", RunReport.JOURNAL, "href", RunReport.JOURNAL)
                .close()
                .close()
                .close();
    }

    /** Returns a percent-encoded link to a file next to the page (RFC 3986, §2.1). */
    private static String link(String file) {
        var link = new StringBuilder("./");
        for (byte b : file.getBytes(StandardCharsets.UTF_8)) {
            if (PLAIN_IN_LINKS.indexOf(b) >= 0) {
                link.append((char) b);
            } else {
                link.append(String.format(Locale.ROOT, "%%%02X", b));
            }
        }
        return link.toString();
    }
}
