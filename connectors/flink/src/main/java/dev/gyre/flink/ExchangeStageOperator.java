package dev.gyre.flink;

import dev.gyre.stream.Job;
import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.hosted.HostedExchangeStage;
import dev.gyre.stream.hosted.HostedStage;
import dev.gyre.stream.hosted.HostedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.flink.api.common.operators.MailboxExecutor;
import org.apache.flink.runtime.execution.Environment;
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
 *
 * <p>A stage with {@code mapAsync} applies backpressure by not returning from a batch until it has room for it. It processes
 * the task's mailbox meanwhile, through which answers and timeouts arrive. No checkpoint can begin there, because Flink
 * gives that mail a lower priority than an operator's.
 */
@SuppressWarnings("serial") // see StageOperator
sealed class ExchangeStageOperator extends StageOperator<HostedExchangeStage>
        implements MultipleInputStreamOperator<StageMessage>, BoundedMultiInput permits ResultStageOperator {
    @SuppressWarnings("rawtypes") // Flink's signatures are raw
    private final List<Input> inputs = new ArrayList<>();

    private final MailboxExecutor mailbox;
    private final WakeUps wakeUps;
    private final Environment task;
    private @Nullable StageState state;

    ExchangeStageOperator(StreamOperatorParameters<StageMessage> parameters, JobStage stage) {
        super(parameters, stage, stage.root().inputs().size());
        task = parameters.getContainingTask().getEnvironment();
        mailbox = parameters.getMailboxExecutor();
        wakeUps = new WakeUps(mailbox, this::wake);
        for (int i = 0; i < stage.root().inputs().size(); i++) {
            inputs.add(new Port(i));
        }
    }

    @Override
    HostedExchangeStage createStage(
            Job job, Plan.StagePlan own, HostedStage.Site site, StateInitializationContext context) throws Exception {
        state = StageState.open(jobStage(), getKeyedStateBackend(), context.getOperatorStateStore(), task);
        return new HostedExchangeStage(state().hosted(), own, site, this::send, wakeUps::now);
    }

    private StageState state() {
        return Objects.requireNonNull(state, "the operator is not open");
    }

    @Override
    void restore(HostedExchangeStage made, HostedState.Origin origin, StateInitializationContext context)
            throws Exception {
        made.restore(origin, LoadProgress.of(jobStage(), task.getTaskInfo(), "restores"));
        if (made.acceptsWatermarkOf(origin.manifest())) {
            made.restoreWatermark(state().groups().watermark());
        } else {
            state().groups().clearWatermark();
        }
    }

    @Override
    public void open() throws Exception {
        super.open();
        wakeUps.now(); // restored records may wait for calls
    }

    @Override
    @SuppressWarnings("rawtypes") // Flink's signatures are raw
    public List<Input> getInputs() {
        return inputs;
    }

    final void take(int input, StageMessage.Sent sent) throws Exception {
        countReceived(sent.records());
        run(() -> {
            while (sent.records() > 0 && stage().isBacklogged()) {
                mailbox.yield();
            }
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
        wakeUps.at(stage().wakeAt());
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

    /** Handles answers, timeouts, and the timers that fire while all input is idle. */
    private void wake() throws Exception {
        if (!isStopping()) {
            run(this::work);
            flushSoon();
        }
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
            flushSoon();
            while (stage().isDraining()) {
                mailbox.yield();
            }
        });
    }

    @Override
    public void snapshotState(StateSnapshotContext context) throws Exception {
        super.snapshotState(context);
        run(() -> signatures().update(state().hosted().save()));
        state().groups().setWatermark(stage().watermark());
    }

    @Override
    public void close() throws Exception {
        wakeUps.close();
        state = null;
        super.close();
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
