package dev.gyre.core;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * The members of the cluster and their addresses. A service that manages membership, such as a Raft group,
 * publishes it here, and the host connects to the members. Addresses have the form {@code host:port}; hosts without a
 * real network ignore them. A directory may be used only on the node's thread.
 */
public interface PeerDirectory {
    /** The directory of a host that routes by node id and treats every node as a member. */
    PeerDirectory NONE = new PeerDirectory() {};

    /**
     * Returns the address of a node, if the host knows one. For this node, it is the advertised address. For another
     * node, it is the address that the node advertised when it last connected, or else the published or configured one.
     */
    default Optional<String> addressOf(String node) {
        return Optional.empty();
    }

    /**
     * Replaces the members that {@code group} has published. The host connects to them, and disconnects from former
     * members that no other group lists. A published address takes precedence over a configured one.
     *
     * @param members the members, or none to withdraw the group, as if it had never published any
     * @param addresses the addresses of those members whose address is known
     */
    default void publish(String group, Collection<String> members, Map<String, String> addresses) {}

    /**
     * Gives the host an address at which to try a node, without making that node a member.
     *
     * @throws IllegalArgumentException if the host uses addresses and this one is malformed
     */
    default void introduce(String node, String address) {}

    /**
     * Advises the client whose request is being handled to send later requests to another node, such as the leader. The
     * request itself must still be answered. This is only a hint: it has no effect unless the client is a
     * {@code NetClient} that has been given or has discovered that node's address. It is cheap enough to be called for every request.
     */
    default void recommendNode(String node) {}

    /**
     * Returns whether this node has an open connection to another. The other's process is then running and reachable, although its
     * service may be busy. Only a real network has connections, so the default implementation returns false.
     *
     * @since 0.4.0
     */
    default boolean isConnected(String node) {
        return false;
    }

    /** Returns whether a group lists this node. Until a group has published its members, every node is a member. */
    default boolean isMember(String node) {
        return true;
    }
}
