package dev.gyre.stream.hosted;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.operator.Operator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a hosted source stage knows of the watermarks at the next exchanges. A source with {@code advanceWhenIdle} stops
 * advancing while they do not follow it, because some other input is then active.
 *
 * <p>A worker reads those watermarks directly, but a host reports them with a delay, during which the source would stop
 * after each step. An exchange therefore counts as having followed while it is at most {@link #LEAD_NANOS} behind.
 */
final class DownstreamWatermarks {
    /** How far an idle source may advance beyond a reported watermark. It exceeds the usual delay of a report. */
    private static final long LEAD_NANOS = 500_000_000;

    private final SortedMap<Integer, List<Integer>> stagesByEdge;
    private final TreeMap<Integer, Long> reportedByStage = new TreeMap<>();
    private final TreeMap<Integer, Long> sentByEdge = new TreeMap<>();

    /** Creates an instance for the result of {@link dev.gyre.stream.graph.StageTraits#nextExchanges}. */
    DownstreamWatermarks(SortedMap<Integer, List<Integer>> stagesByEdge) {
        this.stagesByEdge = stagesByEdge;
    }

    void sent(int edge, long watermark) {
        sentByEdge.put(edge, watermark);
    }

    void reported(int stage, long watermark) {
        reportedByStage.put(stage, watermark);
    }

    /** Returns the watermark at the end of {@code edge}, or {@link Long#MAX_VALUE} if nothing waits for it. */
    long at(int edge) {
        long least = Long.MAX_VALUE;
        for (int stage : stagesByEdge.getOrDefault(edge, List.of())) {
            least = Math.min(least, reportedByStage.getOrDefault(stage, Operator.NO_TIME));
        }
        long sent = sentByEdge.getOrDefault(edge, Operator.NO_TIME);
        return least < sent && EventTime.plus(least, LEAD_NANOS) >= sent ? sent : least;
    }
}
