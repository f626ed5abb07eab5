package dev.gyre.flink;

import dev.gyre.stream.hosted.HostedStage;
import dev.gyre.stream.operator.Operator;
import java.io.Serial;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.state.api.functions.KeyedStateBootstrapFunction;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.jspecify.annotations.Nullable;

/**
 * Writes a stage's keyed state to a Flink savepoint, in the form that {@link ExchangeStageOperator} reads. Its input
 * records are the numbers of the key groups.
 */
final class KeyedStateBootstrap extends KeyedStateBootstrapFunction<Integer, Long> implements CheckpointedFunction {
    @Serial
    private static final long serialVersionUID = 1L;

    private final StageWithSavepoint stored;
    /** The serialized key groups of this subtask, by operator. */
    private transient @Nullable TreeMap<String, TreeMap<Integer, byte[]>> groups;

    private transient long watermark;

    KeyedStateBootstrap(StageWithSavepoint stored) {
        this.stored = stored;
    }

    /** Reads this subtask's share of the savepoint, and writes its operator state. */
    @Override
    public void initializeState(FunctionInitializationContext context) throws Exception {
        var state = stored.readShare(getRuntimeContext().getTaskInfo());
        var read = new TreeMap<String, TreeMap<Integer, byte[]>>();
        var store = context.getOperatorStateStore();
        var signatures =
                state.copy(stored.stage().plan(), BroadcastMapState.around(new Copy(read), stored.stage(), store));
        groups = read;
        watermark = state.watermark(stored.stage().plan());

        store.getListState(PreparedOutputCodec.descriptor()).update(stored.prepared(state));
        new ManifestState(stored.stage(), store).update();
        new SignatureState(stored.stage(), store).update(signatures);
    }

    /** An initially empty store that collects key groups in a map. */
    private record Copy(TreeMap<String, TreeMap<Integer, byte[]>> into) implements HostedStage.GroupStore {
        @Override
        public Optional<byte[]> get(String operator, int group) {
            return Optional.empty();
        }

        @Override
        public void put(String operator, int group, byte[] state) {
            into.computeIfAbsent(operator, first -> new TreeMap<>()).put(group, state);
        }

        @Override
        public void remove(String operator, int group) {}
    }

    @Override
    public void processElement(Long group, Context context) throws Exception {
        for (var operator : Objects.requireNonNull(groups).entrySet()) {
            var bytes = operator.getValue().remove(group.intValue());
            if (bytes != null) {
                getRuntimeContext()
                        .getState(KeyGroupState.descriptor(operator.getKey()))
                        .update(bytes);
            }
        }
        if (watermark != Operator.NO_TIME) {
            getRuntimeContext().getState(KeyGroupState.watermarkDescriptor()).update(watermark);
        }
    }

    /** Does nothing, because {@link #initializeState} has written the operator state. */
    @Override
    public void snapshotState(FunctionSnapshotContext context) {}
}
