package dev.gyre.stream.monitor;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Problem;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlEntry;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.metrics.JobMetrics;
import dev.gyre.stream.metrics.Recommendation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * One node's view of a job's metrics.
 *
 * <p>The {@link WorkerMonitor} measures the node's own worker, and the {@link JobHistory} follows the job's decisions.
 * Together they make up the node's meters. For the figures of the whole job, the workers' reports meet on a
 * {@link MetricsBoard}. The nodes of one process share it. In a cluster, reports travel to the leader with the workers'
 * heartbeats, and their sum returns with the leader's.
 */
public final class JobMonitor {
    private final NodeContext<?, ?> node;
    private final ControlState state;
    private final IntSupplier workerId;
    private final BooleanSupplier isLeader;
    private final boolean sharesBoard;
    private final MetricsBoard board;
    private final WorkerMonitor worker;
    private final JobHistory history;
    private final JobMeters meters;

    /** How long the leader's report is used. It outlasts an election, so that figures do not drop to this node's own. */
    private final long leadersLifetimeNanos;

    private Optional<MetricsReport> leaders = Optional.empty();
    private long leadersNanos;
    private Optional<Recommendation> ownRecommendation = Optional.empty();
    private long publishedNanos;
    private volatile List<Problem> findings = List.of();
    private volatile Optional<String> failingOperator = Optional.empty();
    /** When measurements are next attached to a report for another node. */
    private long attachAtNanos;

    /**
     * Creates the monitor.
     *
     * @param sharedBoard the board of all nodes, if they are in one process
     * @param workerId returns the number of this node's worker, which is known before a worker is created
     */
    public JobMonitor(
            NodeContext<?, ?> node,
            Plan plan,
            Duration heartbeatTimeout,
            Optional<MetricsBoard> sharedBoard,
            ControlState state,
            IntSupplier workerId,
            BooleanSupplier isLeader) {
        var job = plan.manifest().job();
        this.node = node;
        this.state = state;
        this.workerId = workerId;
        this.isLeader = isLeader;
        this.sharesBoard = sharedBoard.isPresent();
        this.board = sharedBoard.orElseGet(MetricsBoard::new);
        this.worker = new WorkerMonitor(node, plan, this::measured);
        this.history = new JobHistory(job, state, node.nowNanos(), node::wallClockNanos);
        this.meters = new JobMeters(node.monitoring(), job);
        this.leadersLifetimeNanos = 2 * heartbeatTimeout.toNanos();
        this.publishedNanos = node.nowNanos() - WorkerMonitor.INTERVAL_NANOS;
        this.attachAtNanos = node.nowNanos();
    }

    public WorkerMonitor worker() {
        return worker;
    }

    private void measured(MetricsReport report) {
        board.put(workerId.getAsInt(), report);
        if (!isLeader.getAsBoolean()) {
            attachAtNanos = node.nowNanos();
        }
        publish();
    }

    /** Takes note of a decision that has just been made, as opposed to one that is replayed from the log. */
    public void decided(ControlEntry entry, Decision decision) {
        history.decided(entry, decision, node.nowNanos());
        share();
    }

    /** Keeps the meters current while this node has no worker. */
    public void tick() {
        if (node.nowNanos() - publishedNanos >= WorkerMonitor.INTERVAL_NANOS) {
            publish();
        }
    }

    /** Sets the advice of this node's autoscaler, which has one only while the node is the leader. */
    public void recommended(Optional<Recommendation> recommendation) {
        ownRecommendation = recommendation;
        share();
    }

    /** Sets the findings that the meters show from their next update. */
    public void found(List<Problem> latest) {
        findings = List.copyOf(latest);
    }

    /** Returns the findings that were set last. Any thread may call this. */
    public List<Problem> latestFindings() {
        return findings;
    }

    /** Returns the operator that has failed, until the job commits a snapshot again. Any thread may call this. */
    public Optional<String> failingOperator() {
        return failingOperator;
    }

    private void publish() {
        publishedNanos = node.nowNanos();
        share();
        if (!sharesBoard || isLeader.getAsBoolean()) {
            clues().failures().forEach(history.events()::add);
            failingOperator = history.events().failingOperator(generationOfLastSnapshot());
        }
        if (!sharesBoard) { // the nodes of one process have no meters of their own
            var own = worker.latest();
            meters.update(summary().with(own.sources(), own.measurements().orElse(Measurements.NONE)), findings);
        }
    }

