package dev.gyre.flink;

import dev.gyre.stream.graph.Vertex;
import java.io.Serial;
import org.apache.flink.streaming.api.operators.AbstractStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.OneInputStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamOperator;
import org.apache.flink.streaming.api.operators.StreamOperatorParameters;

/** Makes the operator of a stage where Flink runs it. */
final class StageOperatorFactory extends AbstractStreamOperatorFactory<StageMessage>
        implements OneInputStreamOperatorFactory<StageMessage, StageMessage> {
    @Serial
    private static final long serialVersionUID = 1L;

    private final PerProcessJob job;
    private final int stage;

    /** @param stage its number in the job's plan */
    StageOperatorFactory(PerProcessJob job, int stage) {
        this.job = job;
        this.stage = stage;
    }

    private boolean isSource() {
        return job.job().plan().stages().get(stage).root().part() instanceof Vertex.Part.Reads;
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"
    }) // Flink says which kind it wants by the class that it was told of
    public <T extends StreamOperator<StageMessage>> T createStreamOperator(
            StreamOperatorParameters<StageMessage> parameters) {
        return (T)
                (isSource()
                        ? new SourceStageOperator(parameters, job, stage)
                        : new ExchangeStageOperator(parameters, job, stage));
    }

    @Override
    @SuppressWarnings("rawtypes") // as Flink has it
    public Class<? extends StreamOperator> getStreamOperatorClass(ClassLoader loader) {
        return isSource() ? SourceStageOperator.class : ExchangeStageOperator.class;
    }
}
