package dev.gyre.maelstrom.report;

import dev.gyre.maelstrom.report.OperationView.Kind;
import dev.gyre.workloads.result.Quantiles;
import java.util.ArrayList;
import java.util.List;

/**
 * Charts latency quantiles of successful operations over time. Other operations are excluded, because fast rejections
 * and client timeouts would distort the service's latency.
 */
public final class LatencyQuantilesChart {
    private record Line(double quantile, PlotHeading.Key key) {}

    private static final List<Line> LINES = List.of(
            new Line(1, PlotHeading.Key.line(Palette.MUTED, "maximum", "2 4")),
            new Line(0.99, PlotHeading.Key.line(Palette.VIOLET, "0.99", "8 4")),
            new Line(0.95, PlotHeading.Key.line(Palette.TEAL, "0.95", "none")),
            new Line(0.5, PlotHeading.Key.line(Palette.BLUE, "median", "none")));

    private LatencyQuantilesChart() {}

    /** Returns the chart as an SVG document. */
    public static String render(List<OperationView> operations, List<FaultWindow> faults) {
        List<OperationView> served = operations.stream()
                .filter(operation -> operation.kind() == Kind.OK)
                .toList();
        var panels = ChartPanelData.ofLatencies(served);
        long endNanos = OperationsByFunction.endNanos(operations);
        var buckets = new TimeBuckets(endNanos, served.size() / Math.max(1, panels.size()));

        var heading = new PlotHeading(
                "Latency quantiles",
                "Successful operations by invocation time, in windows of "
                        + NumberFormats.duration(buckets.widthNanos()) + ".",
                "latency",
                LINES.stream().map(Line::key).toList());
        var plot = new TimePlot(heading, endNanos, panels, faults);
        return plot.render((group, panel) -> drawPanel(plot, panel, buckets, windows(group, buckets)));
    }

    private static void drawPanel(TimePlot plot, int panel, TimeBuckets buckets, List<long[]> windows) {
        for (Line line : LINES) {
            var points = new ArrayList<String>();
            for (int i = 0; i < windows.size(); i++) {
                if (windows.get(i).length > 0) {
                    long value = new Quantiles(windows.get(i)).at(line.quantile());
                    points.add(SvgSegment.point(plot.x(buckets.middleNanos(i)), plot.y(panel, (double) value)));
                }
            }
            plot.drawLine(points, line.key());
        }
    }

    /** Returns the latencies in each time window. */
    private static List<long[]> windows(List<OperationView> group, TimeBuckets buckets) {
        var windows = new ArrayList<List<Long>>();
        for (int i = 0; i < buckets.count(); i++) {
            windows.add(new ArrayList<>());
        }
        for (OperationView operation : group) {
            windows.get(buckets.indexOf(operation.invokedNanos())).add(operation.latencyNanos());
        }
        return windows.stream()
                .map(window -> window.stream().mapToLong(Long::longValue).toArray())
                .toList();
    }
}
