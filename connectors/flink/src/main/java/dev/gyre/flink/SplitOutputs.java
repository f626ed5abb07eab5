package dev.gyre.flink;

import dev.gyre.stream.hosted.HostedSourceStage;
import dev.gyre.stream.operator.Operator;
import java.util.TreeMap;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.SourceOutput;

/**
 * Reports the watermark and the idleness of each open partition to Flink, which needs them to align the partitions and
 * shows them in its web interface. The job's own operators do not depend on them.
 */
final class SplitOutputs {
    private static final long NANOS_A_MILLI = 1_000_000;

    private final ReaderOutput<StageMessage> main;
    private final TreeMap<String, Split> splits = new TreeMap<>();

    /** The state of a partition as Flink sees it. */
    private static final class Split {
        final SourceOutput<StageMessage> output;
        long watermark = Operator.NO_TIME;
        boolean isIdle;

        Split(SourceOutput<StageMessage> output) {
            this.output = output;
        }

        void report(long newWatermark, boolean isIdleNow) {
            if (newWatermark > watermark) {
                watermark = newWatermark;
                output.emitWatermark(new Watermark(Math.floorDiv(watermark, NANOS_A_MILLI)));
                isIdle = false; // a watermark makes a split active
            }
            if (isIdleNow && !isIdle) {
                output.markIdle();
            } else if (isIdle && !isIdleNow) {
                output.markActive();
            }
            isIdle = isIdleNow;
        }
    }

    SplitOutputs(ReaderOutput<StageMessage> main) {
        this.main = main;
    }

    void add(String partition) {
        splits.put(partition, new Split(main.createOutputForSplit(partition)));
    }

    /** Releases the output that Flink has created for an assigned partition, whether or not it has been added here. */
    void release(String partition) {
        var split = splits.remove(partition);
        if (split != null) {
            split.output.markIdle(); // the watermark of a subtask's last split would otherwise hold back all others
        }
        main.releaseOutputForSplit(partition);
    }

    boolean contains(String partition) {
        return splits.containsKey(partition);
    }

    /** Returns whether no partition is open. */
    boolean isEmpty() {
        return splits.isEmpty();
    }

    /** Reports what has changed in {@code stage} since the previous call. */
    void report(HostedSourceStage stage) {
        splits.forEach((partition, split) -> split.report(stage.watermark(partition), stage.isIdle(partition)));
        // Flink reactivates a subtask by itself only when its watermark advances.
        if (splits.values().stream().allMatch(split -> split.isIdle)) {
            main.markIdle();
        } else {
            main.markActive();
        }
    }
}
