package dev.gyre.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Three nodes that exchange JSON lines through their standard input and output, as under Maelstrom. This class routes
 * their messages, can drop some, and acts as a client. It is thread-safe.
 */
final class ProcessCluster implements AutoCloseable {
    static final List<String> NODES = List.of("n0", "n1", "n2");

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final String CLIENT = "c1";

    /** How long the client waits for a reply. A request is lost if its node or the leader stops meanwhile. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    private final NodeProcesses processes;
    private final List<String> program;
    private final Map<String, Process> receivers = new ConcurrentHashMap<>();
    private final Set<String> connected = new ConcurrentSkipListSet<>();
    private final Map<Long, CompletableFuture<JsonNode>> calls = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();
    private volatile Predicate<JsonNode> isDropped = message -> false;

    /**
     * Creates a cluster without running nodes.
     *
     * @param folder receives the data and the logs of the nodes
     * @param program the main class and its arguments
     */
    ProcessCluster(Path folder, List<String> program) {
        this.processes = new NodeProcesses(folder);
        this.program = new ArrayList<>(program);
        this.program.addAll(List.of("--data-dir", folder.toString()));
    }

    static ObjectNode request(String type) {
        return MAPPER.createObjectNode().put("type", type);
    }

    static boolean isOfType(JsonNode body, String type) {
        return body.path("type").asText().equals(type);
    }

    NodeProcesses processes() {
        return processes;
    }

    /** Starts nodes, and connects them once they are ready. */
    void start(List<String> ids, String classPath) throws IOException {
        startDisconnected(ids, classPath);
        connected.addAll(ids);
    }

    /** Starts nodes that cannot reach the others yet, and returns when they are ready. */
    void startDisconnected(List<String> ids, String classPath) throws IOException {
        var replies = new ArrayList<CompletableFuture<JsonNode>>();
        for (var id : ids) {
            var process = processes.launch(id, classPath, program);
            receivers.put(id, process);
            Thread.ofPlatform().daemon().name("from-" + id).start(() -> routeOutput(process));
            var init = request("init").put("node_id", id);
            init.set("node_ids", MAPPER.valueToTree(NODES));
            replies.add(send(id, init, NodeProcesses.TIMEOUT));
        }
        for (var reply : replies) {
            processes.until(
                    ids + " have started",
                    () -> reply.getNow(MissingNode.getInstance()),
                    body -> isOfType(body, "init_ok"));
        }
    }

    /** Stops a node with SIGTERM. It stays connected until it has exited, so that it can hand over its leadership. */
    void stop(String id) throws InterruptedException {
        processes.stop(id);
        disconnect(id);
    }

    /** Stops a node, and starts it again on another class path. */
    void restart(String id, String classPath) throws IOException, InterruptedException {
        stop(id);
        start(List.of(id), classPath);
    }

    /** Drops all messages between a node and the other nodes from now on. */
    void disconnect(String id) {
        connected.remove(id);
    }

    void connect(String id) {
        connected.add(id);
    }

    List<String> connectedNodes() {
        return List.copyOf(connected);
    }

    /** Sets the filter that sees each message between connected nodes, and returns true to drop it. */
    void dropIf(Predicate<JsonNode> filter) {
        isDropped = filter;
    }

    /** Returns the body of a node's reply, or a missing node if there is none in time. */
    JsonNode call(String node, ObjectNode body) {
        return send(node, body, CALL_TIMEOUT).join();
    }

    /** Repeats an idempotent request until a reply has the given type, and returns that reply. */
    JsonNode callUntil(String node, ObjectNode body, String replyType) {
        return processes.until(node + " answers " + body, () -> call(node, body), reply -> isOfType(reply, replyType));
    }

    private CompletableFuture<JsonNode> send(String node, ObjectNode body, Duration timeout) {
        long id = lastId.incrementAndGet();
        var reply = new CompletableFuture<JsonNode>();
        calls.put(id, reply);
        var message = MAPPER.createObjectNode().put("src", CLIENT).put("dest", node);
        message.set("body", body.put("msg_id", id));
        deliver(node, message.toString());
        return reply.completeOnTimeout(MissingNode.getInstance(), timeout.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((result, failure) -> calls.remove(id));
    }

    private void routeOutput(Process sender) {
        try (var lines = sender.inputReader(StandardCharsets.UTF_8)) {
            for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                route(line);
            }
        } catch (IOException e) {
            // A node that is killed may leave half a line.
            if (sender.isAlive()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void route(String line) throws IOException {
        var message = MAPPER.readTree(line);
        var dest = message.path("dest").asText();
        if (dest.equals(CLIENT)) {
            var call = calls.get(message.at("/body/in_reply_to").asLong());
            if (call != null) {
                call.complete(message.path("body"));
            }
        } else if (connected.contains(message.path("src").asText())
                && connected.contains(dest)
                && !isDropped.test(message)) {
            deliver(dest, line);
        }
    }

    private void deliver(String node, String line) {
        var process = receivers.get(node);
        synchronized (process) {
            try {
                var input = process.getOutputStream();
                input.write((line + "\n").getBytes(StandardCharsets.UTF_8));
                input.flush();
            } catch (IOException exited) {
                // The message is lost, as on a network. The next wait fails if the node should be running.
            }
        }
    }

    @Override
    public void close() {
        processes.close();
    }
}
