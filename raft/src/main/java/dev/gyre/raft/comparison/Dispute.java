package dev.gyre.raft.comparison;

import dev.gyre.raft.engine.Checksum;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The checksums that members have reported for one entry or state, of which some may contradict this member's.
 *
 * <p>A member takes a side only if its checksum contradicts the other side. So one whose program cannot be compared counts for
 * neither.
 */
final class Dispute {
    private final String self;
    private final Checksum own;
    private final SortedMap<String, Checksum> votes = new TreeMap<>();

    Dispute(String self, Checksum own) {
        this.self = self;
        this.own = own;
        votes.put(self, own);
    }

    Checksum own() {
        return own;
    }

    void vote(String member, Checksum checksum) {
        votes.put(member, checksum);
    }

    Checksum voteOf(String member) {
        return Objects.requireNonNull(votes.get(member));
    }

    /** Returns the members that contradict this one. */
    List<String> dissenters() {
        return votersOf(own::contradicts);
    }

    /** Returns whether a majority is on this member's side against each dissenter. */
    boolean isWon(Predicate<Collection<String>> isMajority) {
        return votes.values().stream().filter(own::contradicts).allMatch(other -> isMajority.test(sideOf(own, other)));
    }

    /** Returns the majority that agrees against this member, if there is one. */
    Optional<List<String>> winners(Predicate<Collection<String>> isMajority) {
        return votes.values().stream()
                .filter(own::contradicts)
                .map(other -> sideOf(other, own))
                .filter(isMajority)
                .findFirst();
    }

    /** Returns the other members that are on this one's side against a dissenter. */
    List<String> alliesAgainst(String dissenter) {
        return sideOf(own, voteOf(dissenter)).stream()
                .filter(member -> !member.equals(self))
                .toList();
    }

    private List<String> sideOf(Checksum side, Checksum other) {
        return votersOf(vote -> vote.contradicts(other) && !vote.contradicts(side));
    }

    private List<String> votersOf(Predicate<Checksum> isCounted) {
        return votes.entrySet().stream()
                .filter(vote -> isCounted.test(vote.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
