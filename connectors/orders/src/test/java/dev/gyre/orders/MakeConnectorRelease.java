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

    private MakeConnectorRelease() {}

    /** Makes the resources of a release in the folder that the argument names. */
    public static void main(String[] arguments) throws Exception {
        var release = Files.createDirectories(Path.of(arguments[0]));
        var scratch = Files.createTempDirectory("release");
        try (var database = PostgresServer.start();
                var broker = new Broker()) {
            var local = new RelayJob("local", broker.servers(), database.url(), false);
            local.create(broker, "a", "b", "c");
            try (var running = local.start(scratch.resolve("local"))) {
                awaitOutput();
                if (!(running.snapshot().join() instanceof Answer.Done)) {
                    throw new IllegalStateException("there is no snapshot");
                }
            }
            Archive.pack(scratch.resolve("local"), release.resolve(LOCAL));

            var onFlink = new RelayJob("flink", broker.servers(), database.url(), false);
            onFlink.create(broker, "a", "b", "c");
            var flink = RelayJob.flink();
            try {
                var job = onFlink.start(flink, SavepointRestoreSettings.none());
                awaitOutput();
                var savepoint =
                        flink.triggerSavepoint(job, scratch.toUri().toString(), true, SavepointFormatType.CANONICAL);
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
