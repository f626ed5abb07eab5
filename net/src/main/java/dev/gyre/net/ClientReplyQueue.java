package dev.gyre.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.function.Consumer;

/** The queue of messages to a client of the JSON-lines port. */
final class ClientReplyQueue extends ClientQueue {
    /** Is informed on the channel's event loop of each batch that has been given to the channel. */
    interface Listener {
        /**
         * Reports a batch.
         *
         * @param replies the messages with an {@code in_reply_to}
         * @param others the messages without one
         */
        void sent(int replies, int others);
    }

    private final Channel channel;
    private final Listener listener;
    private final Consumer<String> warnings;
    private int repliesInBatch;

    ClientReplyQueue(Channel channel, Listener listener, Consumer<String> warnings) {
        this.channel = channel;
        this.listener = listener;
        this.warnings = warnings;
    }

    @Override
    long maxMessageBytes() {
        return ClientLineHandler.MAX_BYTES;
    }

    @Override
    void append(byte[] line, boolean hasInReplyTo) {
        super.append(line, hasInReplyTo);
        if (hasInReplyTo) {
            repliesInBatch++;
        }
    }

    @Override
    void send(ByteBuf full, int count) {
        int replies = repliesInBatch;
        repliesInBatch = 0;
        channel.eventLoop().execute(() -> {
            write(channel, full, count);
            listener.sent(replies, count - replies);
        });
    }

    @Override
    void overflowed() {
        if (channel.isActive()) {
            warnings.accept("closes the connection of " + channel.remoteAddress() + ": it does not read its answers");
            FireAndForgetChannelOps.close(channel);
        }
    }

    @Override
    Channel connection() {
        return channel;
    }

    @Override
    void end() {
        FireAndForgetChannelOps.finish(channel);
    }
}
