package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.core.Timing;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.ControlSettings;
import dev.gyre.stream.node.Deployment;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.stream.node.JobNode;
import dev.gyre.stream.node.JobNodeSettings;
import dev.gyre.stream.snapshot.MemorySnapshots;
import dev.gyre.stream.snapshot.SnapshotStores;
import dev.gyre.stream.transport.TransportMode;
import dev.gyre.testsupport.EveryCommit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the snapshots and the backpressure that a sink gets for the output that it holds. */
@Timeout(60)
@EveryCommit
class PendingOutputTest {
    private static final long RECORDS = 200_000;
    private static final int LIMIT = 5_000;

    /** The most records that a source stage reads at a time. */
    private static final int BATCH = 1_024;

    /** The most records that two senders have in flight to one receiver. */
    private static final int IN_FLIGHT = 2 * (16 + 2) * BATCH;

    /**
     * The interval at which the snapshot store completes its operations. The sources can emit all their records in that
     * time, so only backpressure limits what the sinks hold. With a fast store, frequent snapshots would do so too.
     */
    private static final Duration STORE_INTERVAL = Duration.ofMillis(100);

    private static final Optional<Duration> HOURLY = Optional.of(Duration.ofHours(1));

    private final AtomicLong committedRecords = new AtomicLong();
    private final AtomicLong mostHeld = new AtomicLong();
    private final TreeSet<Long> snapshots = new TreeSet<>();

    /** A source of one partition that emits numbers up to a limit, and never ends. */
    private record Numbers(AtomicLong limit) implements Source<Long> {
        Numbers(long limit) {
            this(new AtomicLong(limit));
        }

        @Override
        public List<String> partitions() {
            return List.of("numbers");
        }

        @Override
        public Partition<Long> open(String name, Optional<Object> position) {
            return new Partition<>() {
                private long next = (Long) position.orElse(0L);

                @Override
                public Polled poll(Output<Long> out, int max) {
                    for (int i = 0; i < max && next < limit.get(); i++) {
                        out.emit(next++);
                    }
                    return next < limit.get() ? Polled.MORE : Polled.later(Duration.ofSeconds(1));
                }

                @Override
                public Object position() {
                    return next;
                }
            };
        }
    }

    /** Counts records as held until their snapshot is committed, and is full at {@code limit} of them. */
    private final class Holding implements Sink.Writer<Long> {
        private final int limit;
        private final TreeMap<Long, Long> writtenAt = new TreeMap<>();
        private long written;
        private long released;

        Holding(int limit) {
            this.limit = limit;
        }

        @Override
        public void write(Long value, long time) {
            mostHeld.accumulateAndGet(++written - released, Math::max);
        }

        @Override
        public PendingOutput pendingOutput() {
            if (written == released) {
                return PendingOutput.NONE;
            }
            return written - released < limit ? PendingOutput.SOME : PendingOutput.FULL;
        }

        @Override
        public Optional<Object> prepare(long snapshot) {
            writtenAt.put(snapshot, written);
            return Optional.empty();
        }

        @Override
        public void committed(long snapshot) {
            long upTo = writtenAt.getOrDefault(snapshot, released);
            committedRecords.addAndGet(upTo - released);
            released = upTo;
        }
    }

    private Job direct(long records) {
        return Job.named(
                "direct",
                flow -> flow.source("numbers", new Numbers(records)).sink("held", context -> new Holding(LIMIT)));
    }

    /** Returns a job with a sink in each of two consecutive exchange stages, so that one can block the other's barrier. */
    private Job behindExchanges(Numbers numbers, int limit) {
        return Job.named("exchanges", flow -> {
            var first = flow.source("numbers", numbers).distribute();
            first.sink("first", context -> new Holding(limit));
            first.distribute().sink("second", context -> new Holding(limit));
        });
    }

    /**
     * Runs a job on two nodes for ten seconds of virtual time, and returns how many records were committed by then. Its
     * snapshot store is slow.
     */
    private long simulate(Job job, Optional<Duration> interval) {
        var second = Duration.ofSeconds(1);
        var minute = Duration.ofMinutes(1);
        var control = new ControlSettings(2, Duration.ofSeconds(30), minute, interval, minute, minute, second, 3);
        var timing = Timing.of(Duration.ofSeconds(6), Duration.ofSeconds(9), Duration.ofSeconds(2));
        var storeCompletions = new ArrayDeque<Runnable>();
        var stores = SnapshotStores.of(new MemorySnapshots().store(storeCompletions::add));
        var watcher = new JobNodeSettings.Watcher() {
            @Override
            public void snapshotCommitted(long snapshot) {
                snapshots.add(snapshot);
            }
        };
        ServiceFactory<JobMessage, JobNode.Signal> factory = node -> new JobNode(
                node,
                new JobNodeSettings(
                        job.plan(),
                        job.types(),
                        control,
                        timing,
                        false,
                        1,
                        stores,
                        () -> {},
                        watcher,
                        new TransportMode.Direct(),
                        JobNodeSettings.PORTION_BYTES,
                        Deployment.CLUSTER,
                        JobNodeSettings.RESTARTS));
        var length = Duration.ofSeconds(10);
        var inTime = new AtomicLong();
        Simulation.of(JobMessage.class, factory)
                .encodeMessages(false) // frames may be passed by reference
                .nodes(2)
                .latency(Latency.constant(Duration.ofMillis(1)))
                .faults(FaultPlan.NONE)
                .chaos(length)
                .run(1, run -> {
                    run.every(STORE_INTERVAL, () -> {
                        for (int due = storeCompletions.size(); due > 0; due--) {
                            storeCompletions.remove().run();
                        }
                    });
                    run.after(length, () -> inTime.set(committedRecords.get()));
                });
        return inTime.get();
    }

    @Test
    void jobWithoutPeriodicSnapshotsTakesExactlyOneForPendingOutput() {
        assertThat(simulate(direct(10), Optional.empty())).isEqualTo(10);
        assertThat(snapshots).containsExactly(1L);
    }

    @Test
    void littleOutputWaitsForThePeriodicSnapshot() {
        assertThat(simulate(direct(10), HOURLY)).isZero();
        assertThat(snapshots).isEmpty();
    }

    @Test
    void fullSinkStopsItsSourceAndGetsASnapshotAtOnce() {
        assertThat(simulate(direct(RECORDS), HOURLY)).isGreaterThan(RECORDS - LIMIT);
        assertThat(mostHeld).hasValueLessThan(LIMIT + BATCH);
    }

    @Test
    void barriersPassFullSinksBehindExchanges() {
        assertThat(simulate(behindExchanges(new Numbers(RECORDS), LIMIT), HOURLY))
                .isGreaterThan(2 * (RECORDS - 2 * LIMIT));
        assertThat(mostHeld.get()).isBetween((long) LIMIT, LIMIT + 2L * IN_FLIGHT - 1);
    }

    @Test
    void markersOfRescalesPassFullSinks() throws InterruptedException {
        var job = behindExchanges(new Numbers(Long.MAX_VALUE), 1);
        try (var running = LocalJob.start(job, JobSettings.workers(2).withMaxWorkers(3))) {
            for (int workers : List.of(3, 1, 2)) {
                assertThat(running.rescale(workers).join()).isInstanceOf(Answer.Done.class);
            }
            assertThat(running.suspend().join()).isInstanceOf(Answer.Done.class);
            assertThat(running.failure()).isEmpty();
        }
        assertThat(committedRecords).hasPositiveValue();
    }
}
