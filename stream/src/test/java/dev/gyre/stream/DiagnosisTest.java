package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.gyre.core.Problem;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.json.JsonRecords;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.RaftGroups;
import dev.gyre.stream.ClusterScript.Nothing;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.handle.JobHandle;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.Sources;
import dev.gyre.stream.monitor.Diagnosis;
import dev.gyre.stream.routes.JobRoute;
import dev.gyre.stream.routes.RouteMessage;
import dev.gyre.stream.routes.RouteReply;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Slow;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests, on a simulated cluster, what every node can tell about a job that is in trouble. */
class DiagnosisTest {
    private static final List<String> NODES = List.of("n0", "n1", "n2");

    private final TreeMap<String, JobHandle> handles = new TreeMap<>();
    private final List<Diagnosis> diagnoses = new ArrayList<>();
    private final List<String> graphs = new ArrayList<>();
    private LongSupplier clock = () -> 0;

    /** Emits 0, 1, 2 and so on in each partition,  except in one that stops after 100. */
    private record Counting(List<String> partitions) implements Source<Long> {
        @Override
        public Partition<Long> open(String name, Optional<Object> position) {
            return new Partition<>() {
                private long next = (Long) position.orElse(0L);

                @Override
                public Polled poll(Output<Long> out, int max) {
                    for (int i = 0; i < Math.min(max, 100) && (next < 100 || !name.equals("stopped")); i++) {
                        out.emit(next++);
                    }
                    return Polled.later(Duration.ofMillis(50));
                }

                @Override
                public Object position() {
                    return next;
                }
            };
        }
    }

    private static Job counting(LongUnaryOperator key, Sink<Long> sink, String... partitions) {
        return Job.named(
                "counts",
                16,
                flow -> flow.source("numbers", new Counting(List.of(partitions)))
                        .assignMillis(number -> 1_700_000_000_000L + number)
                        .inOrder()
                        .keyBy("key", key::applyAsLong)
                        .fold("count", 0L, (count, number) -> count + 1)
                        .values()
                        .sink("out", sink));
    }

    /** Runs a job, and then asks each live node for a route. */
    private void play(Job job, int seconds, String route, Consumer<SimulationRun<Nothing>> script) {
        play(job, seconds, Duration.ofSeconds(1), route, script);
    }

    private void play(
            Job job, int seconds, Duration snapshotInterval, String route, Consumer<SimulationRun<Nothing>> script) {
        Simulation.<Nothing, Void>of(Nothing.class, node -> {
                    var settings = JobSettings.workers(3).withRestarts(1).withSnapshotInterval(snapshotInterval);
                    handles.put(
                            node.nodeId(),
                            ClusterJob.embed(node, RaftGroups.embed(node), job, settings)
                                    .handle());
                    return (event, network) -> {};
                })
                .faults(FaultPlan.NONE)
                .allow(SimulationProblem.EXCEPTION_SURVIVED)
                .chaos(Duration.ofSeconds(seconds + 1))
                .settle(Duration.ZERO)
                .run(1, run -> {
                    clock = run::nowNanos;
                    script.accept(run);
                    var client = run.client(RouteMessage.class);
                    run.after(
                            Duration.ofSeconds(seconds),
                            () -> NODES.forEach(node -> client.call(node, JobRoute.get(route), Duration.ofMillis(500))
                                    .whenDone(outcome -> outcome.map(reply -> route.endsWith(".svg")
                                            ? graphs.add(((RouteReply) reply).body())
                                            : diagnoses.add(decode((RouteReply) reply))))));
                    run.after(Duration.ofSeconds(seconds + 1), run::finish);
                });
    }

    private static Diagnosis decode(RouteReply reply) {
        return JsonRecords.of(Diagnosis.class).decode(reply.body().getBytes(StandardCharsets.UTF_8));
    }

    @Test
    @EveryCommit
    void hotKeyAndStoppedPartitionAreNamed() {
        // Every fourth record has the key -1. A sample with a fixed distance would see only that key, or never.
        play(
                counting(number -> number % 4 == 0 ? -1 : number, Sinks.forEach(count -> {}), "a", "b", "stopped"),
                9,
                "/diagnosis",
                run -> {});

        assertThat(diagnoses).hasSize(3).allSatisfy(diagnosis -> {
            assertThat(diagnosis.keys()).singleElement().satisfies(key -> {
                assertThat(key.key()).isEqualTo("-1");
                assertThat(key.operator()).isEqualTo("\"count\"");
                assertThat(key.share())
                        .as("beside a third of the other records")
                        .isCloseTo(0.5, within(0.15));
            });
            assertThat(diagnosis.partitions()).singleElement().satisfies(slowest -> {
                assertThat(slowest.partition()).isEqualTo("stopped");
                assertThat(slowest.timeMillis()).contains(1_700_000_000_099L);
                assertThat(slowest.newestMillis().orElseThrow()).isGreaterThan(1_700_000_000_500L);
            });
            assertThat(diagnosis.snapshots())
                    .filteredOn(snapshot -> snapshot.bytes().isPresent()) // one may be in progress
                    .hasSizeGreaterThan(4)
                    .allMatch(snapshot -> snapshot.bytes().orElseThrow() > 0);
            assertThat(diagnosis.failures()).isEmpty();
        });
    }

    private static Job failingAtOneWorker() {
        Sink<Long> sink = context -> (count, time) -> {
            if (context.worker() == 1) {
                throw new IllegalStateException("out of <order>");
            }
        };
        return counting(number -> number, sink, "a");
    }

