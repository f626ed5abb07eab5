package dev.gyre.stream.life;

import java.util.List;

/**
 * One operation in a job's history. To add one, add a record here, a way to draw it in {@link Life}, and a case in
 * {@link JobLifeRun}.
 */
sealed interface Step {
    /**
     * Adds records to an existing or a new partition. Records added after a partition's end are read once the job
     * resumes.
     */
    record More(String partition, int records) implements Step {}

    /** Ends a partition after its current records. */
    record End(String partition) implements Step {}

    /** A snapshot on demand. */
    record Snapshot() implements Step {}

    /** Suspends the job with a snapshot. */
    record Suspend() implements Step {}

    /** Resumes the job after a suspension. */
    record Resume() implements Step {}

    /** Rescales the job to a number of workers. */
    record Rescale(int workers) implements Step {}

    /** Rescales the job onto specific workers. */
    record RescaleOnto(List<Integer> workers) implements Step {}

    /** Makes a function of the job throw once, at its next record. */
    record Throw(String function) implements Step {}

    /** Kills a node, and restarts it after a delay. */
    record Kill(int node, int downMillis) implements Step {}

    /** Kills all nodes, and restarts them with the same configuration. */
    record Restart() implements Step {}

    /** Stops all nodes, and restarts the job on their data with different numbers of nodes and workers. */
    record RestartOn(int nodes, int workers) implements Step {}

    /** Stops all nodes, and restarts them with another version of the job that has the same state. */
    record Upgrade() implements Step {}

    /**
     * Stops the job, and restarts all nodes with a changed program. The life goes on at once. If the program is
     * refused, all nodes are restarted with the old one.
     */
    record Deploy(List<Change> changes, Stop stop) implements Step {}

    /** How a job is stopped for a {@link Deploy}. */
    enum Stop {
        KILL,
        SUSPEND,
        /** All input is read. The changed program resumes the completed job. */
        COMPLETE
    }

    /**
     * Restarts one node of a cluster with a changed program, while input arrives and snapshots are requested. After
     * {@code mixedMillis}, the other nodes follow at the same intervals, or the node returns to the old program.
     */
    record Mix(List<Change> changes, int node, int mixedMillis, boolean isWithdrawn) implements Step {}

    /** Reads all input until the job completes, and then resumes it with the input that was added meanwhile. */
    record ReadOn() implements Step {}

    /**
     * A step with its timing.
     *
     * @param isAwaited whether the next step waits until this one is answered
     * @param pauseMillis the delay before the next step
     */
    record Planned(Step step, boolean isAwaited, int pauseMillis) {
        @Override
        public String toString() {
            return step + (isAwaited ? "" : ", unanswered") + ", " + pauseMillis + " ms";
        }
    }
}
