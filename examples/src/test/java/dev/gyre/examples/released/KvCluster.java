package dev.gyre.examples.released;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * {@code kv} processes on this machine's network, with TLS, each on a class path of its own. The nodes n0 and n1 are
 * the founders, and n2 and n3 join. Only flags and messages of the first release that had {@code kv} are used, and no
 * class of the project, so this works with the nodes of any release. For any thread.
 */
final class KvCluster implements AutoCloseable {
    /** The members in a release's stored folders. */
    static final List<String> STORED = List.of("n0", "n1", "n2");

    private static final List<String> FOUNDERS = List.of("n0", "n1");
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration ATTEMPT = Duration.ofSeconds(10);

    private record Connection(Socket socket, BufferedReader lines) {}

    private final Path folder;
    private final Path certificates;
    private final SocketFactory sockets;
    private final Map<String, Integer> ports = new TreeMap<>();
    private final Map<String, Process> nodes = new ConcurrentHashMap<>();
    private final Map<String, Queue<Connection>> idle = new ConcurrentHashMap<>();

    /** @param folder for the files and logs of the nodes */
    KvCluster(Path folder) throws IOException, GeneralSecurityException, URISyntaxException {
        this.folder = folder;
        certificates = Path.of(Objects.requireNonNull(KvCluster.class.getResource("/upgrade-tls"))
                .toURI());
        sockets = trusting(certificates.resolve("ca.pem"));
        for (var id : List.of("n0", "n1", "n2", "n3")) {
            ports.put(id, freePort());
        }
    }

