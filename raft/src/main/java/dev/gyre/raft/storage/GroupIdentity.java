package dev.gyre.raft.storage;

import dev.gyre.raft.core.Position;

/**
 * Which group a log is of, and what its node has forgotten of it. Two groups may have one name: when most nodes start on empty folders, they begin anew, and the log of one that was away is of another
 * history, though terms and indices may be the same.
 *
 * @param number drawn by whoever led the group first; 0 in groups that are older than such numbers
 * @param isCertain whether an entry was committed under it: before that another leader may draw another
 * @param learnsUpTo the node has lost its log, or a part of it, and others may have been promised all up to there; {@link Position#START} if not
 * @param forgottenTerm up to this term it may have voted, and does not know for whom; 0 if it remembers
 */
public record GroupIdentity(long number, boolean isCertain, Position learnsUpTo, long forgottenTerm) {
    /** Of a log that names no group. */
    public static final GroupIdentity NONE = new GroupIdentity(0, false, Position.START, 0);

    /** The same node, in a group of another number. */
    public GroupIdentity of(long otherNumber, boolean certain) {
        return new GroupIdentity(otherNumber, certain, learnsUpTo, forgottenTerm);
    }

    /** Whether it says anything of the group: what a node has to learn does not. */
    public boolean namesGroup() {
        return number != 0 || isCertain || forgottenTerm != 0;
    }

    /** The same node, which has to learn at least so much. */
    GroupIdentity learningUpTo(Position end) {
        return learnsUpTo.isAtLeastAsUpToDateAs(end) ? this : new GroupIdentity(number, isCertain, end, forgottenTerm);
    }
}
