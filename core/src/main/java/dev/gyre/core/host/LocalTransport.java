package dev.gyre.core.host;

import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.LocalMessage;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.host.realtime.Inbox;
import dev.gyre.core.host.realtime.PayloadWeight;
import dev.gyre.core.host.realtime.Transport;
import dev.gyre.core.loop.RemoteCalls;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Passes the messages of one incarnation of a node to the inboxes of other nodes, by reference. Only
 * {@link #disconnect} may be called from outside the node's thread.
 */
final class LocalTransport implements Transport {
    private final String id;
    private final boolean isClient;
    private final LocalHost host;
    private final Inbox<LocalMessage> inbox;
    private final boolean syncsInline;
    private final ReceiversToWake sleepers = new ReceiversToWake();

    /** By the id of each node of another role, whether this node may call it. */
    private final Map<String, Boolean> remotes = new HashMap<>();

    private final long incarnation;

    LocalTransport(String id, boolean isClient, LocalSettings settings, LocalHost host, Inbox<LocalMessage> inbox) {
        this.id = id;
        this.isClient = isClient;
        this.host = host;
        this.inbox = inbox;
        this.syncsInline = !isClient && settings.folder().isPresent() && settings.syncs() == Syncs.INLINE;
        this.incarnation = host.router.slot(id).incarnations.getAndIncrement();
        host.roleOf(id)
                .ifPresent(own -> host.nodeIds()
                        .forEach(other -> host.roleOf(other)
                                .map(ServiceRole::name)
                                .filter(name -> !name.equals(own.name()))
                                .ifPresent(
                                        name -> remotes.put(other, own.callees().contains(name)))));
    }

    @Override
    public @Nullable IncomingMessage poll() {
        return inbox.poll();
    }

    @Override
    public <M> void send(String dest, OptionalLong msgId, OptionalLong inReplyTo, M payload, PayloadTypes<M> types) {
        var type = types.of(payload).name();
        var message = new LocalMessage(id, dest, type, msgId, inReplyTo, payload, PayloadWeight.sample(payload));
        boolean isRemoteCall = inReplyTo.isEmpty() && !remotes.isEmpty() && remotes.containsKey(dest);
        var refusal = isRemoteCall
                ? call(message)
                : remotes.isEmpty() ? host.router.deliver(message, sleepers) : answer(message);
        if (syncsInline && inReplyTo.isEmpty()) {
            // Wake the peers now, so that they write their copies in parallel with this thread's inline sync.
            sleepers.wakeAll();
        } else {
            sleepers.wakeLate(); // for long steps that send continuously, as a dataflow does
        }
        if (refusal.isPresent() && (isClient || isRemoteCall) && msgId.isPresent()) {
            // A client's inbox has room for a reply to every call. If this one is lost anyway, the call times out.
            var unused = inbox.offer(LocalMessage.refusal(dest, id, msgId, refusal.get()));
        }
    }

    /** Delivers a request to a node of another role, which sees it come from a connection. */
    private Optional<ErrorBody> call(LocalMessage request) {
        var dest = request.dest();
        RemoteCalls.requireCall(id, dest, request.msgId().isPresent(), remotes.getOrDefault(dest, false));
        if (!host.router.status(dest).isRunning()) {
            return Optional.of(RemoteCalls.unreachable(dest, "it is not running"));
        }
        long called = host.router.slot(dest).incarnations.get() - 1;
        var connection = RemoteCalls.connection(id, request.msgId().getAsLong(), called);
        return host.router.deliver(request.between(connection, dest), sleepers);
    }

    /** Delivers any other message of a node with a role, which may be for a connection. */
    private Optional<ErrorBody> answer(LocalMessage message) {
        return RemoteCalls.receiver(
                        id, incarnation, message.dest(), message.inReplyTo().isPresent())
                .flatMap(dest -> host.router.deliver(message.between(id, dest), sleepers));
    }

    @Override
    public boolean knowsNode(String other) {
        return remotes.containsKey(other);
    }

    @Override
    public void flushIfDue() {
        sleepers.wakeLate();
    }

    @Override
    public void flush() {
        sleepers.wakeAll();
    }

    @Override
    public void disconnect() {
        host.router.disconnect(id, inbox);
    }

    @Override
    public long firstMessageId(RandomGenerator random) {
        return 1 + incarnation * RemoteCalls.IDS_PER_INCARNATION;
    }

    @Override
    public void failed(Throwable failure) {
        host.defect();
    }
}
