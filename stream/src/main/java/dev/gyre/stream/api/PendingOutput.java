package dev.gyre.stream.api;

/**
 * How much output a sink's writer holds that only a committed snapshot can release. The constants are in ascending
 * order of urgency.
 *
 * @see Sink.Writer#pendingOutput
 */
public enum PendingOutput {
    /** Nothing waits for a snapshot. */
    NONE,

    /** Some output waits. A job that takes no periodic snapshots takes one within about five seconds. */
    SOME,

    /** So much waits that the job takes a snapshot as soon as it can, whatever its interval. */
    MUCH,

    /**
     * The writer has no room left. The job takes a snapshot as soon as it can, and applies backpressure until then. The
     * writer still receives the records that are queued ahead of the snapshot's barrier, or of the markers of a
     * rescale, because neither could finish otherwise.
     */
    FULL
}
