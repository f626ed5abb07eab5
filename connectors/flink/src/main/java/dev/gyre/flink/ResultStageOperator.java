package dev.gyre.flink;

import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.operators.StreamOperatorParameters;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.streamrecord.LatencyMarker;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.runtime.watermarkstatus.WatermarkStatus;

/**
 * The Flink operator for the stage that receives the results of {@code mapAsync}. It is chained to the stage that makes the
 * calls, for which Flink requires a single input. Results and failures are thus passed by reference, as within a Gyre
 * worker, and need not be serializable.
 */
@SuppressWarnings("serial") // see StageOperator
final class ResultStageOperator extends ExchangeStageOperator
        implements OneInputStreamOperator<StageMessage, StageMessage> {
    ResultStageOperator(StreamOperatorParameters<StageMessage> parameters, JobStage stage) {
        super(parameters, stage);
    }

    @Override
    public void processElement(StreamRecord<StageMessage> element) throws Exception {
        take(0, (StageMessage.Sent) element.getValue());
    }

    @Override
    public void processWatermark(Watermark mark) throws Exception {
        reportWatermark(mark, 1);
    }

    @Override
    public void processWatermarkStatus(WatermarkStatus status) throws Exception {
        processWatermarkStatus(status, 1);
    }

    /** Does nothing, because the key is selected when state is accessed. */
    @Override
    public void setKeyContextElement(StreamRecord<StageMessage> element) {}

    @Override
    public void processLatencyMarker(LatencyMarker marker) {
        reportOrForwardLatencyMarker(marker);
    }
}
