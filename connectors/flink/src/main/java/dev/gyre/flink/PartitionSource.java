package dev.gyre.flink;

import dev.gyre.core.InvariantViolation;
import dev.gyre.stream.graph.Vertex;
import java.io.Serial;
import org.apache.flink.api.connector.source.Boundedness;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.api.connector.source.SupportsSplitReassignmentOnRecovery;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/** A source of a job as one of Flink: its partitions are splits. After a failure readers tell which they had, and get them again. */
final class PartitionSource
        implements Source<StageMessage, PartitionSplit, PartitionEnumeratorState>, SupportsSplitReassignmentOnRecovery {
    @Serial
    private static final long serialVersionUID = 1L;

    private final PerProcessJob job;
    private final int stage;

    /** @param stage the number of the stage that begins with it */
    PartitionSource(PerProcessJob job, int stage) {
        this.job = job;
        this.stage = stage;
    }

    private Vertex root() {
        return job.job().plan().stages().get(stage).root();
    }

    @SuppressWarnings("unchecked") // the graph was built with types that fit
    private dev.gyre.stream.api.Source<Object> source() {
        if (root().part() instanceof Vertex.Part.Reads(var source)) {
            return (dev.gyre.stream.api.Source<Object>) source;
        }
        throw new InvariantViolation(root() + " is no source");
    }

    /** One that ends tells so when it does. To call it bounded would let Flink sort all records by key first, and that is for other operators than ours. */
    @Override
    public Boundedness getBoundedness() {
        return Boundedness.CONTINUOUS_UNBOUNDED;
    }

    @Override
    public SourceReader<StageMessage, PartitionSplit> createReader(SourceReaderContext context) {
        return new PartitionReader(root().name(), source());
    }

    @Override
    public SplitEnumerator<PartitionSplit, PartitionEnumeratorState> createEnumerator(
            SplitEnumeratorContext<PartitionSplit> context) {
        return new PartitionEnumerator(root().name(), source(), context, PartitionEnumeratorState.NONE);
    }

    @Override
    public SplitEnumerator<PartitionSplit, PartitionEnumeratorState> restoreEnumerator(
            SplitEnumeratorContext<PartitionSplit> context, PartitionEnumeratorState before) {
        return new PartitionEnumerator(root().name(), source(), context, before);
    }

    @Override
    public SimpleVersionedSerializer<PartitionSplit> getSplitSerializer() {
        return new PartitionSplit.Serializer(job);
    }

    @Override
    public SimpleVersionedSerializer<PartitionEnumeratorState> getEnumeratorCheckpointSerializer() {
        return new PartitionEnumeratorState.Serializer(new PartitionSplit.Serializer(job));
    }
}
