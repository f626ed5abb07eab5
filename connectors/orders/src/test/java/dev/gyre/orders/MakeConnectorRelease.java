package dev.gyre.orders;

import dev.gyre.examples.released.Archive;
import dev.gyre.jdbc.testing.PostgresServer;
import dev.gyre.stream.control.Answer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;

/**
 * Stores snapshots of {@link RelayJob} that later releases must open. Both sources have read the letters a, b and c,
 * and neither sink has committed. HACKING.md has the command.
 */
final class MakeConnectorRelease {
    static final String LOCAL = "local-job.zip";
    static final String FLINK = "flink-savepoint.zip";

    /** The data of a broker with the empty input topics. A position names its topic by an id that cannot be chosen. */
    static final String BROKER = "broker.zip";

    private MakeConnectorRelease() {}

    /** Makes the resources of a release in the folder that the argument names. */
    public static void main(String[] arguments) throws Exception {
        var release = Files.createDirectories(Path.of(arguments[0]));
        var scratch = Files.createTempDirectory("release");
        var topics = Files.createDirectory(scratch.resolve("broker"));
        try (var broker = new Broker(topics)) {
            RelayJob.createInputTopics(broker);
        }
        Archive.pack(topics, release.resolve(BROKER));
        try (var database = PostgresServer.start();
                var broker = new Broker(topics)) {
            var local = new RelayJob(RelayJob.LOCAL, broker.servers(), database.url(), false);
            local.create(broker, "a", "b", "c");
            try (var running = local.start(scratch.resolve("local"))) {
                awaitOutput();
                if (!(running.snapshot().join() instanceof Answer.Done)) {
                    throw new IllegalStateException("there is no snapshot");
                }
            }
            Archive.pack(scratch.resolve("local"), release.resolve(LOCAL));

            var onFlink = new RelayJob(RelayJob.FLINK, broker.servers(), database.url(), false);
            onFlink.create(broker, "a", "b", "c");
            var flink = RelayJob.flink();
            try {
                var job = onFlink.start(flink, SavepointRestoreSettings.none());
                awaitOutput();
                var savepoint =
                        flink.stopWithSavepoint(job, scratch.toUri().toString(), false, SavepointFormatType.CANONICAL);
                Archive.pack(Path.of(URI.create(savepoint.get())), release.resolve(FLINK));
            } finally {
                flink.closeAsync().join();
            }
        }
    }

    /** Polls without Awaitility, because this program runs without the libraries of tests. */
    private static void awaitOutput() throws InterruptedException {
        while (!RelayJob.WITHHELD.compareAndSet(6, 0)) {
            Thread.sleep(50);
        }
    }
}
