package dev.gyre.orders;

import static org.awaitility.Awaitility.await;

import dev.gyre.compatibility.Archive;
import dev.gyre.jdbc.testing.PostgresServer;
import dev.gyre.stream.control.Answer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.flink.api.common.JobID;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.execution.ExecutionState;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.runtime.minicluster.MiniCluster;

/**
 * Stores snapshots of {@link RelayJob} that later releases must open. Both sources have read the letters a, b and c,
 * and neither sink has committed.
 */
public final class MakeConnectorRelease {
    /** The state of the job that ran in this process. */
    static final String LOCAL = "local-job.zip";

    /** The savepoint of the job that ran on Flink, which is written last. */
    public static final String FLINK = "flink-savepoint.zip";

    /** The data of a broker with the empty input topics. A position names its topic by an id that cannot be chosen. */
    static final String BROKER = "broker.zip";

    private MakeConnectorRelease() {}

    /** Writes the archives into a folder. */
    public static void write(Path release) throws Exception {
        var scratch = Files.createTempDirectory("release");
        var topics = Files.createDirectory(scratch.resolve("broker"));
        try (var broker = new Broker(topics)) {
            RelayJob.createInputTopics(broker);
        }
        Archive.pack(topics, release.resolve(BROKER));
        try (var database = PostgresServer.start();
                var broker = new Broker(topics)) {
            var local = new RelayJob(RelayJob.LOCAL, broker.servers(), database.url(), false);
            local.create(broker, "a", "b", RelayJob.LAST_READ);
            try (var running = local.start(scratch.resolve("local"))) {
                awaitOutput();
                if (!(running.snapshot().join() instanceof Answer.Done)) {
                    throw new IllegalStateException("there is no snapshot");
                }
            }
            Archive.pack(scratch.resolve("local"), release.resolve(LOCAL));

            var onFlink = new RelayJob(RelayJob.FLINK, broker.servers(), database.url(), false);
            onFlink.create(broker, "a", "b", RelayJob.LAST_READ);
            var flink = RelayJob.flink();
            try {
                var job = onFlink.start(flink, SavepointRestoreSettings.none());
                awaitOutput();
                // The table has one partition, so one of its two subtasks finishes. Flink declines a savepoint
                // meanwhile.
                await().atMost(Duration.ofMinutes(2)).until(() -> hasFinishedSubtask(flink, job));
                var savepoint =
                        flink.stopWithSavepoint(job, scratch.toUri().toString(), false, SavepointFormatType.CANONICAL);
                Archive.pack(Path.of(URI.create(savepoint.get())), release.resolve(FLINK));
            } finally {
                flink.closeAsync().join();
            }
        }
    }

    private static boolean hasFinishedSubtask(MiniCluster flink, JobID job) {
        for (var subtask : flink.getExecutionGraph(job).join().getAllExecutionVertices()) {
            if (subtask.getExecutionState() == ExecutionState.FINISHED) {
                return true;
            }
        }
        return false;
    }

    /** Waits until both sinks have received their three records. */
    private static void awaitOutput() {
        await().atMost(Duration.ofMinutes(2)).until(() -> RelayJob.WITHHELD.compareAndSet(6, 0));
    }
}
