package dev.gyre.flink;

import dev.gyre.stream.graph.Broadcasts;
import dev.gyre.stream.hosted.HostedStage;
import java.util.List;
import java.util.Optional;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.state.OperatorStateStore;
import org.apache.flink.api.common.typeutils.base.array.BytePrimitiveArraySerializer;
import org.apache.flink.util.FlinkRuntimeException;

/**
 * The store of a stage that reads a broadcast. It keeps the map in Flink's union state, and passes all other state on.
 *
 * <p>One subtask writes the map, and all receive it on a restore. Flink's own broadcast state would put a copy for each
 * subtask into every checkpoint. {@link SignatureState} explains why this stage may have union state.
 */
final class BroadcastMapState implements HostedStage.GroupStore {
    private final String name;
    private final ListState<byte[]> map;
    private final HostedStage.GroupStore others;

    private BroadcastMapState(String name, ListState<byte[]> map, HostedStage.GroupStore others) {
        this.name = name;
        this.map = map;
        this.others = others;
    }

    /** Returns the store for all keyed operators of {@code stage}, which is {@code keyed} if it reads no broadcast. */
    static HostedStage.GroupStore around(HostedStage.GroupStore keyed, JobStage stage, OperatorStateStore store)
            throws Exception {
        if (Broadcasts.modeOf(stage.root()).isEmpty()) {
            return keyed;
        }
        var descriptor = new ListStateDescriptor<>("broadcast map", BytePrimitiveArraySerializer.INSTANCE);
        return new BroadcastMapState(stage.root().name(), store.getUnionListState(descriptor), keyed);
    }

    private boolean isMap(String operator, int group) {
        return operator.equals(name) && group == HostedStage.BROADCAST_GROUP;
    }

    @Override
    public Optional<byte[]> get(String operator, int group) {
        if (!isMap(operator, group)) {
            return others.get(operator, group);
        }
        try {
            var entries = map.get().iterator();
            return entries.hasNext() ? Optional.of(entries.next()) : Optional.empty();
        } catch (Exception e) {
            throw new FlinkRuntimeException("Flink cannot read the state of \"" + name + "\"", e);
        }
    }

    @Override
    public void put(String operator, int group, byte[] state) {
        if (!isMap(operator, group)) {
            others.put(operator, group, state);
            return;
        }
        try {
            map.update(List.of(state));
        } catch (Exception e) {
            throw new FlinkRuntimeException("Flink cannot store the state of \"" + name + "\"", e);
        }
    }

    @Override
    public void remove(String operator, int group) {
        if (isMap(operator, group)) {
            map.clear();
        } else {
            others.remove(operator, group);
        }
    }
}
