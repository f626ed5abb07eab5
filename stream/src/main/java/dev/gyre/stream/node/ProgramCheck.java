package dev.gyre.stream.node;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.stream.checkpoint.StoredSnapshot;
import dev.gyre.stream.control.Announcement;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.manifest.Compatibility;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The comparison of a node's program, if it is not the job's, with the manifest of the last snapshot. The job switches
 * only to a program that has passed it.
 */
final class ProgramCheck {
    private static final Logger log = LoggerFactory.getLogger(ProgramCheck.class);

    private final Plan plan;
    private final ControlState state;
    private final Function<CommittedSnapshot, Promise<StoredSnapshot>> snapshots;
    private final Consumer<Announcement> coordinator;
    private boolean isReading;

    ProgramCheck(
            Plan plan,
            ControlState state,
            Function<CommittedSnapshot, Promise<StoredSnapshot>> snapshots,
            Consumer<Announcement> coordinator) {
        this.plan = plan;
        this.state = state;
        this.snapshots = snapshots;
        this.coordinator = coordinator;
    }

    /** Checks the program of a registered worker, unless the state has the result or needs none. Call this periodically. */
    void runIfNeeded(int worker, long incarnation) {
        var last = state.lastCommitted();
        if (isReading
                || last.isEmpty()
                || state.hasCurrentProgram(worker)
                || state.hasSnapshotProgram(worker)
                || state.verdict(worker).isPresent()) {
            return;
        }
        isReading = true;
        var against = state.snapshotFingerprint();
        snapshots.apply(last.get()).whenDone(outcome -> {
            isReading = false;
            if (outcome instanceof Outcome.Ok<StoredSnapshot>(var stored)) {
                coordinator.accept(new Announcement.Checked(incarnation, against, refusal(stored)));
            } else { // it may have been retired meanwhile, and the next call reads its successor
                log.debug(
                        "cannot read snapshot {} to check this node's program: {}",
                        last.get().snapshot(),
                        outcome);
            }
        });
    }

    private Optional<String> refusal(StoredSnapshot stored) {
        return Compatibility.refusal(Compatibility.compare(stored.state(), plan.program()))
                .map(failure -> ReportSender.shortened(String.valueOf(failure.getMessage())));
    }
}
