package dev.gyre.raft.replicated;

import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import java.util.List;

/**
 * What operators ask any replica, and what it answers; on the wire {@code {"type":"raft_replicas"}}. The page of a node on a network shows this.
 */
@Requires(Role.MEMBER)
public sealed interface Replicas {
    /** Asks a replica how it stands. */
    @Requires(Role.READ)
    record RaftReplica() implements Replicas {}

    /**
     * How a replica stands.
     *
     * @param node where it is
     * @param role {@code leader}, {@code follower}, or one of those that seek to lead
     * @param leader the node that leads as far as this one knows, or nothing
     * @param members who takes part as far as this one knows, those included that only learn
     * @param commitIndex the last entry that is committed as far as this one knows
     * @param appliedIndex the last entry that its state has in it
     */
    record RaftReplicaOk(
            String node,
            String role,
            long term,
            String leader,
            List<String> members,
            long commitIndex,
            long appliedIndex)
            implements Replicas {}

    /** Asks a replica how all members stand. */
    @Requires(Role.READ)
    record RaftReplicas() implements Replicas {}

    /**
     * How all members stand.
     *
     * @param silent those that have not answered in time
     */
    record RaftReplicasOk(List<RaftReplicaOk> replicas, List<String> silent) implements Replicas {}
}