    private long generationOfLastSnapshot() {
        return state.lastCommitted().map(CommittedSnapshot::generation).orElse(0L);
    }

    private void share() {
        if (sharesBoard && isLeader.getAsBoolean()) {
            board.put(summary());
            board.checkSilence(
                    state.phase() == JobPhase.RUNNING ? state.workers() : List.of(),
                    worker -> !state.isAlive(worker),
                    node.nowNanos());
        }
    }

    private JobSummary summary() {
        var recommendation = fromLeader().map(MetricsReport::recommendation).orElse(ownRecommendation);
        return history.summary(recommendation, node.nowNanos());
    }

    /** Returns the report to send with a heartbeat to the leader. */
    public Optional<MetricsReport> reportForLeader() {
        if (sharesBoard) {
            return Optional.empty();
        }
        var own = worker.latest();
        return Optional.of(mayAttach(2 * WorkerMonitor.INTERVAL_NANOS) ? own : own.withMeasurements(Optional.empty()));
    }

    /** Returns the report that the leader sends to the other nodes. */
    public Optional<MetricsReport> reportForFollowers() {
        if (sharesBoard) {
            return Optional.empty();
        }
        var sum = sources().withRecommendation(ownRecommendation);
        return Optional.of(
                mayAttach(WorkerMonitor.INTERVAL_NANOS)
                        ? sum.withMeasurements(Optional.of(board.measurements()))
                        : sum);
    }

    private boolean mayAttach(long pauseNanos) {
        boolean isDue = node.nowNanos() - attachAtNanos >= 0;
        if (isDue) {
            attachAtNanos = node.nowNanos() + pauseNanos;
        }
        return isDue;
    }

    public void receiveFromWorker(int from, MetricsReport report) {
        board.put(from, report);
    }

    public void receiveFromLeader(Optional<MetricsReport> report) {
        var earlier = fromLeader().orElse(MetricsReport.EMPTY);
        leaders = report.map(sum -> sum.after(earlier));
        leadersNanos = node.nowNanos();
    }

    private Optional<MetricsReport> fromLeader() {
        return leaders.filter(
                report -> !isLeader.getAsBoolean() && node.nowNanos() - leadersNanos < leadersLifetimeNanos);
    }

    /** Returns the sources and their warnings over all workers. A node that is cut off knows only its own worker. */
    public MetricsReport sources() {
        if (!sharesBoard) {
            board.retain(id -> id == workerId.getAsInt()
                    || (isLeader.getAsBoolean() && state.alive().contains(id)));
        }
        return fromLeader().orElseGet(board::sum);
    }

    /**
     * Returns the notices of the sources, those about blocked workers of this process, which a cluster replaces, and
     * that about a failure from which a cluster has yet to recover.
     */
    public List<Problem> notices() {
        var notices = new ArrayList<>(board.silenceNotices());
        notices.addAll(sources().notices());
        recentFailure().ifPresent(notices::add);
        return List.copyOf(notices);
    }

    /** A local job has this notice from its lifecycle, and a job that has stopped reports its failure instead. */
    private Optional<Problem> recentFailure() {
        if (sharesBoard || state.phase() != JobPhase.RUNNING) {
            return Optional.empty();
        }
        return history.events()
                .failuresFrom(generationOfLastSnapshot())
                .filter(failure -> failure.problem().equals(Optional.of(JobProblem.WORKER_FAILED.id())))
                .flatMap(failure -> failure.node().stream()
                        .map(at -> JobProblem.WORKER_FAILED.problem("the worker of " + at
                                + " failed, and the job restarted from its last snapshot: " + failure.reason())))
                .findFirst();
    }

    /** Returns the metrics over all workers. A node that is cut off knows only its own worker. */
    public JobMetrics metrics() {
        var report = sources();
        return summary().with(report.sources(), report.measurements().orElseGet(board::measurements));
    }

    /** Returns the metrics if they are on a board that any thread may read. */
    public Optional<JobMetrics> sharedMetrics() {
        return sharesBoard ? board.metrics() : Optional.empty();
    }

    /** Returns the recent history, and the clues of all workers. A node that is cut off knows only its own worker. */
    public Diagnosis diagnosis() {
        var clues = clues();
        clues.failures().forEach(history.events()::add);
        return history.events().with(clues);
    }

    private Clues clues() {
        return sources()
                .measurements()
                .map(sum -> sum.clues().orElse(Clues.NONE))
                .orElseGet(board::clues);
    }
}
