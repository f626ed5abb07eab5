package dev.gyre.bench.stream.flink;

import dev.gyre.bench.stream.Feed;
import dev.gyre.bench.stream.MapFilterChain;
import dev.gyre.bench.stream.StreamContender;
import dev.gyre.bench.stream.Workload;
import dev.gyre.bench.stream.gyre.LocalJobContenders;
import dev.gyre.flink.FlinkJobs;
import java.time.Duration;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.tuple.Tuple3;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExecutionOptions;
import org.apache.flink.configuration.MemorySize;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.configuration.StateBackendOptions;
import org.apache.flink.configuration.TaskManagerOptions;
import org.apache.flink.core.execution.CheckpointingMode;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** The Flink contender, using the DataStream API on a cluster embedded in this JVM. */
public final class FlinkContender {
    private static final Duration BUFFER_TIMEOUT = Duration.ofMillis(100);
    private static final Duration BUFFER_TIMEOUT_PACED = Duration.ofMillis(1);

    private static final CustomSerializerTypeInfo<ReusableKeyValueEvent> EVENT_TYPE =
            new CustomSerializerTypeInfo<>(ReusableKeyValueEvent.class, new KeyValueEventSerializer());

    private static final TypeInformation<Tuple3<Long, Long, Long>> WINDOW =
            Types.TUPLE(Types.LONG, Types.LONG, Types.LONG);

    /** Jobs that are written for Flink. */
    public static final StreamContender DATA_STREAM = new StreamContender(
            "flink",
            "Flink 2.3.0, DataStream, cluster in the JVM: object reuse, own serializer, mutable state on the heap, source that"
                    + " emits batches, sink chained, windows pre-aggregated and by timers, checkpoints in memory, buffer time-out 1 ms for W6",
            FlinkContender::run);

    /** Our jobs, unchanged, on Flink. The table compares them with those that are written for it. */
    public static final StreamContender HOSTING_GYRE = new StreamContender(
            "hosted", "the jobs of ours by FlinkJobs.add, with the configuration of flink", FlinkContender::runHosted);

    private FlinkContender() {}

    private static void runHosted(Workload workload) throws Exception {
        var environment = StreamExecutionEnvironment.createLocalEnvironment(Feed.PARTITIONS, configuration(workload));
        FlinkJobs.add(() -> LocalJobContenders.job(workload), environment);
        environment.execute(workload.id());
    }

    private static void run(Workload workload) throws Exception {
        var environment = StreamExecutionEnvironment.createLocalEnvironment(Feed.PARTITIONS, configuration(workload));
        switch (workload) {
            case SUM, SUM_WITH_SNAPSHOTS -> sum(environment);
            case WINDOWS, LATENCY -> windows(environment, workload.windowMillis());
            case STATELESS -> stateless(environment);
        }
        environment.execute(workload.id());
    }

    private static Configuration configuration(Workload workload) {
        var configuration = new Configuration();
        configuration.set(PipelineOptions.OBJECT_REUSE, true);
        configuration.set(PipelineOptions.GENERIC_TYPES, false); // no silent fallback to a slow serializer
        configuration.set(RestartStrategyOptions.RESTART_STRATEGY, "disable");
        configuration.set(StateBackendOptions.STATE_BACKEND, "hashmap");
        configuration.set(TaskManagerOptions.MANAGED_MEMORY_SIZE, MemorySize.ZERO);
        configuration.set(ExecutionOptions.BUFFER_TIMEOUT, workload.isPaced() ? BUFFER_TIMEOUT_PACED : BUFFER_TIMEOUT);
        if (workload.hasSnapshots()) {
            configuration.set(CheckpointingOptions.CHECKPOINT_STORAGE, "jobmanager");
            configuration.set(CheckpointingOptions.CHECKPOINTING_CONSISTENCY_MODE, CheckpointingMode.EXACTLY_ONCE);
            configuration.set(
                    CheckpointingOptions.CHECKPOINTING_INTERVAL, Duration.ofMillis(Workload.SNAPSHOT_INTERVAL_MILLIS));
        }
        return configuration;
    }

    private static DataStream<ReusableKeyValueEvent> events(StreamExecutionEnvironment environment, boolean hasTimes) {
        var source = new FlinkFeed<>(new FlinkFeed.Events(), hasTimes);
        return environment.fromSource(source, WatermarkStrategy.noWatermarks(), "feed", EVENT_TYPE);
    }

    private static void sum(StreamExecutionEnvironment environment) {
        events(environment, false)
                .keyBy(event -> event.key, Types.LONG)
                .map(new RunningSum())
                .returns(EVENT_TYPE)
                .sinkTo(new FlinkTallySink<ReusableKeyValueEvent>((tally, event) -> tally.sum(event.key, event.value)));
    }

    private static void windows(StreamExecutionEnvironment environment, long lengthMillis) {
        events(environment, true)
                .transform("pre-count", EVENT_TYPE, new PreCountOperator(lengthMillis))
                .keyBy(event -> event.key, Types.LONG)
                .process(new CountByTimer(lengthMillis), WINDOW)
                .sinkTo(new FlinkTallySink<>((tally, window) -> tally.window(window.f0, window.f1, window.f2)));
    }

    private static void stateless(StreamExecutionEnvironment environment) {
        var source = new FlinkFeed<>((sequence, millis) -> Feed.number(sequence), false);
        environment
                .fromSource(source, WatermarkStrategy.noWatermarks(), "feed", Types.LONG)
                .map(number -> MapFilterChain.shrink(number))
                .returns(Types.LONG)
                .filter(number -> MapFilterChain.isNoMultipleOf16(number))
                .map(number -> MapFilterChain.scramble(number))
                .returns(Types.LONG)
                .filter(number -> MapFilterChain.isNoMultipleOf5(number))
                .map(number -> MapFilterChain.fold(number))
                .returns(Types.LONG)
                .sinkTo(new FlinkTallySink<Long>((tally, number) -> tally.number(number)));
    }
}
