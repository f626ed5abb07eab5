package dev.gyre.bench.kafka;

import dev.gyre.bench.AbstractBenchCommand;
import dev.gyre.bench.BaselineClassPath;
import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.Scratch;
import dev.gyre.kafka.KafkaSource;
import dev.gyre.orders.Broker;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.TextFiles;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code bench/run window-delay} benchmark. Measures how soon a window fires after the write that closes it. */
@Command(
        name = "bench/run window-delay",
        description = "Measures the time from the write that closes a window to its result, for"
                + " twelve followed files or Kafka partitions on three workers.")
public final class WindowDelayBench extends AbstractBenchCommand {
    private static final int PARTITIONS = 12;
    private static final Duration TICK = Duration.ofMillis(47); // not a multiple of any interval of polls
    private static final Duration POLL = Duration.ofMillis(10);
    private static final Duration IDLE_AFTER = Duration.ofMillis(500);
    private static final int WARM_UP_TICKS = 40;
    private static final long START = 1_700_006_400_000L;

    @Option(names = "--rounds", description = "Runs of each contender (default: ${DEFAULT-VALUE}).")
    private int rounds = 3;

    @Option(names = "--windows", description = "Windows that are measured in each run (default: ${DEFAULT-VALUE}).")
    private int windows = 60;

    /** The median delay of one scenario in one run. */
    private record Delay(String scenario, double millis) implements Serializable {}

    /** Appends a record to a partition, and returns when it can be read. */
    private interface Writer {
        void write(int partition, String record) throws Exception;
    }

    /** All scenarios, in the JVM of a contender. */
    private record Run(String servers, List<String> topics, String folder, int windows) implements ChildJvm.Task {
        @Override
        public void run(Consumer<Serializable> results) throws Exception {
            for (int active : List.of(PARTITIONS, 1)) {
                var what = active == PARTITIONS ? "all active" : "all but one silent";
                var logs = Files.createDirectories(Path.of(folder, what));
                results.accept(new Delay(
                        "files, " + what,
                        measure(
                                TextFiles.in(logs).following(POLL),
                                active,
                                (partition, record) -> Files.writeString(
                                        logs.resolve(partition + ".log"),
                                        record + "\n",
                                        StandardOpenOption.CREATE,
                                        StandardOpenOption.APPEND))));
                var topic = topics.get(active == PARTITIONS ? 0 : 1);
                try (var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", servers, "linger.ms", 0),
                        new StringSerializer(),
                        new StringSerializer())) {
                    results.accept(new Delay(
                            "Kafka, " + what,
                            measure(
                                    KafkaSource.topics(servers, topic).values(StringDeserializer::new),
                                    active,
                                    (partition, record) -> producer.send(
                                                    new ProducerRecord<>(topic, partition, "", record))
                                            .get())));
                }
            }
        }

        /** Writes one record per tick to each active partition. A window is one tick long, and the next tick closes it. */
        private double measure(Source<String> source, int active, Writer writer) throws Exception {
            var firedNanos = new ConcurrentHashMap<Long, Long>();
            var job = Job.named(
                    "delay",
                    flow -> flow.source("ticks", source)
                            .assignMillis(tick -> START + Long.parseLong(tick))
                            .idleAfter(IDLE_AFTER)
                            .inOrder()
                            .keyBy("all", tick -> 0)
                            .window(Windows.tumbling(Duration.ofMillis(1)))
                            .count("count")
                            .sink(
                                    "fired",
                                    Sinks.forEach(window -> firedNanos.put(
                                            window.startInstant().toEpochMilli() - START, System.nanoTime()))));
            long[] closedNanos = new long[WARM_UP_TICKS + windows + 1];
            try (var running = LocalJob.start(job, JobSettings.workers(3))) {
                for (int tick = 0; tick < closedNanos.length; tick++) {
                    for (int partition = 0; partition < (tick == 0 ? PARTITIONS : active); partition++) {
                        closedNanos[tick] = System.nanoTime(); // the last write closes the window
                        writer.write(partition, Integer.toString(tick));
                    }
                    Thread.sleep(TICK);
                }
                var unused = running.await(IDLE_AFTER); // time for the last window
            }
            return IntStream.range(WARM_UP_TICKS, WARM_UP_TICKS + windows)
                    .mapToDouble(tick -> (Objects.requireNonNull(firedNanos.get((long) tick), "a window has not fired")
                                    - closedNanos[tick + 1])
                            / 1e6)
                    .sorted()
                    .toArray()[windows / 2];
        }
    }

    /** Runs the benchmark. */
    public static void main(String[] args) {
        new WindowDelayBench().runAndExit(args);
    }

    @Override
    public Integer call() throws Exception {
        System.out.println(ChildJvm.machine());
        var delays = new TreeMap<String, List<Double>>();
        try (var broker = new Broker();
                var scratch = new Scratch()) {
            for (int round = 1; round <= rounds; round++) {
                for (var contender : BaselineClassPath.withTwin("gyre")) {
                    System.out.println("round " + round + " of " + rounds + ": " + contender);
                    var topics = List.of("active-" + UUID.randomUUID(), "silent-" + UUID.randomUUID());
                    for (var topic : topics) {
                        broker.create(topic, PARTITIONS);
                    }
                    var run = new Run(broker.servers(), topics, scratch.next().toString(), windows);
                    var jvm = ChildJvm.run(ChildJvm.command(contender, List.of(), run), Duration.ofMinutes(10));
                    if (jvm.status() != 0) {
                        return jvm.status();
                    }
                    jvm.results(Delay.class)
                            .forEach(delay -> delays.computeIfAbsent(
                                            delay.scenario + ", " + contender, first -> new ArrayList<>())
                                    .add(delay.millis));
                }
            }
        }
        delays.forEach((name, all) -> {
            var sorted = all.stream().sorted().toList();
            System.out.printf(
                    "%-45s %5.1f ms (%.1f-%.1f)%n",
                    name, sorted.get(sorted.size() / 2), sorted.getFirst(), sorted.getLast());
        });
        return 0;
    }
}
