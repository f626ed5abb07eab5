package dev.gyre.flink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.operator.Operator;
import java.io.IOException;
import java.util.List;
import org.apache.flink.api.common.state.KeyedStateStore;
import org.apache.flink.api.common.state.ValueState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the watermark of a subtask whose two key groups come from different subtasks. */
class KeyGroupStateTest {
    @SuppressWarnings("unchecked") // a mock of a generic type
    private static long restored(long first, @Nullable Long second) throws IOException {
        ValueState<Long> watermarks = mock(ValueState.class);
        when(watermarks.value()).thenAnswer(call -> first).thenAnswer(call -> second);
        var store = mock(KeyedStateStore.class);
        when(store.getState(KeyGroupState.watermarkDescriptor())).thenReturn(watermarks);
        return new KeyGroupState(store, key -> {}, Assignment.of(0, 2, List.of(0)), 0).watermark();
    }

    @Test
    void subtaskStartsFromTheLowestWatermarkOfItsKeyGroups() throws IOException {
        assertThat(restored(100, 50L)).isEqualTo(50);
    }

    /** Its first call may have been unanswered, and the result must not be late. */
    @Test
    void keyGroupWithoutAWatermarkHoldsBackTheOthers() throws IOException {
        assertThat(restored(100, null)).isEqualTo(Operator.NO_TIME);
    }
}
