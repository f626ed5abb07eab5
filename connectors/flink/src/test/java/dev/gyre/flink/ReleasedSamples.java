package dev.gyre.flink;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.ZipInputStream;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.MemorySize;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * The state of all {@linkplain Sample samples} after a part of their input, as a release has stored it. Each archive in
 * {@code released/<stored format>} holds Flink's {@code _metadata}, which has all state inline, and the output folders.
 */
final class ReleasedSamples {
    private static final String GATE = "released";
    private static final String METADATA = "_metadata";

    private ReleasedSamples() {}

    /**
     * Writes the contents of an archive. Run it with the classes of the release.
     *
     * @param arguments {@code savepoint} or {@code checkpoint}, and the folder to create
     */
    public static void main(String[] arguments) throws Exception {
        var folder = Files.createDirectory(Path.of(arguments[1]));
        var scratch = Files.createTempDirectory("release").toUri().toString();
        var configuration = new Configuration();
        configuration.set(CheckpointingOptions.CHECKPOINTS_DIRECTORY, scratch);
        configuration.set(CheckpointingOptions.FS_SMALL_FILE_THRESHOLD, MemorySize.ofMebiBytes(1));
        var environment = FlinkCluster.environment(2);
        environment.configure(configuration);
        add(folder, 10, environment);
        try (var flink = new FlinkCluster()) {
            var job = flink.start(environment.getStreamGraph());
            flink.awaitRunning(job);
            FlinkCluster.until(() -> Arrays.stream(Sample.values()).allMatch(ReleasedSamples::isAtGate));
            var stored = arguments[0].equals("savepoint")
                    ? flink.cluster().triggerSavepoint(job, scratch, false, SavepointFormatType.CANONICAL)
                    : flink.cluster().triggerCheckpoint(job);
            Files.copy(Path.of(URI.create(stored.get())).resolve(METADATA), folder.resolve(METADATA));
        }
    }

    private static boolean isAtGate(Sample sample) {
        return Gate.of(GATE + sample).isReached(GatedSource.PARTITIONS * sample.sources(), GatedSource.FEW);
    }

    /** Adds all samples to an environment. Each has a gate of its own, and writes to a subfolder with its name. */
    static void add(Path folder, int percent, StreamExecutionEnvironment environment) {
        for (var sample : Sample.values()) {
            var out = folder.resolve(sample.name()).toString();
            Gate.of(GATE + sample).openTo(percent);
            FlinkJobs.add(() -> sample.job(GATE + sample, out), environment);
        }
    }

    /** Extracts an archive among the test's resources into a folder. */
    static void unpack(String archive, Path folder) throws IOException {
        var resource = Objects.requireNonNull(ReleasedSamples.class.getResourceAsStream("/" + archive), archive);
        try (var zip = new ZipInputStream(resource)) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(folder.resolve(entry.getName()));
                } else {
                    Files.copy(zip, folder.resolve(entry.getName()));
                }
            }
        }
    }
}
