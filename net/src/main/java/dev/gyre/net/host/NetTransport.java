package dev.gyre.net.host;

import dev.gyre.core.Authorizer;
import dev.gyre.core.PeerDirectory;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.health.HealthSource;
import dev.gyre.core.host.realtime.Transport;
import dev.gyre.core.loop.GroupNumbers;
import dev.gyre.net.channel.NodeInbox;
import dev.gyre.net.channel.SendQueue;
import dev.gyre.net.gateway.ClientId;
import dev.gyre.net.gateway.IdentityGate;
import dev.gyre.net.gateway.MemberAnnouncer;
import dev.gyre.net.gateway.ReplyWriter;
import dev.gyre.net.metrics.NodeMonitor;
import dev.gyre.net.peer.FrameQueue;
import dev.gyre.net.peer.LoopbackLink;
import dev.gyre.net.peer.PeerLinks;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Transport} of a node on the network. It takes incoming messages from the inbox, and routes each outgoing
 * one by its destination to a peer, a client, a remote node, the embedding application or the node itself. For the node's thread.
 */
final class NetTransport implements Transport {
    private final String nodeId;
    private final NodeNetwork network;
    private final NodeInbox inbox;
    private final PeerLinks peers;
    private final ReplyWriter replies;
    private final MemberAnnouncer announcer;
    private final IdentityGate identity;
    private final LoopbackLink loopback;
    private final InProcessCalls<?> calls;
    private final RemoteNodes remotes;
    private final NodeMonitor monitor;

    private final boolean maySyncInline = !Boolean.getBoolean("gyre.syncThread");

    /** The queues that have been written to in this turn. */
    private final List<SendQueue> unflushed = new ArrayList<>();

    /** The client that was last addressed. Replies come in runs, so this saves parsing most ids. */
    private String lastClientText = "";

    private Optional<ClientId> lastClient = Optional.empty();

    NetTransport(
            String nodeId, NodeNetwork network, InProcessCalls<?> calls, RemoteNodes remotes, NodeMonitor monitor) {
        this.nodeId = nodeId;
        this.network = network;
        this.inbox = network.inbox();
        this.peers = network.peers();
        this.replies = network.newReplyWriter();
        this.announcer = network.newMemberAnnouncer();
        this.identity = network.newIdentityGate(replies);
        this.loopback = new LoopbackLink(nodeId, inbox);
        this.calls = calls;
        this.remotes = remotes;
        this.monitor = monitor;
    }

    @Override
    public @Nullable IncomingMessage poll() {
        var message = inbox.poll();
        while (message != null && isAnsweredByHost(message)) {
            message = inbox.poll();
        }
        return message;
    }

    private boolean isAnsweredByHost(IncomingMessage message) {
        return replies.answerIfPing(message, identity::describe)
                || announcer.answerIfSubscription(message)
                || identity.intercepts(message);
    }

    @Override
    public void identifyBy(GroupNumbers numbers) {
        identity.identifyBy(numbers);
    }

    @Override
    public <M> void send(String dest, OptionalLong msgId, OptionalLong inReplyTo, M payload, PayloadTypes<M> types) {
        if (dest.equals(InProcessCalls.CLIENT_ID)) {
            calls.complete(inReplyTo, types.of(payload).name(), payload);
            return;
        }
        var client = clientOf(dest);
        if (client.isPresent()) {
            if (inReplyTo.isPresent()) {
                identity.beforeReply(client.get(), inReplyTo.getAsLong());
            }
            var queue = replies.write(client.get(), msgId, inReplyTo, payload, types);
            if (queue != null) {
                scheduleFlush(queue);
            }
            return;
        }
        if (inReplyTo.isEmpty() && remotes.includes(dest)) {
            remotes.send(dest, msgId, payload, types);
            return;
        }
        FrameQueue link = dest.equals(nodeId) ? loopback : peers.linkTo(dest);
        if (link != null) {
            link.append(msgId, inReplyTo, payload, types);
            scheduleFlush(link);
        }
    }

    private Optional<ClientId> clientOf(String id) {
        if (id.equals(lastClientText)) {
            return lastClient;
        }
        var client = ClientId.parse(id);
        if (client.isPresent()) {
            lastClientText = id;
            lastClient = client;
        }
        return client;
    }

    @Override
    public boolean knowsNode(String id) {
        return remotes.includes(id);
    }

    @Override
    public void recommend(String client, String node) {
        clientOf(client).ifPresent(id -> replies.redirect(id, node));
    }

    @Override
    public boolean maySyncInline() {
        return maySyncInline;
    }

    private void scheduleFlush(SendQueue queue) {
        if (queue.isBatchFull()) {
            queue.flush();
        } else if (queue.batchMessages() == 1) {
            unflushed.add(queue);
        }
    }

    /** Does nothing: a full batch is flushed as soon as it fills up, and any other at the end of the turn. */
    @Override
    public void flushIfDue() {}

    @Override
    public void flush() {
        if (peers.pollMemberChange()) {
            announcer.announceChanges();
        }
        for (int i = 0; i < unflushed.size(); i++) {
            unflushed.get(i).flush();
        }
        unflushed.clear();
    }

    @Override
    public void disconnect() {
        network.stopReceiving();
    }

    @Override
    public int maxMessageBytes() {
        return FrameQueue.MAX_MESSAGE_BYTES;
    }

    @Override
    public PeerDirectory peers() {
        return peers;
    }

    @Override
    public Authorizer authorizer() {
        return network.security().authorizer();
    }

    @Override
    public boolean authenticatesClients() {
        return network.security().authenticatesClients();
    }

    @Override
    public HealthSource monitoring() {
        return monitor;
    }

    @Override
    public void gauge(String name, String which, double value) {
        monitor.set(name, which, value);
    }
}
