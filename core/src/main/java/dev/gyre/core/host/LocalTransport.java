package dev.gyre.core.host;

import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.LocalMessage;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.host.realtime.Inbox;
import dev.gyre.core.host.realtime.PayloadWeight;
import dev.gyre.core.host.realtime.Transport;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Passes messages by reference, from one life of a node into the inboxes of others. For the node's thread, but for {@link #disconnect}. */
final class LocalTransport implements Transport {
    /** The numbers of a life's requests begin this far from those of the life before. */
    private static final long MESSAGES_A_LIFE = 1L << 32;

    private final String id;
    private final boolean isClient;
    private final LocalHost host;
    private final Inbox<LocalMessage> inbox;
    private final boolean syncsInline;
    private final ReceiversToWake sleepers = new ReceiversToWake();

    LocalTransport(String id, boolean isClient, LocalSettings settings, LocalHost host, Inbox<LocalMessage> inbox) {
        this.id = id;
        this.isClient = isClient;
        this.host = host;
        this.inbox = inbox;
        this.syncsInline = !isClient && settings.folder().isPresent() && settings.syncs() == Syncs.INLINE;
    }

    @Override
    public @Nullable IncomingMessage poll() {
        return inbox.poll();
    }

    @Override
    public <M> void send(String dest, OptionalLong msgId, OptionalLong inReplyTo, M payload, PayloadTypes<M> types) {
        var type = types.of(payload).name();
        var message = new LocalMessage(id, dest, type, msgId, inReplyTo, payload, PayloadWeight.drawn(payload));
        var refusal = host.network.deliver(message, sleepers);
        if (syncsInline && inReplyTo.isEmpty()) {
            // Peers are to write their copies while this thread writes its own, and not after that.
            sleepers.wakeAll();
        } else {
            sleepers.wakeLate(); // a long step that sends as it goes, such as a turn of a dataflow
        }
        if (refusal.isPresent() && isClient && msgId.isPresent()) {
            // Its inbox has room for an answer to each call. Should it be lost, the call ends by its time-out.
            var unused = inbox.offer(LocalMessage.refusal(dest, id, msgId, refusal.get()));
        }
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
        host.network.disconnect(id, inbox);
    }

    @Override
    public long firstMessageId(RandomGenerator random) {
        return 1 + host.network.place(id).lives.getAndIncrement() * MESSAGES_A_LIFE;
    }

    @Override
    public void failed(Throwable failure) {
        host.defect();
    }
}
