package dev.gyre.maelstrom.process;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.simulation.Latency;
import dev.gyre.workloads.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.ToIntFunction;

/**
 * A proxy in front of one server. Other servers connect only through it, so that faults can affect their connections.
 *
 * <p>The first line of a connection is a JSON object that names the calling node and the port at which it can be called
 * back. The proxy reads the caller's id from it, and replaces the port with that of the caller's own proxy.
 */
final class TcpProxy implements AutoCloseable {
    /** The maximum length of the first line, far above its real size. */
    private static final int HELLO_MAX_BYTES = 4096;

    private final String node;
    private final LinkFaultStates links;
    private final Latency latency;
    private final ToIntFunction<String> relays;
    private final ServerSocket listener;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    /** The server's port, which is pending while the server starts. */
    private volatile CompletableFuture<Integer> server = new CompletableFuture<>();

    /**
     * Opens a proxy on a free loopback port.
     *
     * @param relays returns the proxy port of a participant
     */
    TcpProxy(String node, LinkFaultStates links, Latency latency, ToIntFunction<String> relays) throws IOException {
        this.node = node;
        this.links = links;
        this.latency = latency;
        this.relays = relays;
        this.listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Starts accepting connections. */
    void begin() {
        Thread.ofVirtual().name("relay of " + node).start(this::accept);
    }

    /** Notes that the server is starting. New connections wait until it listens. */
    void starts() {
        if (server.isDone()) { // otherwise callers are already waiting for it
            server = new CompletableFuture<>();
        }
    }

    /** Sets the local port on which the server listens. */
    void listensAt(int port) {
        server.complete(port);
    }

    /** Notes that the server has stopped. New connections are refused. */
    void ends() {
        var before = server;
        server = CompletableFuture.failedFuture(new ConnectException(node + " is down"));
        before.cancel(false);
    }

    private void accept() {
        try {
            while (true) {
                var caller = listener.accept();
                open.add(caller);
                Thread.ofVirtual().name("relay to " + node).start(() -> connect(caller));
            }
        } catch (IOException e) {
            // The proxy was closed.
        }
    }

    private void connect(Socket caller) {
        open.removeIf(Socket::isClosed);
        try {
            var hello = (ObjectNode) Json.parse(firstLine(caller));
            var src = hello.path("node").asText();
            links.awaitOpen(src, node);
            var callee = new Socket(InetAddress.getLoopbackAddress(), server.get());
            open.add(callee);
            caller.setTcpNoDelay(true);
            callee.setTcpNoDelay(true);
            var first = Json.write(hello.put("port", relays.applyAsInt(src))) + "\n";
            new FaultInjectingTcpRelay(src, node, caller, callee, links, latency)
                    .start(first.getBytes(StandardCharsets.UTF_8));
            new FaultInjectingTcpRelay(node, src, callee, caller, links, latency).start(new byte[0]);
        } catch (IOException | ExecutionException | RuntimeException e) {
            close(caller); // as if the server were not listening
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static String firstLine(Socket caller) throws IOException {
        var line = new ByteArrayOutputStream();
        for (int next = caller.getInputStream().read();
                next != '\n';
                next = caller.getInputStream().read()) {
            if (next < 0 || line.size() >= HELLO_MAX_BYTES) {
                throw new IOException("the connection did not start with a node's hello");
            }
            line.write(next);
        }
        return line.toString(StandardCharsets.UTF_8);
    }

    static void close(Closeable connection) {
        try {
            connection.close();
        } catch (IOException e) {
            // The operating system closes it when the process exits.
        }
    }

    @Override
    public void close() {
        close(listener);
        ends();
        open.forEach(TcpProxy::close);
    }
}
