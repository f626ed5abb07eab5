package dev.gyre.stream.control;

import dev.gyre.core.Internal;
import dev.gyre.core.Problem;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Internal. The logic that drives a job on the leader of its control group: from the replicated state, workers' reports
 * and users' requests, it proposes the next entry. Every node has a coordinator. On a follower it answers status
 * queries, and returns {@link Answer.Elsewhere} for other requests.
 *
 * <p>A coordinator holds only soft state. Decisions are in the {@link ControlState}, and reports can be requested
 * again. A new leader first performs a linearizable read to catch up, then asks all workers for their reports, and
 * continues from there. At most one proposal is pending. If it fails or its outcome is unknown, the coordinator reads
 * again and replans. An earlier proposal may still be committed later; the state refuses it if its preconditions no
 * longer hold.
 *
 * <p>Code that runs on every tick avoids long stream pipelines. It is compiled late, when the job runs at full speed,
 * and such pipelines would occupy the JIT compiler for seconds.
 *
 * <p>This class is not thread-safe.
 *
 * @hidden
 */
@Internal
public final class Coordinator {
    private final ControlState state;
    private final ControlSettings settings;
    private final WorkerReports reports;
    private final PendingRequests requests;
    private final ControlEntryPlanner planner;
    private final ColdStartGate coldStart;
    private final WorkerPool pool;
    private final SnapshotFailureReporter snapshotFailures = new SnapshotFailureReporter();

    private boolean isLeading;
    private boolean isCaughtUp;
    private boolean isReading;
    private boolean isReadStale;
    private boolean isProposing;
    private boolean isSolicitingNow;
    private long solicitedNanos;
    private long steppedNanos;
    private Optional<Problem> notice = Optional.empty();

    /**
     * Creates the coordinator of a node. It starts as a follower.
     *
     * @param state this node's replica, which the coordinator only reads
     * @param together present if all nodes of the job start and stop together
     * @throws IllegalArgumentException if the settings are {@linkplain ControlSettings#check invalid}
     */
    public Coordinator(ControlState state, ControlSettings settings, Optional<Together> together) {
        settings.check();
        this.state = state;
        this.settings = settings;
        this.reports = new WorkerReports(state);
        this.pool = new WorkerPool(state, settings);
        this.requests = new PendingRequests(state, pool, reports);
        this.coldStart =
                new ColdStartGate(state, together, settings.heartbeatTimeout().toNanos());
        this.planner = new ControlEntryPlanner(state, settings, reports, requests, coldStart, pool);
    }

    /** Makes the job start from a savepoint, unless it has run before. Call this before the first step. */
    public void startFrom(Savepoint savepoint) {
        planner.startFrom(savepoint);
    }

    /** Sets the gate that must admit each entry before it is proposed. Call this before the first step. */
    public void passThrough(EntryGate gate) {
        planner.passThrough(gate);
    }

    /**
     * Makes the job take its final snapshot twice, because output may follow the first: its commit may release some, or it
     * may have begun before the last lookups were answered. A file sink needs the second to delete its marks.
     */
    public void repeatFinalSnapshot() {
        planner.repeatFinalSnapshot();
    }

    /** Keeps this coordinator from starting a job that has never run, because it cannot read the job's savepoint. */
    public void lackSavepoint() {
        planner.lackSavepoint();
    }

    /**
     * Sets the id that this coordinator gives to a cluster that has none. Call this before the first step.
     *
     * @param random a number that no other cluster is likely to draw
     */
    public void nameCluster(long random) {
        planner.nameCluster(HexFormat.of().toHexDigits(random));
    }

    /**
     * Keeps this coordinator from retiring a snapshot before {@code untilNanos}, on the clock of {@link #step}: for
     * example, while it is copied to a savepoint.
     */
    public void keep(long snapshot, long untilNanos) {
        planner.keep(snapshot, untilNanos);
    }

