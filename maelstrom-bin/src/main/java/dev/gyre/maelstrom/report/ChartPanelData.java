package dev.gyre.maelstrom.report;

import java.util.ArrayList;
import java.util.List;

/**
 * One of the small charts that a plot stacks over a common axis of time.
 *
 * @param name the {@code f} of its operations
 * @param operations what it shows
 * @param scale its vertical axis
 */
record ChartPanelData(String name, List<OperationView> operations, AxisScale scale) {
    /** A panel for each function, all with the same axis of latency. */
    static List<ChartPanelData> ofLatencies(List<OperationView> operations) {
        var latencies =
                operations.stream().mapToLong(OperationView::latencyNanos).summaryStatistics();
        var scale = AxisScale.LogNanos.around(latencies.getMin(), latencies.getMax());
        var panels = new ArrayList<ChartPanelData>();
        OperationsByFunction.group(operations).forEach((f, group) -> panels.add(new ChartPanelData(f, group, scale)));
        return panels;
    }
}
