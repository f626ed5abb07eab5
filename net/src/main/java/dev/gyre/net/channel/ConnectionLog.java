package dev.gyre.net.channel;

import dev.gyre.core.log.SafeLogger;
import io.netty.channel.Channel;
import java.io.IOException;
import javax.net.ssl.SSLException;

/**
 * The warnings about the connections that a node has accepted. Remote parties can cause them, so they are escaped and
 * rate-limited. Thread-safe.
 */
public final class ConnectionLog {
    private final RateLimitedLog log = new RateLimitedLog(SafeLogger.of(ConnectionLog.class));
    private final String nodeId;

    public ConnectionLog(String nodeId) {
        this.nodeId = nodeId;
    }

    /** Logs a sentence whose subject is the node: {@code predicate} follows the node's id. */
    public void warn(String predicate) {
        log.warn(nodeId + " " + predicate);
    }

    /** Logs that the node does not serve a new connection. */
    public void refused(Channel channel, String reason) {
        warn("refused the connection from " + channel.remoteAddress() + ": " + reason);
    }

    /** Logs that the node is closing a connection. */
    public void closed(Channel channel, String reason) {
        warn("closed the connection from " + channel.remoteAddress() + ": " + reason);
    }

    /** Logs the exception that ends a connection, unless it only means that the other side has disconnected. */
    public void failed(Channel channel, Throwable cause) {
        if (cause.getCause() instanceof SSLException) {
            refused(channel, Channels.describeFailure(cause));
        } else if (!(cause instanceof IOException)) {
            closed(channel, cause.toString());
        }
    }
}
