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
        FunctionCounter.builder("gyre.net.refused", wire, ConnectionManager::refusedMessages)
                .tags(own)
                .description("Messages that have come and did not fit into the node's inbox")
                .register(registry);
        wire.peers().onPeer((peer, link) -> {
            var tags = own.and("peer", peer);
            Gauge.builder("gyre.net.peer.connected", link, one -> one.isUp() ? 1 : 0)
                    .tags(tags)
                    .description("Whether messages reach the peer")
                    .register(registry);
            Gauge.builder("gyre.net.peer.waiting", link, PeerLink::waitingBytes)
                    .tags(tags)
                    .baseUnit("bytes")
                    .description("What waits for the peer's socket")
                    .register(registry);
            FunctionCounter.builder("gyre.net.peer.dropped", link, PeerLink::droppedMessages)
                    .tags(tags)
                    .description("Messages that did not leave, because too much waited or the peer was down")
                    .register(registry);
        });
    }
}
