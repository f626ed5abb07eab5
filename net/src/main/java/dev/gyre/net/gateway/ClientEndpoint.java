package dev.gyre.net.gateway;

import dev.gyre.core.ErrorCode;
import dev.gyre.net.channel.ConnectionLog;
import dev.gyre.net.channel.ConnectionSlots;
import dev.gyre.net.channel.Endpoint;
import dev.gyre.net.security.NodeSecurity;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;

/** Serves the clients at the main port. */
public final class ClientEndpoint implements Endpoint {
    private final ClientGateway gateway;
    private final NodeSecurity security;
    private final ConnectionLog log;
    private final ThreadPlacement.Seats seats;

    /** @param nodeLoop the event loop that the node's thread runs */
    public ClientEndpoint(ClientGateway gateway, NodeSecurity security, ConnectionLog log, EventLoop nodeLoop) {
        this.seats = new ThreadPlacement.Seats(nodeLoop);
        this.gateway = gateway;
        this.security = security;
        this.log = log;
    }

    @Override
    public void serve(Channel channel, ConnectionSlots.Slot slot, boolean lacksTls) {
        var handler = new ClientHandler(gateway, security, log, slot, seats, channel);
        channel.pipeline().addLast(handler.decoder()).addLast(ClientHandler.NAME, handler);
        if (lacksTls) {
            handler.reject(
                    ErrorCode.MALFORMED_REQUEST,
                    gateway.nodeId() + " accepts only TLS connections: connect with TLS, for example with --tls-ca");
        }
    }
}
