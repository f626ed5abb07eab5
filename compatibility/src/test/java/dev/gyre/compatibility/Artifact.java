package dev.gyre.compatibility;

import dev.gyre.admin.AdminCli;
import dev.gyre.core.Service;
import dev.gyre.examples.echo.EchoNode;
import dev.gyre.flink.FlinkJobs;
import dev.gyre.formats.JsonLines;
import dev.gyre.jdbc.JdbcSink;
import dev.gyre.junit.SimulationTest;
import dev.gyre.kafka.KafkaSink;
import dev.gyre.net.NetNode;
import dev.gyre.parquet.Parquet;
import dev.gyre.postgres.PostgresSource;
import dev.gyre.raft.RaftService;
import dev.gyre.registry.SchemaRegistry;
import dev.gyre.replica.Machine;
import dev.gyre.rocksdb.RocksDbProvider;
import dev.gyre.s3.S3Buckets;
import dev.gyre.stream.Job;
import dev.gyre.workloads.Workload;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;

/** A published module that has a Java API. {@link ApiTest} fails if one is missing here. */
enum Artifact {
    CORE("core", Service.class),
    RAFT("raft", RaftService.class),
    STREAM("stream", Job.class),
    NET("net", NetNode.class),
    ADMIN("admin", AdminCli.class),
    JUNIT("junit", SimulationTest.class),
    WORKLOADS("workloads", Workload.class),
    REPLICA("replica", Machine.class),
    KAFKA("connectors/kafka", KafkaSink.class),
    JDBC("connectors/jdbc", JdbcSink.class),
    POSTGRES("connectors/postgres", PostgresSource.class),
    FORMATS("connectors/formats", JsonLines.class),
    PARQUET("connectors/parquet", Parquet.class),
    REGISTRY("connectors/registry", SchemaRegistry.class),
    S3("connectors/s3", S3Buckets.class),
    ROCKSDB("connectors/rocksdb", RocksDbProvider.class),
    FLINK("connectors/flink", FlinkJobs.class),
    EXAMPLES("examples", EchoNode.class);

    private final String module;
    private final Class<?> anyClass;

    Artifact(String module, Class<?> anyClass) {
        this.module = module;
        this.anyClass = anyClass;
    }

    /** Returns the jar, or the folder of classes, of each artifact in this build. */
    static Map<Artifact, Path> allCurrent() {
        var locations = new EnumMap<Artifact, Path>(Artifact.class);
        for (var artifact : values()) {
            locations.put(artifact, artifact.current());
        }
        return locations;
    }

    /** Returns the module's folder, relative to the top of the repository. */
    String module() {
        return module;
    }

    /** Returns the jar, or the folder of classes, in this build. */
    Path current() {
        return ClassPath.locationOf(anyClass);
    }
}
