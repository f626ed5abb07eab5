package dev.gyre.net.channel;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;

/**
 * Keeps a paused connection paused. Netty's decoders ask for more data whenever a read has not completed a message, even
 * if automatic reading is off, and so would read a request of any size.
 */
public final class ReadGate extends ChannelOutboundHandlerAdapter {
    private final ReadThrottle throttle;

    public ReadGate(ReadThrottle throttle) {
        this.throttle = throttle;
    }

    @Override
    public void read(ChannelHandlerContext context) {
        if (!throttle.isPaused() || context.channel().config().isAutoRead()) {
            context.read();
        }
    }
}
