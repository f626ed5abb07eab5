package dev.gyre.flink;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.flink.api.common.TaskInfoImpl;
import org.apache.flink.runtime.taskexecutor.GlobalAggregateManager;
import org.junit.jupiter.api.Test;

class WatermarkFeedbackTest {
    private final GlobalAggregateManager jobManager = new LocalAggregates();

    private Map<Integer, Long> exchange(int subtask, int attempt, Map<Integer, Long> own) {
        var task = new TaskInfoImpl("stage", 2, subtask, 2, attempt);
        var feedback = new WatermarkFeedback(jobManager, "source", task, Runnable::run);
        feedback.exchange(own);
        return feedback.watermarks();
    }

    @Test
    void sourceLearnsTheWatermarksOfTheSubtasksWithItsIndex() {
        exchange(0, 0, Map.of(1, 10L));
        exchange(0, 0, Map.of(2, 20L));
        exchange(1, 0, Map.of(1, 30L));

        assertThat(exchange(0, 0, Map.of())).isEqualTo(Map.of(1, 10L, 2, 20L));
    }

    @Test
    void watermarksOfAFailedAttemptAreIgnored() {
        exchange(0, 0, Map.of(1, 100L));
        assertThat(exchange(0, 1, Map.of())).isEmpty();

        exchange(0, 1, Map.of(1, 10L));
        exchange(0, 0, Map.of(1, 200L));

        assertThat(exchange(0, 1, Map.of())).isEqualTo(Map.of(1, 10L));
    }
}
