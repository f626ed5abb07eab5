package dev.gyre.replica;

/**
 * A client's knowledge of its {@linkplain Context#session session}, and so of the locks or registrations that the
 * machine has {@linkplain Machine#sessionEnded tied to it}.
 *
 * @see ReplicaClient#onSessionState
 * @since 0.4.0
 */
public enum SessionState {
    /** The client has opened a new session. */
    CONNECTED,

    /**
     * The group has confirmed no request that was sent in the last two thirds of the session timeout, so the session
     * may expire after the remaining third. Stop using whatever is tied to it.
     */
    SUSPENDED,

    /** The group has confirmed a suspended session, and whatever is tied to it is still valid. */
    RECONNECTED,

    /**
     * The session is over, because the group has ended it, it has been suspended for a whole session timeout, or the
     * client's own replica has stopped. The client opens a new one for further commands.
     */
    LOST
}
