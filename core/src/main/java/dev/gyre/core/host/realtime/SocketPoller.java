package dev.gyre.core.host.realtime;

/**
 * Sockets that the node's own thread serves, between its turns. What they bring goes to the {@link Inbox}, and the node
 * sleeps on them. So no second thread has to be woken for a message.
 */
public interface SocketPoller {
    /** Serves what is ready, and does not wait. For the node's thread. */
    void poll();

    /**
     * Waits until something is ready and serves it, or until {@link #wake}; it may return earlier. For the node's thread.
     *
     * @param nanos how long at most, above zero; {@link Long#MAX_VALUE} is for ever
     */
    void await(long nanos);

    /** Ends the {@link #await} that is under way, or else the next one. For any thread. */
    void wake();
}
