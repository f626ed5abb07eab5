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
 * Looks for cycles among the dependencies, and turns them and the other findings into a verdict on the models asked for.
 *
 * @param <M> the parts of transactions
 * @param describe tells a part, as it was asked for or as it was answered
 * @param tolerated anomalies that are reported and not judged, whatever the models say of them
 */
record VerdictBuilder<M>(
        CheckerSettings settings,
        TransactionsByOutcome<M> transactions,
        AnomalyCollector findings,
        BiFunction<M, Boolean, String> describe,
        List<AnomalyType> tolerated) {
    /** How much the dependencies between transactions show. */
    enum Seen {
        /** All there are. */
        ALL,
        /** As many as the budget allows. */
        PART,
        /** All there are, but too many orders of versions agree with them to try each. */
        UNDECIDED,
        /** There is none. */
        NOTHING
    }

    /** What to say when a value was written twice. */
    CheckResult ambiguous(String repeated) {
        var details = new LinkedHashMap<String, Object>();
        details.put("transaction-count", transactions.size() + transactions.failed());
        String sentence = "Cannot judge: " + repeated + ", so nobody can tell which transaction wrote it.";
        return new CheckResult(Validity.UNKNOWN, sentence, details);
    }

    /** What to say of the findings so far, and of the cycles among these dependencies. */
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
            return new CheckResult(Validity.INVALID, invalidSentence(bad), details);
        }
        if (transactions.served() == 0) {
            return new CheckResult(
                    Validity.UNKNOWN, "No transaction was served, so nothing can be said of " + asked() + ".", details);
        }
        if (seen == Seen.PART) {
            String sentence = "Gave up: the history has more dependencies between transactions than the budget allows,"
                    + " and those looked at show nothing that " + asked() + " forbids.";
            return new CheckResult(Validity.UNKNOWN, sentence, details);
        }
        if (seen == Seen.UNDECIDED) {
            String sentence = "Gave up: no read shows in which order some values were written, and there are too many"
                    + " orders to try them all. What is known shows nothing that " + asked() + " forbids.";
            return new CheckResult(Validity.UNKNOWN, sentence, details);
        }
        if (seen == Seen.NOTHING) {
            String sentence = "Nothing can be judged: in " + transactions.size() + " transactions ("
                    + transactions.served() + " of them surely done) no read shows what came before or after what.";
            return new CheckResult(Validity.UNKNOWN, sentence, details);
        }
        String extra = also.isEmpty() ? "" : "; it allows what was found: " + String.join(", ", list(also));
        String sentence = transactions.size() + " transactions (" + transactions.served() + " of them surely done) show"
                + " nothing that " + asked() + " forbids" + extra + ".";
        return new CheckResult(Validity.VALID, sentence, details);
    }

    /** Fills the graph and notes its cycles. If nothing is forbidden so far, goes on to the orders of versions that it leaves open. */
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

    /** The types found that a model forbids. */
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
                        "There is " + type.meaning() + " (" + type.label() + "): "
                                + findings.of(type).getFirst().text()
                                + ". Maelstrom's checker does not look for that, so it is allowed here too.");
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
        details.put("ok-count", transactions.served());
        details.put("unknown-count", transactions.size() - transactions.served());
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
