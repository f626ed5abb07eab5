package dev.gyre.stream.control;

import dev.gyre.core.Internal;

/**
 * Internal. A run of snapshots that have all been aborted since the last committed one. Applications see it as a notice
 * in the job's status.
 *
 * @param since the id of the first aborted snapshot
 * @param failed the number of aborted snapshots, at least 1
 * @param reason why the latest one was aborted
 * @hidden
 */
@Internal
public record SnapshotTrouble(long since, int failed, String reason) {
    /** Returns this run, extended by one more failure. */
    SnapshotTrouble again(String latest) {
        return new SnapshotTrouble(since, failed + 1, latest);
    }

    /** Returns the notice for the user: what is failing, why, and what that means for the job. */
    String notice(ControlState state) {
        var cause = "snapshots have been failing since snapshot " + since + " (failed: " + failed + "): " + reason;
        if (state.stoppedBy().isPresent()) {
            return cause;
        }
        var consequence = state.areSourcesFinished()
                ? "All sources have ended, and the job will complete with the first snapshot that succeeds"
                : "The job keeps running, but a failure would restart it "
                        + state.lastCommitted()
                                .map(last -> "from snapshot " + last.snapshot())
                                .orElse("from its beginning");
        return cause + ". " + consequence + "; snapshots are retried automatically";
    }
}
