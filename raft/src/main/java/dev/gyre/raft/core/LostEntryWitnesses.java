package dev.gyre.raft.core;

import java.util.TreeMap;

/**
 * What others have of the entries that this node has lost, as candidates tell it. An entry was committed only when a quorum had it. So if those who may have had it are too few, nobody was ever told that
 * it is stored, and it is given up (Alagappan et al., FAST 2018): or one damaged disk could stop a group of two for good.
 *
 * <p>A candidate counts if its term is later than the loss. What was committed on the word of this node is in the logs of a quorum in all later terms; but in the term of the loss, or before, a candidate
 * may have asked first and have got the entry then.
 */
final class LostEntryWitnesses {
    private final TreeMap<String, Position> ends = new TreeMap<>();
    private long lossTerm = Long.MAX_VALUE;

    /** @param term of this node when it found the loss; until this is told, nobody counts */
    void countFrom(long term) {
        lossTerm = term;
    }

    /** Forgets all witnesses and counts no more: the members are not known for certain. */
    void stopCounting() {
        lossTerm = Long.MAX_VALUE;
        ends.clear();
    }

    void add(String candidate, Position end, long term) {
        if (term > lossTerm) {
            ends.put(candidate, end);
        }
    }

    LostEntryWitnesses with(String candidate, Position end, long term) {
        var more = new LostEntryWitnesses();
        more.lossTerm = lossTerm;
        more.ends.putAll(ends);
        more.add(candidate, end, term);
        return more;
    }

    /** The end of what may have been committed, of what this node had up to {@code lost}. */
    Position committedAtMost(Position lost, Membership members) {
        if (ends.isEmpty() || members.voters().isEmpty()) {
            return lost;
        }
        if (members.isQuorum(node -> !ends.containsKey(node))) {
            return lost;
        }
        var longest = Position.START;
        for (var end : ends.values()) {
            longest = end.isAtLeastAsUpToDateAs(longest) ? end : longest;
        }
        return lost.isAtLeastAsUpToDateAs(longest) ? longest : lost;
    }
}
