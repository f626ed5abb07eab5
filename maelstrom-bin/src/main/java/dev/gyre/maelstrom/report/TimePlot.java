package dev.gyre.maelstrom.report;

import dev.gyre.workloads.text.Phrases;
import java.util.List;
import java.util.function.ObjIntConsumer;

/**
 * The frame of every chart over time: the heading, stacked panels with their axes, and shaded fault periods. Charts
 * draw their data on it. Each function gets its own panel, so that colour can indicate the outcome.
 */
final class TimePlot {
    static final double WIDTH = 960;
    static final double LEFT = 78;
    static final double RIGHT = WIDTH - 24;

    private static final double TOP = 150;
    private static final double PANEL_GAP = 44;
    private static final double BOTTOM = 56;
    private static final int TIME_MARKS = 10;
    private static final double FAULTS_TOP = TOP - 30;
    private static final int FAULT_ROWS = 2;
    private static final double FAULT_ROW_HEIGHT = 13;
    private static final int FAULT_MAX_CHARS = 48;
    private static final double FAULT_CHAR_WIDTH = 5.8;
    private static final double NANOS_PER_SECOND = 1e9;
    private static final String STYLE = "text{font-size:12px;fill:" + Palette.INK + "}.muted{fill:" + Palette.MUTED
            + "}.title{font-size:17px;font-weight:600}.panel{font-weight:600}.fault{fill:" + Palette.VIOLET
            + ";font-size:11px}.end{text-anchor:end}.middle{text-anchor:middle}"
            + "path{fill:none;stroke-linecap:round;stroke-linejoin:round}.point:hover{stroke-width:7}";

    private final List<ChartPanelData> panels;
    private final AxisScale.Linear time;
    private final double panelHeight;
    private final MarkupWriter svg;

    /** Draws the background for a run that ended at this time. Without panels, it shows a note that there is no data. */
    TimePlot(PlotHeading heading, long endNanos, List<ChartPanelData> panels, List<FaultWindow> faults) {
        this.panels = panels;
        time = AxisScale.Linear.upTo(endNanos / NANOS_PER_SECOND, TIME_MARKS);
        panelHeight = panels.size() <= 1 ? 280 : panels.size() == 2 ? 180 : 140;
        svg = MarkupWriter.scalableSvg(WIDTH, bottom() + BOTTOM, STYLE, heading.title());
        heading.draw(svg);
        drawFaults(faults);
        for (int i = 0; i < panels.size(); i++) {
            drawPanel(i, heading.axis());
        }
        drawTimeAxis();
    }

    /** Lets a chart draw the operations of each panel, and returns the SVG document. */
    String render(ObjIntConsumer<List<OperationView>> marks) {
        for (int i = 0; i < panels.size(); i++) {
            marks.accept(panels.get(i).operations(), i);
        }
        return svg.finish();
    }

    /** Draws a line through at least one {@linkplain SvgSegment#point point}. A single one is shown as a dot. */
    void drawLine(List<String> points, PlotHeading.Key key) {
        boolean isDot = points.size() == 1;
        String path = "M" + String.join("L", points) + (isDot ? "h0" : "");
        svg.leaf(
                "path",
                "class",
                "line",
                "d",
                path,
                "stroke",
                key.colour(),
                "stroke-width",
                isDot ? 5 : 2,
                "stroke-dasharray",
                key.dashes());
    }

    /** Returns the writer for drawing data. */
    MarkupWriter svg() {
        return svg;
    }

    /** Returns the horizontal position of a time. */
    double x(long nanos) {
        return LEFT + time.fraction(nanos / NANOS_PER_SECOND) * (RIGHT - LEFT);
    }

    /** Returns the vertical position of a value in a panel. */
    double y(int panel, double value) {
        return panelTop(panel) + (1 - panels.get(panel).scale().fraction(value)) * panelHeight;
    }

    private double panelTop(int panel) {
        return TOP + panel * (panelHeight + PANEL_GAP);
    }

    private double bottom() {
        return panelTop(Math.max(0, panels.size() - 1)) + panelHeight;
    }

    /** Shades the periods of faults, and labels those for which there is room. */
    private void drawFaults(List<FaultWindow> faults) {
        double height = bottom() - FAULTS_TOP;
        double[] rowEnds = new double[FAULT_ROWS];
        for (FaultWindow fault : FaultWindow.drawn(faults)) {
            double from = x(fault.fromNanos());
            double width = Math.max(1, x(fault.toNanos()) - from);
            svg.open("g", "class", "fault").element("title", fault.details());
            svg.leaf("rect", "x", from, "y", FAULTS_TOP, "width", width, "height", height, "fill", Palette.FAULT_FILL);
            drawFaultName(Phrases.fitted(fault.name(), FAULT_MAX_CHARS), from + 4, rowEnds);
            svg.close();
        }
    }

    private void drawFaultName(String name, double x, double[] rowEnds) {
        double end = x + name.length() * FAULT_CHAR_WIDTH;
        for (int row = 0; row < FAULT_ROWS && end < WIDTH; row++) {
            if (rowEnds[row] < x) {
                rowEnds[row] = end;
                svg.element("text", name, "class", "fault", "x", x, "y", FAULTS_TOP - 5 - row * FAULT_ROW_HEIGHT);
                return;
            }
        }
    }

    private void drawPanel(int index, String axis) {
        ChartPanelData panel = panels.get(index);
        double top = panelTop(index);
        svg.open("text", "x", LEFT, "y", top - 10);
        svg.open("tspan", "class", "panel")
                .text(Phrases.fitted(panel.name(), 40))
                .close();
        svg.element("tspan", OperationsByFunction.tally(panel.operations()), "class", "muted", "dx", 10)
                .close();
        for (AxisScale.Tick tick : panel.scale().ticks()) {
            double y = y(index, tick.value());
            svg.leaf("path", "d", line(LEFT, y, RIGHT, y), "stroke", Palette.GRID);
            svg.element("text", tick.label(), "class", "muted end", "x", LEFT - 8, "y", y + 4);
        }
        double middle = top + panelHeight / 2;
        String turned = "rotate(-90 16 " + NumberFormats.coordinate(middle) + ")";
        svg.element("text", axis, "class", "muted middle", "x", 16, "y", middle + 4, "transform", turned);
    }

    private void drawTimeAxis() {
        double middle = (LEFT + RIGHT) / 2;
        for (AxisScale.Tick tick : time.ticks()) {
            double x = x(Math.round(tick.value() * NANOS_PER_SECOND));
            for (int panel = 0; panel < panels.size(); panel++) {
                double end = panelTop(panel) + panelHeight;
                svg.leaf("path", "d", line(x, end, x, end + 4), "stroke", Palette.AXIS);
            }
            svg.element("text", tick.label(), "class", "muted middle", "x", x, "y", bottom() + 19);
        }
        svg.element(
                "text",
                "time since the start of the run (s)",
                "class",
                "muted middle",
                "x",
                middle,
                "y",
                bottom() + 40);
        for (int panel = 0; panel < panels.size(); panel++) {
            double end = panelTop(panel) + panelHeight;
            svg.leaf("path", "d", line(LEFT, end, RIGHT, end), "stroke", Palette.AXIS);
        }
        if (panels.isEmpty()) {
            svg.leaf("path", "d", line(LEFT, bottom(), RIGHT, bottom()), "stroke", Palette.AXIS);
            svg.element("text", "No operations to show.", "class", "muted middle", "x", middle, "y", bottom() - 140);
        }
    }

    private static String line(double fromX, double fromY, double toX, double toY) {
        return new SvgSegment(fromX, fromY, toX, toY).path();
    }
}
