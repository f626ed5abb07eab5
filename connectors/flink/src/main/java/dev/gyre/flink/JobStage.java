package dev.gyre.flink;

import dev.gyre.stream.Job;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.IntakeKind;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.StageTraits;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.hosted.HostedSourceStage;
import dev.gyre.stream.hosted.HostedStage;
import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.api.common.TaskInfo;
import org.apache.flink.util.OutputTag;

/**
 * A serializable reference to a stage of a job.
 *
 * @param index the stage's number in the job's plan
 */
record JobStage(PerProcessJob shared, int index) implements Serializable {
    /**
     * An edge to another stage, which is a side output of this one.
     *
     * @param number the edge's number in the plan
     * @param isLocal whether each subtask sends only to the subtask with its own index
     */
    record Edge(int number, boolean isLocal) {}

    Job job() {
        return shared.job();
    }

    Plan.StagePlan plan() {
        return job().plan().stages().get(index);
    }

    Vertex root() {
        return plan().root();
    }

    /** Returns the owners of the key groups. Gyre and Flink assign them to subtasks by the same rule. */
    Assignment assignment(TaskInfo task) {
        return Assignment.of(
                0,
                job().plan().groups(),
                IntStream.range(0, task.getNumberOfParallelSubtasks()).boxed().toList());
    }

    boolean isSource() {
        return root().part() instanceof Vertex.Part.Reads;
    }

    /** Returns the source of a stage that {@linkplain #isSource begins with one}. */
    Source<?> source() {
        return HostedSourceStage.source(plan());
    }

    /**
     * Returns the uid under which Flink stores the stage's state. It is the name of the source, key or join with which
     * the stage begins, so that operators can be added and removed. Stages that share that name are distinguished by
     * their state instead, so that they can be reordered.
     */
    String uid() {
        return namesakes().size() == 1 ? uidByRoot() : uidByState();
    }

    /**
     * Returns another uid under which a savepoint may have the stage's state: that of stored formats before 9, or that
     * from before a second stage of the same name was added or removed.
     */
    Optional<String> formerUid() {
        var namesakes = namesakes();
        if (namesakes.size() == 1) {
            return Optional.of(uidByState());
        }
        return namesakes.getFirst().index() == index ? Optional.of(uidByRoot()) : Optional.empty();
    }

    private List<Plan.StagePlan> namesakes() {
        return job().plan().stages().stream()
                .filter(stage -> stage.root().name().equals(root().name()))
                .toList();
    }

    private String uidByRoot() {
        return job().name() + "/stage/" + root().name();
    }

    private String uidByState() {
        var keyed = keyedNames();
        return job().name() + "/" + (keyed.isEmpty() ? index + " " + root().name() : keyed.getFirst());
    }

    /** Returns the uid of the source with which the stage begins. */
    String sourceUid() {
        return job().name() + "/source " + root().name();
    }

    /** Returns whether the stage makes the calls of {@code mapAsync}. */
    boolean isLookup() {
        return StageTraits.isLookup(root());
    }

    /** Returns whether the stage receives the results of {@code mapAsync}, and is chained to the stage of its calls. */
    boolean followsLookup() {
        return StageTraits.followsLookup(root());
    }

    /** Returns whether the stage stamps records with the time of their arrival. */
    boolean hasArrivalTime() {
        return StageTraits.hasArrivalTime(job().plan(), plan());
    }

    /** Returns all stages of the job. */
    List<JobStage> all() {
        return job().plan().stages().stream()
                .map(stage -> new JobStage(shared, stage.index()))
                .toList();
    }

    /** Returns the names of the stage's operators with keyed state. */
    List<String> keyedNames() {
        return HostedStage.keyedOperatorNames(job().plan(), plan());
    }

    /** Returns the names under which the stage's Flink operator stores state: those of keyed operators and of sinks. */
    List<String> statefulNames() {
        return Stream.concat(keyedNames().stream(), sinks().stream()).toList();
    }

    /** Returns the names of the stage's sinks. */
    List<String> sinks() {
        return reached(root())
                .map(Vertex.Consumer::vertex)
                .filter(vertex -> vertex.part().isSink())
                .map(Vertex::name)
                .toList();
    }

    /** Returns the stage's outgoing edges. */
    List<Edge> edges() {
        return reached(root())
                .filter(consumer -> consumer.vertex().part().isRoot())
                .map(consumer -> new Edge(job().plan().edge(consumer), isLocal(consumer.vertex())))
                .toList();
    }

    private boolean isLocal(Vertex root) {
        return StageTraits.followsLookup(root)
                || job().plan().stages().stream()
                        .anyMatch(stage -> stage.root().equals(root) && stage.kind() == IntakeKind.LOCAL);
    }

    /** Returns everything downstream of a vertex, depth first, up to and including the roots of other stages. */
    private static Stream<Vertex.Consumer> reached(Vertex from) {
        return from.consumers().stream()
                .flatMap(next -> next.vertex().part().isRoot()
                        ? Stream.of(next)
                        : Stream.concat(Stream.of(next), reached(next.vertex())));
    }

    OutputTag<StageMessage> sideOutput(int edge) {
        return new OutputTag<>("edge " + edge, new StageMessageTypeInfo(shared));
    }
}
