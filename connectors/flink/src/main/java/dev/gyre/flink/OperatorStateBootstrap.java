package dev.gyre.flink;

import dev.gyre.stream.control.PartitionId;
import java.io.IOException;
import java.io.Serial;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeutils.base.array.BytePrimitiveArraySerializer;
import org.apache.flink.core.io.SimpleVersionedSerialization;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.state.api.functions.StateBootstrapFunction;

/** Writes what belongs to no key to a savepoint: of a source the positions, as Flink's own operator for sources reads them; of the operators behind it what their sinks have prepared. */
final class OperatorStateBootstrap extends StateBootstrapFunction<Long> {
    @Serial
    private static final long serialVersionUID = 1L;

    private final StageWithSavepoint stored;
    private final Kind kind;

    /** What is written. */
    enum Kind {
        POSITIONS,
        PREPARED
    }

    OperatorStateBootstrap(StageWithSavepoint stored, Kind kind) {
        this.stored = stored;
        this.kind = kind;
    }

    /** One record starts it, and says nothing. */
    @Override
    public void processElement(Long nothing, Context context) {}

    @Override
    public void initializeState(FunctionInitializationContext context) throws Exception {
        var descriptor = kind == Kind.PREPARED
                ? PreparedOutputCodec.descriptor()
                // by this name Flink's SourceOperator finds the splits of its reader
                : new ListStateDescriptor<>("SourceReaderState", BytePrimitiveArraySerializer.INSTANCE);
        var list = context.getOperatorStateStore().getListState(descriptor);
        var task = getRuntimeContext().getTaskInfo();
        if (kind == Kind.PREPARED) {
            list.update(stored.prepared(stored.readShare(task)));
        } else if (task.getIndexOfThisSubtask() == 0) {
            list.update(positions());
        }
    }

    private List<byte[]> positions() throws IOException, InterruptedException {
        var source = stored.stage().root().name();
        var serializer = new PartitionSplit.Serializer(stored.stage().shared());
        var splits = new ArrayList<byte[]>();
        for (var position : stored.readPositions().positions(source).entrySet()) {
            boolean isFinished = stored.snapshot().finished().contains(new PartitionId(source, position.getKey()));
            var split = new PartitionSplit(position.getKey(), Optional.of(position.getValue()), isFinished);
            splits.add(SimpleVersionedSerialization.writeVersionAndSerialize(serializer, split));
        }
        return splits;
    }

    /** All is there since the beginning. */
    @Override
    public void snapshotState(FunctionSnapshotContext context) {}
}