    /** Takes a port below those of outgoing connections, one of which could get it while its node restarts. */
    private int freePort() throws IOException {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(24_000, 32_000);
            try (var free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                if (!ports.containsValue(port)) {
                    return free.getLocalPort();
                }
            } catch (BindException taken) {
                // Try another one.
            }
        }
    }

    private static SocketFactory trusting(Path authority) throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (var in = Files.newInputStream(authority)) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        var context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    static ObjectNode put(String key, String value) {
        return request("put").put("key", key).put("value", value);
    }

    private static ObjectNode request(String type) {
        return MAPPER.createObjectNode().put("type", type);
    }

    /** Starts a node, and returns when it answers. A node that joins is told of all nodes before it. */
    void start(String id, String classPath) throws IOException {
        var peers = ports.entrySet().stream()
                .filter(peer ->
                        FOUNDERS.contains(peer.getKey()) || peer.getKey().compareTo(id) <= 0)
                .map(peer -> peer.getKey() + "=localhost:" + peer.getValue())
                .toList();
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var command = new ArrayList<>(List.of(java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classPath));
        command.addAll(List.of("dev.gyre.examples.kv.Kv", "start", "--node", id, "--data-dir", folder.toString()));
        command.addAll(List.of("--listen", "localhost:" + ports.get(id), "--peers", String.join(",", peers)));
        command.addAll(List.of("--tls-cert", certificates + "/nodes.pem", "--tls-key", certificates + "/nodes.key"));
        command.addAll(List.of("--tls-ca", certificates + "/ca.pem"));
        if (!FOUNDERS.contains(id)) {
            command.add("--join");
        }
        nodes.put(
                id,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                folder.resolve(id + ".log").toFile()))
                        .start());
        until(id + " answers", () -> call(id, request("status"), ATTEMPT));
    }

    /** Ends a node as a service manager does, with SIGTERM. */
    void stop(String id) throws InterruptedException {
        var process = Objects.requireNonNull(nodes.remove(id));
        process.destroy();
        if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS) || process.exitValue() != 0) {
            process.destroyForcibly();
            throw new IllegalStateException(id + " did not shut down gracefully" + logs());
        }
    }

    /** Returns the body of a node's reply, or nothing if the node is down or does not answer in time. */
    Optional<JsonNode> call(String node, ObjectNode body, Duration patience) {
        var pool = idle.computeIfAbsent(node, id -> new ConcurrentLinkedQueue<>());
        var connection = pool.poll();
        try {
            if (connection == null) {
                var socket = sockets.createSocket("localhost", Objects.requireNonNull(ports.get(node)));
                socket.setTcpNoDelay(true);
                connection = new Connection(
                        socket,
                        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8)));
            }
            connection.socket().setSoTimeout((int) patience.toMillis());
            connection
                    .socket()
                    .getOutputStream()
                    .write((body.put("msg_id", 1) + "\n").getBytes(StandardCharsets.UTF_8));
            var line = connection.lines().readLine();
            if (line != null) {
                pool.add(connection);
                return Optional.of(MAPPER.readTree(line).path("body"));
            }
        } catch (IOException noAnswer) {
            // The connection is given up below, since a late reply would be taken for that of the next request.
        }
        if (connection != null) {
            close(connection);
        }
        return Optional.empty();
    }

    /** Repeats an idempotent request while the node has no leader or does not answer, and returns the reply. */
    JsonNode insist(String node, ObjectNode body) {
        var reply = until(
                node + " answers " + body.path("type"),
                () -> call(node, body, ATTEMPT)
                        .filter(it -> !List.of(0, 11).contains(it.path("code").asInt(-1))));
        if (reply.has("code")) {
            throw new IllegalStateException(
                    node + " refuses " + body.path("type") + " " + body.path("key") + ": " + reply);
        }
        return reply;
    }

    String get(String node, String key) {
        return insist(node, request("get").put("key", key)).path("value").asText();
    }

    /** Returns the members as a node knows them. */
    List<String> members(String node) {
        return insist(node, request("status"))
                .path("voters")
                .valueStream()
                .map(JsonNode::asText)
                .sorted()
                .toList();
    }

    /** Makes a running node a member. */
    void add(String id) {
        administer(request("add_node").put("node", id), () -> members(id).contains(id));
    }

    /** Moves the leadership to a member. */
    void lead(String id) {
        administer(request("transfer").put("node", id), () -> isLeader(id));
    }

    private boolean isLeader(String id) {
        return insist(id, request("status")).path("role").asText().equals("leader");
    }

    /** Sends a request to the leader until it has taken effect. Its reply may be lost in a change of leader. */
    private void administer(ObjectNode body, Supplier<Boolean> isDone) {
        until(body + " takes effect", () -> {
            if (isDone.get()) {
                return Optional.of(true);
            }
            nodes.keySet().stream().filter(this::isLeader).findFirst().ifPresent(leader -> call(leader, body, ATTEMPT));
            return Optional.empty();
        });
    }

    boolean hasSnapshot(String node) throws IOException {
        try (var snapshots = Files.newDirectoryStream(folder.resolve(node), "*.snapshot-*")) {
            return snapshots.iterator().hasNext();
        }
    }

    /** Polls without Awaitility, because {@link MakeRelease} runs without the libraries of tests. */
    private <T> T until(String what, Supplier<Optional<T>> attempt) {
        long start = System.nanoTime();
        while (System.nanoTime() - start < PATIENCE.toNanos()
                && nodes.values().stream().allMatch(Process::isAlive)) {
            var result = attempt.get();
            if (result.isPresent()) {
                return result.get();
            }
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
            if (Thread.interrupted()) {
                break; // the test has timed out
            }
        }
        throw new IllegalStateException("gave up waiting until " + what + logs());
    }

    private String logs() {
        var text = new StringBuilder();
        try (var logs = Files.newDirectoryStream(folder, "*.log")) {
            for (var log : logs) {
                text.append("\n--- ").append(log.getFileName()).append('\n').append(Files.readString(log));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private static void close(Connection connection) {
        try {
            connection.socket().close();
        } catch (IOException broken) {
            // The node is gone, so TLS could not say goodbye. The socket is closed all the same.
        }
    }

    @Override
    public void close() {
        nodes.values().forEach(process -> process.destroyForcibly().onExit().join());
        idle.values().forEach(pool -> pool.forEach(KvCluster::close));
    }
}
