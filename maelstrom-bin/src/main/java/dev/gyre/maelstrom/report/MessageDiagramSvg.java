package dev.gyre.maelstrom.report;

import dev.gyre.maelstrom.report.DiagramColumns.Column;
import dev.gyre.workloads.text.Phrases;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Draws a Lamport diagram. */
final class MessageDiagramSvg {
    static final double ROW_HEIGHT = 15;
    /** The column headings are repeated after this many rows, about once per screen. */
    private static final int ROWS_BETWEEN_NAMES = 40;

    private static final double NAMES_HEIGHT = 30;
    private static final double TOP = 138;
    private static final double RIGHT_MARGIN = 190;
    private static final double WIDTH_MIN = 760;
    /**
     * A row is labelled with its time if this much time, or {@link #TIME_ROWS} rows, have passed since the last label.
     */
    private static final long TIME_GAP_NANOS = 20_000_000;

    private static final int TIME_ROWS = 4;
    private static final int FAULT_MAX_CHARS = 28;
    private static final String STYLE = "text{font-size:12px;fill:" + Palette.INK + "}.muted{fill:" + Palette.MUTED
            + "}.title{font-size:17px;font-weight:600}.middle{text-anchor:middle}.end{text-anchor:end}"
            + ".name{font-weight:600}.time{font-size:10.5px;fill:" + Palette.MUTED + ";text-anchor:end}"
            + ".cut{font-weight:600;fill:" + Palette.RED + "}.fault{fill:" + Palette.VIOLET + ";font-size:11px}"
            + ArrowPainter.STYLE;

    private final List<DiagramEvent> events;
    private final String extent;
    private final DiagramColumns columns;
    private final double width;
    private final MarkupWriter svg;

    MessageDiagramSvg(List<DiagramEvent> events, String extent) {
        this.events = events;
        this.extent = extent;
        columns = new DiagramColumns(events);
        width = Math.max(WIDTH_MIN, columns.end() + RIGHT_MARGIN);
        svg = MarkupWriter.fixedSvg(width, bottom() + 60, STYLE, "Messages");
    }

    String render(List<FaultWindow> faults) {
        drawHeading();
        drawFaults(faults);
        drawLines();
        drawTimes();
        var painter = new ArrowPainter(svg, columns, this::y);
        List<MessageArrow> arrows = MessageArrow.of(events);
        arrows.forEach(painter::draw);
        arrows.forEach(painter::drawReason);
        drawNames();
        if (extent.startsWith("Truncated")) {
            svg.element("text", extent, "class", "cut", "x", 20, "y", bottom() + 36);
        }
        return svg.finish();
    }

    /** Returns the vertical position of a row. */
    private double y(int row) {
        int repeats = row / ROWS_BETWEEN_NAMES;
        return TOP + row * ROW_HEIGHT + repeats * NAMES_HEIGHT;
    }

    private double bottom() {
        return y(Math.max(0, events.size() - 1)) + ROW_HEIGHT;
    }

    private String extentClass() {
        return extent.startsWith("Truncated") ? "cut" : "muted";
    }

    private void drawHeading() {
        svg.element("text", "Messages", "class", "title", "x", 20, "y", 30);
        svg.element("text", extent, "class", extentClass(), "x", 20, "y", 50);
        double x = 20;
        for (ArrowPainter.Look look : ArrowPainter.Look.ALL) {
            svg.open("g", "class", "message " + look.label(), "color", look.colour());
            svg.leaf("path", "class", look.line(), "d", "M" + NumberFormats.coordinate(x) + " 70h26");
            svg.close();
            svg.element("text", look.meaning(), "x", x + 34, "y", 74);
            x += 34 + look.meaning().length() * 6.4 + 24;
        }
    }

    /** Draws all shading before any label, so that no fault hides the name of another. */
    private void drawFaults(List<FaultWindow> faults) {
        var visible = faults.stream()
                .filter(fault -> firstRowFrom(fault.fromNanos()) < endRow(fault))
                .toList();
        var labels = new TreeMap<Integer, FaultWindow>();
        FaultWindow.drawn(visible).forEach(fault -> shade(fault, labels));
        labels.forEach((row, fault) -> {
            String name = Phrases.fitted(fault.name(), FAULT_MAX_CHARS);
            svg.open("g").element("title", fault.details());
            svg.element("text", name, "class", "fault", "x", columns.end(), "y", y(row) + 4);
            svg.close();
        });
    }

    private int endRow(FaultWindow fault) {
        return fault.toNanos() == Long.MAX_VALUE ? events.size() : firstRowFrom(fault.toNanos() + 1);
    }

    /** Shades the rows of a fault, and reserves a free row for its label on each screen. */
    private void shade(FaultWindow fault, Map<Integer, FaultWindow> labels) {
        int first = firstRowFrom(fault.fromNanos());
        int end = endRow(fault);
        double top = y(first) - ROW_HEIGHT / 2;
        double height = y(end - 1) + ROW_HEIGHT / 2 - top;
        svg.open("g").element("title", fault.details());
        svg.leaf("rect", "y", top, "width", width, "height", height, "fill", Palette.FAULT_FILL);
        for (int row = first; row < end; row = (row / ROWS_BETWEEN_NAMES + 1) * ROWS_BETWEEN_NAMES) {
            int free = row;
            while (labels.putIfAbsent(free, fault) != null) {
                free++;
            }
        }
        svg.close();
    }

    /** Returns the first row at or after a time. */
    private int firstRowFrom(long nanos) {
        int row = 0;
        while (row < events.size() && events.get(row).atNanos() < nanos) {
            row++;
        }
        return row;
    }

    private void drawLines() {
        for (Column column : columns.all()) {
            String line = "M" + NumberFormats.coordinate(column.x()) + " " + NumberFormats.coordinate(TOP - 12) + "V"
                    + NumberFormats.coordinate(bottom());
            svg.leaf("path", "class", "lifeline", "d", line, "stroke", "#c3cbd4");
        }
    }

    private void drawTimes() {
        long last = 0;
        int lastRow = -TIME_ROWS;
        for (int row = 0; row < events.size(); row++) {
            long nanos = events.get(row).atNanos();
            if (row - lastRow >= TIME_ROWS || nanos - last >= TIME_GAP_NANOS) {
                svg.element(
                        "text", NumberFormats.seconds(nanos, 4) + " s", "class", "time", "x", 78, "y", y(row) + 3.5);
                last = nanos;
                lastRow = row;
            }
        }
    }

    /** Draws the column headings on top of everything else. */
    private void drawNames() {
        for (ParticipantKind role : ParticipantKind.values()) {
            double[] x = columns.all().stream()
                    .filter(column -> column.role() == role)
                    .mapToDouble(Column::x)
                    .toArray();
            if (x.length > 0) {
                double middle = (x[0] + x[x.length - 1]) / 2;
                svg.element("text", role.plural(), "class", "muted middle", "x", middle, "y", TOP - 36);
            }
        }
        for (int row = 0; row == 0 || row < events.size(); row += ROWS_BETWEEN_NAMES) {
            for (Column column : columns.all()) {
                String name = Phrases.fitted(column.name(), 12);
                svg.element("text", name, "class", "name middle halo", "x", column.x(), "y", y(row) - 18);
            }
        }
    }
}
