package dev.gyre.net.http;

import dev.gyre.net.Address;
import dev.gyre.net.channel.ConnectionLog;
import dev.gyre.net.channel.ConnectionSlots;
import dev.gyre.net.channel.Endpoint;
import dev.gyre.net.gateway.ClientGateway;
import dev.gyre.net.security.NodeSecurity;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.netty.handler.timeout.IdleStateHandler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Serves HTTP at one port of a node. */
public final class HttpEndpoint implements Endpoint {
    /** HTTP clients reconnect by themselves, so connections need not be kept for long. */
    private static final Duration MAX_IDLE = Duration.ofMinutes(1);

    /** The kinds of HTTP ports. */
    public enum Kind {
        /** The port of {@code --http}, which serves every route. */
        FULL,
        /**
         * The port of {@code --probes}, which serves health and metrics without credentials. It accepts plain HTTP even
         * if the node has certificates, because probes rarely know the certificate authority.
         */
        PROBES
    }

    private final Kind kind;
    private final HttpRoutes routes;
    private final ClientGateway gateway;
    private final NodeSecurity security;
    private final ConnectionLog log;

    /** Creates the endpoint of the port that listens at {@code address}. */
    public HttpEndpoint(
            Kind kind,
            Address address,
            NodeReport report,
            ClientGateway gateway,
            NodeSecurity security,
            ConnectionLog log) {
        this.kind = kind;
        this.routes = new HttpRoutes(report, security, address, kind == Kind.PROBES);
        this.gateway = gateway;
        this.security = security;
        this.log = log;
    }

    @Override
    public void serve(Channel channel, ConnectionSlots.Slot slot, boolean lacksTls) {
        long idleNanos = slot.limits().idleTimeoutOfAtMost(MAX_IDLE).toNanos();
        var throttle = gateway.throttle(channel);
        channel.pipeline()
                .addLast(new HttpServerCodec())
                .addLast(new HttpServerExpectContinueHandler())
                .addLast(new RequestReader(
                        gateway, security, log, slot, throttle, routes, lacksTls && kind == Kind.FULL))
                // Behind the reader, so that an incomplete request does not count as activity.
                .addLast(new IdleStateHandler(0, 0, idleNanos, TimeUnit.NANOSECONDS))
                .addLast(new HttpHandler(gateway, log, slot, throttle));
    }
}
