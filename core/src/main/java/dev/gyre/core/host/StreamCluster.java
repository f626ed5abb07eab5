package dev.gyre.core.host;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.codec.Json;
import dev.gyre.core.log.SafeLogger;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.slf4j.Logger;

/**
 * A test cluster whose nodes exchange JSON lines over in-memory streams. Use it to check the wire format of a service
 * without starting processes. The test acts as the client {@code c1}.
 *
 * <pre>{@code
 * try (var cluster = StreamCluster.<Msg, Void>start(3, Msg.class, node -> new Counter())) {
 *     var reply = cluster.call("n1", "{\"type\":\"add\",\"amount\":5}");
 *     assertThat(reply.path("value").asLong()).isEqualTo(5);
 * }
 * }</pre>
 *
 * <p>Each node runs on its own {@link StdioHost} and thread. Lines are delivered immediately, and are dropped only if a
 * node falls so far behind that its input exceeds the memory budget. To inject faults, use
 * {@link dev.gyre.core.simulation.Simulation}. Despite its name, this class is unrelated to dataflow streams.
 */
public final class StreamCluster implements AutoCloseable {
    /** How long to wait for a reply, or for a node to stop. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final String CLIENT = "c1";

    private static final Logger log = SafeLogger.of(StreamCluster.class);

    private final Map<String, LinePipe> inputs = new LinkedHashMap<>();
    private final Map<String, CompletableFuture<Integer>> ends = new LinkedHashMap<>();
    private final Map<Long, CompletableFuture<JsonNode>> calls = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();

    private StreamCluster() {}

    /**
     * Starts nodes named {@code n0}, {@code n1} and so on, and waits until each has answered its {@code init} message.
     *
     * @param count the number of nodes, at least 1
     * @param payloads the sealed interface of the service's payloads
     * @param factory creates the service of each node
     * @param arguments the value of {@link dev.gyre.core.NodeContext#arguments} on each node
     * @throws IllegalStateException if a node does not start
     */
    public static <M, S> StreamCluster start(
            int count, Class<M> payloads, ServiceFactory<M, S> factory, String... arguments) {
        var cluster = new StreamCluster();
        var ids = IntStream.range(0, count).mapToObj(i -> "n" + i).toList();
        ids.forEach(id -> cluster.inputs.put(id, new LinePipe()));
        cluster.inputs.forEach(
                (id, input) -> cluster.run(id, input, new StdioHost<>(payloads, factory, List.of(arguments))));
        for (var id : ids) {
            var init = Json.MAPPER.createObjectNode().put("type", "init").put("node_id", id);
            init.set("node_ids", Json.MAPPER.valueToTree(ids));
            var reply = cluster.call(id, init);
            if (!reply.path("type").asText().equals("init_ok")) {
                throw new IllegalStateException(id + " did not start: " + reply);
            }
        }
        return cluster;
    }

    private void run(String id, LinePipe input, StdioHost<?, ?> host) {
        var end = new CompletableFuture<Integer>();
        ends.put(id, end);
        var thread = new Thread(() -> end.complete(host.run(input, new RoutingOutput())), "gyre-" + id);
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Sends a request to a node and waits for the reply.
     *
     * @param body the body of the request as a JSON object; {@code msg_id} is added
     * @return the body of the reply, which may be an error
     * @throws IllegalArgumentException if {@code node} is unknown, or {@code body} is not a JSON object
     * @throws IllegalStateException if no reply arrives within ten seconds
     */
    public JsonNode call(String node, String body) {
        try {
            return call(node, (ObjectNode) Json.MAPPER.readTree(body));
        } catch (IOException | ClassCastException e) {
            throw new IllegalArgumentException("the body must be a JSON object, but was " + body, e);
        }
    }

    private JsonNode call(String node, ObjectNode body) {
        long id = lastId.incrementAndGet();
        var reply = new CompletableFuture<JsonNode>();
        calls.put(id, reply);
        var message = Json.MAPPER.createObjectNode().put("src", CLIENT).put("dest", node);
        message.set("body", body.put("msg_id", id));
        send(node, message.toString());
        return await(reply, node + " to reply to " + body);
    }

    /**
     * Writes a line to a node's input without validating it, and returns without waiting.
     *
     * @throws IllegalArgumentException if {@code node} is unknown
     */
    public void send(String node, String line) {
        var input = inputs.get(node);
        if (input == null) {
            throw new IllegalArgumentException(node + " is not one of the nodes " + inputs.keySet());
        }
        pass(node, input, line);
    }

    private void pass(String node, LinePipe input, String line) {
        if (!input.write(line)) {
            long count = dropped.incrementAndGet();
            if (Long.bitCount(count) == 1) { // log at each power of two
                log.warn("the input of {} is full: {} lines dropped so far in this cluster", node, count);
            }
        }
    }

    /**
     * Ends the input of all nodes and waits until they have shut down.
     *
     * @throws IllegalStateException if a node does not stop within ten seconds
     */
    @Override
    public void close() {
        inputs.values().forEach(LinePipe::end);
        ends.forEach((id, end) -> await(end, id + " to end"));
        inputs.values().forEach(LinePipe::close);
    }

    private static <T> T await(CompletableFuture<T> future, String what) {
        try {
            return future.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + what, e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("timed out after waiting " + TIMEOUT.toSeconds() + " s for " + what, e);
        }
    }

    private void route(String line) throws IOException {
        var message = Json.MAPPER.readTree(line);
        var dest = message.path("dest").asText();
        var input = inputs.get(dest);
        if (input != null) {
            pass(dest, input, line);
        } else if (dest.equals(CLIENT)) {
            var call = calls.remove(message.path("body").path("in_reply_to").asLong());
            if (call != null) {
                call.complete(message.path("body"));
            }
        } else {
            throw new IOException("a message to " + dest + ", which is neither a node nor the client: " + line);
        }
    }

    /** The output stream of a node, which routes each line to its destination. A node writes only whole lines. */
    private final class RoutingOutput extends OutputStream {
        @Override
        public void write(int b) throws IOException {
            throw new IOException("a node writes lines, not single bytes");
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            for (var line : new String(bytes, from, length, StandardCharsets.UTF_8).split("\n", -1)) {
                if (!line.isEmpty()) {
                    route(line);
                }
            }
        }
    }
}
