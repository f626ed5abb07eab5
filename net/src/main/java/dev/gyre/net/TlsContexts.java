package dev.gyre.net;

import dev.gyre.core.security.Authentication;
import dev.gyre.core.security.Authenticator;
import dev.gyre.core.security.ServerTls;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** Creates the TLS handlers of a node's connections from its current certificates. Thread-safe. */
final class TlsContexts {
    private final ServerTls tls;
    private final Authenticator authenticator;

    /** A handler that can tell which node is at its other end. */
    private static final class NodeHandler extends SslHandler {
        final Authenticator authenticator;

        NodeHandler(SSLEngine engine, Authenticator authenticator) {
            super(engine);
            this.authenticator = authenticator;
        }
    }

    TlsContexts(ServerTls tls, Authenticator authenticator) {
        this.tls = tls;
        this.authenticator = authenticator;
    }

    /**
     * Returns a handler for an accepted connection.
     *
     * @param wantsCertificate whether to ask the other side for a certificate; the handshake succeeds without one
     */
    SslHandler accepting(boolean wantsCertificate) {
        var engine = tls.serverContext().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setWantClientAuth(wantsCertificate);
        return new NodeHandler(engine, authenticator);
    }

    /** Returns a handler for a connection to a peer. It checks no host name, since a node is known by its id. */
    SslHandler calling(ByteBufAllocator allocator) {
        var engine = tls.peerContext().createSSLEngine();
        engine.setUseClientMode(true);
        return new NodeHandler(engine, authenticator);
    }

    /**
     * Checks that the other side of a connection has the certificate of this node id.
     *
     * @param connection a handler from {@link #accepting} or {@link #calling}, after its handshake
     * @throws Hello.Refused if it has no certificate, that of another node, or that of a client
     */
    static void requireNode(SslHandler connection, String node) throws Hello.Refused {
        var outcome = ((NodeHandler) connection)
                .authenticator.authenticatePeer(node, connection.engine().getSession());
        if (outcome instanceof Authentication.Rejected(var reason)) {
            throw new Hello.Refused(reason);
        }
    }

    /** Returns a one-line reason for a failed connection. */
    static String explain(Throwable cause) {
        return cause.getCause() instanceof SSLException tls
                ? "TLS: " + tls.getMessage()
                : String.valueOf(cause.getMessage());
    }
}
