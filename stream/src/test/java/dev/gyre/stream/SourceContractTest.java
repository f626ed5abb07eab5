package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.RaftGroups;
import dev.gyre.stream.api.Lag;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.node.JobControl;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Slow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests in virtual time what a job on two of three nodes makes of the status, lag and listings of its source. */
class SourceContractTest {
    /** The time by which the job is running. The scripts count from there. */
    private static final Duration START = Duration.ofSeconds(4);

    private static final long EPOCH_MILLIS = 1_700_000_040_000L;

    private final Shards source = new Shards();
    private final List<Long> read = new ArrayList<>();
    private final List<Long> late = new ArrayList<>();
    private final List<Long> windows = new ArrayList<>();

    private PendingOutput pendingOutput = PendingOutput.NONE;

    /** Collects the counts of the windows, and is as full as the test says. */
    private final class WindowWriter implements Sink.Writer<Long> {
        @Override
        public void write(Long count, long time) {
            windows.add(count);
        }

        @Override
        public PendingOutput pendingOutput() {
            return pendingOutput;
        }
    }

    sealed interface Nothing {
        record None() implements Nothing {}
    }

    /** The actions and assertions of a test, each at a time in seconds. */
    private record Script(SimulationRun<Nothing> run, List<String> pending) {
        void at(double seconds, Runnable action) {
            var name = "the step at " + seconds;
            pending.add(name);
            run.after(START.plusMillis((long) (seconds * 1000)), () -> {
                action.run();
                done(name);
            });
        }

        void call(double seconds, String node, JobControl request, Consumer<JobControl> check) {
            var name = request + " at " + seconds;
            var client = run.client(JobControl.class);
            pending.add(name);
            at(
                    seconds,
                    () -> client.call(node, request, Duration.ofSeconds(5)).whenDone(outcome -> {
                        assertThat(outcome).isInstanceOf(Outcome.Ok.class);
                        check.accept(outcome.orThrow());
                        done(name);
                    }));
        }

        void statusOfEachNode(double seconds, Consumer<JobControl.JobStatusOk> check) {
            for (var node : run.nodeIds()) {
                call(seconds, node, new JobControl.JobStatus(), reply -> check.accept((JobControl.JobStatusOk) reply));
            }
        }

        private void done(String name) {
            pending.remove(name);
            if (pending.isEmpty()) {
                run.finish();
            }
        }
    }

    /** Counts records, which are minutes, in windows of a minute. */
    private Job job(UnaryOperator<Timestamps<Long>> options) {
        return Job.named(
                "minutes",
                16,
                flow -> options.apply(flow.source("in", source)
                                .inspect(read::add)
                                .assignMillis(minute -> EPOCH_MILLIS + 60_000 * minute))
                        .inOrder()
                        .keyBy("all", minute -> 0)
                        .window(Windows.tumbling(Duration.ofMinutes(1)))
                        .lateTo(tooLate -> tooLate.values().sink("late", Sinks.forEach(late::add)))
                        .count("count")
                        .values()
                        .map(window -> window.value())
                        .sink("out", context -> new WindowWriter()));
    }

    private static void simulate(Job job, Consumer<Script> script) {
        ServiceFactory<Nothing, Void> factory = node -> {
            ClusterJob.embed(node, RaftGroups.embed(node), job, JobSettings.workers(2));
            return (event, network) -> {};
        };
        var pending = new ArrayList<String>();
        Simulation.of(Nothing.class, factory)
                .nodes(3)
                .faults(FaultPlan.NONE)
                .latency(Latency.constant(Duration.ofMillis(5)))
                .chaos(Duration.ofSeconds(30))
                .run(1, run -> script.accept(new Script(run, pending)));
        assertThat(pending).isEmpty();
    }

    private static SourceStatus onlySource(JobControl.JobStatusOk status) {
        assertThat(status.sources()).hasSize(1);
        return Objects.requireNonNull(status.sources()).getFirst();
    }

