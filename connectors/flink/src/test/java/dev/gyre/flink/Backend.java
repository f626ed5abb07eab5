package dev.gyre.flink;

import java.nio.file.Path;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.MemorySize;
import org.apache.flink.configuration.StateBackendOptions;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** A state backend of Flink. */
enum Backend {
    HEAP("hashmap", "0"),
    DISK("rocksdb", "64m"),
    /** With a cache that holds only a few rows, so that nearly every access reaches Flink's state. */
    UNCACHED_DISK("rocksdb", "16k");

    private final String type;
    private final String cacheSize;

    Backend(String type, String cacheSize) {
        this.type = type;
        this.cacheSize = cacheSize;
    }

    /** Returns an {@linkplain FlinkCluster#environment environment} with this backend, whose checkpoints go to a folder. */
    StreamExecutionEnvironment environment(int parallelism, Path checkpoints) {
        var environment = FlinkCluster.environment(parallelism);
        environment.configure(new Configuration()
                .set(StateBackendOptions.STATE_BACKEND, type)
                .set(CheckpointingOptions.INCREMENTAL_CHECKPOINTS, true)
                .set(
                        CheckpointingOptions.CHECKPOINTS_DIRECTORY,
                        checkpoints.toUri().toString())
                .set(StageState.CACHE_SIZE, MemorySize.parse(cacheSize)));
        return environment;
    }
}
