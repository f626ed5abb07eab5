package dev.gyre.raft.replicated;

/**
 * The effect that a request can have on the size of the state, as returned by {@link StateMachine#growthOf}. It
 * determines whether the request is accepted while the state exceeds its quota.
 */
public enum Growth {
    /** The request can make the state larger. It is refused while the state exceeds its quota. */
    POSSIBLE,
    /** The request frees space or needs none, as a delete does. It is accepted even then, and while the disks are full. */
    NONE,
    /**
     * The effect is not declared. While the state exceeds its quota, the node measures the effect of one request of
     * each type, and refuses the types that made the state larger.
     */
    UNKNOWN
}
