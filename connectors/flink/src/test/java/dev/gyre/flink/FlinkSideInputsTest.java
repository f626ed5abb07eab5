package dev.gyre.flink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.NodeContext;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.host.LocalHost;
import dev.gyre.flink.FlinkSavepointsTest.Nothing;
import dev.gyre.flink.SideInputSample.Branch;
import dev.gyre.raft.RaftGroups;
import dev.gyre.stream.ClusterJob;
import dev.gyre.stream.Job;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.Sources;
import dev.gyre.testsupport.Slow;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.execution.ExecutionState;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests broadcast state, asynchronous lookups and clock time on Flink. */
@Slow
class FlinkSideInputsTest {
    private static final String GATE = "side inputs";
    private static final int LARGE_RECORDS = 4_000;
    private static final int MAX_CALLS = 16;

    private static final AtomicInteger READ = new AtomicInteger();
    private static final AtomicInteger OUTSTANDING = new AtomicInteger();
    private static final AtomicInteger WRITTEN = new AtomicInteger();
    private static final AtomicInteger MOST_OUTSTANDING = new AtomicInteger();
    private static final AtomicInteger MOST_UNWRITTEN = new AtomicInteger();

    private static FlinkCluster flink;
    private static SideInputSample moved;
    private static Map<Branch, List<String>> expected;

    @TempDir
    private static Path folder;

    /** Takes the sample through all interruptions in one run, because each start costs about a second. */
    @BeforeAll
    static void moveToFlinkThenFailThenRescale() throws Exception {
        flink = new FlinkCluster();
        moved = new SideInputSample(GATE, folder.resolve("moved").toString());
        var converted = folder.resolve("converted").toUri().toString();
        var writing = withoutCheckpoints(2);
        FlinkSavepoints.add(moved, savedWithClockAhead(), converted, writing);
        flink.awaitEnd(flink.start(writing.getStreamGraph()));

        Gate.of(GATE).openTo(40);
        var job = flink.start(FlinkCluster.resuming(moved, 3, converted));
        FlinkCluster.until(() -> moved.hasCommitted(40));
        Gate.of(GATE).openTo(60);
        flink.kill(); // three subtasks need both task managers
        FlinkCluster.until(() -> moved.hasCommitted(60) && hasFinishedRegions(job));
        var stopped = flink.cluster()
                .stopWithSavepoint(job, folder.toUri().toString(), false, SavepointFormatType.CANONICAL)
                .get();
        flink.awaitEnd(job);

        Gate.of(GATE).openTo(80);
        var rescaled = flink.start(FlinkCluster.resuming(moved, 2, stopped));
        FlinkCluster.until(() -> moved.hasCommitted(80));
        Gate.of(GATE).openTo(100);
        flink.awaitEnd(rescaled);

        expected = SideInputSample.expected(folder.resolve("unbroken"));
    }

    /** Runs a fifth of the sample on Gyre an hour in the future. Flink must continue from there, or records are late. */
    private static Path savedWithClockAhead() throws Exception {
        Gate.of(GATE).openTo(20);
        var saved = folder.resolve("gyre");
        try (var host = LocalHost.of(3)) {
            ServiceFactory<Nothing, Void> factory = node -> {
                ClusterJob.embed(anHourAhead(node), RaftGroups.embed(node), moved.get(), FlinkSavepointsTest.PATIENT);
                return (event, network) -> {};
            };
            host.startAll(Nothing.class, factory);
            FlinkCluster.until(moved::isAtGate);
            FlinkSavepointsTest.suspendAndSave(host, saved);
        }
        return saved;
    }