    /** The control log takes 500 partitions with each entry. */
    @ParameterizedTest
    @ValueSource(ints = {1_500, 1_001})
    @Slow
    void watermarkWaitsForAllPartitionsOfALongFirstListing(int partitions) {
        IntStream.range(0, partitions).forEach(partition -> source.append("p" + partition, 0L, 1L));
        simulate(
                job(time -> time),
                script -> script.at(0, () -> {
                    assertThat(late).isEmpty();
                    assertThat(windows).containsExactly((long) partitions);
                }));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1_001})
    @EveryCommit
    void watermarkWaitsForTheListingOfEachRunOfABoundedSource(int partitions) {
        source.isBounded = true;
        IntStream.range(0, partitions).forEach(partition -> source.append("old" + partition, 0L, 1L));
        simulate(job(time -> time), script -> {
            script.at(0, () -> {
                assertThat(windows).containsExactly((long) partitions, (long) partitions);
                windows.clear();
                IntStream.range(0, partitions).forEach(partition -> {
                    source.append("old" + partition, 3L);
                    source.append("new" + partition, 2L, 3L);
                });
            });
            script.call(1, "n0", new JobControl.ResumeJob(), reply -> {});
            script.at(5, () -> {
                assertThat(late).isEmpty();
                assertThat(windows).containsExactly((long) partitions, 2L * partitions);
            });
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @EveryCommit
    void outageIsNotIdlenessEvenIfThePartitionWasIdleBefore(boolean wasIdle) {
        source.append("a", 0L);
        source.append("b", 0L);
        simulate(job(time -> time.idleAfter(Duration.ofSeconds(wasIdle ? 1 : 5))), script -> {
            script.at(0, () -> source.shard("a").statusAtEnd = ReadStatus.UNREACHABLE);
            script.at(0.5, () -> source.append("a", 1L, 2L, 3L));
            script.at(0.5, () -> source.append("b", 10L));
            script.at(7, () -> assertThat(windows).isEmpty());
            script.at(7.1, () -> source.shard("a").statusAtEnd = ReadStatus.CAUGHT_UP);
            script.at(13, () -> assertThat(windows).containsExactly(2L, 1L, 1L, 1L));
        });
        assertThat(late).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @EveryCommit
    void laterUnionWaitsDuringTheOutageOfAnIdlePartition(boolean hasLookup) {
        var other = new Shards();
        source.append("a", 0L);
        other.append("b", 0L);
        UnaryOperator<Stream<Long>> timed = minutes -> minutes.assignMillis(minute -> EPOCH_MILLIS + 60_000 * minute)
                .idleAfter(Duration.ofSeconds(1))
                .inOrder();
        var job = Job.named("minutes", 16, flow -> {
            var keyed = timed.apply(flow.source("in", source))
                    .keyBy("minute", minute -> minute)
                    .fold("last", 0L, (Long last, Long minute) -> minute);
            if (hasLookup) {
                keyed = keyed.mapAsync("lookup", 4, Duration.ofSeconds(5), CompletableFuture::completedFuture);
            }
            keyed.values()
                    .union(timed.apply(flow.source("other", other)))
                    .keyBy("all", minute -> 0)
                    .window(Windows.tumbling(Duration.ofMinutes(1)))
                    .count("count")
                    .values()
                    .sink("out", Sinks.forEach(window -> windows.add(window.value())));
        });

        simulate(job, script -> {
            script.at(0, () -> source.shard("a").statusAtEnd = ReadStatus.UNREACHABLE);
            script.at(0.5, () -> source.append("a", 1L, 2L, 3L));
            script.at(0.5, () -> other.append("b", 10L));
            script.at(4, () -> source.shard("a").statusAtEnd = ReadStatus.CAUGHT_UP);
            script.at(8, () -> assertThat(windows).containsExactly(2L, 1L, 1L, 1L));
        });
    }

    /** Each worker reads two partitions. In one of the cases, it polls the one that is ahead first. */
    @ParameterizedTest
    @ValueSource(strings = {"ab", "cd"})
    @EveryCommit
    void partitionsDoNotBecomeIdleWhileAFullSinkKeepsThemFromBeingPolled(String ahead) {
        List.of("a", "b", "c", "d").forEach(name -> source.append(name, 0L));
        simulate(job(time -> time.idleAfter(Duration.ofSeconds(5))), script -> {
            script.at(0, () -> pendingOutput = PendingOutput.FULL);
            script.at(
                    0.5,
                    () -> source.shards.forEach((name, shard) -> {
                        shard.recordsPerPoll = 1;
                        shard.records.addAll(ahead.contains(name) ? List.of(10L) : List.of(1L, 2L, 3L));
                    }));
            script.at(5, () -> assertThat(read).hasSize(4));
            script.at(5.1, () -> pendingOutput = PendingOutput.NONE);
            script.at(6, () -> assertThat(windows).containsExactly(4L, 2L, 2L));
        });
        assertThat(late).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"GONE", "DORMANT"})
    @EveryCommit
    void partitionReleasesTheWatermarkWithoutAnIdleTimeout(ReadStatus status) {
        source.append("a", 0L, 1L, 2L);
        source.append("b");
        simulate(job(time -> time), script -> {
            script.at(0, () -> assertThat(windows).isEmpty());
            script.at(0.1, () -> source.shard("b").statusAtEnd = status);
            script.at(0.5, () -> assertThat(windows).hasSize(2));
            script.statusOfEachNode(
                    2,
                    reply -> assertThat(reply.findings())
                            .filteredOn(notice -> notice.is(OperatorProblem.PARTITION_GONE))
                            .hasSize(status == ReadStatus.GONE ? 1 : 0));
            script.at(2.1, () -> source.shard("b").statusAtEnd = ReadStatus.CAUGHT_UP);
            script.at(2.5, () -> source.append("a", 3L, 4L));
            script.at(3, () -> assertThat(windows).as("it is awaited again").hasSize(2));
        });
    }

    @Test
    void everyNodeReportsTheThroughputLagAndWarningsOfAllWorkers() {
        source.append("a-0", 0L, 1L);
        source.append("a-1", 0L);
        simulate(job(time -> time), script -> {
            script.at(
                    0,
                    () -> source.shards.forEach((name, shard) -> {
                        shard.statusAtEnd = ReadStatus.UNREACHABLE;
                        shard.warnings = List.of("no answer for " + name);
                        source.append(name, 2L, 3L);
                    }));
            script.statusOfEachNode(2, status -> {
                assertThat(onlySource(status)).isEqualTo(SourceStatus.of("in", 2, 2, 3, 0, Lag.ofRecords(4)));
                assertThat(status.findings())
                        .anyMatch(found -> found.is(OperatorProblem.PARTITION_UNREACHABLE))
                        .extracting(Problem::text)
                        .anyMatch(text -> text.matches("source \"in\": no answer for a-. \\(and 1 more like it\\)"));
            });
            script.at(
                    2.5,
                    () -> source.shards.values().forEach(shard -> {
                        shard.statusAtEnd = ReadStatus.CAUGHT_UP;
                        shard.warnings = List.of();
                    }));
            for (int i = 0; i < 40; i++) {
                script.at(3 + i / 10.0, () -> source.append("a-0", 4L));
            }
            script.statusOfEachNode(6, status -> {
                assertThat(onlySource(status).recordsPerSecond()).isBetween(9.0, 11.0);
                assertThat(onlySource(status).unreachablePartitions()).isZero();
                assertThat(status.findings()).isEmpty();
            });
        });
    }

    @Test
    void unlistedPartitionIsClosedAndALaterOneOfItsNameIsReadFromItsBeginning() {
        source.remembers = false;
        source.append("a", 0L, 1L, 2L);
        source.append("b", 0L);
        simulate(job(time -> time), script -> {
            script.at(0, () -> source.shard("b").isListed = false);
            script.at(1, () -> {
                assertThat(source.shard("b").readers).hasValue(0);
                assertThat(windows).hasSize(2);
                read.clear();
                source.shards.remove("b");
                source.append("b", 7L, 8L);
            });
            script.at(2, () -> assertThat(read).containsExactly(7L, 8L));
        });
    }

    @Test
    @EveryCommit
    void unlistedPartitionIsReadUntilItsReaderHasNothingMore() {
        source.remembers = false;
        var shard = source.shard("a");
        shard.recordsPerPoll = 1;
        var records = LongStream.range(0, 50).boxed().toList();
        simulate(job(time -> time), script -> {
            script.at(0, () -> {
                shard.records.addAll(records);
                shard.isListed = false;
            });
            script.at(2, () -> {
                assertThat(read).isEqualTo(records);
                assertThat(shard.readers).hasValue(0);
            });
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @EveryCommit
    void partitionThatAListingOmitsIsReadAgainOnlyIfItsSourceDoesNotRememberIt(boolean remembers) {
        source.remembers = remembers;
        source.append("a", 0L);
        simulate(job(time -> time), script -> {
            script.at(0, () -> source.shard("a").isListed = false);
            script.at(0.1, () -> source.shard("a").isListed = true);
            script.at(1, () -> source.append("a", 1L));
            script.at(2, () -> {
                assertThat(read).isEqualTo(remembers ? List.of(0L, 1L) : List.of(0L, 0L, 1L));
                assertThat(source.shard("a").readers).hasValue(1);
            });
        });
    }

    @Test
    void partitionsThatAreForgottenAndListedAgainDuringARescaleAreRead() {
        source.remembers = false;
        IntStream.range(0, 30).forEach(i -> source.append("s" + i, 0L));
        simulate(job(time -> time), script -> {
            script.call(0.1, "n0", new JobControl.Rescale(3), reply -> {});
            for (int i = 0; i < 30; i++) {
                var shard = source.shard("s" + i);
                script.at(0.05 + i / 100.0, () -> shard.isListed = false);
                script.at(0.1 + i / 100.0, () -> shard.isListed = true);
            }
            script.statusOfEachNode(3, status -> {
                assertThat(status.generation()).isOne();
                assertThat(source.shards.values()).allMatch(shard -> shard.readers.get() == 1);
            });
        });
    }

    @Test
    @EveryCommit
    void partitionsThatAreForgottenDuringARescaleDoNotStallIt() {
        source.remembers = false;
        IntStream.range(0, 30).forEach(i -> source.append("s" + i, 0L));
        simulate(job(time -> time), script -> {
            script.call(0.1, "n0", new JobControl.Rescale(3), reply -> {});
            // From the last backwards, because those move.
            var names = List.copyOf(source.shards.keySet()).reversed();
            for (int i = 0; i < names.size(); i++) {
                var shard = source.shard(names.get(i));
                script.at(0.05 + i / 100.0, () -> shard.isListed = false);
            }
            script.statusOfEachNode(3, status -> {
                assertThat(status.generation()).isOne();
                assertThat(source.shards.values()).allMatch(shard -> shard.readers.get() == 0);
            });
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 500, 501})
    @Slow
    void onlyPartitionsAfterTheFirstListingAreOpenedAsDiscovered(int first) {
        source.startsAtEnd = true;
        LongStream.range(0, first).forEach(i -> source.append("old-" + i, 0L));
        simulate(
                Job.named("j", 16, flow -> flow.source("in", source).sink("out", Sinks.forEach(read::add))), script -> {
                    script.at(0, () -> source.append("new", 1L, 2L));
                    script.at(0.5, () -> assertThat(read).containsExactly(1L, 2L));
                });
    }

    @Test
    @EveryCommit
    void sourceThatCannotListYetIsAskedAgainAndItsWarningIsShown() {
        source.canList = false;
        source.warnings = List.of("no broker answers");
        source.append("a", 0L);
        simulate(job(time -> time), script -> {
            script.statusOfEachNode(
                    0, status -> assertThat(status.notices()).containsExactly("source \"in\": no broker answers"));
            script.at(0.5, () -> assertThat(read).isEmpty());
            script.at(0.6, () -> source.canList = true);
            script.at(0.8, () -> assertThat(read).containsExactly(0L));
        });
    }
}
