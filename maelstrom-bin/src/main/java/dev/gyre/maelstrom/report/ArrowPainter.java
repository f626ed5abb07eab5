package dev.gyre.maelstrom.report;

import dev.gyre.maelstrom.report.DiagramEvent.Fate;
import dev.gyre.workloads.text.Phrases;
import java.util.List;
import java.util.function.IntToDoubleFunction;

/**
 * Draws the messages of a Lamport diagram. A message's label is placed at its sender, in the row of the send event.
 * Every event has its own row, so labels never overlap. An arrow longer than a screen is drawn faintly, with each end
 * labelled with the other, because hundreds of such arrows would hide everything else.
 */
final class ArrowPainter {
    static final String STYLE = ".message path{fill:none;stroke:currentColor;stroke-width:1.3;stroke-linecap:round}"
            + ".message .dashed{stroke-dasharray:5 4}.message .open{stroke-dasharray:1 4}"
            + ".message .hit{stroke:transparent;stroke-width:9}.message .faint{opacity:.13}"
            + ".message text{font-size:10.5px;fill:currentColor}"
            + ".halo,.message text{paint-order:stroke;stroke:#fff;stroke-width:3px;stroke-linejoin:round}"
            + ".message:hover path:not(.hit){stroke-width:3;opacity:1}.message:hover text{font-weight:700}"
            + ".reason{pointer-events:none}";

    /** An arrow that spans more rows than this is longer than a screen. */
    static final int LONG_ROWS = 60;

    private static final double CROSS = 4;
    private static final double STUB = 34;
    private static final double LONG_STUB = 52;
    private static final double LOOP = 30;
    private static final double BEFORE_DEST = 14;
    private static final int REASON_MAX_CHARS = 28;

    /** The style of a message's arrow: the most important property decides. */
    record Look(String label, String colour, String line, String meaning) {
        static final Look CLIENT = new Look("client", Palette.BLUE, "solid", "to or from a client");
        static final Look NODE = new Look("node", Palette.INK, "solid", "between nodes");
        static final Look ERROR = new Look("error", Palette.PINK, "solid", "error");
        static final Look DROPPED = new Look("dropped", Palette.RED, "dashed", "dropped, with the reason");
        static final List<Look> ALL = List.of(CLIENT, NODE, ERROR, DROPPED);

        static Look of(MessageArrow arrow) {
            if (arrow.event().fate() == Fate.DROPPED) {
                return DROPPED;
            }
            if (arrow.event().words().error()) {
                return ERROR;
            }
            return arrow.event().route().ofClient() ? CLIENT : NODE;
        }
    }

    private final MarkupWriter svg;
    private final DiagramColumns columns;
    private final IntToDoubleFunction rowY;

    ArrowPainter(MarkupWriter svg, DiagramColumns columns, IntToDoubleFunction rowY) {
        this.svg = svg;
        this.columns = columns;
        this.rowY = rowY;
    }

    void draw(MessageArrow arrow) {
        Look look = Look.of(arrow);
        svg.open("g", "class", "message " + look.label(), "color", look.colour());
        svg.element("title", arrow.details());
        if (arrow.event().route().toItself()) {
            drawLoop(arrow);
        } else {
            drawLine(arrow, look, way(arrow));
        }
        drawLabels(arrow);
        svg.close();
    }

    /** Draws the reason why a message was dropped. Call it after all arrows are drawn, so that none covers it. */
    void drawReason(MessageArrow arrow) {
        if (arrow.event().fate() == Fate.DROPPED) {
            SvgSegment cut = way(arrow).shorter(BEFORE_DEST);
            svg.open("g", "class", "message reason", "color", Palette.RED);
            String reason = Phrases.fitted(arrow.event().reason(), REASON_MAX_CHARS);
            drawText(reason, cut.toX(), cut.toY() + 11, !cut.rightwards());
            svg.close();
        }
    }

