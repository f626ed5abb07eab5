package dev.gyre.flink;

import dev.gyre.flink.OperatorStateBootstrap.Kind;
import dev.gyre.stream.local.SnapshotCheck;
import java.nio.file.Path;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.state.api.OperatorIdentifier;
import org.apache.flink.state.api.OperatorTransformation;
import org.apache.flink.state.api.SavepointWriter;
import org.apache.flink.state.api.StateBootstrapTransformation;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * A converter from Gyre savepoints to Flink savepoints, for moving a job to Flink with its state.
 *
 * <p>Suspend the job and take a savepoint with {@link dev.gyre.stream.LocalJob#savepoint}. Then convert it:
 *
 * <pre>{@code
 * FlinkSavepoints.add(FlinkSavepointsTest::counts, saved, savepoint, writing);
 * }</pre>
 *
 * <p>Execute the environment {@code writing}. Then add the job to another environment with {@link FlinkJobs#add}, and
 * start it from the new savepoint like any Flink job. Do not resume the original job, because both would write the same
 * output.
 */
public final class FlinkSavepoints {
    private FlinkSavepoints() {}

    /**
     * Adds a Flink job to {@code environment} that writes the converted savepoint when the environment is executed.
     *
     * @param definition builds the job that took the savepoint, or a version of it that can start from the savepoint
     * @param folder the Gyre savepoint, which every Flink process must be able to read; it is not modified
     * @param savepoint the URI of the Flink savepoint to create, which must not exist yet
     * @param environment an environment without checkpointing. With a state backend on disk, the conversion takes bounded memory
     * @throws IllegalArgumentException if the definition is not serializable, or the folder is not a savepoint that
     *     fits the job
     */
    public static void add(
            JobDefinition definition, Path folder, String savepoint, StreamExecutionEnvironment environment) {
        var shared = PerProcessJob.of(definition);
        var job = shared.job();
        var saved = job.startingFrom(folder).savepoint().orElseThrow();
        SnapshotCheck.of(saved).refusal(job.plan()).ifPresent(refusal -> {
            throw new IllegalArgumentException(
                    "job \"" + job.name() + "\" cannot start from the savepoint in " + folder + ": "
                            + refusal.getMessage(),
                    refusal);
        });
        // Keep the snapshot's number, so that later checkpoints, and the files that sinks name after them, continue
        // from it.
        var writer = SavepointWriter.newSavepoint(
                environment, saved.snapshot().snapshot(), job.plan().groups());
        for (var plan : job.plan().stages()) {
            var stage = new JobStage(shared, plan.index());
            var stored = new StageWithSavepoint(stage, folder.toAbsolutePath().toString());
            if (stage.isSource()) {
                writer.withOperator(
                        OperatorIdentifier.forUid(stage.sourceUid()), unkeyed(stored, Kind.POSITIONS, environment));
                writer.withOperator(
                        OperatorIdentifier.forUid(stage.uid()), unkeyed(stored, Kind.PREPARED, environment));
            } else {
                writer.withOperator(OperatorIdentifier.forUid(stage.uid()), keyed(stored, environment));
            }
        }
        writer.write(savepoint);
    }

    private static StateBootstrapTransformation<Long> unkeyed(
            StageWithSavepoint stored, Kind kind, StreamExecutionEnvironment environment) {
        return OperatorTransformation.bootstrapWith(environment.fromData(0L))
                .setMaxParallelism(stored.job().plan().groups())
                .transform(new OperatorStateBootstrap(stored, kind).factory());
    }

    private static StateBootstrapTransformation<Long> keyed(
            StageWithSavepoint stored, StreamExecutionEnvironment environment) {
        int groups = stored.job().plan().groups();
        int[] keys = KeyGroupKeys.of(groups);
        return OperatorTransformation.bootstrapWith(environment.fromSequence(0, groups - 1L))
                .setMaxParallelism(groups)
                .keyBy(group -> keys[group.intValue()], Types.INT)
                .transform(KeyedStateBootstrap.factory(stored));
    }
}
