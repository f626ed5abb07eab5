package dev.gyre.raft.replicated;

/** Whether a request can make the state larger, and so whether it is accepted while the state exceeds its quota. */
public enum Growth {
    /** The request can make the state larger. It is refused while the state exceeds its quota. */
    POSSIBLE,
    /** The request frees space or needs none, as a delete does. It is always accepted. */
    NONE,
    /**
     * The state machine does not say. While the state exceeds its quota, the node measures the effect of one request of
     * each type, and refuses the types that made the state larger.
     */
    UNKNOWN
}
