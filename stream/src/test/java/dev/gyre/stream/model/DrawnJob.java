package dev.gyre.stream.model;

import dev.gyre.stream.Job;
import dev.gyre.stream.seeded.SeededRun.Timed;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** A random job with its input, for another engine. The input has no silences, so every operator must be exact. */
public final class DrawnJob {
    private final Set<Feature> features;
    private final Input input;
    private final List<Node> nodes;

    DrawnJob(Set<Feature> features, Input input, List<Node> nodes) {
        this.features = features;
        this.input = input;
        this.nodes = nodes;
    }

    /** Adds the operators to a job. */
    public void define(Job.Flow flow, Connectors connectors) {
        Wiring.define(flow, connectors, nodes, false, Optional.empty());
    }

    /** Returns the records of each partition of a source. */
    public List<List<?>> partitions(String source) {
        return input.partitions(source);
    }

    /** Compares the committed output of each sink, in which the records of each key are in order, with a plain computation. */
    public void check(Function<String, List<Timed<Object>>> output) {
        var comparison = new Comparison(output, List.of(), features, false);
        nodes.forEach(comparison::check);
    }

    @Override
    public String toString() {
        return nodes + "\nfor " + input;
    }
}
