package dev.gyre.net;

import dev.gyre.core.Monitoring;
import dev.gyre.core.PeerDirectory;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.LineEncoder;
import dev.gyre.core.codec.LineWriteBuffer;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.host.realtime.Inbox;
import dev.gyre.core.host.realtime.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** How a node's messages go to sockets and come from them. For the node's thread. */
final class NetTransport implements Transport {

    private final String nodeId;
    private final Inbox<InboundMessage> inbox;
    private final ConnectionManager wire;
    private final InProcessCalls<?> calls;
    private final NodeMonitor monitor;
    private final LineWriteBuffer lines = new LineWriteBuffer();
    private final LineEncoder encoder = new LineEncoder(lines);
    private final List<SendQueue> open = new ArrayList<>();

    NetTransport(
            String nodeId,
            Inbox<InboundMessage> inbox,
            ConnectionManager wire,
            InProcessCalls<?> calls,
            NodeMonitor monitor) {
        this.nodeId = nodeId;
        this.inbox = inbox;
        this.wire = wire;
        this.calls = calls;
        this.monitor = monitor;
    }

    @Override
    public void gauge(String name, String which, double value) {
        monitor.set(name, which, value);
    }

    @Override
    public Monitoring monitoring() {
        return monitor;
    }

    @Override
    public PeerDirectory peers() {
        return wire.peers();
    }

    @Override
    public int maxMessageBytes() {
        return Frame.MAX_BYTES;
    }

    @Override
    public @Nullable IncomingMessage poll() {
        var next = inbox.poll();
        if (next == null) {
            return null;
        }
        next.from().taken(next.bytes());
        return next.message();
    }

    @Override
    public <M> void send(String dest, OptionalLong msgId, OptionalLong inReplyTo, M payload, PayloadTypes<M> types) {
        if (dest.equals(InProcessCalls.CLIENT)) {
            calls.answered(inReplyTo, types.of(payload).name(), payload);
            return;
        }
        var client = QualifiedClientId.parse(dest);
        if (client.isPresent()) {
            encoder.encode(nodeId, client.get().given(), msgId, inReplyTo, payload, types);
            var line = lines.drain();
            var link = client.get().node().equals(nodeId)
                    ? wire.client(client.get().connection())
                    : null;
            if (link != null) {
                link.batch().writeBytes(line);
                written(link);
            }
            return;
        }
        var link = dest.equals(nodeId) ? wire.itself() : wire.peers().linkTo(dest);
        if (link != null) {
            Frame.write(link.batch(), link.protocol(), msgId, inReplyTo, payload, types);
            written(link);
        }
    }

    private void written(SendQueue link) {
        if (link.written()) {
            link.flush();
        } else if (link.isFirst()) {
            open.add(link);
        }
    }

    /** Large batches leave as they fill up, and a turn does not last long. */
    @Override
    public void flushIfDue() {}

    @Override
    public void flush() {
        for (int i = 0; i < open.size(); i++) {
            open.get(i).flush();
        }
        open.clear();
    }

    @Override
    public void disconnect() {
        wire.takeNoMore();
    }
}
