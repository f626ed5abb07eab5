package dev.gyre.stream.checkpoint;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.snapshot.SnapshotStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * The leader's periodic check that the last snapshot is still in the job's snapshot folder. Unlike a bucket, a folder is not
 * fenced, so a job that runs on a copy of the data folders deletes the files as its own. Followers do not check, because
 * the snapshot that they take for the last may have been retired.
 */
final class FolderWatch {
    private static final Logger log = SafeLogger.of(FolderWatch.class);

    /** A check costs as much as that of a new snapshot, of which there is usually one per second. */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final ControlState state;
    private final Consumer<DamagedObjects.Damage> onDamage;
    private long dueNanos = Long.MIN_VALUE;
    private boolean isChecking;
    private Optional<Problem> notice = Optional.empty();

    FolderWatch(ControlState state, Consumer<DamagedObjects.Damage> onDamage) {
        this.onDamage = onDamage;
        this.state = state;
    }

    /** Starts a check if one is due. The last snapshot, if any, must have been written to {@code folder}. */
    void tick(SnapshotStore folder, long nowNanos) {
        if (!isChecking && nowNanos >= dueNanos) {
            dueNanos = nowNanos + INTERVAL.toNanos();
            state.lastCommitted().ifPresent(last -> check(folder, last));
        }
    }

    private void check(SnapshotStore folder, CommittedSnapshot last) {
        isChecking = true;
        Promise.all(last.objects().stream().map(folder::find).toList()).whenDone(found -> {
            isChecking = false;
            var errors = Outcomes.errors(found.orThrow());
            if (errors.isEmpty()) {
                clear();
            } else if (state.lastCommitted().equals(Optional.of(last))) {
                errors.stream()
                        .filter(error -> error.code().equals(ErrorCode.KEY_DOES_NOT_EXIST))
                        .findFirst()
                        .ifPresent(error -> report(last, error.text()));
            }
        });
    }

    private void report(CommittedSnapshot last, String reason) {
        var problem = JobProblem.SNAPSHOT_FILE_MISSING.problem("the job cannot recover from snapshot " + last.snapshot()
                + ": " + reason + ". Stop any job that runs on a copy of the data folders, and take a snapshot");
        if (notice.isEmpty()) {
            log.warn("{}", problem);
        }
        notice = Optional.of(problem);
        if (state.phase() == JobPhase.RUNNING) { // or the next snapshot would refer to the file again
            onDamage.accept(new DamagedObjects.Damage(last.snapshot(), List.copyOf(last.objects()), reason));
        }
    }

    void clear() {
        notice = Optional.empty();
    }

    /** Returns a notice if a check has missed a file, until another finds all. */
    Optional<Problem> notice() {
        return notice;
    }
}
