package dev.gyre.stream.monitor;

import dev.gyre.core.Problem;
import dev.gyre.core.health.Finding;
import dev.gyre.core.health.Section;
import dev.gyre.core.health.Severity;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlSettings;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.control.Observation;
import dev.gyre.stream.control.Operation;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;

/**
 * One node's watch over snapshots that take long. It keeps one that advances from timing out, and notices one that is
 * overdue.
 */
public final class SnapshotWatch {
    /** How much longer than its interval a job may commit nothing before that is reported. It covers a recovery. */
    private static final Duration GRACE = Duration.ofMinutes(1);

    /** The signs of progress per timeout, so that the loss of one or two does no harm. */
    private static final int SIGNS_PER_TIMEOUT = 4;

    private final ControlState state;
    private final ControlSettings settings;
    private final String job;
    private final Section health;
    private final LongUnaryOperator barrierProgress;
    private final BooleanSupplier hasWritten;
    private final Consumer<Observation> leader;
    private long underWay;
    private long signNanos;
    private long progressAtSign;
    private long committed = -1;
    private long committedNanos;
    private Optional<Problem> notice = Optional.empty();

    /**
     * Creates a watch.
     *
     * @param health gets a finding while a snapshot is overdue
     * @param hasWritten returns whether the node has written since the last call
     * @param barrierProgress returns a number that changes while the node's worker approaches the barrier of a snapshot
     */
    public SnapshotWatch(
            String job,
            ControlState state,
            ControlSettings settings,
            Section health,
            BooleanSupplier hasWritten,
            LongUnaryOperator barrierProgress,
            Consumer<Observation> leader) {
        this.job = job;
        this.health = health;
        this.barrierProgress = barrierProgress;
        this.state = state;
        this.settings = settings;
        this.hasWritten = hasWritten;
        this.leader = leader;
    }

    public void tick(long nowNanos) {
        long last = state.lastCommitted().map(CommittedSnapshot::snapshot).orElse(0L);
        if (last != committed || !isDueToCommit()) {
            committed = last;
            committedNanos = nowNanos;
        }
        var overdue = overdue(nowNanos);
        if (!overdue.equals(notice)) {
            notice = overdue;
            health.report(overdue.stream()
                    .map(problem -> new Finding("snapshots", Severity.WARNING, problem))
                    .toList());
        }

        long current = state.operation().orElse(null) instanceof Operation.Snapshot snapshot ? snapshot.snapshot() : 0;
        if (current != underWay) {
            underWay = current;
            progressAtSign = barrierProgress.applyAsLong(current);
            signNanos = nowNanos;
        } else if (current != 0
                && nowNanos - signNanos >= settings.snapshotTimeout().toNanos() / SIGNS_PER_TIMEOUT) {
            signNanos = nowNanos;
            long before = progressAtSign;
            progressAtSign = barrierProgress.applyAsLong(current);
            if (hasWritten.getAsBoolean() || progressAtSign != before) {
                leader.accept(new Observation.SnapshotWanted(state.generation(), current, false));
            }
        }
    }

    private boolean isDueToCommit() {
        return state.phase() == JobPhase.RUNNING || (state.phase() == JobPhase.STARTING && state.hasRun());
    }

    /** Returns a notice if a snapshot is overdue. */
    public Optional<Problem> notice() {
        return notice;
    }

    private Optional<Problem> overdue(long nowNanos) {
        return settings.snapshotInterval()
                .map(GRACE::plus)
                .filter(limit -> committed >= 0 && nowNanos - committedNanos > limit.toNanos())
                .map(limit -> JobProblem.SNAPSHOT_OVERDUE.problem(
                        "job \"" + job + "\" has committed no snapshot for more than " + limit.toSeconds()
                                + " s, and so no output of transactional sinks"));
    }
}
