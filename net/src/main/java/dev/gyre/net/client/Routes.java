package dev.gyre.net.client;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The nodes to which a client sends the requests of each <em>route</em>, such as those for one of many Raft groups. A
 * route stays with the node that has served it, and moves on alone when that node refuses it. A route without a usable
 * node follows the {@link NodeRouter}, which owns all connections. For the client's event loop.
 */
final class Routes {
    /** Far more groups than a cluster has. The oldest route beyond this number has to find its node again. */
    private static final int MAX_ROUTES = 1 << 16;

    private final NodeRouter router;
    private final SequencedMap<String, NodeConnection> nodes = new LinkedHashMap<>();

    Routes(NodeRouter router) {
        this.router = router;
    }

    boolean isEmpty() {
        return nodes.isEmpty();
    }

    /** Returns the connection of a route, if it has a usable one. */
    Optional<NodeConnection> find(@Nullable String route) {
        return route == null
                ? Optional.empty()
                : Optional.ofNullable(nodes.get(route)).filter(NodeConnection::isUsable);
    }

    /** Records that a node has executed a request. */
    void served(@Nullable String route, NodeConnection connection) {
        if (route != null && find(route).isEmpty()) {
            move(route, connection);
        }
        if (route == null || router.isCurrent(connection)) {
            router.served(connection);
        }
    }

    /** Sends the later requests of a route to the next node in the order of the ids, unless it has moved already. */
    void leave(@Nullable String route, NodeConnection from) {
        if (route == null) {
            router.leave(from);
        } else if (find(route).orElse(from).equals(from)) {
            var next = router.connectAll()
                    .filter(other -> !other.nodeId().equals(from.nodeId()))
                    .min(Comparator.comparing(
                                    (NodeConnection other) -> other.nodeId().compareTo(from.nodeId()) < 0)
                            .thenComparing(NodeConnection::nodeId));
            if (next.isPresent()) {
                move(route, next.get());
            } else {
                nodes.remove(route);
                router.leave(from);
            }
        }
    }

    /** Moves a route to a node if the client is connected to it, and otherwise starts to connect. */
    void prefer(String route, String nodeId) {
        if (find(route).filter(own -> own.nodeId().equals(nodeId)).isEmpty()) {
            router.connectAll()
                    .filter(other -> other.nodeId().equals(nodeId))
                    .findFirst()
                    .ifPresent(named -> move(route, named));
        }
    }

    private void move(String route, NodeConnection connection) {
        nodes.putLast(route, connection);
        if (nodes.size() > MAX_ROUTES) {
            nodes.pollFirstEntry();
        }
    }
}
