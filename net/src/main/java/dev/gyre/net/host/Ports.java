package dev.gyre.net.host;

import dev.gyre.net.Address;
import dev.gyre.net.channel.Channels;
import dev.gyre.net.channel.ConnectionSlots;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The listening sockets of a node, and the threads that serve the connections which they accept.
 *
 * <p>Binding and accepting are separate steps. A node binds first, because it needs its port number to introduce
 * itself. Until {@link Port#accept} is called, connections wait in the operating system's backlog.
 */
final class Ports implements AutoCloseable {
    /** On a small machine, a second thread only adds wake-ups. */
    private static final int THREADS = Runtime.getRuntime().availableProcessors() > 2 ? 2 : 1;

    /** Has room for the clients that all reconnect at the same moment when a node comes back. */
    private static final int BACKLOG = 1024;

    private static final long SHUTDOWN_SECONDS = 2;

    private final ConnectionSlots slots;
    private final EventLoopGroup threads = new MultiThreadIoEventLoopGroup(
            THREADS, new DefaultThreadFactory("gyre-net", true), NioIoHandler.newFactory());
    private final List<Port> bound = new ArrayList<>();

    /** All open sockets. An event loop of Netty 4.2.7 does not close them if it is shut down while it runs tasks. */
    private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    Ports(ConnectionSlots slots) {
        this.slots = slots;
    }

    /**
     * Binds a port.
     *
     * @throws IllegalStateException if the address is in use or is not one of this machine
     */
    Port bind(Address address) {
        var initializer = new ConnectionInitializer();
        var binding = new ServerBootstrap()
                .group(threads)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.AUTO_READ, false)
                .handler(new AcceptLimiter())
                .childOption(ChannelOption.ALLOCATOR, Channels.ALLOCATOR)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(initializer)
                .bind(new InetSocketAddress(address.host(), address.port()))
                .awaitUninterruptibly();
        if (!binding.isSuccess()) {
            throw new IllegalStateException(
                    "cannot listen at " + address + ": " + binding.cause().getMessage(), binding.cause());
        }
        var port = new Port(binding.channel(), address.host(), initializer);
        bound.add(port);
        channels.add(binding.channel());
        return port;
    }

    /** Closes the listening sockets. The connections that they have accepted stay open. */
    void stopListening() {
        bound.forEach(port -> port.channel.close().awaitUninterruptibly());
    }

    /** Closes all sockets, and stops the threads. */
    @Override
    public void close() {
        var unused = channels.close();
        threads.shutdownGracefully(0, SHUTDOWN_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /** One listening socket. */
    static final class Port {
        private final Channel channel;
        private final Address address;
        private final ConnectionInitializer initializer;

        private Port(Channel channel, String host, ConnectionInitializer initializer) {
            this.channel = channel;
            this.address = new Address(host, ((InetSocketAddress) channel.localAddress()).getPort());
            this.initializer = initializer;
        }

        /** Returns the address, with the port number that the operating system chose. */
        Address address() {
            return address;
        }

        /** Starts to accept connections; {@code firstHandler} creates the first handler of each. */
        void accept(Function<ConnectionSlots.Slot, ChannelHandler> firstHandler) {
            initializer.firstHandler = firstHandler;
            channel.config().setAutoRead(true);
        }

        /** Starts to close the listening socket, without waiting. */
        void close() {
            Channels.close(channel);
        }
    }

    private final class ConnectionInitializer extends ChannelInitializer<Channel> {
        private volatile @Nullable Function<ConnectionSlots.Slot, ChannelHandler> firstHandler;

        @Override
        protected void initChannel(Channel channel) {
            channel.pipeline().addLast(Objects.requireNonNull(firstHandler).apply(slots.register(channel)));
            channels.add(channel);
        }
    }

    /** Closes a connection as soon as it is accepted, if connections arrive faster than displaced ones are closed. */
    private final class AcceptLimiter extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            if (slots.tryOpen()) {
                context.fireChannelRead(accepted);
            } else {
                ((Channel) accepted).unsafe().closeForcibly(); // it has no event loop yet
            }
        }
    }
}
