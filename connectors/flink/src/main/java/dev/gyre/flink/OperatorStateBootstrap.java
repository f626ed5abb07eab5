package dev.gyre.flink;

import dev.gyre.stream.control.PartitionId;
import java.io.IOException;
import java.io.Serial;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.flink.api.common.TaskInfo;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeutils.base.array.BytePrimitiveArraySerializer;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.io.SimpleVersionedSerialization;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.runtime.state.StateInitializationContext;
import org.apache.flink.state.api.SavepointWriterOperatorFactory;
import org.apache.flink.state.api.functions.StateBootstrapFunction;
import org.apache.flink.state.api.output.operators.StateBootstrapOperator;
import org.apache.flink.streaming.api.operators.SimpleOperatorFactory;

/**
 * Writes state without keys to a Flink savepoint: either a source's positions, in the form that Flink's source operator
 * reads, or the manifest, the prepared output and the arrival time of a source stage.
 */
final class OperatorStateBootstrap extends StateBootstrapFunction<Long> {
    @Serial
    private static final long serialVersionUID = 1L;

    private final StageWithSavepoint stored;
    private final Kind kind;

    /** The state to write. */
    enum Kind {
        POSITIONS,
        PREPARED
    }

    OperatorStateBootstrap(StageWithSavepoint stored, Kind kind) {
        this.stored = stored;
        this.kind = kind;
    }

    /** Returns the factory of the operator that runs this function. */
    SavepointWriterOperatorFactory factory() {
        return (timestamp, savepoint) -> SimpleOperatorFactory.of(new Guarded(timestamp, savepoint, this));
    }

    /** Ignores the single record that triggers this function. */
    @Override
    public void processElement(Long nothing, Context context) {}

    @Override
    public void initializeState(FunctionInitializationContext context) throws Exception {
        var descriptor = kind == Kind.PREPARED
                ? PreparedOutputCodec.descriptor()
                // the name under which Flink's SourceOperator stores its reader's splits
                : new ListStateDescriptor<>("SourceReaderState", BytePrimitiveArraySerializer.INSTANCE);
        var list = context.getOperatorStateStore().getListState(descriptor);
        var task = getRuntimeContext().getTaskInfo();
        if (kind == Kind.PREPARED) {
            var share = stored.readShare(task);
            list.update(stored.prepared(share));
            if (stored.stage().hasArrivalTime()) {
                new ArrivalTimeState(context.getOperatorStateStore()).update(share.arrivalTime());
            }
            new ManifestState(stored.stage(), context.getOperatorStateStore()).update();
        } else {
            list.update(positions(task));
        }
    }

    /** Returns the share of one subtask, because Flink redistributes splits only if the parallelism changes. */
    private List<byte[]> positions(TaskInfo task) throws IOException {
        var source = stored.stage().root().name();
        var serializer = new PartitionSplit.Serializer(stored.stage().shared());
        var splits = new ArrayList<byte[]>();
        var positions = List.copyOf(new TreeMap<>(stored.readPositions().positions(source)).entrySet());
        for (int i = task.getIndexOfThisSubtask(); i < positions.size(); i += task.getNumberOfParallelSubtasks()) {
            var position = positions.get(i);
            boolean isFinished = stored.snapshot().finished().contains(new PartitionId(source, position.getKey()));
            var split = new PartitionSplit(position.getKey(), Optional.of(position.getValue()), isFinished);
            splits.add(SimpleVersionedSerialization.writeVersionAndSerialize(serializer, split));
        }
        return splits;
    }

    /** Does nothing, because {@link #initializeState} has written the state. */
    @Override
    public void snapshotState(FunctionSnapshotContext context) {}

    /** The operator of the function, whose failure fails the conversion. */
    private static final class Guarded extends StateBootstrapOperator<Long> {
        @Serial
        private static final long serialVersionUID = 1L;

        Guarded(long timestamp, Path savepoint, OperatorStateBootstrap function) {
            super(0, timestamp, savepoint, function);
        }

        @Override
        public void initializeState(StateInitializationContext context) throws Exception {
            BootstrapGuard.run(getContainingTask(), () -> super.initializeState(context));
        }

        @Override
        public void endInput() throws Exception {
            BootstrapGuard.complete(getContainingTask(), super::endInput);
        }

        @Override
        public void close() throws Exception {
            BootstrapGuard.close(getContainingTask());
            super.close();
        }
    }
}
