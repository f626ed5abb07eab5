package dev.gyre.flink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.operator.Operator;
import java.util.List;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.runtime.state.KeyedStateBackend;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the watermark of a subtask whose two key groups come from different subtasks. */
class KeyGroupStateTest {
    @SuppressWarnings("unchecked") // a mock of a generic type
    private static long restored(long first, @Nullable Long second) throws Exception {
        ValueState<Long> watermarks = mock(ValueState.class);
        when(watermarks.value()).thenAnswer(call -> first).thenAnswer(call -> second);
        KeyedStateBackend<Integer> backend = mock(KeyedStateBackend.class);
        when(backend.getPartitionedState(any(), any(), any())).thenReturn(watermarks);
        return new KeyGroupState(backend, Assignment.of(0, 2, List.of(0)), 0).watermark();
    }

    @Test
    void subtaskStartsFromTheLowestWatermarkOfItsKeyGroups() throws Exception {
        assertThat(restored(100, 50L)).isEqualTo(50);
    }

    /** Its first call may have been unanswered, and the result must not be late. */
    @Test
    void keyGroupWithoutAWatermarkHoldsBackTheOthers() throws Exception {
        assertThat(restored(100, null)).isEqualTo(Operator.NO_TIME);
    }
}