    @Test
    @EveryCommit
    void exceptionAtOneNodeIsKnownAtAllWithItsStack() {
        var stopped = new ArrayList<String>();
        play(
                failingAtOneWorker(),
                30,
                "/diagnosis",
                run -> run.after(
                        Duration.ZERO,
                        () -> handles.forEach((node, handle) -> {
                            var unused = handle.whenStopped()
                                    .thenAccept(status -> stopped.add(
                                            status.orThrow().failure().orElse("")));
                        })));

        assertThat(stopped).hasSize(3).allMatch(reason -> reason.contains("out of <order>"));
        assertThat(diagnoses)
                .hasSize(3)
                .allSatisfy(diagnosis -> assertThat(diagnosis.failures())
                        .hasSize(2)
                        .allSatisfy(failure -> {
                            assertThat(failure.node()).contains("n1");
                            assertThat(failure.operator()).contains("out");
                            assertThat(failure.reason()).contains("\"out\"", "out of <order>");
                            assertThat(failure.stackTrace().orElseThrow())
                                    .contains("\tat " + DiagnosisTest.class.getName() + ".lambda$failingAtOneWorker");
                        }));
    }

    @Test
    @EveryCommit
    void statusOfEveryNodeNamesAFailureUntilTheNextSnapshot() {
        Sink<Long> failingOnce = context -> (count, time) -> {
            if (context.generation() == 1 && context.worker() == 1) {
                throw new IllegalStateException("not yet");
            }
        };
        var job = counting(number -> number, failingOnce, "a");
        var notices = new TreeMap<String, List<String>>();
        Runnable collect = () -> handles.forEach((node, handle) -> {
            var unused = handle.fetchStatus()
                    .thenAccept(status -> notices.put(
                            node,
                            status.orThrow().findings().stream()
                                    .map(Problem::toString)
                                    .toList()));
        });

        play(job, 9, Duration.ofMinutes(1), "/history", run -> run.after(Duration.ofSeconds(8), collect));
        assertThat(notices.values())
                .hasSize(3)
                .allSatisfy(each -> assertThat(each)
                        .singleElement()
                        .asString()
                        .contains(JobProblem.WORKER_FAILED.id(), "n1", "not yet"));

        play(job, 9, "/history", run -> run.after(Duration.ofSeconds(8), collect));
        assertThat(notices.values()).hasSize(3).allMatch(List::isEmpty);
    }

    @Test
    @EveryCommit
    void historyHasNeitherKeysNorStacks() {
        play(failingAtOneWorker(), 8, "/history", run -> {});
        assertThat(diagnoses)
                .hasSize(3)
                .allSatisfy(diagnosis -> assertThat(diagnosis.failures())
                        .isNotEmpty()
                        .allMatch(failure -> failure.stackTrace().isEmpty()));

        diagnoses.clear();
        play(
                counting(number -> 0, Sinks.forEach(count -> {}), "a"),
                8,
                "/history",
                run -> run.after(Duration.ofSeconds(4), () -> run.inject(new Fault.Crash("n2"))));
        assertThat(diagnoses).hasSize(2).allSatisfy(diagnosis -> {
            assertThat(diagnosis.keys()).isEmpty();
            assertThat(diagnosis.failures()).singleElement().hasFieldOrPropertyWithValue("reason", "worker 2 is lost");
        });
    }

    @Test
    @Slow
    void snapshotBehindASlowSinkDoesNotTimeOut() {
        Sink<Long> slow = context -> new Sink.Writer<>() {
            private long readyAtNanos;

            @Override
            public void write(Long count, long time) {
                readyAtNanos = clock.getAsLong() < 5e9
                        ? 0
                        : clock.getAsLong() + Duration.ofSeconds(2).toNanos();
            }

            @Override
            public boolean isReady() {
                return clock.getAsLong() >= readyAtNanos;
            }
        };
        play(counting(number -> 0, slow, "a"), 100, "/history", run -> {});

        assertThat(diagnoses.getFirst().snapshots())
                .allMatch(snapshot -> snapshot.abortedBecause().isEmpty())
                .anyMatch(snapshot -> snapshot.durationMillis().orElseThrow() > 30_000);
    }

    @Test
    @EveryCommit
    void graphDoesNotBlameATableForTheFoldAfterIt() {
        var job = Job.named(
                "quotients",
                4,
                flow -> flow.source("numbers", Sources.range(0, 10))
                        .assignMillis(number -> 1_700_000_000_000L + number)
                        .inOrder()
                        .keyBy("number", number -> number)
                        .asTable("rows")
                        .changes()
                        .fold("quotient", 1L, (quotient, change) -> quotient / change.row())
                        .sink("out", Sinks.forEach(quotient -> {})));
        play(job, 8, "/metrics.svg", run -> {});

        assertThat(graphs)
                .hasSize(3)
                .allSatisfy(svg -> assertThat(svg.split("✖", -1)).hasSize(3));
    }

    @Test
    @EveryCommit
    void graphMarksTheFailingOperatorUntilTheJobHasRecovered() {
        play(failingAtOneWorker(), 8, "/metrics.svg", run -> {});
        assertThat(graphs).hasSize(3).allSatisfy(svg -> assertThat(svg).containsOnlyOnce("✖"));

        graphs.clear();
        Sink<Long> failingOnce = context -> (count, time) -> {
            if (context.generation() == 1) {
                throw new IllegalStateException("not yet");
            }
        };
        play(counting(number -> number, failingOnce, "a"), 8, "/metrics.svg", run -> {});
        assertThat(graphs).hasSize(3).noneMatch(svg -> svg.contains("✖"));
    }
}
