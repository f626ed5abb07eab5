package dev.gyre.flink;

import dev.gyre.stream.Job;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.hosted.HostedSourceStage;
import dev.gyre.stream.hosted.HostedStage;
import org.apache.flink.streaming.api.operators.BoundedOneInput;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.operators.StreamOperatorParameters;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.streamrecord.LatencyMarker;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.runtime.watermarkstatus.WatermarkStatus;

/** The Flink operator for the stage that follows a source. It is chained to that source. */
@SuppressWarnings("serial") // see StageOperator
final class SourceStageOperator extends StageOperator<HostedSourceStage>
        implements OneInputStreamOperator<StageMessage, StageMessage>, BoundedOneInput {
    SourceStageOperator(StreamOperatorParameters<StageMessage> parameters, JobStage stage) {
        super(parameters, stage, 1);
    }

    @Override
    HostedSourceStage createStage(Job job, Plan.StagePlan own, HostedStage.Site site) {
        return new HostedSourceStage(job.plan(), own, job.types(), site, this::send);
    }

    @Override
    public void processElement(StreamRecord<StageMessage> element) throws Exception {
        run(() -> take((StageMessage.FromSource) element.getValue()));
    }

    private void take(StageMessage.FromSource message) throws InterruptedException {
        switch (message) {
            case StageMessage.PartitionAdded(var partition, var stored, var attach) -> {
                stage().addPartition(partition, stored);
                attach.accept(position -> stage().toStored(partition, position));
            }
            case StageMessage.PartitionKept(var stored) -> stage().keepPartition(stored);
            case StageMessage.PartitionFinished(var partition) -> stage().removePartition(partition);
            case StageMessage.Poll turn -> {
                awaitSinks();
                turn.polled = stage().read(turn.name, turn.partition, System::nanoTime);
                turn.watermark = stage().partitionTime(turn.name);
            }
            case StageMessage.Quiet quiet -> {
                stage().quiet(System.nanoTime());
                wakeInTime();
            }
            case StageMessage.NoPartitions none -> stage().markIdle();
        }
        flushSoon();
    }

    /** Lets silent partitions become idle. */
    @Override
    void wake() throws InterruptedException {
        take(new StageMessage.Quiet());
    }

    @Override
    public void endInput() throws Exception {
        run(stage()::end);
    }

    /** Forwards Flink's watermark for the web interface. The stage generates its own. */
    @Override
    public void processWatermark(Watermark mark) throws Exception {
        reportWatermark(mark, 1);
    }

    @Override
    public void processWatermarkStatus(WatermarkStatus status) throws Exception {
        processWatermarkStatus(status, 1);
    }

    /** Does nothing, because a source stage has no keyed state. */
    @Override
    public void setKeyContextElement(StreamRecord<StageMessage> element) {}

    @Override
    public void processLatencyMarker(LatencyMarker marker) {
        reportOrForwardLatencyMarker(marker);
    }
}
