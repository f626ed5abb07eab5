package dev.gyre.net;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.EventLoop;

/** What is done to a connection without waiting for its end: whatever goes wrong ends the connection, and its handlers are told of that. For any thread. */
@SuppressWarnings("FutureReturnValueIgnored")
final class FireAndForgetChannelOps {
    /** Netty's default pools no buffer above 16 KiB in a heap of up to 512 MB: each read and each batch would get new memory from the system. */
    static final ByteBufAllocator BUFFERS = PooledByteBufAllocator.DEFAULT;

    private FireAndForgetChannelOps() {}

    static void close(Channel channel) {
        channel.close();
    }

    /** @param message bytes, or what a handler makes bytes of */
    static void send(Channel channel, Object message) {
        channel.writeAndFlush(message);
    }

    static void send(Channel channel, byte[] bytes) {
        channel.writeAndFlush(Unpooled.wrappedBuffer(bytes));
    }

    /** Moves a connection to another event loop, and runs something there; unless the connection or that loop has ended. */
    static void move(Channel channel, EventLoop loop, Runnable arrived) {
        channel.deregister().addListener(left -> {
            if (channel.isOpen()) {
                loop.register(channel).addListener(registered -> {
                    if (registered.isSuccess() && channel.isOpen()) {
                        arrived.run();
                    }
                });
            }
        });
    }

    /** Closes a connection when all has left that was sent before. */
    static void finish(Channel channel) {
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
}
