package dev.gyre.core.loop;

import dev.gyre.core.NodeContext;
import java.util.function.Consumer;

/**
 * Reports of data that is still arriving from a peer. On a slow link, a large message delays everything behind it, so a
 * protocol that waits for heartbeats needs these reports to tell a busy link from a dead peer.
 */
public interface Arrivals {
    /** A link is reported once it has been busy for this long without a pause, and then at this interval. */
    long INTERVAL_NANOS = 20_000_000;

    /** Returns the reports of a node's host. A host whose messages arrive at once makes none. */
    static Arrivals of(NodeContext<?, ?> node) {
        return node.peers() instanceof Arrivals arrivals ? arrivals : listener -> {};
    }

    /** Registers a function that receives the id of such a peer, on the node's thread. */
    void listen(Consumer<String> listener);
}
