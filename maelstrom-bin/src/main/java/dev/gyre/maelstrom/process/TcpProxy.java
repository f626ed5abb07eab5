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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.ToIntFunction;

/**
 * A proxy in front of one server. Other servers connect only through it, so that faults can affect their connections.
 *
 * <p>The first line of a connection is a JSON object that names the calling node and the port at which it can be called
 * back. The proxy reads the caller's id from it, and replaces the port with that of the caller's own proxy. A node of another
 * role connects as a client and does not name itself, so the proxy has a separate port for each of those.
 */
final class TcpProxy implements AutoCloseable {
    /** The maximum length of the first line, far above its real size. */
    private static final int HELLO_MAX_BYTES = 4096;

    private final String node;
    private final LinkFaultStates links;
    private final Latency latency;
    private final ToIntFunction<String> relays;
    private final ServerSocket listener;
    private final Map<String, ServerSocket> listenersByCaller = new TreeMap<>();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    /** The server's port, which is pending while the server starts. */
    private volatile CompletableFuture<Integer> server = new CompletableFuture<>();

    /**
     * Opens a proxy on free loopback ports.
     *
     * @param remoteCallers the nodes of other roles
     * @param relays returns the proxy port of a participant
     */
    TcpProxy(
            String node,
            List<String> remoteCallers,
            LinkFaultStates links,
            Latency latency,
            ToIntFunction<String> relays)
            throws IOException {
        this.node = node;
        this.links = links;
        this.latency = latency;
        this.relays = relays;
        this.listener = listen();
        for (var caller : remoteCallers) {
            listenersByCaller.put(caller, listen());
        }
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    }

    /** Returns the port to which a node connects. */
    int portFor(String caller) {
        return listenersByCaller.getOrDefault(caller, listener).getLocalPort();
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Starts accepting connections. */
    void begin() {
        Thread.ofVirtual().name("relay of " + node).start(() -> accept(listener, Optional.empty()));
        listenersByCaller.forEach((caller, own) ->
                Thread.ofVirtual().name("relay of " + node).start(() -> accept(own, Optional.of(caller))));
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

    private void accept(ServerSocket from, Optional<String> remoteCaller) {
        try {
            while (true) {
                var caller = from.accept();
                open.add(caller);
                Thread.ofVirtual().name("relay to " + node).start(() -> connect(caller, remoteCaller));
            }
        } catch (IOException e) {
            // The proxy was closed.
        }
    }

    private void connect(Socket caller, Optional<String> remoteCaller) {
        open.removeIf(Socket::isClosed);
        try {
            var src = remoteCaller.orElse("");
            var first = "";
            if (remoteCaller.isEmpty()) {
                var hello = (ObjectNode) Json.parse(firstLine(caller));
                src = hello.path("node").asText();
                first = Json.write(hello.put("port", relays.applyAsInt(src))) + "\n";
            }
            links.awaitOpen(src, node);
            var callee = new Socket(InetAddress.getLoopbackAddress(), server.get());
            open.add(callee);
            caller.setTcpNoDelay(true);
            callee.setTcpNoDelay(true);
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
        listenersByCaller.values().forEach(TcpProxy::close);
        ends();
        open.forEach(TcpProxy::close);
    }
}
