package dev.gyre.maelstrom.process;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.simulation.Latency;
import dev.gyre.maelstrom.json.Json;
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
 * Stands in front of a server: the others reach it here alone, so that faults can strike their connections.
 *
 * <p>A node introduces itself in the first line of a connection, a JSON object, and says there at which port it can be called back. The relay learns from it who calls, and puts the port of the caller's own
 * relay in place of that.
 */
final class TcpProxy implements AutoCloseable {
    /** Far above any such line. */
    private static final int HELLO_MAX_BYTES = 4096;

    private final String node;
    private final LinkFaultStates links;
    private final Latency latency;
    private final ToIntFunction<String> relays;
    private final ServerSocket door;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    /** Where the server listens; not there yet while it starts. */
    private volatile CompletableFuture<Integer> server = new CompletableFuture<>();

    /**
     * Opens a relay, at a port of this machine that the system gives.
     *
     * @param relays the port at which a participant is to be called back
     */
    TcpProxy(String node, LinkFaultStates links, Latency latency, ToIntFunction<String> relays) throws IOException {
        this.node = node;
        this.links = links;
        this.latency = latency;
        this.relays = relays;
        this.door = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    }

    int port() {
        return door.getLocalPort();
    }

    /** Begins to take connections. */
    void begin() {
        Thread.ofVirtual().name("relay of " + node).start(this::accept);
    }

    /** The server starts: who calls waits until it listens. */
    void starts() {
        if (server.isDone()) { // else somebody waits already
            server = new CompletableFuture<>();
        }
    }

    /** The server listens at a port of this machine. */
    void listensAt(int port) {
        server.complete(port);
    }

    /** The server has gone: connections to it are refused. */
    void ends() {
        var before = server;
        server = CompletableFuture.failedFuture(new ConnectException(node + " is down"));
        before.cancel(false);
    }

    private void accept() {
        try {
            while (true) {
                var caller = door.accept();
                open.add(caller);
                Thread.ofVirtual().name("relay to " + node).start(() -> connect(caller));
            }
        } catch (IOException e) {
            // It is closed.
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
            close(caller); // as when nobody listens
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
                throw new IOException("no node has called");
            }
            line.write(next);
        }
        return line.toString(StandardCharsets.UTF_8);
    }

    static void close(Closeable connection) {
        try {
            connection.close();
        } catch (IOException e) {
            // Then the system closes it with the process.
        }
    }

    @Override
    public void close() {
        close(door);
        ends();
        open.forEach(TcpProxy::close);
    }
}
