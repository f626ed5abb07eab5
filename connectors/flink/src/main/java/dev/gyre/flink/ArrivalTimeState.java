package dev.gyre.flink;

import dev.gyre.stream.operator.Operator;
import java.util.List;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.state.OperatorStateStore;
import org.apache.flink.api.common.typeutils.base.LongSerializer;

/**
 * The time of a source stage's arrival clock in Flink's operator state.
 *
 * <p>All subtasks must continue from the highest time. Union state would give them that, but fails checkpoints while only
 * some subtasks of the source have finished. Each time is therefore restored to one subtask, and the
 * {@link PartitionEnumerator} distributes the highest before it assigns any partition.
 */
final class ArrivalTimeState {
    private final ListState<Long> times;

    ArrivalTimeState(OperatorStateStore store) throws Exception {
        times = store.getListState(new ListStateDescriptor<>("arrival time", LongSerializer.INSTANCE));
    }

    /** Returns the highest time that this subtask has received, or {@link Operator#NO_TIME} if there is none. */
    long restored() throws Exception {
        long highest = Operator.NO_TIME;
        for (long time : times.get()) {
            highest = Math.max(highest, time);
        }
        return highest;
    }

    void update(long time) throws Exception {
        times.update(time == Operator.NO_TIME ? List.of() : List.of(time));
    }
}
