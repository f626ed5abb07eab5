package dev.gyre.flink;

import dev.gyre.stream.Job;
import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.hosted.HostedSourceStage;
import dev.gyre.stream.hosted.HostedStage;
import dev.gyre.stream.hosted.HostedState;
import dev.gyre.stream.stage.OperatorChain;
import dev.gyre.stream.stage.SourceSample;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.flink.runtime.state.StateInitializationContext;
import org.apache.flink.runtime.state.StateSnapshotContext;
import org.apache.flink.streaming.api.operators.BoundedOneInput;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.operators.StreamOperatorParameters;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.streamrecord.LatencyMarker;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.runtime.watermarkstatus.WatermarkStatus;
import org.jspecify.annotations.Nullable;

/** The Flink operator for the stage that begins with a source. It is chained to the {@link PartitionReader} of that. */
@SuppressWarnings("serial") // see StageOperator
final class SourceStageOperator extends StageOperator<HostedSourceStage>
        implements OneInputStreamOperator<StageMessage, StageMessage>, BoundedOneInput, ChainedStage {
    /** The interval at which a source that waits for a checkpoint checks whether the sinks have room again. */
    private static final long FULL_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final boolean hasSinksBehindExchanges;
    private Consumer<SourceSample> onSample = sample -> {};
    private Runnable onRound = () -> {};
    /** Null if the stage does not stamp records on arrival. */
    private @Nullable ArrivalTimeState arrivalTime;

    SourceStageOperator(StreamOperatorParameters<StageMessage> parameters, JobStage stage) {
        super(parameters, stage, 1);
        hasSinksBehindExchanges = stage.all().stream()
                .anyMatch(other -> !other.isSource() && !other.sinks().isEmpty());
    }

    @Override
    HostedSourceStage createStage(
            Job job, Plan.StagePlan own, HostedStage.Site site, StateInitializationContext context) {
        return new HostedSourceStage(
                job.plan(), own, job.types(), site, this::send, SourceStageOperator::wallClockNanos);
    }

    private static long wallClockNanos() {
        return ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
    }

    @Override
    void restore(HostedSourceStage made, HostedState.Origin origin, StateInitializationContext context)
            throws Exception {
        if (jobStage().hasArrivalTime()) {
            arrivalTime = new ArrivalTimeState(context.getOperatorStateStore());
            made.raiseArrivalTime(arrivalTime.restored());
        }
    }

    @Override
    void roundAdvanced() {
        onRound.run();
    }

    @Override
    public void snapshotState(StateSnapshotContext context) throws Exception {
        super.snapshotState(context);
        if (arrivalTime != null) {
            arrivalTime.update(stage().arrivalTime());
        }
    }

    @Override
    public void processElement(StreamRecord<StageMessage> element) {
        switch ((StageMessage.FromSource) element.getValue()) {
            case StageMessage.Connect(var onStage, var samples, var rounds) -> {
                onRound = rounds;
                countReceived(0);
                onSample = samples;
                onStage.accept(this);
            }
            case StageMessage.Read(long records) -> {
                countReceived(records);
                if (hasSinksBehindExchanges) {
                    fullSinks().exchange(false, System.nanoTime());
                }
            }
        }
    }

    @Override
    public long backpressureNanos() {
        if (fullSinks().isAnyFull()) {
            fullSinks().exchange(false, System.nanoTime());
            return FULL_POLL_NANOS;
        }
        if (stage().sinkWith(PendingOutput.FULL).isPresent()) {
            return FULL_POLL_NANOS;
        }
        return stage().isReady() ? 0 : OperatorChain.SINK_POLL_NANOS;
    }

    @Override
    List<String> sampleSource() {
        var sample = stage().sample();
        onSample.accept(sample);
        return WarningLog.ofSource(stage().plan().root().name(), sample.findings());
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
