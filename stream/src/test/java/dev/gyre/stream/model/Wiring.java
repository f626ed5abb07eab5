package dev.gyre.stream.model;

import dev.gyre.stream.Broadcast;
import dev.gyre.stream.Job;
import dev.gyre.stream.KeyedStream;
import dev.gyre.stream.Table;
import dev.gyre.stream.TimeOrdered;
import dev.gyre.stream.seeded.SeededJob;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One version of a drawn job while its operators are being added. */
final class Wiring {
    final Job.Flow flow;
    final Connectors connectors;

    /** Whether this is the version for the second run, which differs in ways that are allowed. */
    final boolean isSecondVersion;

    private final Optional<Map.Entry<Node, Mistake>> mistake;
    private final Map<Node, Object> added = new HashMap<>();
    private @Nullable Broadcast<Long, Long> constants;

    private Wiring(
            Job.Flow flow, Connectors connectors, boolean isSecondVersion, Optional<Map.Entry<Node, Mistake>> mistake) {
        this.flow = flow;
        this.connectors = connectors;
        this.isSecondVersion = isSecondVersion;
        this.mistake = mistake;
    }

    /** Returns a job that has a sink for each node, under the name {@link #sinkOf}. */
    static SeededJob job(List<Node> nodes, boolean isSecondVersion, Optional<Map.Entry<Node, Mistake>> mistake) {
        return new SeededJob(flow -> define(flow, Connectors.SEEDED, nodes, isSecondVersion, mistake));
    }

    static void define(
            Job.Flow flow,
            Connectors connectors,
            List<Node> nodes,
            boolean isSecondVersion,
            Optional<Map.Entry<Node, Mistake>> mistake) {
        var wiring = new Wiring(flow.types(Item.class), connectors, isSecondVersion, mistake);
        for (var node : nodes) {
            wiring.added.put(node, node.definition.apply(wiring));
            KeyedStream<?, ?> output =
                    node.rows.isPresent() ? wiring.table(node).changes() : wiring.stream(node);
            output.entries().sink(sinkOf(node), connectors.sink(sinkOf(node)));
        }
        if (wiring.constants == null) {
            connectors.source(flow, Input.CONSTANTS).sink("unused", connectors.sink("unused"));
        }
    }

    static String sinkOf(Node node) {
        return "output of " + node.name;
    }

    /** Returns whether this version has the faulty form of {@code node}. */
    boolean makes(Mistake kind, Node node) {
        return mistake.equals(Optional.of(Map.entry(node, kind)));
    }

    Broadcast<Long, Long> constants() {
        if (constants == null) {
            constants = connectors
                    .<Long>source(flow, Input.CONSTANTS)
                    .broadcast("constant rows", row -> row)
                    .whenComplete();
        }
        return constants;
    }

    @SuppressWarnings("unchecked") // all streams have these types
    KeyedStream<Long, Long> stream(Node node) {
        return (KeyedStream<Long, Long>) Objects.requireNonNull(added.get(node));
    }

    /** Returns a stream with the natural tie-break, and a retention if there is one. */
    static TimeOrdered<Long, Long> ordered(KeyedStream<Long, Long> stream, Optional<Lifetime> lifetime) {
        var ordered = stream.byTime(Comparator.<Long>naturalOrder());
        return lifetime.isPresent() ? ordered.withRetention(lifetime.get().toRetention()) : ordered;
    }

    @SuppressWarnings("unchecked") // no operator depends on the class of the keys
    Table<Object, Long> table(Node node) {
        return (Table<Object, Long>) Objects.requireNonNull(added.get(node));
    }
}
