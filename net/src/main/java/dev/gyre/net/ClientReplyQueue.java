package dev.gyre.net;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.LineEncoder;
import dev.gyre.core.codec.LineWriteBuffer;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The way back to a client, on the connection that it has made. */
final class ClientReplyQueue extends SendQueue {
    /** Two of the longest lines: a client that is further behind does not read. */
    static final long MAX_WAITING_BYTES = 2L * ClientLineHandler.MAX_BYTES;

    private static final Logger log = LoggerFactory.getLogger(ClientReplyQueue.class);

    private final String node;
    private final Channel channel;

    ClientReplyQueue(String node, Channel channel) {
        super(MAX_WAITING_BYTES);
        this.node = node;
        this.channel = channel;
    }

    @Override
    void send(ByteBuf full, int count) {
        write(channel, full, count);
    }

    @Override
    void overflowed() {
        log.warn("{} closes the connection of {}: it does not read its answers", node, channel.remoteAddress());
        FireAndForgetChannelOps.close(channel);
    }

    @Override
    Channel connection() {
        return channel;
    }

    @Override
    void end() {
        FireAndForgetChannelOps.finish(channel);
    }

    /** Answers what does not reach the service, from any thread. */
    void refuse(String client, OptionalLong msgId, ErrorCode code, String text) {
        var line = new LineWriteBuffer();
        new LineEncoder(line)
                .encode(node, client, OptionalLong.empty(), msgId, new ErrorBody(code.value(), text), ErrorBody.TYPES);
        FireAndForgetChannelOps.send(channel, line.drain());
    }
}
