package dev.gyre.stream.api;

/**
 * A request that a source has made to its external system, because the job needs an answer that is not older than the request.
 * The watermark waits for it, so that it never passes a record that could have been read.
 *
 * @see Source#refreshPartitions
 * @see Source.Partition#refreshStatus
 * @see dev.gyre.stream.connector.RefreshRequests
 * @since 0.5.0
 */
@FunctionalInterface
public interface Refresh {
    /** The refresh of a source that asks its external system whenever it is listed or polled. */
    Refresh DONE = () -> true;

    /** Returns whether the answer has arrived. This method is called every few milliseconds until it has, and must not block. */
    boolean isDone();
}