    /** Returns the line of a message, or a stub if its end is outside the diagram. */
    private SvgSegment way(MessageArrow arrow) {
        double src = columns.x(arrow.event().route().src());
        double dest = columns.x(arrow.event().route().dest());
        double side = Math.signum(dest - src);
        double top = rowY.applyAsDouble(arrow.from());
        if (arrow.to() == MessageArrow.OUTSIDE) {
            return new SvgSegment(src, top, src + side * STUB, top + MessageDiagramSvg.ROW_HEIGHT / 2);
        }
        return new SvgSegment(src, top, dest, rowY.applyAsDouble(arrow.to()));
    }

    private void drawLine(MessageArrow arrow, Look look, SvgSegment way) {
        boolean dropped = arrow.event().fate() == Fate.DROPPED;
        SvgSegment drawn = dropped ? way.shorter(BEFORE_DEST) : way;
        String line = arrow.event().fate() == Fate.OPEN ? "open" : look.line();
        String head = arrow.event().fate() == Fate.RECEIVED ? drawn.head() : "";
        if (arrow.rows() > LONG_ROWS) {
            svg.leaf("path", "class", "faint", "d", drawn.path());
            String ends = drawn.first(LONG_STUB).path() + drawn.last(LONG_STUB).path();
            svg.leaf("path", "class", line, "d", ends + head);
        } else {
            svg.leaf("path", "class", "hit", "d", drawn.path());
            svg.leaf("path", "class", line, "d", drawn.path() + head);
        }
        if (dropped) {
            drawCross(drawn.toX(), drawn.toY());
        }
    }

    private void drawCross(double x, double y) {
        String falling = new SvgSegment(x - CROSS, y - CROSS, x + CROSS, y + CROSS).path();
        String rising = new SvgSegment(x - CROSS, y + CROSS, x + CROSS, y - CROSS).path();
        svg.leaf("path", "class", "cross", "d", falling + rising);
    }

    /** Draws a message from a node to itself. */
    private void drawLoop(MessageArrow arrow) {
        double x = columns.x(arrow.event().route().src());
        double top = rowY.applyAsDouble(arrow.from());
        double end = arrow.to() == MessageArrow.OUTSIDE
                ? top + MessageDiagramSvg.ROW_HEIGHT
                : rowY.applyAsDouble(arrow.to());
        String path = "M" + SvgSegment.point(x, top) + "C" + SvgSegment.point(x + LOOP, top) + " "
                + SvgSegment.point(x + LOOP, end) + " " + SvgSegment.point(x, end);
        switch (arrow.event().fate()) {
            case RECEIVED ->
                svg.leaf("path", "class", "solid", "d", path + new SvgSegment(x + LOOP, end, x, end).head());
            case OPEN -> svg.leaf("path", "class", "open", "d", path);
            case DROPPED -> {
                svg.leaf("path", "class", "dashed", "d", path);
                drawCross(x, end);
            }
        }
    }

    private void drawLabels(MessageArrow arrow) {
        DiagramEvent.Route route = arrow.event().route();
        String type = arrow.event().words().label();
        boolean rightwards = columns.x(route.dest()) >= columns.x(route.src());
        boolean isLong = arrow.rows() > LONG_ROWS;
        if (!arrow.copy()) {
            String label = isLong ? type + " to " + shortName(route.dest()) : type;
            drawText(label, columns.x(route.src()), rowY.applyAsDouble(arrow.from()) - 4, rightwards);
        }
        if (isLong && arrow.event().fate() == Fate.RECEIVED) {
            String label = type + " from " + shortName(route.src());
            drawText(label, columns.x(route.dest()), rowY.applyAsDouble(arrow.to()) - 4, !rightwards);
        }
    }

    private static String shortName(String id) {
        return Phrases.fitted(id, 12);
    }

    /** Draws text to the right or left of a point. */
    private void drawText(String text, double x, double y, boolean right) {
        svg.element("text", text, "x", x + (right ? 7 : -7), "y", y, "text-anchor", right ? "start" : "end");
    }
}
