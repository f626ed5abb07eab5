package dev.gyre.raft.replicated;

import dev.gyre.core.Internal;
import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import java.util.List;

/**
 * The read-only status protocol of every {@link ReplicatedNode}, which the status page of a networked node displays. A
 * client with the read role sends {@code {"type":"raft_replica"}} for the status of one node, or
 * {@code {"type":"raft_replicas"}} for that of all members. {@link Admin.Status} returns more details about one node.
 *
 * @hidden
 */
@Requires(Role.MEMBER)
@Internal
public sealed interface Replicas {
    /**
     * Asks a node for its own status. The reply is a {@link RaftReplicaOk}.
     *
     * @hidden
     */
    @Requires(Role.READ)
    @Internal
    record RaftReplica() implements Replicas {}

    /**
     * The status of one replica, from its own point of view.
     *
     * @param node the id of the node
     * @param role {@code leader}, {@code follower}, {@code pre_candidate} or {@code candidate}
     * @param term the node's current term
     * @param leader the id of the leader, or an empty string if the node knows none
     * @param members the ids of the voters and learners, sorted
     * @param commitIndex the index of the last entry that the node knows to be committed
     * @param appliedIndex the index of the last entry that the node has applied to its state
     * @hidden
     */
    @Internal
    record RaftReplicaOk(
            String node,
            String role,
            long term,
            String leader,
            List<String> members,
            long commitIndex,
            long appliedIndex)
            implements Replicas {}

    /**
     * Asks a node to collect the status of all members. The reply is a {@link RaftReplicasOk}.
     *
     * @hidden
     */
    @Requires(Role.READ)
    @Internal
    record RaftReplicas() implements Replicas {}

    /**
     * The status of all members.
     *
     * @param replicas the status of the node that was asked, followed by those of the other members that replied
     * @param silent the ids of the members that did not report a status within 500 ms
     * @hidden
     */
    @Internal
    record RaftReplicasOk(List<RaftReplicaOk> replicas, List<String> silent) implements Replicas {}
}
