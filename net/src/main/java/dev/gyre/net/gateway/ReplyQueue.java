package dev.gyre.net.gateway;

import dev.gyre.net.channel.Channels;
import dev.gyre.net.channel.ConnectionLog;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The outgoing messages for a client that is connected to the main port.
 *
 * <p>The channel may {@linkplain ThreadPlacement move} between event loops, so tasks that are given to its current loop
 * could overtake each other. Writes therefore wait in a queue of their own, which only the channel's loop drains.
 */
final class ReplyQueue extends ClientQueue {
    /** Observes the batches that are written to the channel. */
    interface Listener {
        /**
         * Reports a batch, on the channel's event loop.
         *
         * @param replies the number of messages with an {@code in_reply_to}
         * @param others the number of messages without one
         */
        void sent(int replies, int others);
    }

    private final Channel channel;
    private final Listener listener;
    private final ConnectionLog log;

    /** Bounded by the limit on waiting bytes. */
    private final Queue<Runnable> writes = new ConcurrentLinkedQueue<>();

    private int repliesInBatch;

    ReplyQueue(Channel channel, ReplyBudget budget, Listener listener, ConnectionLog log) {
        super(budget);
        this.channel = channel;
        this.listener = listener;
        this.log = log;
    }

    @Override
    protected long maxMessageBytes() {
        return ClientProtocol.MAX_LINE_BYTES;
    }

    @Override
    void count(boolean isReply) {
        super.count(isReply);
        if (isReply) {
            repliesInBatch++;
        }
    }

    @Override
    protected void send(ByteBuf batch, int messages) {
        int replies = repliesInBatch;
        repliesInBatch = 0;
        writes.add(() -> {
            write(channel, batch, messages);
            listener.sent(replies, messages - replies);
        });
        drain();
    }

    /** Performs the waiting writes, unless the channel is between two event loops. Any thread may call this. */
    void drain() {
        var loop = channel.eventLoop();
        if (!loop.inEventLoop()) {
            loop.execute(this::drain);
        } else if (channel.isRegistered() || !channel.isOpen()) {
            for (var write = writes.poll(); write != null; write = writes.poll()) {
                write.run();
            }
        }
    }

    @Override
    protected void onOverflow() {
        disconnectSlowClient();
    }

    /** Closes the connection without waiting for the replies that are queued. */
    void disconnectSlowClient() {
        if (channel.isActive()) {
            log.closed(channel, "the client does not read its replies");
            Channels.close(channel);
        }
    }

    @Override
    public Channel channel() {
        return channel;
    }

    @Override
    public void close() {
        writes.add(() -> Channels.closeAfterWrites(channel));
        drain();
    }
}
