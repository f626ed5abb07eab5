package dev.gyre.kafka;

import dev.gyre.testsupport.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.Exit;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.server.common.Feature;

/**
 * A broker that is its own controller, in this process: on the loopback interface, in a temporary folder. All test
 * classes of a process share one.
 *
 * <p>Clients of {@link #servers} may do everything. Those of {@link #securedServers} must log in as a {@link TestUser},
 * and may do only what has been granted.
 */
final class TestBroker {
    static final String LOOPBACK = "127.0.0.1";

    private final Path folder = temporary();
    private final Ports ports = Ports.free();
    private final int relayedPort = FreePorts.next();
    private final Relay relay = new Relay(relayedPort);

    /** The ports of one broker. */
    record Ports(int plain, int secured, int controller) {
        static Ports free() {
            return new Ports(FreePorts.next(), FreePorts.next(), FreePorts.next());
        }
    }

    private static final class Shared {
        static final TestBroker BROKER = new TestBroker();

        static {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                // A broker that loses its folder halts the JVM with a status that would fail the build.
                Exit.setHaltProcedure((status, message) -> {});
                delete(BROKER.folder);
            }));
        }
    }

    /** Returns the shared broker, starting it on the first call. */
    static TestBroker shared() {
        return Shared.BROKER;
    }

    private TestBroker() {
        var all = properties(folder, 1, List.of(ports));
        var advertised = all.getProperty("listeners") + ",RELAYED://" + LOOPBACK + ":" + relay.port();
        all.put("advertised.listeners", advertised);
        all.put("listeners", all.getProperty("listeners") + ",RELAYED://" + LOOPBACK + ":" + relayedPort);
        format(folder, 1, Uuid.randomUuid().toString());
        new KafkaRaftServer(new KafkaConfig(all, false), Time.SYSTEM).startup();
    }

    private static Path temporary() {
        try {
            return Files.createTempDirectory("gyre-kafka");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void delete(Path folder) {
        try (var files = Files.walk(folder)) {
            files.sorted(Comparator.reverseOrder())
                    .forEach(file -> file.toFile().delete());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the configuration of the broker with number {@code id}, counted from 1, in a cluster. */
    static Properties properties(Path folder, int id, List<Ports> cluster) {
        var own = cluster.get(id - 1);
        var all = new Properties();
        var replicas = String.valueOf(cluster.size());
        var inSync = String.valueOf(cluster.size() / 2 + 1);
        var voters = IntStream.rangeClosed(1, cluster.size())
                .mapToObj(node ->
                        node + "@" + LOOPBACK + ":" + cluster.get(node - 1).controller())
                .collect(Collectors.joining(","));
        all.putAll(Map.of(
                "process.roles",
                "broker,controller",
                "node.id",
                String.valueOf(id),
                "controller.quorum.voters",
                voters,
                "controller.listener.names",
                "CONTROLLER",
                "listeners",
                "PLAINTEXT://" + LOOPBACK + ":" + own.plain() + ",SECURED://" + LOOPBACK + ":" + own.secured()
                        + ",CONTROLLER://" + LOOPBACK + ":" + own.controller(),
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,RELAYED:PLAINTEXT,SECURED:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "log.dirs",
                folder.toString(),
                "default.replication.factor",
                replicas,
                "offsets.topic.replication.factor",
                replicas,
                "offsets.topic.num.partitions",
                replicas));
        all.putAll(Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:ANONYMOUS",
                "listener.name.secured.sasl.enabled.mechanisms", "SCRAM-SHA-256",
                "listener.name.secured.scram-sha-256.sasl.jaas.config", TestUser.LOGIN_MODULE + " required;",
                "min.insync.replicas", inSync,
                "log.index.size.max.bytes", "100000"));
        all.putAll(Map.of(
                "transaction.state.log.replication.factor", replicas,
                "transaction.state.log.min.isr", inSync,
                "transaction.state.log.num.partitions", replicas,
                "log.cleaner.backoff.ms", "50",
                "log.initial.task.delay.ms", "100",
                "log.cleaner.dedupe.buffer.size", "2000000",
                "log.retention.check.interval.ms", "200",
                "auto.create.topics.enable", "false"));
        return all;
    }

    /** Formats the storage, as {@code kafka-storage.sh format} does. */
    static void format(Path folder, int id, String cluster) {
        try {
            new Formatter()
                    .setPrintStream(new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8))
                    .setNodeId(id)
                    .setClusterId(cluster)
                    .addDirectory(folder.toString())
                    .setMetadataLogDirectory(folder.toString())
                    .setControllerListenerName("CONTROLLER")
                    .setSupportedFeatures(Feature.PRODUCTION_FEATURES)
                    .run();
        } catch (Exception e) {
            throw new IllegalStateException(folder + " cannot be formatted", e);
        }
    }

    String servers() {
        return LOOPBACK + ":" + ports.plain();
    }

    String securedServers() {
        return LOOPBACK + ":" + ports.secured();
    }

    /** Returns the relay through which clients of its address reach this broker. Only one test may use it. */
    Relay relay() {
        return relay;
    }
}
