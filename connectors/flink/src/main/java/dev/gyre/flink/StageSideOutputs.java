package dev.gyre.flink;

import dev.gyre.stream.exchange.IntakeKind;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.Vertex;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.util.OutputTag;

/** The ways from stage to stage in a plan. Each is a side output of the stage that sends. */
final class StageSideOutputs {
    private StageSideOutputs() {}

    /**
     * A way to a stage.
     *
     * @param number among the edges of the plan
     * @param isLocal whether each subtask sends to that of its own number alone
     */
    record Edge(int number, boolean isLocal) {}

    /** The edges that lead away from a stage. */
    static List<Edge> from(Plan whole, Plan.StagePlan stage) {
        var edges = new ArrayList<Edge>();
        add(whole, stage.root(), edges);
        return edges;
    }

    private static void add(Plan whole, Vertex vertex, List<Edge> edges) {
        for (var consumer : vertex.consumers()) {
            if (consumer.vertex().part().isRoot()) {
                boolean isLocal = whole.stages().stream()
                        .anyMatch(stage -> stage.root().equals(consumer.vertex()) && stage.kind() == IntakeKind.LOCAL);
                edges.add(new Edge(whole.edge(consumer), isLocal));
            } else {
                add(whole, consumer.vertex(), edges);
            }
        }
    }

    static OutputTag<StageMessage> tag(int edge, PerProcessJob job) {
        return new OutputTag<>("edge " + edge, new StageMessageTypeInfo(job));
    }
}
