package dev.gyre.core.checker.elle;

import dev.gyre.core.checker.elle.graph.DependencyGraph;
import dev.gyre.core.checker.elle.graph.KeyReadsAndWrites;
import dev.gyre.core.checker.elle.graph.Step;
import java.util.List;
import java.util.Map;

/** What a history shows of which transaction came before which. */
interface DependencyInference {
    /** Adds them to a graph; must be called once, before the other methods. */
    void addTo(DependencyGraph.Builder graph);

    /** Says why one transaction comes before another. */
    String explain(Step step);

    /** For each key, the accesses among which the order of versions is open. */
    List<KeyReadsAndWrites> unordered();

    /** Whether some were not inferred, because the budget was spent. */
    default boolean isPartial() {
        return false;
    }

    /** Adds figures to the details of a result. */
    default void addDetails(Map<String, Object> details) {}
}
