package dev.gyre.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.testing.SourceKit;
import dev.gyre.testsupport.Slow;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that no record is late which a broker had before the record that moved the watermark was read. */
@Timeout(120)
@Slow
class KafkaEventTimeTest {
    private static final int PARTITIONS = 12;
    private static final int BURSTS = 10;
    private static final Duration IDLE_AFTER = Duration.ofMillis(100);
    private static final long START = 1_700_006_400_000L;

    private final TestTopic topic = TestTopic.create("bursts", PARTITIONS);
    private final AtomicLong counted = new AtomicLong();
    private final Queue<String> late = new ConcurrentLinkedQueue<>();

    /** Starts a job that counts per second. A record is its own timestamp. */
    private LocalJob start() throws InterruptedException {
        var job = Job.named(
                "bursts",
                flow -> flow.source("bursts", topic.source().lookEvery(Duration.ofHours(1)))
                        .assignMillis(Long::parseLong)
                        .idleAfter(IDLE_AFTER)
                        .lateTo(records -> records.sink("late", Sinks.forEach(late::add)))
                        .inOrder()
                        .keyBy("all", time -> 0)
                        .window(Windows.tumbling(Duration.ofSeconds(1)))
                        .count("count")
                        .sink("counts", Sinks.forEach(window -> counted.addAndGet(window.value()))));
        return LocalJob.start(job, JobSettings.workers(3));
    }

    /** Writes a record and waits for it, so that the broker has the records in the order of their timestamps. */
    private void write(KafkaProducer<String, String> producer, int partition, long second) throws Exception {
        producer.send(topic.record(partition, Long.toString(START + 1000 * second)))
                .get();
    }

    /** Waits until all windows but the last have fired, which takes a silence of all partitions. */
    private void awaitCounted(long written) {
        Eventually.holds(() -> counted.get() + late.size() == written - 1);
        assertThat(late).isEmpty();
    }

    @Test
    void burstsAfterSilencesLoseNoRecordOnThreeWorkers() throws Exception {
        try (var running = start();
                var producer = TestTopic.producer(Map.of("linger.ms", "0"))) {
            var random = new Random(1);
            long written = 0;
            for (int burst = 0; burst < BURSTS; burst++) {
                for (int i = 0; i < 5 * PARTITIONS; i++) {
                    write(producer, random.nextInt(PARTITIONS), written++);
                }
                awaitCounted(written);
            }
            assertThat(running.failure()).isEmpty();
        }
    }

    @Test
    void watermarkWaitsForAPartitionThatWasAddedBeforeItsRecordWasRead() throws Exception {
        try (var running = start()) {
            try (var producer = TestTopic.producer(Map.of())) {
                write(producer, 0, 0);
                write(producer, 0, 1);
            }
            awaitCounted(2);

            TestTopic.ask(
                    admin -> admin.createPartitions(Map.of(topic.name(), NewPartitions.increaseTo(PARTITIONS + 1)))
                            .all());
            try (var producer = TestTopic.producer(Map.of())) {
                write(producer, PARTITIONS, 2);
                write(producer, 0, 3);
            }

            awaitCounted(4);
            assertThat(running.failure()).isEmpty();
        }
    }

    @Test
    void sourceThatReadsNoPartitionInThisProcessListsOnDemand() {
        var source = topic.source();
        assertThat(source.partitions()).hasSize(PARTITIONS);
        for (int count : List.of(PARTITIONS + 1, PARTITIONS + 2)) {
            TestTopic.ask(admin -> admin.createPartitions(Map.of(topic.name(), NewPartitions.increaseTo(count)))
                    .all());
            topic.write(count - 1, "0"); // the broker now knows the partition

            Eventually.holds(source.refreshPartitions().orElseThrow()::isDone);

            assertThat(source.partitions()).hasSize(count);
        }
    }

    @Test
    void refreshFindsTheRecordsThatWereThere() {
        try (var kit = SourceKit.of(topic.source())) {
            kit.checkRefresh(5, () -> topic.write(0, TestTopic.numbered("a", 5)));
        }
    }
}