    /**
     * Handles one event.
     *
     * @param nowNanos the current time on a monotonic clock
     * @return the actions that the caller must carry out
     */
    public ControlOutput step(ControlInput input, long nowNanos) {
        advance(nowNanos);
        var answers = new ArrayList<Answer>();
        switch (input) {
            case ControlInput.Leads leads -> lead(true, answers);
            case ControlInput.Follows follows -> lead(false, answers);
            case ControlInput.StateChanged changed -> {}
            case ControlInput.Tick tick -> {}
            case ControlInput.ProposalEnded(var outcome) -> ended(outcome);
            case ControlInput.ReadDone done -> {
                isCaughtUp = isLeading && !isReadStale;
                isReading = false;
                isReadStale = false;
            }
            case ControlInput.ReadFailed failed -> {
                isReading = false;
                isReadStale = false;
            }
            case ControlInput.Reported(var worker, var report) -> {
                if (isLeading) {
                    reports.report(worker, report, nowNanos);
                    if (report instanceof Report.Alive heartbeat) {
                        pool.heartbeat(heartbeat, nowNanos);
                    }
                }
            }
            case ControlInput.Requested(var request) -> ask(request, answers);
        }
        return react(answers, !isRefusal(input), nowNanos);
    }

    /** Returns whether Raft has refused a read or a proposal. It would do so again at once, so the next tick retries. */
    private static boolean isRefusal(ControlInput input) {
        return input instanceof ControlInput.ReadFailed
                || (input instanceof ControlInput.ProposalEnded ended
                        && ended.outcome() == ControlInput.ProposalOutcome.FAILED);
    }

    /**
     * Handles an observation of a worker, as {@link #step} handles a report.
     *
     * @return the actions that the caller must carry out
     */
    public ControlOutput observe(int worker, Observation observation, long nowNanos) {
        advance(nowNanos);
        if (isLeading && observation instanceof Observation.Leaving(var incarnation)) {
            pool.leaves(worker, incarnation);
        } else if (isLeading) {
            reports.observe(worker, observation, nowNanos);
        }
        return react(new ArrayList<>(), true, nowNanos);
    }

    /**
     * Handles an announcement of a worker, as {@link #step} handles a report.
     *
     * @return the actions that the caller must carry out
     */
    public ControlOutput announce(int worker, Announcement announcement, long nowNanos) {
        advance(nowNanos);
        if (isLeading) {
            pool.announce(worker, announcement);
        }
        return react(new ArrayList<>(), true, nowNanos);
    }

    /**
     * Makes this coordinator wait longer for the heartbeats of a worker to whose node it has an open connection.
     *
     * @since 0.4.0
     */
    public void watchConnections(IntPredicate isConnected) {
        reports.isConnected = isConnected;
    }

    /**
     * Notes that a worker's node has sent something other than a heartbeat. Under load, heartbeats can be late while
     * records keep arriving. This does not hide a restart, because a new incarnation has to register before it has links.
     */
    public void sawTraffic(int worker, long nowNanos) {
        if (isLeading) {
            reports.sawTraffic(worker, nowNanos);
        }
    }

    /**
     * Names the nodes of a cluster, which get their worker numbers from the log. It takes effect in the next step.
     *
     * @param peers the nodes that this one was started with, which are numbered first, in this order
     * @param members the members of the control group
     */
    public void setNodes(List<String> peers, List<String> members) {
        pool.setNodes(List.copyOf(peers), List.copyOf(members));
    }

    /** Returns the notice about a condition that only the leader can observe, such as a slow rescale. */
    public Optional<String> notice() {
        return notice.map(Problem::text);
    }

    /**
     * Returns the {@link #notice} with its code.
     *
     * @since 0.4.0
     */
    public Optional<Problem> finding() {
        return notice;
    }

    /**
     * Returns the problems that the replicated state or the leader knows.
     *
     * @since 0.4.0
     */
    public List<Problem> findings() {
        return Stream.of(
                        state.stoppedBy().map(Coordinator::stopped),
                        state.snapshotNotice().map(JobProblem.SNAPSHOTS_FAILING::problem),
                        notice)
                .flatMap(Optional::stream)
                .toList();
    }

