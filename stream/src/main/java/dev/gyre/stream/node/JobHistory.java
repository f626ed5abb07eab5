package dev.gyre.stream.node;

import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.control.SnapshotPart;
import dev.gyre.stream.metrics.Recommendation;
import dev.gyre.stream.metrics.SnapshotMetrics;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Counts and times the snapshots, recoveries and rescales that one node sees while it runs. */
final class JobHistory {
    private final String job;
    private final ControlState state;
    private long recoveries;
    private long rescales;
    private long committed;
    private long aborted;
    /** Whether the next generation starts on request or for an upgrade, and not because of a failure. */
    private boolean isStartPlanned;

    private boolean isSnapshotForUpgrade;
    /** When the snapshot in progress began, if this node saw that. */
    private Optional<Long> begunNanos = Optional.empty();

    private Optional<Long> lastDurationNanos = Optional.empty();
    private long lastCommitNanos;

    JobHistory(String job, ControlState state, long startNanos) {
        this.job = job;
        this.state = state;
        this.lastCommitNanos = startNanos;
    }

    /** Takes note of a decision that has just been made, as opposed to one that is replayed from the log. */
    void decided(Decision decision, long nowNanos) {
        switch (decision) {
            case Decision.Resumed resumed -> isStartPlanned = true;
            case Decision.GenerationStarted started -> {
                recoveries += isStartPlanned || started.generation() == 1 ? 0 : 1;
                isStartPlanned = false;
            }
            case Decision.RescaleCommitted rescaled -> rescales++;
            case Decision.SnapshotBegun begun -> {
                begunNanos = Optional.of(nowNanos);
                isSnapshotForUpgrade = begun.operation().isForUpgrade();
            }
            case Decision.SnapshotAborted failed -> aborted++;
            case Decision.SnapshotCommitted snapshot -> {
                committed++;
                isStartPlanned = isSnapshotForUpgrade;
                lastCommitNanos = nowNanos;
                lastDurationNanos = begunNanos.map(begun -> nowNanos - begun);
            }
            default -> {}
        }
    }

    JobSummary summary(Optional<Recommendation> recommendation, long nowNanos) {
        var snapshots = new SnapshotMetrics(
                committed,
                aborted,
                state.lastCommitted()
                        .map(last -> last.parts().stream()
                                .mapToLong(SnapshotPart::bytes)
                                .sum()),
                lastDurationNanos.map(TimeUnit.NANOSECONDS::toMillis),
                TimeUnit.NANOSECONDS.toMillis(nowNanos - lastCommitNanos));
        return new JobSummary(
                job,
                state.phase(),
                state.workers().size(),
                state.groups(),
                state.version(),
                recoveries,
                rescales,
                snapshots,
                recommendation);
    }
}
