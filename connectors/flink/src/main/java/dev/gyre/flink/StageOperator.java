package dev.gyre.flink;

import dev.gyre.stream.Job;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.Item;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.hosted.HostedStage;
import dev.gyre.stream.manifest.Manifest;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.flink.api.common.operators.MailboxExecutor;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.runtime.state.StateInitializationContext;
import org.apache.flink.runtime.state.StateSnapshotContext;
import org.apache.flink.streaming.api.operators.AbstractStreamOperatorV2;
import org.apache.flink.streaming.api.operators.StreamOperatorParameters;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.util.OutputTag;
import org.jspecify.annotations.Nullable;

/**
 * The base class of the Flink operators that run one stage of a job. The package documentation describes the design.
 *
 * @param <S> the type of the stage
 */
@SuppressWarnings("serial") // Flink creates operators where they run, and never serializes them
abstract class StageOperator<S extends HostedStage> extends AbstractStreamOperatorV2<StageMessage> {
    /** How long output is buffered to form batches. Each stage adds at most this much latency. */
    private static final long GATHER_MILLIS = 5;

    /** The interval at which a sink is polled, because sinks do not signal that they are ready. */
    private static final long SINK_POLL_MILLIS = 1;

    /** The number of restarts between two checkpoints that generation numbers can distinguish. */
    private static final long ATTEMPTS = 1 << 20;

    private static final long NANOS_A_MILLI = 1_000_000;

    private final JobStage jobStage;
    private final Job job;
    private final Plan.StagePlan plan;
    private final MailboxExecutor mailbox;
    private final boolean hasLastCheckpoint;
    private final TreeMap<Integer, OutputTag<StageMessage>> outputs = new TreeMap<>();
    private @Nullable S stage;
    private @Nullable ListState<byte[]> prepared;
    private @Nullable SignatureState signatures;
    private long latestCheckpoint;
    private long wakeAt = Long.MAX_VALUE;
    private boolean isFlushDue;
    private boolean isFinished;

    StageOperator(StreamOperatorParameters<StageMessage> parameters, JobStage stage, int inputs) {
        super(parameters, inputs);
        jobStage = stage;
        job = stage.job();
        plan = stage.plan();
        mailbox = parameters.getMailboxExecutor();
        var configuration = parameters.getContainingTask().getJobConfiguration();
        hasLastCheckpoint = CheckpointingOptions.isCheckpointingEnabled(configuration)
                && configuration.get(CheckpointingOptions.ENABLE_CHECKPOINTS_AFTER_TASKS_FINISH);
        stage.edges().forEach(edge -> outputs.put(edge.number(), stage.sideOutput(edge.number())));
    }

    /** Creates the stage of this subtask. */
    abstract S createStage(Job job, Plan.StagePlan own, HostedStage.Site site);

    final S stage() {
        return Objects.requireNonNull(stage, "the operator is not open");
    }

    @Override
    public void initializeState(StateInitializationContext context) throws Exception {
        super.initializeState(context);
        var list = context.getOperatorStateStore().getListState(PreparedOutputCodec.descriptor());
        prepared = list;
        var task = getRuntimeContext().getTaskInfo();
        // Gyre and Flink assign the same key groups to subtasks by the same rule.
        var workers =
                IntStream.range(0, task.getNumberOfParallelSubtasks()).boxed().toList();
        latestCheckpoint = context.getRestoredCheckpointId().orElse(0);
        long generation = (context.getRestoredCheckpointId().orElse(-1) + 1) * ATTEMPTS + task.getAttemptNumber();
        var manifest = new ManifestState(jobStage, context.getOperatorStateStore());
        signatures = new SignatureState(jobStage, context.getOperatorStateStore());
        run(() -> {
            var site = new HostedStage.Site(
                    Assignment.of(0, job.plan().groups(), workers),
                    task.getIndexOfThisSubtask(),
                    generation,
                    PreparedOutputCodec.read(job.types(), list.get()));
            manifest.check(site.prepared().keySet(), signatures().restored());
            var made = createStage(job, plan, site);
            stage = made;
            restore(made, site, manifest.restored(), context);
            manifest.update();
        });
    }