    /**
     * Takes over the leader's {@link #finding}.
     *
     * @since 0.4.0
     */
    public void showFinding(Optional<Problem> ofLeader) {
        if (!isLeading) {
            notice = ofLeader;
        }
    }

    private void advance(long nowNanos) {
        // After a long pause of this node, missing heartbeats say nothing about the workers.
        if (nowNanos - steppedNanos > settings.heartbeatTimeout().toNanos() / 2) {
            reports.resetHeartbeats(nowNanos);
        }
        steppedNanos = nowNanos;
    }

    private void lead(boolean leads, List<Answer> answers) {
        if (leads == isLeading) {
            return;
        }
        isLeading = leads;
        requireRead();
        isSolicitingNow = leads;
        reports.forget();
        planner.forget();
        pool.forget();
        snapshotFailures.forget();
        notice = Optional.empty();
        answers.addAll(requests.close());
    }

    /** Requires a new read before the next proposal, because this replica may lack committed entries. */
    private void requireRead() {
        isCaughtUp = false;
        isReadStale = isReading;
    }

    private void ended(ControlInput.ProposalOutcome outcome) {
        isProposing = false;
        switch (outcome) {
            case COMMITTED -> {}
            case FAILED, UNKNOWN -> requireRead();
        }
    }

    private void ask(Request request, List<Answer> answers) {
        if (request instanceof Request.Status(var id)) {
            answers.add(status(id));
        } else if (isLeading) {
            requests.take(request).ifPresent(answers::add);
        } else {
            answers.add(new Answer.Elsewhere(request.id()));
        }
    }

    private Answer status(String id) {
        return new Answer.Standing(
                id,
                state.phase(),
                state.generation(),
                state.version(),
                state.workers(),
                state.alive(),
                state.operation().map(Operation::describe),
                state.lastCommitted().map(CommittedSnapshot::snapshot),
                findings().stream().map(Problem::text).toList());
    }

    private static Problem stopped(String reason) {
        var clause = reason.endsWith(".") ? reason.substring(0, reason.length() - 1) : reason;
        return JobProblem.JOB_FAILED.problem(
                "the job is suspended, as it would fail again: " + clause + "; fix the cause, and resume the job");
    }

    private ControlOutput react(List<Answer> answers, boolean mayRead, long nowNanos) {
        if (!isLeading) {
            return ControlOutput.idle(false, answers);
        }
        if (!isCaughtUp) {
            boolean read = mayRead && !isReading;
            isReading |= read;
            return ControlOutput.idle(read, answers);
        }
        coldStart.begin(nowNanos);
        reports.follow();
        answers.addAll(requests.settle());
        requests.refuseAll(reports.end().filter(end -> coldStart.isTogether()).map(WorkerReports.End::problem));
        Optional<ControlEntry> propose = isProposing ? Optional.empty() : planner.next(nowNanos);
        isProposing |= propose.isPresent();
        var before = notice;
        notice = planner.notice(nowNanos);
        var notices = new ArrayList<String>();
        // A permanent failure aborts the snapshot in progress, which needs no further explanation.
        snapshotFailures
                .nextNotice(state)
                .filter(any -> reports.end().isEmpty())
                .ifPresent(notices::add);
        if (!notice.equals(before)) {
            notice.map(Problem::toString).ifPresent(notices::add);
        }
        return new ControlOutput(propose, false, solicit(nowNanos), answers, List.copyOf(notices), planner.wakeAt());
    }

    private Optional<Solicitation> solicit(long nowNanos) {
        if (!isSolicitingNow
                && nowNanos - solicitedNanos < settings.solicitInterval().toNanos()) {
            return Optional.empty();
        }
        isSolicitingNow = false;
        solicitedNanos = nowNanos;
        var all = new TreeSet<>(state.alive());
        all.addAll(state.workers());
        state.operation().ifPresent(one -> all.addAll(one.participants()));
        return Optional.of(new Solicitation(state.generation(), List.copyOf(all)));
    }
}