    /** Returns a view of a node, and of the services that are embedded in it, whose wall clock is an hour ahead. */
    @SuppressWarnings("unchecked") // the signature of embed
    private static NodeContext<?, ?> anHourAhead(NodeContext<?, ?> node) {
        return (NodeContext<?, ?>) Proxy.newProxyInstance(
                NodeContext.class.getClassLoader(), new Class<?>[] {NodeContext.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("wallClockNanos")) {
                        return node.wallClockNanos() + TimeUnit.HOURS.toNanos(1);
                    }
                    if (method.getName().equals("embed")) {
                        var service = (Function<NodeContext<?, ?>, ?>) arguments[1];
                        arguments[1] = service.compose(FlinkSideInputsTest::anHourAhead);
                    }
                    return method.invoke(node, arguments);
                });
    }

    /** Returns whether the stages of the complete broadcast have finished. A savepoint fails while they do so. */
    private static boolean hasFinishedRegions(JobID job) {
        return flink.cluster().getExecutionGraph(job).join().getAllVertices().values().stream()
                .filter(stage -> stage.getName().contains(SideInputSample.REGIONS)
                        && !stage.getName().contains(" for "))
                .allMatch(stage -> stage.getAggregateState() == ExecutionState.FINISHED);
    }

    private static StreamExecutionEnvironment withoutCheckpoints(int parallelism) {
        var environment = FlinkCluster.environment(parallelism);
        environment.getCheckpointConfig().disableCheckpointing();
        environment.configure(new Configuration().set(RestartStrategyOptions.RESTART_STRATEGY, "none"));
        return environment;
    }

    @AfterAll
    static void stop() {
        flink.close();
    }

    @ParameterizedTest
    @EnumSource
    void outputIsExactAfterAConversionAFailureAndARescale(Branch branch) {
        assertThat(moved.lines(branch)).isNotEmpty().isEqualTo(expected.get(branch));
    }

    @Test
    void callsThatFailOrTimeOutAreDiverted() {
        assertThat(moved.lines(Branch.FAILED_CALLS))
                .hasSize(30)
                .contains("50 java.io.IOException", "1499 java.util.concurrent.TimeoutException");
    }

    @Test
    void timeoutAfterTheEndOfTheInputFailsTheJob() throws Exception {
        var environment = withoutCheckpoints(1);
        FlinkJobs.add(
                () -> Job.named(
                        "silent",
                        flow -> flow.source("numbers", Sources.range(0, 1))
                                .mapAsync("price", 1, Duration.ofMillis(100), number -> new CompletableFuture<Long>())
                                .discard()),
                environment);
        var job = flink.start(environment.getStreamGraph());

        assertThatThrownBy(() -> flink.awaitEnd(job))
                .hasStackTraceContaining("\"price\"")
                .hasStackTraceContaining("not answered within PT0.1S");
    }

    @Test
    void slowCallsHoldBackTheSource() throws Exception {
        var environment = withoutCheckpoints(1);
        FlinkJobs.add(FlinkSideInputsTest::slowCalls, environment);

        flink.awaitEnd(flink.start(environment.getStreamGraph()));

        assertThat(WRITTEN).hasValue(GatedSource.PARTITIONS * LARGE_RECORDS);
        assertThat(MOST_OUTSTANDING).hasValueBetween(1, MAX_CALLS);
        assertThat(MOST_UNWRITTEN).hasValueLessThan(WRITTEN.get() / 2);
    }

    /** Returns a job whose records are so large that Flink's network buffers hold few of them. */
    private static Job slowCalls() {
        var source = new GatedSource<>("open", "large", LARGE_RECORDS, number -> {
            MOST_UNWRITTEN.accumulateAndGet(READ.incrementAndGet() - WRITTEN.get(), Math::max);
            return "x".repeat(1_000) + number;
        });
        Executor later = CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS, Runnable::run);
        return Job.named(
                "slow calls",
                flow -> flow.source("large", source)
                        .mapAsync("slow", MAX_CALLS, Duration.ofMinutes(1), text -> {
                            MOST_OUTSTANDING.accumulateAndGet(OUTSTANDING.incrementAndGet(), Math::max);
                            return CompletableFuture.supplyAsync(OUTSTANDING::decrementAndGet, later);
                        })
                        .sink("answers", Sinks.forEach(answer -> WRITTEN.incrementAndGet())));
    }
}
