package dev.gyre.flink;

import dev.gyre.flink.OperatorStateBootstrap.Kind;
import java.nio.file.Path;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.state.api.OperatorIdentifier;
import org.apache.flink.state.api.OperatorTransformation;
import org.apache.flink.state.api.SavepointWriter;
import org.apache.flink.state.api.StateBootstrapTransformation;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Moves a job to Flink with all that it knows: a savepoint of Gyre becomes one of Flink.
 *
 * <pre>{@code
 * job.suspend().join();
 * job.savepoint(folder).join();
 * FlinkSavepoints.add(WordCount::job, folder, "file:///savepoints/words", environment);
 * environment.execute();
 * }</pre>
 *
 * <p>Then the job is added to an environment by {@link FlinkJobs#add} and started from that savepoint, as any job of Flink is. It is not to be resumed where it came from.
 */
public final class FlinkSavepoints {
    private FlinkSavepoints() {}

    /**
     * Adds to what an environment of Flink executes that a savepoint is written.
     *
     * @param definition builds the job
     * @param folder of the job's savepoint, which all machines of Flink reach; nothing there is changed
     * @param savepoint where the savepoint is to be: a folder that is not there yet, as Flink names it
     * @throws IllegalArgumentException when the definition cannot travel, or the folder is not a savepoint that fits
     */
    public static void add(
            JobDefinition definition, Path folder, String savepoint, StreamExecutionEnvironment environment) {

        var shared = PerProcessJob.of(definition);
        var job = shared.job();
        var snapshot = job.startingFrom(folder).savepoint().orElseThrow().snapshot();
        // With its number, so that the numbers of later checkpoints, and of files that sinks name by them, go on.
        var writer = SavepointWriter.newSavepoint(
                environment, snapshot.snapshot(), job.plan().groups());
        for (var plan : job.plan().stages()) {
            var stage = new JobStage(shared, plan.index());
            var stored = new StageWithSavepoint(stage, folder.toAbsolutePath().toString());
            if (stage.isSource()) {
                writer.withOperator(
                        OperatorIdentifier.forUid(stage.sourceUid()), unkeyed(stored, Kind.POSITIONS, environment));
                if (!stage.sinks().isEmpty()) {
                    writer.withOperator(
                            OperatorIdentifier.forUid(stage.uid()), unkeyed(stored, Kind.PREPARED, environment));
                }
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
                .transform(new OperatorStateBootstrap(stored, kind));
    }

    private static StateBootstrapTransformation<Long> keyed(
            StageWithSavepoint stored, StreamExecutionEnvironment environment) {
        int groups = stored.job().plan().groups();
        int[] keys = FlinkKeysForKeyGroups.of(groups);
        return OperatorTransformation.bootstrapWith(environment.fromSequence(0, groups - 1L))
                .setMaxParallelism(groups)
                .keyBy(group -> keys[group.intValue()], Types.INT)
                .transform(new GyreToFlinkStateBootstrap(stored));
    }
}
