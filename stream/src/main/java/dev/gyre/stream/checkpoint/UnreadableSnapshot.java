package dev.gyre.stream.checkpoint;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Problem;
import dev.gyre.core.RpcError;
import dev.gyre.stream.api.FailureFinding;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.snapshot.SnapshotStore;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The failure to read the snapshot that a generation starts from. */
public final class UnreadableSnapshot extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    /** The job's log keeps a failure as one string, which therefore carries the code. */
    private static final String CODE = "[" + JobProblem.SNAPSHOT_UNUSABLE.id() + "]";

    private final long snapshot;
    private final RpcError error;

    UnreadableSnapshot(long snapshot, RpcError error) {
        super("the snapshot cannot be read: " + error.text());
        this.snapshot = snapshot;
        this.error = error;
    }

    /** Returns whether the store has answered that the data is missing or damaged. Otherwise it is only unavailable. */
    public boolean isLost() {
        return isLoss(error);
    }

    /** Returns whether an object is missing, as all are while a file server is not mounted. */
    public boolean isMissing() {
        return error.code().equals(ErrorCode.KEY_DOES_NOT_EXIST);
    }

    public static boolean isLoss(RpcError error) {
        return Stream.of(SnapshotStore.DAMAGED, ErrorCode.KEY_DOES_NOT_EXIST, ErrorCode.PRECONDITION_FAILED)
                .anyMatch(error.code()::equals);
    }

    /** Returns the failure that stops the job when retries have not helped. */
    public PermanentFailure toPermanentFailure(List<Long> olderSnapshots) {
        var otherwise = olderSnapshots.isEmpty()
                ? "start in a new folder"
                : "resume from one of the snapshots " + olderSnapshots
                        + " (job resume --snapshot, or --job-older-snapshot for a local job), which repeats the output that has followed it";
        var failure = new PermanentFailure(
                "snapshot " + snapshot,
                "cannot be read: " + error.text() + " " + CODE + "; restore its files from a backup, or " + otherwise,
                this);
        return FailureFinding.attach(findingIn(CODE).orElseThrow(), failure);
    }

    /** Returns a finding if the failure that has stopped a job has the code of an unusable snapshot. */
    public static Optional<Problem> findingIn(String failure) {
        return failure.contains(CODE)
                ? Optional.of(JobProblem.SNAPSHOT_UNUSABLE.problem(
                        "the job cannot resume from its last snapshot; its failure names the alternatives"))
                : Optional.empty();
    }
}
