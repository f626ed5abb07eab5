package dev.gyre.orders;

import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.server.common.Feature;

/**
 * A temporary Kafka broker in this process. It listens on the loopback address, and deletes its data when it is closed.
 */
public final class Broker implements AutoCloseable {
    private static final String HERE = "127.0.0.1:";
    private static final String CONTROLLER = "CONTROLLER";

    private final Path folder;
    private final boolean isTemporary;
    private final String servers;
    private final KafkaConfig config;
    private KafkaRaftServer server;

    /** Starts a broker. */
    public Broker() throws IOException {
        this(Files.createTempDirectory("gyre-orders"), true);
    }

    /** Starts a broker in an existing folder, which is empty or has the data of an earlier broker, and is not deleted. */
    Broker(Path folder) throws IOException {
        this(folder, false);
    }

    private Broker(Path folder, boolean isTemporary) throws IOException {
        this.folder = folder;
        this.isTemporary = isTemporary;
        servers = HERE + freePort();
        if (!Files.exists(folder.resolve("meta.properties"))) {
            format();
        }
        config = new KafkaConfig(properties(HERE + freePort()), false);
        server = start();
    }

    private KafkaRaftServer start() {
        var started = new KafkaRaftServer(config, Time.SYSTEM);
        started.startup();
        return started;
    }

    /** Stops the broker, and starts it again with its data. */
    public void restart() {
        server.shutdown();
        server.awaitShutdown();
        server = start();
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /** Formats the data folder, as {@code kafka-storage.sh format} does. */
    private void format() throws IOException {
        try {
            new Formatter()
                    .setPrintStream(new PrintStream(PrintStream.nullOutputStream(), true, StandardCharsets.UTF_8))
                    .setNodeId(1)
                    .setClusterId(Uuid.randomUuid().toString())
                    .addDirectory(folder.toString())
                    .setMetadataLogDirectory(folder.toString())
                    .setControllerListenerName(CONTROLLER)
                    .setSupportedFeatures(Feature.PRODUCTION_FEATURES)
                    .run();
        } catch (Exception e) { // as it declares
            throw new IOException(folder + " cannot be formatted for a broker", e);
        }
    }

    private Properties properties(String controller) {
        var all = new Properties();
        all.putAll(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.quorum.voters", "1@" + controller,
                "controller.listener.names", CONTROLLER,
                "listeners", "PLAINTEXT://" + servers + "," + CONTROLLER + "://" + controller,
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
                "log.dirs", folder.toString(),
                "offsets.topic.replication.factor", "1",
                "offsets.topic.num.partitions", "1"));
        all.put("transaction.state.log.replication.factor", "1");
        all.put("transaction.state.log.min.isr", "1");
        all.put("transaction.state.log.num.partitions", "1");
        return all;
    }

    /** Returns the broker's address, in the format of {@code bootstrap.servers}. */
    public String servers() {
        return servers;
    }

    /** Creates a topic. */
    public void create(String topic, int partitions) throws IOException, InterruptedException {
        try (var admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            admin.createTopics(List.of(new NewTopic(topic, Optional.of(partitions), Optional.empty())))
                    .all()
                    .get();
        } catch (ExecutionException e) {
            throw new IOException("topic " + topic + " cannot be created", e);
        }
    }

    @Override
    public void close() throws IOException {
        server.shutdown();
        server.awaitShutdown();
        if (isTemporary) {
            Utils.delete(folder.toFile());
        }
    }
}
