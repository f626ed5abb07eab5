package dev.gyre.raft.replicated;

import com.fasterxml.jackson.annotation.JsonTypeName;

/**
 * A step of a restore, as it is stored in the log. Earlier releases cannot read these entries, so they are proposed only
 * after every member has confirmed that it can.
 */
sealed interface Control {
    /** Starts an upload, whose id is the index of this entry. */
    record Begin(int size, String sha256) implements Control {}

    /** Appends to an upload. */
    @SuppressWarnings("ArrayRecordComponent") // The array is never changed, and entries are not compared.
    record Part(long restore, int offset, byte[] bytes) implements Control {}

    /** Replaces the state with a complete upload that has been verified. */
    record Commit(long restore) implements Control {}

    /** Drops an upload, unless it has grown beyond {@code received} bytes since it was found idle. */
    record Abandon(long restore, int received) implements Control {}

    /**
     * A step with the number by which the proposing node finds the request that waits for it.
     */
    @JsonTypeName("raft_control")
    record Entry(long ticket, Control control) {}
}
