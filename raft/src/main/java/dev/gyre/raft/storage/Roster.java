package dev.gyre.raft.storage;

import dev.gyre.core.Internal;
import java.util.List;
import java.util.Optional;

/**
 * Internal: a leader's record of the address and the known progress of each member. It accompanies every entry and
 * snapshot that names the members or starts a term, and is stored in the same batch.
 *
 * @param term the term of the leader that wrote it
 * @param revision orders the rosters of one term
 * @param membershipIndex the index of the membership that it describes
 * @param members the record of each member
 * @hidden
 */
@Internal
public record Roster(long term, long revision, long membershipIndex, List<Member> members) {
    /** The roster of a log that has none. */
    public static final Roster NONE = new Roster(0, 0, 0, List.of());

    /** Copies the list of members. */
    public Roster {
        members = List.copyOf(members);
    }

    /**
     * The record of one member.
     *
     * @param id the member's id
     * @param address where it listens, as {@code host:port}; empty if that is unknown or the host uses no addresses
     * @param floor the least that it is known to have stored
     * @hidden
     */
    @Internal
    public record Member(String id, String address, Floor floor) {}

    /**
     * A lower bound on what a member has stored. A member that has less was started on an old copy of its folder.
     *
     * @param term a term that it has reached
     * @param index the index of a committed entry that it has acknowledged
     * @hidden
     */
    @Internal
    public record Floor(long term, long index) {
        /** The floor of a member about which nothing is known. */
        public static final Floor NONE = new Floor(0, 0);
    }

    /** Returns the member with this id, if there is one. */
    public Optional<Member> member(String id) {
        return members.stream().filter(member -> member.id.equals(id)).findFirst();
    }

    /** Returns whether this roster replaces {@code other}. */
    public boolean isNewerThan(Roster other) {
        return term > other.term || (term == other.term && revision > other.revision);
    }
}
