package dev.gyre.raft.replicated;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import java.util.List;

/**
 * The protocol with which an operator prepares a node for maintenance, and checks which members are alive. Every service
 * that serves {@link Admin} serves it too. Most users send these messages through the command {@code raft-admin} or the
 * class {@code AdminClient}, but any client can send them as JSON:
 *
 * <pre>
 * {"type":"raft_drain","node":"n0","msg_id":1}
 * </pre>
 *
 * <p>Any member accepts the requests, and forwards them to the node that they name.
 */
@Requires(Role.MEMBER)
public sealed interface Maintenance {
    /**
     * {@linkplain dev.gyre.raft.RaftService#drain Drains} a node, so that it leads nothing until it is undrained or
     * restarted. The reply, a {@link DrainOk}, is sent when the node has handed over its leadership. If no other voter
     * can take over, the request fails and does not leave the node draining. It can safely be repeated.
     *
     * @param node the id of a running member
     */
    @Requires(Role.ADMIN)
    @JsonTypeName("raft_drain")
    record Drain(String node) implements Maintenance {}

    /**
     * Lets a drained node lead again. The reply is a {@link DrainOk}, also if the node was not draining.
     *
     * @param node the id of a running member
     */
    @Requires(Role.ADMIN)
    @JsonTypeName("raft_undrain")
    record Undrain(String node) implements Maintenance {}

    /** The reply to {@link Drain} and {@link Undrain}. */
    @JsonTypeName("raft_drain_ok")
    record DrainOk() implements Maintenance {}

    /** Asks a node which members are alive, and whether it is draining. The reply is a {@link LivenessOk}. */
    @Requires(Role.READ)
    @JsonTypeName("raft_liveness")
    record Liveness() implements Maintenance {}

    /**
     * One node's view of which members are {@linkplain dev.gyre.raft.RaftService#liveMembers alive}.
     *
     * @param node the id of the node that replies
     * @param live the ids of the members that are alive, sorted
     * @param silent the ids of the other members, sorted. They are down, slow or cut off
     * @param draining whether the node that replies is draining
     */
    @JsonTypeName("raft_liveness_ok")
    record LivenessOk(String node, List<String> live, List<String> silent, boolean draining) implements Maintenance {}
}
