package dev.gyre.core.checker.elle;

import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.checker.elle.graph.CycleFinder;
import dev.gyre.core.checker.elle.graph.CycleKind.Order;
import dev.gyre.core.checker.elle.graph.DependencyGraph;
import dev.gyre.core.checker.elle.graph.Relation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Searches the dependencies for cycles, and builds the result from them and the anomalies found earlier.
 *
 * @param <M> the type of the micro-operations
 * @param describe formats a micro-operation; its second argument says whether the result is known
 * @param tolerated the anomalies that cause only a warning, even if a model forbids them
 */
record VerdictBuilder<M>(
        CheckerSettings settings,
        TransactionsByOutcome<M> transactions,
        AnomalyCollector findings,
        BiFunction<M, Boolean, String> describe,
        List<AnomalyType> tolerated) {
    /** How completely the dependencies were examined. */
    enum Seen {
        /** All dependencies were examined. */
        ALL,
        /** The history has more dependencies than the budget allows. */
        PART,
        /** All dependencies were examined, but there are too many possible version orders to try. */
        UNDECIDED,
        /** The history has no dependencies. */
        NOTHING
    }

    /** Returns the result for a history in which a value was written twice. */
    CheckResult ambiguous(String repeated) {
        var details = new LinkedHashMap<String, Object>();
        details.put("transaction-count", transactions.size() + transactions.failed());
        String sentence = "The history cannot be checked: " + repeated + ", so its writer is ambiguous.";
        return CheckResult.unknown("ambiguous-history", sentence, details);
    }

    /** Searches {@code dependencies} for cycles and returns the result. */
    CheckResult of(DependencyInference dependencies) {
        var graph = new DependencyGraph.Builder(transactions.size(), settings.dependenciesMax());
        var seen = findCycles(dependencies, graph);
        var bad = bad();
        var also = findings.types();
        also.removeAll(bad);
        var details = details(bad, also);
        details.put("ww-count", graph.count(Relation.WW));
        details.put("wr-count", graph.count(Relation.WR));
        details.put("rw-count", graph.count(Relation.RW));
        dependencies.addDetails(details);
        if (!bad.isEmpty()) {
            return CheckResult.invalid(bad.iterator().next().label(), invalidSentence(bad), details);
        }
        if (transactions.okCount() == 0) {
            return CheckResult.unknown(
                    "nothing-observed", "No transaction succeeded, so " + asked() + " cannot be checked.", details);
        }
        if (seen == Seen.PART) {
            String sentence = "Gave up: the history has more dependencies between transactions than the budget allows,"
                    + " and those examined show nothing that " + asked() + " forbids.";
            return CheckResult.unknown("budget-exceeded", sentence, details);
        }
        if (seen == Seen.UNDECIDED) {
            String sentence = "Gave up: no read shows in which order some values were written, and there are too many"
                    + " orders to try them all. The known dependencies show nothing that " + asked() + " forbids.";
            return CheckResult.unknown("budget-exceeded", sentence, details);
        }
        if (seen == Seen.NOTHING) {
            String sentence = "The history cannot be checked: its " + transactions.size() + " transactions ("
                    + transactions.okCount() + " successful) have no observable dependencies on each other.";
            return CheckResult.unknown("no-dependencies", sentence, details);
        }
        String extra = also.isEmpty() ? "" : "; allowed anomalies found: " + String.join(", ", list(also));
        String sentence = transactions.size() + " transactions (" + transactions.okCount()
                + " successful) show nothing that " + asked() + " forbids" + extra + ".";
        return new CheckResult(Validity.VALID, sentence, details);
    }

    /**
     * Builds the graph and records its cycles. If none is forbidden, searches the version orders that remain possible.
     */
    private Seen findCycles(DependencyInference dependencies, DependencyGraph.Builder graph) {
        var order = ConsistencyModel.order(settings.models());
        dependencies.addTo(graph);
        transactions.vertices().addOrder(graph, order);
        var known = graph.build();
        findings.addCycles(CycleFinder.find(known, order), dependencies::explain);
        if (graph.full() || dependencies.isPartial()) {
            return Seen.PART;
        }
        if (graph.count(Relation.WW) + graph.count(Relation.WR) + graph.count(Relation.RW) == 0) {
            return Seen.NOTHING;
        }
        if (!bad().isEmpty()) {
            return Seen.ALL;
        }
        transactions.vertices().addOrder(graph, Order.REALTIME);
        return new VersionOrderSearch(known, graph.build(), dependencies.unordered(), dependencies::explain)
                .decide(settings.models(), findings);
    }

    /** Returns the anomalies found that one of the models forbids. */
    private Set<AnomalyType> bad() {
        var bad = findings.types();
        bad.removeAll(tolerated);
        bad.removeIf(type ->
                settings.models().stream().noneMatch(model -> model.forbidden().contains(type)));
        return bad;
    }

    private SequencedMap<String, Object> details(Set<AnomalyType> bad, Set<AnomalyType> also) {
        var details = new LinkedHashMap<String, Object>();
        for (var type : tolerated) {
            if (also.contains(type)) {
                details.put(
                        "warning",
                        "Found " + type.meaning() + " (" + type.label() + "): "
                                + findings.of(type).getFirst().text()
                                + ". This is allowed, because Maelstrom's checker does not detect it either.");
            }
        }
        details.put("consistency-models", labelsOf(settings.models()));
        details.put("anomaly-types", list(bad));
        details.put("also-anomalies", list(also));
        var all = findings.types();
        Map<String, Object> anomalies = new LinkedHashMap<>();
        for (var type : all) {
            anomalies.put(type.label(), describe(type));
        }
        details.put("anomalies", anomalies);
        all.removeAll(tolerated);
        var impossible = ConsistencyModel.ruledOutBy(all);
        var weakest = ConsistencyModel.weakest(impossible);
        details.put("not", labelsOf(weakest));
        impossible.removeAll(weakest);
        details.put("also-not", labelsOf(impossible));
        details.put("transaction-count", transactions.size() + transactions.failed());
        details.put("ok-count", transactions.okCount());
        details.put("unknown-count", transactions.size() - transactions.okCount());
        details.put("failed-count", transactions.failed());
        return details;
    }

    private Map<String, Object> describe(AnomalyType type) {
        var cases = new ArrayList<Object>();
        for (var finding : findings.of(type)) {
            Map<String, Object> one = new LinkedHashMap<>();
            one.put("text", finding.text());
            if (!finding.steps().isEmpty()) {
                one.put("steps", finding.steps());
            }
            one.put(
                    "transactions",
                    finding.transactions().stream().map(this::transaction).toList());
            cases.add(Collections.unmodifiableMap(one));
        }
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("meaning", type.meaning());
        all.put("count", findings.count(type));
        all.put("cases", List.copyOf(cases));
        return Collections.unmodifiableMap(all);
    }

    private String transaction(int t) {
        boolean answered = transactions.isAnswered(t);
        String outcome = transactions.happened(t) ? "" : " (outcome unknown)";
        return transactions.name(t) + outcome + ": "
                + transactions.parts(t).stream()
                        .map(part -> describe.apply(part, answered))
                        .collect(Collectors.joining(", "));
    }

    private String invalidSentence(Set<AnomalyType> bad) {
        var worst = bad.iterator().next();
        var violated = EnumSet.copyOf(settings.models());
        violated.removeIf(model -> Collections.disjoint(model.forbidden(), bad));
        return "Not " + String.join(" nor ", labelsOf(violated)) + ": " + worst.meaning() + " (" + worst.label() + "): "
                + findings.of(worst).getFirst().text() + ".";
    }

    private String asked() {
        return String.join(" or ", labelsOf(settings.models()));
    }

    private static List<String> labelsOf(Set<ConsistencyModel> models) {
        return models.stream().sorted().map(ConsistencyModel::label).toList();
    }

    private static List<String> list(Set<AnomalyType> types) {
        return types.stream().sorted().map(AnomalyType::label).toList();
    }
}
