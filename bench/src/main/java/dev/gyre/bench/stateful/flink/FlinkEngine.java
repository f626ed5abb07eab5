package dev.gyre.bench.stateful.flink;

import dev.gyre.bench.Input;
import dev.gyre.bench.nexmark.Event;
import dev.gyre.bench.nexmark.queries.Query;
import dev.gyre.bench.stateful.engine.Engine;
import dev.gyre.bench.stateful.engine.LargeState;
import dev.gyre.bench.stateful.tables.ShopEvent;
import java.nio.file.Path;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.PrimitiveArrayTypeInfo;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.JobManagerOptions;
import org.apache.flink.configuration.MemorySize;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.configuration.RestOptions;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.configuration.StateBackendOptions;
import org.apache.flink.configuration.TaskManagerOptions;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.KeyedProcessFunction;
import org.apache.flink.util.Collector;

/** Flink, as a cluster within this JVM. */
public record FlinkEngine(Setup setup) implements Engine {
    private static final String LOOPBACK = "127.0.0.1";

    @Override
    public void runNexmark(Query query, Input<Event> events, Path data, Path files) throws Exception {
        var environment = environment(Storage.HEAP, data);
        new FlinkQueries(environment, events).add(query, files);
        environment.execute(query.toString());
    }

    @Override
    public void runLargeState(Input<Long> keys, Path data) throws Exception {
        var environment = environment(Storage.ROCKSDB, data);
        environment
                .fromSource(new FlinkInput<>(keys, null), WatermarkStrategy.noWatermarks(), "keys", Types.LONG)
                .keyBy(key -> key, Types.LONG)
                .process(new Update(), Types.LONG)
                .sinkTo(new TallySink<>());
        environment.execute("large state");
    }

    @Override
    public void runTables(Input<ShopEvent> events, Storage storage, boolean isCombined, Path data) throws Exception {
        var environment = environment(storage, data);
        FlinkSalesJob.addTo(environment, events, isCombined);
        environment.execute("tables");
    }

    /** Returns an environment whose state and snapshots go to the folder {@code data}. */
    public StreamExecutionEnvironment environment(Storage storage, Path data) {
        return StreamExecutionEnvironment.createLocalEnvironment(
                setup.workers(), storage == Storage.ROCKSDB ? inRocksDb(data) : onHeap(data));
    }

    private Configuration onHeap(Path data) {
        var configuration = configuration(data);
        configuration.set(StateBackendOptions.STATE_BACKEND, "hashmap");
        configuration.set(TaskManagerOptions.MANAGED_MEMORY_SIZE, MemorySize.ZERO);
        return configuration;
    }

    private Configuration inRocksDb(Path data) {
        var configuration = configuration(data);
        configuration.set(StateBackendOptions.STATE_BACKEND, "rocksdb");
        configuration.set(CheckpointingOptions.INCREMENTAL_CHECKPOINTS, true);
        configuration.set(TaskManagerOptions.MANAGED_MEMORY_SIZE, new MemorySize(setup.nativeBytes()));
        configuration.setString(
                "state.backend.rocksdb.localdir", data.resolve("state").toString());
        configuration.setString("state.backend.rocksdb.use-bloom-filter", "true");
        configuration.setString("state.backend.rocksdb.compaction.level.use-dynamic-size", "true");
        configuration.setString("state.backend.rocksdb.compression.per.level", "NO_COMPRESSION");
        configuration.setString("state.backend.rocksdb.timer-service.factory", "HEAP");
        return configuration;
    }

    private Configuration configuration(Path data) {
        var configuration = new Configuration();
        configuration.set(PipelineOptions.OBJECT_REUSE, true);
        configuration.set(PipelineOptions.GENERIC_TYPES, false); // no silent fallback to a slow serializer
        configuration.set(RestartStrategyOptions.RESTART_STRATEGY, "disable");
        configuration.set(CheckpointingOptions.CHECKPOINTING_INTERVAL, setup.snapshotPause());
        configuration.set(CheckpointingOptions.MIN_PAUSE_BETWEEN_CHECKPOINTS, setup.snapshotPause());
        configuration.set(
                CheckpointingOptions.CHECKPOINTS_DIRECTORY,
                data.resolve("snapshots").toUri().toString());
        configuration.set(RestOptions.BIND_ADDRESS, LOOPBACK);
        configuration.set(JobManagerOptions.BIND_HOST, LOOPBACK);
        configuration.set(TaskManagerOptions.BIND_HOST, LOOPBACK);
        return configuration;
    }

    @SuppressWarnings("NullAway.Init") // Flink calls open first
    private static final class Update extends KeyedProcessFunction<Long, Long, Long> {
        private static final long serialVersionUID = 1;

        private transient ValueState<byte[]> state;

        @Override
        public void open(OpenContext context) {
            state = getRuntimeContext()
                    .getState(
                            new ValueStateDescriptor<>("value", PrimitiveArrayTypeInfo.BYTE_PRIMITIVE_ARRAY_TYPE_INFO));
        }

        @Override
        public void processElement(Long key, Context context, Collector<Long> out) throws Exception {
            byte[] value = state.value();
            state.update(LargeState.next(key, value));
            out.collect(LargeState.checksum(value));
        }
    }
}