    final SignatureState signatures() {
        return Objects.requireNonNull(signatures);
    }

    /**
     * Restores the stage's keyed state, if it has any.
     *
     * @param stored the manifest in the checkpoint, if the stage has one
     */
    void restore(S made, HostedStage.Site site, Optional<Manifest> stored, StateInitializationContext context)
            throws Exception {}

    /** Code that calls the job's operators. */
    @FunctionalInterface
    interface Work {
        void run() throws Exception;
    }

    /** Runs the job's code. A permanent failure ends the Flink job regardless of its restart strategy. */
    static void run(Work work) throws Exception {
        try {
            work.run();
        } catch (RuntimeException e) {
            throw FlinkFailures.of(e);
        }
    }

    /** Sends an item to another stage. Blocks under backpressure. */
    final void send(int edge, int worker, Item item) {
        var task = getRuntimeContext().getTaskInfo();
        var sent = new StageMessage.Sent(
                edge, task.getIndexOfThisSubtask(), worker, task.getNumberOfParallelSubtasks(), item);
        output.collect(Objects.requireNonNull(outputs.get(edge)), new StreamRecord<>(sent));
    }

    /**
     * Waits until the sinks accept records. It processes the mailbox meanwhile, as they may be waiting for a
     * checkpoint.
     */
    final void awaitSinks() throws InterruptedException {
        while (!stage().isReady()) {
            if (!mailbox.tryYield()) {
                Thread.sleep(SINK_POLL_MILLIS);
            }
        }
    }

    /** Waits until the sinks have committed the output of earlier checkpoints. */
    private void awaitCommitted() throws InterruptedException {
        while (!stage().haveSinksCommitted()) {
            Thread.sleep(SINK_POLL_MILLIS);
        }
    }

    /** Schedules a flush of the buffered output, unless one is pending. */
    final void flushSoon() {
        if (!isFlushDue) {
            isFlushDue = true;
            var clock = getProcessingTimeService();
            var unused = clock.registerTimer(clock.getCurrentProcessingTime() + GATHER_MILLIS, time -> {
                isFlushDue = false;
                run(stage()::flush);
            });
        }
    }

    /** Schedules {@link #wake} for the time that the stage asks for, unless an earlier call is pending. */
    final void wakeInTime() {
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
                run(this::wake);
            }
        });
    }

    /** Does the work that is due at the stage's {@link HostedStage#wakeAt}. */
    abstract void wake() throws InterruptedException;

    @Override
    public void prepareSnapshotPreBarrier(long checkpoint) throws Exception {
        run(stage()::passBarrier);
    }

    @Override
    public void snapshotState(StateSnapshotContext context) throws Exception {
        super.snapshotState(context);
        latestCheckpoint = context.getCheckpointId();
        var entries = new ArrayList<byte[]>();
        run(() -> {
            awaitCommitted();
            stage().prepare(latestCheckpoint)
                    .forEach((sink, one) -> entries.add(PreparedOutputCodec.toBytes(job.types(), sink, one)));
        });
        Objects.requireNonNull(prepared).update(entries);
    }

    @Override
    public void notifyCheckpointComplete(long checkpoint) throws Exception {
        super.notifyCheckpointComplete(checkpoint);
        run(() -> {
            stage().committed(checkpoint);
            if (isFinished) {
                awaitCommitted(); // the task ends after this call
            }
        });
    }

    /** Flushes at the end of the input. If no final checkpoint will follow, also commits the sinks' output. */
    @Override
    public void finish() throws Exception {
        isFinished = true;
        run(() -> {
            stage().flush();
            if (!hasLastCheckpoint) {
                stage().prepare(latestCheckpoint + 1);
                stage().committed(latestCheckpoint + 1);
                awaitCommitted();
            }
        });
        super.finish();
    }

    @Override
    public void close() throws Exception {
        var open = stage;
        stage = null;
        if (open != null) {
            open.close();
        }
        super.close();
    }
}
