package dev.gyre.flink;

import org.apache.flink.api.common.state.BroadcastState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.OperatorStateStore;
import org.apache.flink.api.common.typeutils.base.BooleanSerializer;
import org.apache.flink.api.common.typeutils.base.StringSerializer;

/**
 * Operator state that records whether the job ran on after the snapshot that contains it, as it does after
 * {@code flink savepoint}. That job commits the prepared output itself, and a copy must not take it over. Flink does not
 * tell a restored operator what kind of snapshot it comes from.
 */
final class SavepointFlag {
    private static final String KEY = "job runs on";

    private final BroadcastState<String, Boolean> state;

    SavepointFlag(OperatorStateStore store) throws Exception {
        state = store.getBroadcastState(
                new MapStateDescriptor<>("savepoint", StringSerializer.INSTANCE, BooleanSerializer.INSTANCE));
    }

    /** Returns the stored value, which is false before stored format 10. */
    boolean get() throws Exception {
        return Boolean.TRUE.equals(state.get(KEY));
    }

    void set(boolean isSavepointOfRunningJob) throws Exception {
        state.put(KEY, isSavepointOfRunningJob);
    }
}
