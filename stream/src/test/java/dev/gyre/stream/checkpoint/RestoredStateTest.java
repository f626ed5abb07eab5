package dev.gyre.stream.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.Job;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.IntakeKind;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.Sources;
import dev.gyre.stream.operator.Operator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests what a worker restores from the parts of a snapshot. */
class RestoredStateTest {
    private static final Job JOB = Job.named(
            "union",
            flow -> flow.source("a", Sources.of(List.of(1L)))
                    .union(flow.source("b", Sources.of(List.of(2L))))
                    .keyBy("key", number -> number)
                    .fold("sum", 0L, Long::sum)
                    .sink("out", Sinks.forEach(sum -> {})));

    private final RestoredState restored = new RestoredState(JOB.types());

    private static Plan.StagePlan stage(IntakeKind kind) {
        return JOB.plan().stages().stream()
                .filter(stage -> stage.kind() == kind && !stage.root().inputs().isEmpty())
                .findFirst()
                .orElseThrow();
    }

    private void addPart(IntakeKind kind, long frontier) {
        var bytes = new BytesOut();
        new ValueWriter(JOB.types(), bytes, "a part")
                .write(new TreeMap<>(Map.of(RestoredState.stageKey(stage(kind)), frontier)));
        restored.add(RestoredState.WATERMARKS, bytes.toBytes(), true);
    }

    @Test
    void watermarkBehindAnExchangeResumesFromTheWorkerThatWasFurthest() {
        addPart(IntakeKind.FROM_SOURCES, 58);
        addPart(IntakeKind.FROM_SOURCES, 40);
        assertThat(restored.watermark(stage(IntakeKind.FROM_SOURCES))).hasValue(58);
    }

    /** Otherwise the first records of the second worker's partition would be late. */
    @Test
    void timeAtAUnionIsNotThatOfAnotherWorkersPartitions() {
        addPart(IntakeKind.LOCAL, 58);
        addPart(IntakeKind.LOCAL, Operator.NO_TIME);
        assertThat(restored.watermark(stage(IntakeKind.LOCAL))).isEmpty();
    }
}
