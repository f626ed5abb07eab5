package dev.gyre.flink;

import dev.gyre.core.InvariantViolation;
import dev.gyre.stream.graph.Vertex;
import org.apache.flink.api.connector.source.Boundedness;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.api.connector.source.SupportsSplitReassignmentOnRecovery;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/** The source with which a stage begins, as one of Flink: its partitions are splits. After a failure readers tell which they had, and get them again. */
record PartitionSource(JobStage stage)
        implements Source<StageMessage, PartitionSplit, PartitionEnumeratorState>, SupportsSplitReassignmentOnRecovery {
    @SuppressWarnings("unchecked") // the graph was built with types that fit
    private dev.gyre.stream.api.Source<Object> source() {
        if (stage.root().part() instanceof Vertex.Part.Reads(var source)) {
            return (dev.gyre.stream.api.Source<Object>) source;
        }
        throw new InvariantViolation(stage.root() + " is no source");
    }

    /** One that ends tells so when it does. To call it bounded would let Flink sort all records by key first, and that is for other operators than ours. */
    @Override
    public Boundedness getBoundedness() {
        return Boundedness.CONTINUOUS_UNBOUNDED;
    }

    @Override
    public SourceReader<StageMessage, PartitionSplit> createReader(SourceReaderContext context) {
        return new PartitionReader(stage.root().name(), source());
    }

    @Override
    public SplitEnumerator<PartitionSplit, PartitionEnumeratorState> createEnumerator(
            SplitEnumeratorContext<PartitionSplit> context) {
        return restoreEnumerator(context, PartitionEnumeratorState.NONE);
    }

    @Override
    public SplitEnumerator<PartitionSplit, PartitionEnumeratorState> restoreEnumerator(
            SplitEnumeratorContext<PartitionSplit> context, PartitionEnumeratorState before) {
        return new PartitionEnumerator(stage.root().name(), source(), context, before);
    }

    @Override
    public SimpleVersionedSerializer<PartitionSplit> getSplitSerializer() {
        return new PartitionSplit.Serializer(stage.shared());
    }

    @Override
    public SimpleVersionedSerializer<PartitionEnumeratorState> getEnumeratorCheckpointSerializer() {
        return new PartitionEnumeratorState.Serializer(new PartitionSplit.Serializer(stage.shared()));
    }
}
