package dev.gyre.net;

import dev.gyre.core.Authorizer;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Monitoring;
import dev.gyre.core.PeerDirectory;
import dev.gyre.core.codec.ErrorBody;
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
    public Authorizer authorizer() {
        return wire.security().authorizer();
    }

    @Override
    public boolean authenticatesClients() {
        return wire.security().authenticator().isEnabled();
    }

    @Override
    public int maxMessageBytes() {
        return Frame.MAX_BYTES;
    }

    @Override
    public @Nullable IncomingMessage poll() {
        for (var next = inbox.poll(); next != null; next = inbox.poll()) {
            next.from().taken(next.bytes());
            if (next.message() instanceof InboundClientMessage request && HostRequest.PING.is(request.type())) {
                answerPing(request);
            } else {
                return next.message();
            }
        }
        return null;
    }

    /** Answers on the node's thread, so that the answer proves that this thread is running. */
    private void answerPing(InboundClientMessage ping) {
        var client = QualifiedClientId.parse(ping.src()).orElseThrow();
        var queue = wire.client(client.connection());
        if (queue != null) {
            queue.append(
                    HostRequest.PING.confirmation(nodeId, client.given(), ping.msgId()),
                    ping.msgId().isPresent());
            written(queue);
            queue.flush();
        }
    }

    @Override
    public <M> void send(String dest, OptionalLong msgId, OptionalLong inReplyTo, M payload, PayloadTypes<M> types) {
        if (dest.equals(InProcessCalls.CLIENT)) {
            calls.answered(inReplyTo, types.of(payload).name(), payload);
            return;
        }
        var client = QualifiedClientId.parse(dest);
        if (client.isPresent()) {
            sendToClient(client.get(), msgId, inReplyTo, payload, types);
            return;
        }
        var link = dest.equals(nodeId) ? wire.itself() : wire.peers().linkTo(dest);
        if (link != null) {
            Frame.write(link.batch(), link.protocol(), msgId, inReplyTo, payload, types);
            written(link);
        }
    }

    private <M> void sendToClient(
            QualifiedClientId client, OptionalLong msgId, OptionalLong inReplyTo, M payload, PayloadTypes<M> types) {
        encoder.encode(nodeId, client.given(), msgId, inReplyTo, payload, types);
        var line = lines.drain();
        var queue = client.node().equals(nodeId) ? wire.client(client.connection()) : null;
        if (queue == null) {
            return;
        }
        if (line.length - 1 > queue.maxMessageBytes()) {
            var text = "a \"" + types.of(payload).name() + "\" message of " + (line.length - 1)
                    + " bytes is too large: a client can receive at most " + queue.maxMessageBytes();
            if (inReplyTo.isEmpty()) {
                throw new IllegalArgumentException(text);
            }
            // The request has been executed, so the error must not be a definite one.
            wire.complain("cannot answer a client: " + text);
            var error = new ErrorBody(ErrorCode.CRASH.value(), "the reply cannot be sent: " + text);
            encoder.encode(nodeId, client.given(), OptionalLong.empty(), inReplyTo, error, ErrorBody.TYPES);
            line = lines.drain();
        }
        queue.append(line, inReplyTo.isPresent());
        written(queue);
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
