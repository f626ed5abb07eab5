package dev.gyre.stream.node;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.checkpoint.StoredSnapshot;
import dev.gyre.stream.control.Announcement;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.manifest.Compatibility;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * The comparison of a node's program, if it is not the job's, with the manifest of the last snapshot. The job switches
 * only to a program that has passed it. A new location of snapshots is tried first, again and again until it works.
 */
final class ProgramCheck {
    private static final Logger log = SafeLogger.of(ProgramCheck.class);

    /** The pause before a location that has failed is tried again. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    private final Plan plan;
    private final ControlState state;
    private final Function<CommittedSnapshot, Promise<StoredSnapshot>> snapshots;
    private final Consumer<Announcement> coordinator;
    private final Supplier<Promise<?>> locationTrial;
    private boolean isReading;
    private Optional<String> obstacle = Optional.empty();
    private long triedNanos;

    ProgramCheck(
            Plan plan,
            ControlState state,
            Function<CommittedSnapshot, Promise<StoredSnapshot>> snapshots,
            Supplier<Promise<?>> locationTrial,
            Consumer<Announcement> coordinator) {
        this.locationTrial = locationTrial;
        this.plan = plan;
        this.state = state;
        this.snapshots = snapshots;
        this.coordinator = coordinator;
    }

    /** Checks the program of a registered worker, unless the state has the result or needs none. Call this periodically. */
    void runIfNeeded(int worker, long incarnation, long nowNanos) {
        if (state.lastCommitted().isEmpty()
                || state.hasCurrentProgram(worker)
                || state.hasSnapshotProgram(worker)
                || state.verdict(worker).isPresent()) {
            obstacle = Optional.empty();
            return;
        }
        if (isReading || (obstacle.isPresent() && nowNanos - triedNanos < RETRY_DELAY.toNanos())) {
            return;
        }
        isReading = true;
        triedNanos = nowNanos;
        locationTrial.get().whenDone(outcome -> {
            obstacle = Outcomes.error(outcome).map(RpcError::text);
            isReading = false;
            state.lastCommitted().filter(last -> obstacle.isEmpty()).ifPresent(last -> compare(last, incarnation));
        });
    }

    /** Returns why the node cannot use its new location of snapshots, if it cannot. */
    Optional<String> obstacle() {
        return obstacle;
    }

    private void compare(CommittedSnapshot last, long incarnation) {
        isReading = true;
        var against = state.snapshotFingerprint();
        snapshots.apply(last).whenDone(outcome -> {
            isReading = false;
            if (outcome instanceof Outcome.Ok<StoredSnapshot>(var stored)) {
                coordinator.accept(new Announcement.Checked(incarnation, against, refusal(stored)));
            } else { // it may have been retired meanwhile, and the next call reads its successor
                log.debug("cannot read snapshot {} to check this node's program: {}", last.snapshot(), outcome);
            }
        });
    }

    private Optional<String> refusal(StoredSnapshot stored) {
        return Compatibility.refusal(Compatibility.compare(stored.state(), plan.program()))
                .map(failure -> ReportSender.shortened(String.valueOf(failure.getMessage())));
    }
}
