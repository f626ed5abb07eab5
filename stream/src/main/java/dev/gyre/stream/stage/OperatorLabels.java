package dev.gyre.stream.stage;

import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.Vertex;
import java.util.Comparator;
import java.util.TreeSet;

/**
 * The unique names under which a plan's vertices are measured. A name that is taken gets a number, as in
 * {@code "map #2"}. Sources and sinks always keep theirs.
 */
public final class OperatorLabels {
    private final String[] labels;

    public OperatorLabels(Plan plan) {
        labels = new String[plan.vertices().size()];
        var taken = new TreeSet<String>();
        Comparator<Vertex> endsFirst = Comparator.comparing(
                vertex -> !vertex.inputs().isEmpty() && !vertex.part().isSink());
        for (var vertex : plan.vertices().stream().sorted(endsFirst).toList()) {
            var label = vertex.name();
            for (int number = 2; !taken.add(label); number++) {
                label = vertex.name() + " #" + number;
            }
            labels[vertex.id()] = label;
        }
    }

    public String of(Vertex vertex) {
        return labels[vertex.id()];
    }
}
