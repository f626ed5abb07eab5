package dev.gyre.raft.shared;

/**
 * The term in which a node founds new groups. It is later than any term of the groups that the node has stopped.
 *
 * <p>A group may be deleted and founded again under the same name while messages of the old one are still in flight.
 * Replies and forwarded proposals do not carry the number of their group, and a group that has committed nothing has no
 * number to compare. But every message has a term. If the new group starts beyond the terms of the old one, Raft itself
 * rejects all old messages. One number for all groups avoids keeping anything per deleted name.
 */
public final class FoundingTerm {
    /**
     * A leader or candidate needs the votes or pre-votes of a quorum, so it is at most one term ahead of some founder.
     */
    public static final int MARGIN = 2;

    private long term;

    FoundingTerm() {}

    /** Returns the term, which is 0 until a group has been stopped. */
    public long get() {
        return term;
    }

    /** Records the last term of a group that has been stopped. */
    public void stoppedIn(long lastTerm) {
        if (lastTerm > 0) {
            term = Math.max(term, lastTerm + MARGIN);
        }
    }
}
