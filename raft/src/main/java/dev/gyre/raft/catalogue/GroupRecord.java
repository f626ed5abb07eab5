package dev.gyre.raft.catalogue;

import dev.gyre.raft.core.Membership;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The catalogue's record of one group.
 *
 * @param kind the kind under which nodes host the group, or the empty string if the program adds it at each node
 * @param number the number of the Raft group, or 0 if it has yet to be founded
 * @param members the founders, and later the members as their leader has last reported them. For a dropped group, these
 *     are the nodes that have yet to delete their files
 * @param discarded the members that have deleted their own replica of a group without a kind
 */
public record GroupRecord(
        String name, String kind, long number, Membership members, List<String> discarded, boolean dropped) {
    static GroupRecord of(String name, String kind, Membership founders) {
        return new GroupRecord(name, kind, 0, founders, List.of(), false);
    }

    /** Returns whether the group has been created, and may still be founded. */
    public boolean awaitsFounding() {
        return number == 0 && !dropped;
    }

    GroupRecord reported(long reportedNumber, Membership reportedMembers) {
        var remaining = discarded.stream().filter(reportedMembers::isVoter).toList();
        return new GroupRecord(name, kind, reportedNumber, reportedMembers, remaining, false);
    }

    /** Returns the record of this group as dropped, or none if no node has anything left to delete. */
    Optional<GroupRecord> droppedAt(List<String> nodes) {
        return nodes.isEmpty()
                ? Optional.empty()
                : Optional.of(new GroupRecord(name, kind, number, Membership.of(nodes), List.of(), true));
    }

    /** Returns the record after a node has deleted its replica, or none if a majority of the voters has done so. */
    Optional<GroupRecord> discardedAt(String node, List<String> cluster) {
        var nodes =
                Stream.concat(discarded.stream(), Stream.of(node)).distinct().toList();
        // Voters outside the cluster cannot report their deletions.
        var reporting = Membership.of(
                members.voters().stream().filter(cluster::contains).toList());
        return reporting.isQuorum(nodes::contains)
                ? Optional.empty()
                : Optional.of(new GroupRecord(name, kind, number, members, nodes, false));
    }

    GroupRecord rejoinedBy(String node) {
        var nodes = discarded.stream().filter(other -> !other.equals(node)).toList();
        return new GroupRecord(name, kind, number, members, nodes, false);
    }
}
