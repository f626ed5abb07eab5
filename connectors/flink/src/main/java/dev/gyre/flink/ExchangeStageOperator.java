package dev.gyre.flink;

import dev.gyre.stream.Job;
import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.hosted.HostedExchangeStage;
import dev.gyre.stream.hosted.HostedStage;
import dev.gyre.stream.manifest.Manifest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.flink.api.common.operators.MailboxExecutor;
import org.apache.flink.runtime.state.StateInitializationContext;
import org.apache.flink.runtime.state.StateSnapshotContext;
import org.apache.flink.streaming.api.operators.AbstractInput;
import org.apache.flink.streaming.api.operators.BoundedMultiInput;
import org.apache.flink.streaming.api.operators.Input;
import org.apache.flink.streaming.api.operators.MultipleInputStreamOperator;
import org.apache.flink.streaming.api.operators.StreamOperatorParameters;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.jspecify.annotations.Nullable;

/**
 * The Flink operator for a stage that follows an exchange or a union. It has one input per edge, so that it sees each
 * edge end.
 */
@SuppressWarnings("serial") // see StageOperator
final class ExchangeStageOperator extends StageOperator<HostedExchangeStage>
        implements MultipleInputStreamOperator<StageMessage>, BoundedMultiInput {
    private static final long NANOS_A_MILLI = 1_000_000;

    @SuppressWarnings("rawtypes") // Flink's signatures are raw
    private final List<Input> inputs = new ArrayList<>();

    private final MailboxExecutor mailbox;
    private @Nullable KeyGroupState groups;
    private long wakeAt = Long.MAX_VALUE;

    ExchangeStageOperator(StreamOperatorParameters<StageMessage> parameters, JobStage stage) {
        super(parameters, stage, stage.root().inputs().size());
        mailbox = parameters.getMailboxExecutor();
        for (int i = 0; i < stage.root().inputs().size(); i++) {
            inputs.add(new Port(i));
        }
    }

    @Override
    HostedExchangeStage createStage(Job job, Plan.StagePlan own, HostedStage.Site site) {
        return new HostedExchangeStage(job.plan(), own, job.types(), site, this::send);
    }

    @Override
    void restore(
            HostedExchangeStage made,
            HostedStage.Site site,
            Optional<Manifest> stored,
            StateInitializationContext context)
            throws Exception {
        var state =
                new KeyGroupState(context.getKeyedStateStore(), this::setCurrentKey, site.assignment(), site.worker());
        groups = state;
        made.restore(state, stored, signatures().restored(), site);
        // If all windows and timers are new, the watermark of their predecessors must not make their records late.
        if (stored.isEmpty()
                || made.timedOperatorNames().stream().anyMatch(stored.get().operators()::containsKey)) {
            made.restoreWatermark(state.watermark());
        } else {
            state.clearWatermark();
        }
    }

    @Override
    @SuppressWarnings("rawtypes") // Flink's signatures are raw
    public List<Input> getInputs() {
        return inputs;
    }

    private void take(int input, StageMessage.Sent sent) throws Exception {
        countReceived(sent.records());
        run(() -> {
            stage().offer(input, sent.sender(), sent.item());
            work();
        });
        flushSoon();
    }

    private void work() throws InterruptedException {
        boolean hasMore = true;
        while (hasMore) {
            awaitSinks();
            hasMore = stage().step(System::nanoTime);
        }
        wakeInTime();
    }

    /**
     * Waits until the sinks accept records. It processes the mailbox meanwhile, as they may be waiting for a
     * checkpoint.
     */
    private void awaitSinks() throws InterruptedException {
        while (!stage().isReady()) {
            if (!mailbox.tryYield()) {
                Thread.sleep(SINK_POLL_MILLIS);
            }
        }
    }

    /** Schedules the timers that fire while all input is idle, unless an earlier call is pending. */
    private void wakeInTime() {
        long at = stage().wakeAt();
        if (at >= wakeAt) {
            return;
        }
        wakeAt = at;
        var clock = getProcessingTimeService();
        long millis = Math.max(1, Math.ceilDiv(at - System.nanoTime(), NANOS_A_MILLI));
        var unused = clock.registerTimer(clock.getCurrentProcessingTime() + millis, time -> {
            if (wakeAt == at) { // otherwise an earlier call has replaced this one
                wakeAt = Long.MAX_VALUE;
                run(this::work);
                flushSoon();
            }
        });
    }

    @Override
    boolean reportFullness() {
        boolean isFull = stage().sinkWith(PendingOutput.FULL).isPresent();
        if (isFull || fullSinks().isRegistered()) {
            fullSinks().exchange(isFull, System.nanoTime());
            return true;
        }
        return false;
    }

    /** Ends an input, whose number starts at 1. */
    @Override
    public void endInput(int input) throws Exception {
        run(() -> {
            stage().endInput(input - 1);
            work();
        });
    }

    @Override
    public void snapshotState(StateSnapshotContext context) throws Exception {
        super.snapshotState(context);
        var state = Objects.requireNonNull(groups);
        run(() -> signatures().update(stage().saveState(state)));
        state.setWatermark(stage().watermark());
    }

    /** One input. Gyre's watermarks arrive among its records; Flink's are only forwarded for the web interface. */
    @SuppressWarnings({"rawtypes", "unchecked"}) // Flink's signatures are raw
    private final class Port extends AbstractInput<StageMessage, StageMessage> {
        Port(int index) {
            super(ExchangeStageOperator.this, index + 1); // Flink counts from 1
        }

        @Override
        public void processElement(StreamRecord<StageMessage> element) throws Exception {
            take(inputId - 1, (StageMessage.Sent) element.getValue());
        }

        /** Does nothing, because the key is selected when state is accessed. */
        @Override
        public void setKeyContextElement(StreamRecord element) {}
    }
}
