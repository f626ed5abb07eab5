package dev.gyre.kafka;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A forwarder between two loopback ports that can hold all traffic, as a broker that stands still does. */
final class Relay {
    private static final Logger log = LoggerFactory.getLogger(Relay.class);

    private final ServerSocket server;
    private volatile CompletableFuture<Boolean> flowing = CompletableFuture.completedFuture(true);

    Relay(int target) {
        try {
            this.server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofPlatform().daemon().start(() -> accept(target));
    }

    int port() {
        return server.getLocalPort();
    }

    String servers() {
        return TestBroker.LOOPBACK + ":" + port();
    }

    void hold() {
        flowing = new CompletableFuture<>();
    }

    void release() {
        flowing.complete(true);
    }

    private void accept(int target) {
        try {
            while (true) {
                var client = server.accept();
                var broker = new Socket(InetAddress.getLoopbackAddress(), target);
                Thread.ofVirtual().start(() -> copy(client, broker));
                Thread.ofVirtual().start(() -> copy(broker, client));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void copy(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            var buffer = new byte[1 << 16];
            for (int count; (count = from.getInputStream().read(buffer)) >= 0 && flowing.join(); ) {
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException e) {
            log.debug("one side has closed the connection", e);
        }
    }
}
