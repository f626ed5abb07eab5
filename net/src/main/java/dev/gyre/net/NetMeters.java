package dev.gyre.net;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;

/** The connections of a node as meters, in any registry. Peers that are found later get theirs when they are. */
record NetMeters(ConnectionManager wire) implements MeterBinder {
    @Override
    public void bindTo(MeterRegistry registry) {
        var own = Tags.of("node", wire.own().node());
        Gauge.builder("gyre.net.clients", wire, ConnectionManager::clientCount)
                .tags(own)
                .description("Clients that are connected")
                .register(registry);
        Gauge.builder("gyre.net.connections", wire.slots(), ConnectionSlots::openCount)
                .tags(own)
                .description("Open connections that the node has accepted at any of its ports")
                .register(registry);
        FunctionCounter.builder("gyre.net.connections.rejected", wire.slots(), ConnectionSlots::rejectedCount)
                .tags(own)
                .description("Connections that were refused or displaced because of a connection limit")
                .register(registry);
        FunctionCounter.builder("gyre.net.authentication.failures", wire, ConnectionManager::failedAuthentications)
                .tags(own)
                .description("Tokens and client certificates that were rejected")
                .register(registry);
        FunctionCounter.builder("gyre.net.refused", wire, ConnectionManager::refusedMessages)
                .tags(own)
                .description("Messages that have come and did not fit into the node's inbox")
                .register(registry);
        FunctionCounter.builder("gyre.net.duplicate.ids", wire.peers(), PeerLinks::duplicates)
                .tags(own)
                .description("Connections that were refused because a running peer has the same node id")
                .register(registry);
        wire.peers().watch(new PeerMeters(registry, own));
    }
}
