package dev.gyre.core.checker.elle;

import dev.gyre.core.checker.SearchBudget;
import dev.gyre.core.checker.elle.VerdictBuilder.Seen;
import dev.gyre.core.checker.elle.graph.Cycle;
import dev.gyre.core.checker.elle.graph.CycleKind;
import dev.gyre.core.checker.elle.graph.CycleKind.Order;
import dev.gyre.core.checker.elle.graph.CycleKind.Shape;
import dev.gyre.core.checker.elle.graph.DependencyGraph;
import dev.gyre.core.checker.elle.graph.KeyReadsAndWrites;
import dev.gyre.core.checker.elle.graph.Step;
import dev.gyre.core.checker.elle.graph.TransactionOrderSearch;
import dev.gyre.core.checker.elle.graph.TransactionOrderSearch.Result;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Decides what the known dependencies leave open: whether the versions of all keys can have been written in some order that the
 * models allow.
 *
 * @param known the known dependencies, which show nothing that the models forbid
 * @param inTime the same with the order of real time
 * @param explain says why a step holds, or that it is assumed
 */
record VersionOrderSearch(
        DependencyGraph known,
        DependencyGraph inTime,
        List<KeyReadsAndWrites> registers,
        Function<Step, String> explain) {
    private static final long STEPS_MAX = SearchBudget.DEFAULT.steps();

    /** A history that real time explains too is soon done with; one that it does not must not wait for that. */
    private static final long STEPS_IN_TIME_MAX = STEPS_MAX / 4;

    /** That a weaker model is ruled out too is worth less than a second. */
    private static final long STEPS_WEAKER_MAX = STEPS_MAX / 20;

    /** Adds an anomaly if there is no such order. */
    Seen decide(Set<ConsistencyModel> models, AnomalyCollector findings) {
        for (var kind : ConsistencyModel.hardestCycles(models)) {
            var strict = new CycleKind(kind.shape(), Order.REALTIME);
            if (kind.order() != Order.REALTIME
                    && TransactionOrderSearch.search(inTime, registers, strict, STEPS_IN_TIME_MAX)
                            instanceof Result.Found) {
                continue;
            }
            switch (TransactionOrderSearch.search(known, registers, kind, STEPS_MAX)) {
                case Result.Found found -> {}
                case Result.GaveUp gaveUp -> {
                    return Seen.UNDECIDED;
                }
                case Result.Refuted refuted -> {
                    report(kind, refuted, findings);
                    return Seen.ALL;
                }
            }
        }
        return Seen.ALL;
    }

    /** Reports the weakest kind of order that is impossible, since that rules out the most models. */
    private void report(CycleKind hardest, Result.Refuted refuted, AnomalyCollector findings) {
        for (var order : Order.values()) {
            for (var shape : List.of(Shape.G_NONADJACENT, Shape.G2_ITEM)) {
                boolean weaker = order.compareTo(hardest.order()) <= 0 && shape.compareTo(hardest.shape()) <= 0;
                var kind = new CycleKind(shape, order);
                if (weaker
                        && !kind.equals(hardest)
                        && TransactionOrderSearch.search(known, registers, kind, STEPS_WEAKER_MAX)
                                instanceof Result.Refuted first) {
                    findings.add(AnomalyType.of(kindOf(kind, first)), finding(first));
                    return;
                }
            }
        }
        findings.add(AnomalyType.of(kindOf(hardest, refuted)), finding(refuted));
    }

    /** What all cases are at least: a model that forbids it forbids each of them. */
    private static CycleKind kindOf(CycleKind searched, Result.Refuted refuted) {
        if (refuted.count() > refuted.cases().size()) {
            return searched;
        }
        var shape = Shape.G0;
        var order = Order.DATA;
        for (var one : refuted.cases()) {
            shape = one.kind().shape().compareTo(shape) > 0 ? one.kind().shape() : shape;
            order = one.kind().order().compareTo(order) > 0 ? one.kind().order() : order;
        }
        return new CycleKind(shape, order);
    }

    private FoundAnomaly finding(Result.Refuted refuted) {
        var transactions = new LinkedHashSet<Integer>();
        var cases = new ArrayList<String>();
        for (Cycle one : refuted.cases()) {
            transactions.addAll(one.vertices());
            cases.add("(" + (cases.size() + 1) + ") "
                    + String.join("; ", one.steps().stream().map(explain).toList()));
        }
        long more = refuted.count() - cases.size();
        String text = "in whatever order the values were written, there is a cycle: " + String.join(", or ", cases)
                + (more > 0 ? ", or one of " + more + " more" : "") + ". So no order of these " + transactions.size()
                + " transactions explains what they did";
        return new FoundAnomaly(List.copyOf(transactions), text, List.copyOf(cases));
    }
}
