package dev.gyre.flink;

import dev.gyre.stream.Job;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.Vertex;
import java.nio.file.Path;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.state.api.OperatorIdentifier;
import org.apache.flink.state.api.OperatorTransformation;
import org.apache.flink.state.api.SavepointWriter;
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
        var stored = new JobWithSavepoint(shared, folder.toAbsolutePath().toString());
        var snapshot = job.startingFrom(folder).savepoint().orElseThrow().snapshot();
        // With its number, so that the numbers of later checkpoints, and of files that sinks name by them, go on.
        var writer = SavepointWriter.newSavepoint(
                environment, snapshot.snapshot(), job.plan().groups());
        for (var stage : job.plan().stages()) {
            if (stage.root().part() instanceof Vertex.Part.Reads) {
                addSource(writer, stored, stage, environment);
            } else {
                addGroups(writer, stored, stage, environment);
            }
        }
        writer.write(savepoint);
    }

    private static void addSource(
            SavepointWriter writer,
            JobWithSavepoint stored,
            Plan.StagePlan stage,
            StreamExecutionEnvironment environment) {
        Job job = stored.job();
        var positions = OperatorTransformation.bootstrapWith(environment.fromData(0L))
                .setMaxParallelism(job.plan().groups())
                .transform(new OperatorStateBootstrap(stored, stage.index(), OperatorStateBootstrap.Kind.POSITIONS));
        writer.withOperator(OperatorIdentifier.forUid(OperatorUids.ofSource(job, stage)), positions);
        if (JobWithSavepoint.sinks(stage.root()).isEmpty()) {
            return;
        }
        var prepared = OperatorTransformation.bootstrapWith(environment.fromData(0L))
                .setMaxParallelism(job.plan().groups())
                .transform(new OperatorStateBootstrap(stored, stage.index(), OperatorStateBootstrap.Kind.PREPARED));
        writer.withOperator(OperatorIdentifier.forUid(OperatorUids.of(job, stage)), prepared);
    }

    private static void addGroups(
            SavepointWriter writer,
            JobWithSavepoint stored,
            Plan.StagePlan stage,
            StreamExecutionEnvironment environment) {
        int groups = stored.job().plan().groups();
        int[] keys = KeyGroupMapping.of(groups);
        var states = OperatorTransformation.bootstrapWith(environment.fromSequence(0, groups - 1L))
                .setMaxParallelism(groups)
                .keyBy(group -> keys[group.intValue()], Types.INT)
                .transform(new KeyedStateBootstrap(stored, stage.index()));
        writer.withOperator(OperatorIdentifier.forUid(OperatorUids.of(stored.job(), stage)), states);
    }
}
