package dev.gyre.core.checker.elle;

import dev.gyre.core.checker.elle.InferredVersionOrder.Evidence;
import dev.gyre.core.checker.elle.InferredVersionOrder.Pair;
import dev.gyre.core.checker.elle.InferredVersionOrder.Reason;
import dev.gyre.core.checker.elle.graph.DependencyGraph;
import dev.gyre.core.checker.elle.graph.KeyReadsAndWrites;
import dev.gyre.core.checker.elle.graph.Relation;
import dev.gyre.core.checker.elle.graph.Step;
import dev.gyre.core.checker.internal.References;
import java.util.List;
import java.util.Map;

/**
 * Infers dependencies from register accesses. A reader depends on the writer of the version it read. For two versions
 * whose order is known, the writer of the later one depends on the writer and the readers of the earlier one.
 */
record RegisterDependencyInference(
        TransactionsByOutcome<RegisterOp> transactions, RegisterVersionIndex versions, InferredVersionOrder order)
        implements DependencyInference {
    @Override
    public void addTo(DependencyGraph.Builder graph) {
        for (int version = 0; version < versions.size(); version++) {
            if (versions.writer(version) >= 0) {
                for (int reader : versions.readers(version)) {
                    graph.add(versions.writer(version), reader, Relation.WR, version, Step.NO_VERSION);
                }
            }
        }
        boolean[] follows = new boolean[versions.size()];
        order.pairs().keySet().forEach(pair -> follows[pair.after()] |= versions.writer(pair.before()) >= 0);
        order.pairs().forEach((pair, reason) -> {
            boolean adds =
                    reason.evidence() != Evidence.INITIAL || (versions.isLast(pair.after()) && !follows[pair.after()]);
            if (adds && !graph.full() && versions.writer(pair.after()) >= 0) {
                add(graph, pair);
            }
        });
    }

    private void add(DependencyGraph.Builder graph, Pair pair) {
        int later = versions.writer(pair.after());
        if (versions.writer(pair.before()) >= 0) {
            graph.add(versions.writer(pair.before()), later, Relation.WW, pair.before(), pair.after());
        }
        for (int reader : versions.readers(pair.before())) {
            graph.add(reader, later, Relation.RW, pair.before(), pair.after());
        }
    }

    @Override
    public List<KeyReadsAndWrites> unordered() {
        return versions.registers();
    }

    @Override
    public boolean isPartial() {
        return order.full();
    }

    @Override
    public void addDetails(Map<String, Object> details) {
        details.put("version-edge-count", order.pairs().size());
        details.put("version-pair-count", order.pairCount());
    }

    @Override
    public String explain(Step step) {
        String from = transactions.name(step.from());
        String to = transactions.name(step.to());
        return switch (step.relation()) {
            case WR -> from + " wrote key " + keyValue(step.before()) + ", which " + to + " read";
            case WW -> from + " wrote key " + keyValue(step.before()) + ", which " + to + " overwrote" + later(step);
            case RW -> from + " read key " + keyValue(step.before()) + ", which " + to + " overwrote" + later(step);
            case PROCESS, REALTIME -> transactions.vertices().explainOrder(step, References.TRANSACTION);
        };
    }

    private String keyValue(int version) {
        return versions.keyName(versions.key(version)) + " = " + TransactionText.value(versions.value(version));
    }

    private String later(Step step) {
        var pair = new Pair(step.before(), step.after());
        Reason reason = order.pairs().get(pair);
        return " with " + TransactionText.value(versions.value(step.after())) + " ("
                + (reason == null ? "assumed" : order.explain(pair, reason)) + ")";
    }
}
