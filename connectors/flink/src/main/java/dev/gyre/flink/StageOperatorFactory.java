package dev.gyre.flink;

import java.io.Serial;
import org.apache.flink.streaming.api.operators.AbstractStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.OneInputStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamOperator;
import org.apache.flink.streaming.api.operators.StreamOperatorParameters;

/** Creates the operator of a stage in the task that runs it. */
final class StageOperatorFactory extends AbstractStreamOperatorFactory<StageMessage>
        implements OneInputStreamOperatorFactory<StageMessage, StageMessage> {
    @Serial
    private static final long serialVersionUID = 1L;

    private final JobStage stage;

    StageOperatorFactory(JobStage stage) {
        this.stage = stage;
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"
    }) // Flink expects the class that getStreamOperatorClass returns
    public <T extends StreamOperator<StageMessage>> T createStreamOperator(
            StreamOperatorParameters<StageMessage> parameters) {
        if (stage.isSource()) {
            return (T) new SourceStageOperator(parameters, stage);
        }
        return (T)
                (stage.followsLookup()
                        ? new ResultStageOperator(parameters, stage)
                        : new ExchangeStageOperator(parameters, stage));
    }

    @Override
    @SuppressWarnings("rawtypes") // Flink's signature is raw
    public Class<? extends StreamOperator> getStreamOperatorClass(ClassLoader loader) {
        if (stage.isSource()) {
            return SourceStageOperator.class;
        }
        return stage.followsLookup() ? ResultStageOperator.class : ExchangeStageOperator.class;
    }
}
