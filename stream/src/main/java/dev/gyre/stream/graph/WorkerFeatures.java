package dev.gyre.stream.graph;

import java.util.List;
import java.util.Optional;

/** Finds the operators that depend on Gyre's own workers, and so cannot run on another engine. */
public final class WorkerFeatures {
    private WorkerFeatures() {}

    /** Returns a clause for each such operator of {@code plan}, which names it and the method that has added it. */
    public static List<String> unsupportedByHosts(Plan plan) {
        return plan.vertices().stream()
                .flatMap(vertex -> describe(vertex).stream())
                .toList();
    }

    private static Optional<String> describe(Vertex vertex) {
        return switch (vertex.part()) {
            case Vertex.Part.Applies(Lookups.Factory factory) ->
                Optional.of(vertex + " is an asynchronous lookup (mapAsync)");
            case Vertex.Part.Applies(EventTimeChecks.ArrivalFactory factory) ->
                Optional.of("the records of " + vertex.root() + " are stamped on arrival (assignArrivalTime)");
            case Vertex.Part.Applies(EventTimeChecks.WatermarkFactory factory)
            when factory.bounds().advancesWhenIdle() ->
                Optional.of("the event time of " + vertex.root() + " advances by the clock (advanceWhenIdle)");
            case Vertex.Part.Exchanges(Broadcasts.Ports ports) ->
                Optional.of(vertex + " is broadcast state (broadcast)");
            default -> Optional.empty();
        };
    }
}
