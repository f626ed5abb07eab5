package dev.gyre.kafka;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.Uuid;

/** Three brokers on the loopback interface, each in a process that can be killed. Topics have three replicas. */
final class BrokerProcesses implements AutoCloseable {
    private final Path folder;
    private final List<TestBroker.Ports> ports =
            Stream.generate(TestBroker.Ports::free).limit(3).toList();
    private final Map<Integer, Process> processes = new TreeMap<>();

    BrokerProcesses(Path folder, Map<String, String> settings) throws IOException {
        this.folder = folder;
        var cluster = Uuid.randomUuid().toString();
        for (int id = 1; id <= ports.size(); id++) {
            var data = folder.resolve("data-" + id);
            var properties = TestBroker.properties(data, id, ports);
            properties.putAll(settings);
            try (var out = Files.newBufferedWriter(folder.resolve(id + ".properties"))) {
                properties.store(out, null);
            }
            TestBroker.format(data, id, cluster);
            start(id);
        }
    }

    void start(int id) {
        var command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx384m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                "kafka.Kafka",
                folder.resolve(id + ".properties").toString());
        try {
            processes.put(
                    id,
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                    folder.resolve(id + ".log").toFile()))
                            .start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void kill(int id) {
        var process = processes.remove(id);
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    /** Waits until all brokers serve, and all replicas are in sync. */
    void awaitHealthy() {
        Eventually.within(Duration.ofMinutes(3)).ignoreExceptions().until(() -> {
            var nodes =
                    TestTopic.ask(servers(), admin -> admin.describeCluster().nodes());
            try (var brokers = new Brokers(ClientProperties.at(servers()))) {
                var names = TestTopic.ask(
                        servers(),
                        admin -> admin.listTopics(new ListTopicsOptions().listInternal(true))
                                .names());
                return nodes.size() == ports.size()
                        && brokers.describe(names).values().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .allMatch(partition -> partition.isr().size() == ports.size());
            }
        });
    }

    String servers() {
        return addresses(TestBroker.Ports::plain);
    }

    String securedServers() {
        return addresses(TestBroker.Ports::secured);
    }

    private String addresses(ToIntFunction<TestBroker.Ports> port) {
        return ports.stream()
                .map(one -> TestBroker.LOOPBACK + ":" + port.applyAsInt(one))
                .collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        List.copyOf(processes.keySet()).forEach(this::kill);
    }
}
