package dev.gyre.stream.node;

import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import java.util.List;
import java.util.Optional;

/**
 * The requests by which administrators list and change the nodes of a job. Any node of the job answers, and forwards
 * what a leader has to do. Each request is idempotent. An error with a {@linkplain dev.gyre.core.ErrorCode#definite()
 * definite} code means that nothing was changed.
 */
public sealed interface MembershipAdminMessage {
    /**
     * Removes a node that will not come back from all Raft groups, the job's and any others. If it has work, that is moved to other nodes
     * first. If it was a voter, a spare is promoted in its place.
     *
     * @param node the node's id
     */
    @Requires(Role.ADMIN)
    record RemoveNode(String node) implements MembershipAdminMessage {}

    /**
     * Adds a node that is not a member. It catches up as a learner, and is promoted if a voter's place is free.
     *
     * @param node the node's id, which may be new
     * @param address its {@code host:port}; not needed if it has connected to the node that gets this request
     */
    @Requires(Role.ADMIN)
    record AddNode(String node, Optional<String> address) implements MembershipAdminMessage {}

    /** Removes a node from the job's groups and adds it again as a new member, which voids its earlier votes and acknowledgements. */
    @Requires(Role.ADMIN)
    record ReplaceNode(String node) implements MembershipAdminMessage {}

    /** The reply to a completed change. */
    record NodesOk() implements MembershipAdminMessage {}

    /** Requests the members of the job's Raft groups. */
    @Requires(Role.READ)
    record ListNodes() implements MembershipAdminMessage {}

    /**
     * The reply to {@link ListNodes}, as far as the replying node knows.
     *
     * @param groups the Raft groups of that node
     */
    record NodeList(List<GroupMembers> groups) implements MembershipAdminMessage {}

    /**
     * The members of a Raft group.
     *
     * @param group the group's name: {@code job} holds the control log, and {@code snapshots} the snapshots
     * @param voters the members of which a majority must be running
     * @param spares the learners, which are promoted when a voter is removed
     */
    record GroupMembers(String group, List<String> voters, List<String> spares) {}

    /**
     * One step of a change, which a node sends to the leader of {@code group}.
     *
     * @param isRemoval true to remove the node, false to add it
     * @param address the address of a node that is added, if the sender knows it
     */
    @Requires(Role.MEMBER)
    record ChangeGroup(String group, String node, boolean isRemoval, Optional<String> address)
            implements MembershipAdminMessage {}
}
