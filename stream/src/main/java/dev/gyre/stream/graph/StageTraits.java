package dev.gyre.stream.graph;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The properties of stages that another engine has to know in order to host them. No operator is created for this. */
public final class StageTraits {
    private StageTraits() {}

    /** Returns whether the stage that begins at {@code root} makes the calls of {@code mapAsync}. */
    public static boolean isLookup(Vertex root) {
        return root.consumers().stream()
                .anyMatch(next -> next.vertex().part() instanceof Vertex.Part.Applies(var factory)
                        && factory instanceof Lookups.Factory);
    }

    /** Returns whether the stage that begins at {@code root} receives the results of {@code mapAsync}. */
    public static boolean followsLookup(Vertex root) {
        return root.inputs().stream().anyMatch(input -> isLookup(input.root()));
    }

    /** Returns whether {@code stage} stamps records with the time of their arrival. */
    public static boolean hasArrivalTime(Plan plan, Plan.StagePlan stage) {
        return plan.vertices().stream()
                .anyMatch(vertex -> vertex.part() instanceof Vertex.Part.Applies(var factory)
                        && factory instanceof EventTimeChecks.ArrivalFactory
                        && vertex.root().equals(stage.root()));
    }

    /**
     * Returns the indexes of the next stages that begin with an exchange, by the edge of {@code stage} that leads to
     * them, directly or through unions. Only edges whose watermark advances while the source is idle are included.
     */
    public static SortedMap<Integer, List<Integer>> nextExchanges(Plan plan, Plan.StagePlan stage) {
        var byEdge = new TreeMap<Integer, List<Integer>>();
        plan.vertices().stream()
                .filter(vertex -> advancesWhenIdle(vertex) && vertex.root().equals(stage.root()))
                .flatMap(StageTraits::exits)
                .forEach(exit -> byEdge.put(
                        plan.edge(exit), exchanges(plan, exit.vertex()).toList()));
        return byEdge;
    }

    private static boolean advancesWhenIdle(Vertex vertex) {
        return vertex.part() instanceof Vertex.Part.Applies(EventTimeChecks.WatermarkFactory factory)
                && factory.bounds().advancesWhenIdle();
    }

    /** Returns the inputs of other stages that the records of {@code vertex} reach first. */
    private static Stream<Vertex.Consumer> exits(Vertex vertex) {
        return vertex.consumers().stream()
                .flatMap(next -> next.vertex().part().isRoot() ? Stream.of(next) : exits(next.vertex()));
    }

    private static Stream<Integer> exchanges(Plan plan, Vertex root) {
        if (root.part() instanceof Vertex.Part.Exchanges) {
            return plan.stages().stream()
                    .filter(stage -> stage.root().equals(root))
                    .map(Plan.StagePlan::index);
        }
        return exits(root).flatMap(exit -> exchanges(plan, exit.vertex()));
    }
}
