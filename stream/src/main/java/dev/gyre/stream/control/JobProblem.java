package dev.gyre.stream.control;

import dev.gyre.core.ProblemCode;

/**
 * The codes of a job's problems, and of the reasons for which it refuses or aborts a request. The notices of its
 * operators have the codes of {@link dev.gyre.stream.api.OperatorProblem}. Later releases may add constants.
 *
 * @see dev.gyre.stream.handle.JobStatus#findings
 * @see dev.gyre.stream.handle.JobHandle#problemOf
 * @since 0.4.0
 */
public enum JobProblem implements ProblemCode {
    /** The job has stopped, because it would fail again. */
    JOB_FAILED,

    /** A worker has thrown an exception, and the job has restarted from its last snapshot. */
    WORKER_FAILED,

    /** A worker has stopped sending heartbeats or has restarted, which ended a generation. */
    WORKER_LOST,

    /**
     * Two running nodes cannot reach each other, so the job uses at most one of them.
     *
     * @since 0.6.0
     */
    LINK_CUT,

    /** A worker of a local job has not reported for several seconds. */
    WORKER_BLOCKED,

    /** Fewer workers are available than the job should have, or than a rescale asks for. */
    TOO_FEW_WORKERS,

    /** All snapshots since the last committed one were aborted. */
    SNAPSHOTS_FAILING,

    /** The job has committed no snapshot for a minute longer than its interval. */
    SNAPSHOT_OVERDUE,

    /** A node has failed to read the last snapshot. */
    SNAPSHOT_UNREADABLE,

    /** A file of the last snapshot has disappeared from the snapshot folder. */
    SNAPSHOT_FILE_MISSING,

    /** An object that the last snapshot needs has been found to be damaged or missing. */
    SNAPSHOT_DAMAGED,
    /** The job has stopped, because the snapshot that it has to restore is damaged or missing. */
    SNAPSHOT_UNUSABLE,
    /** A resumption is refused, because the job no longer has that older snapshot, or the input after it. */
    SNAPSHOT_NOT_RETAINED,

    /** A local job does not start, because its data folder has snapshots but no control log. */
    CONTROL_LOG_MISSING,

    /** A new cluster would start without state, although its folder has another cluster's snapshots of the same job. */
    SNAPSHOTS_NOT_RESUMED,

    /** The bucket of the snapshots answers no requests. */
    SNAPSHOT_BUCKET_SILENT,

    /** The leader cannot record a start or a snapshot in the job's bucket. */
    SNAPSHOT_POINTER_BLOCKED,

    /** A node cannot use its new location of snapshots, and so gets no work. */
    SNAPSHOT_LOCATION_UNUSABLE,

    /** A node has been restoring its state for several seconds. */
    RESTORE_SLOW,

    /** A rescale, a savepoint or a query is working through a large state. */
    STATE_IN_TRANSIT,

    /** A rescale takes longer than its timeout. */
    RESCALE_SLOW,

    /** The nodes do not see the same input files. */
    INPUT_NOT_SHARED,

    /** The job cannot start, because its savepoint cannot be read. */
    SAVEPOINT_MISSING,

    /** The job has run before, and does not use the savepoint that its program names. */
    SAVEPOINT_IGNORED,

    /** A node gets no work, because it runs another program than the job. */
    PROGRAM_DIFFERS,

    /** A node is comparing its program with the last snapshot. */
    PROGRAM_UNCHECKED,

    /** A node's program cannot resume from the job's snapshots. */
    PROGRAM_REFUSED,

    /** A node has not caught up with the job's log yet. */
    JOB_STATE_UNKNOWN,

    /** A node cannot reach a majority of the job's voters, or has been removed. */
    JOB_LEADER_UNREACHABLE,

    /** A node's worker is not registered with the leader yet. */
    WORKER_UNREGISTERED,

    /** A node has given up its work, and takes no more. */
    WORKER_DRAINING,

    /** No snapshot has the starting positions of the sources yet. */
    START_POSITIONS_UNSAVED,

    /** A request is refused, because the job is complete. */
    JOB_COMPLETE,

    /** A request is refused, because the job is suspended. */
    JOB_SUSPENDED,

    /** A resumption is refused, because the job is neither suspended nor complete. */
    JOB_NOT_STOPPED,

    /** A cancellation is refused, because no rescale is in progress. */
    NO_RESCALE_IN_PROGRESS,

    /** A rescale asks for no workers, or for more than the job has key groups. */
    INVALID_WORKER_COUNT,

    /** A request names a node or a worker that is unknown or lost, or has another program. */
    WORKER_UNAVAILABLE,

    /** A request is refused, because too many are waiting for the job. */
    JOB_QUEUE_FULL,

    /** A request was not started, because it did not reach the job's leader. */
    JOB_REQUEST_UNDELIVERED,

    /** The job has not answered a request in time, and may still carry it out. */
    JOB_REQUEST_TIMED_OUT,

    /** A request to a job has a wrong path, method, parameter or body. */
    JOB_REQUEST_INVALID,

    /** The node or the server has no job of the given name. */
    JOB_NOT_FOUND,

    /** The job has been closed, or its node has shut down. */
    JOB_CLOSED,

    /** A node was added to or removed from only some of the job's Raft groups. */
    NODE_CHANGE_INCOMPLETE,

    /** The snapshot for a request was aborted. */
    SNAPSHOT_ABORTED,

    /** A rescale was aborted, and the job recovers from its last snapshot. */
    RESCALE_ABORTED,

    /** The job is suspended, but a worker ended before it confirmed the commit of its last output. */
    LAST_OUTPUT_UNCONFIRMED,

    /** A savepoint is refused, because the node is writing another. */
    SAVEPOINT_IN_PROGRESS,

    /** A savepoint cannot be written or deleted at the given location. */
    SAVEPOINT_LOCATION_UNUSABLE,

    /** A savepoint was written or deleted only in part. */
    SAVEPOINT_INCOMPLETE,

    /** A savepoint cannot be written or deleted, because the job has committed no snapshot. */
    NO_SNAPSHOT_YET
}
