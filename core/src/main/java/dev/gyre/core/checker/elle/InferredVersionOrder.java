package dev.gyre.core.checker.elle;

import dev.gyre.core.checker.elle.RegisterVersionIndex.Access;
import dev.gyre.core.checker.elle.graph.Cycle;
import dev.gyre.core.checker.elle.graph.CycleFinder;
import dev.gyre.core.checker.elle.graph.CycleKind.Order;
import dev.gyre.core.checker.elle.graph.DependencyGraph;
import dev.gyre.core.checker.elle.graph.Relation;
import dev.gyre.core.checker.elle.graph.Step;
import dev.gyre.core.checker.internal.References;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Infers a partial order of each register's versions from up to four sources, in turn: the initial version comes first;
 * a transaction's write follows what it read from the same key; and, if the caller assumes so, versions follow process
 * order and real-time order. If a source would make a key's versions cyclic, that is reported and the source is ignored
 * for that key.
 */
final class InferredVersionOrder {
    /** Why one version comes before another. */
    enum Evidence {
        INITIAL,
        WRITES_FOLLOW_READS,
        PROCESS,
        REALTIME
    }

    /** Two versions of one key, in order. */
    record Pair(int before, int after) {}

    /** The evidence for a pair, and the transactions that provide it. */
    record Reason(Evidence evidence, int earlier, int later) {}

    /** The reason why the initial version precedes all others. */
    static final Reason FIRST = new Reason(Evidence.INITIAL, -1, -1);

    private final TransactionsByOutcome<RegisterOp> transactions;
    private final RegisterVersionIndex versions;
    private final AnomalyCollector findings;
    private final int pairsMax;
    private final Map<Pair, Reason> pairs = new LinkedHashMap<>();
    private Map<Pair, Reason> candidates = new LinkedHashMap<>();
    private boolean full;

    InferredVersionOrder(
            TransactionsByOutcome<RegisterOp> transactions,
            RegisterVersionIndex versions,
            AnomalyCollector findings,
            int pairsMax) {
        this.transactions = transactions;
        this.versions = versions;
        this.findings = findings;
        this.pairsMax = pairsMax;
    }

    /** Infers the order, using the given assumptions. */
    void run(Set<KeyAssumption> assumptions) {
        inferInitial();
        accept();
        inferWritesFollowReads();
        accept();
        if (assumptions.contains(KeyAssumption.SEQUENTIAL)) {
            inferProcessOrder();
            accept();
        }
        if (assumptions.contains(KeyAssumption.LINEARIZABLE)) {
            inferRealtimeOrder();
            accept();
        }
    }

    /** Returns the inferred pairs, each with the first reason found. */
    Map<Pair, Reason> pairs() {
        return pairs;
    }

    /** Returns whether there were more pairs than the budget allows. */
    boolean full() {
        return full;
    }

    /** Returns the number of pairs of versions over all keys, excluding versions written by failed transactions. */
    long pairCount() {
        long[] counts = new long[versions.keyCount()];
        for (int version = 0; version < versions.size(); version++) {
            if (versions.isInitial(version) || versions.writer(version) >= 0) {
                counts[versions.key(version)]++;
            }
        }
        return Arrays.stream(counts).map(count -> count * (count - 1) / 2).sum();
    }

    private void inferInitial() {
        for (int version = 0; version < versions.size(); version++) {
            if (!versions.isInitial(version)) {
                propose(versions.initial(versions.key(version)), version, FIRST);
            }
        }
    }

    private void inferWritesFollowReads() {
        for (int t = 0; t < transactions.size(); t++) {
            for (var access : versions.accesses(t)) {
                if (access.read() != VersionIndex.NONE && access.write() != VersionIndex.NONE) {
                    propose(access.read(), access.write(), new Reason(Evidence.WRITES_FOLLOW_READS, t, t));
                }
            }
            inferWithin(t);
        }
    }

    /** Orders a foreign version that a transaction read between two of its own writes before the later write. */
    private void inferWithin(int t) {
        Map<Integer, Integer> between = new LinkedHashMap<>();
        Set<Integer> written = new LinkedHashSet<>();
        for (var op : transactions.answer(t)) {
            int k = versions.keyId(op.key());
            switch (op) {
                case RegisterOp.Read(var key, var value)
                when written.contains(k) -> {
                    int version = versions.seen(k, value);
                    if (versions.writer(version) >= 0 && versions.writer(version) != t) {
                        between.put(k, version);
                    }
                }
                case RegisterOp.Read read -> {}
                case RegisterOp.Write(var key, long value) -> {
                    written.add(k);
                    Integer before = between.get(k);
                    if (before != null) {
                        int after = versions.id(k, OptionalLong.of(value));
                        propose(before, after, new Reason(Evidence.WRITES_FOLLOW_READS, t, t));
                    }
                }
            }
        }
    }

    private record ProcessKey(int process, int key) {}

    private record Met(int transaction, Access access) {}

    private void inferProcessOrder() {
        Map<ProcessKey, Met> last = new LinkedHashMap<>();
        for (int t = 0; t < transactions.size(); t++) {
            var operation = transactions.vertices().operation(t);
            for (var access : versions.accesses(t)) {
                var at = new ProcessKey(operation.process(), access.key());
                var met = last.get(at);
                if (met != null) {
                    var earlier = transactions.vertices().operation(met.transaction());
                    if (earlier.completedNanos() <= operation.invokedNanos()) {
                        var reason = new Reason(Evidence.PROCESS, met.transaction(), t);
                        propose(met.access().last(), access.first(), reason);
                    }
                }
                if (transactions.happened(t)) {
                    last.put(at, new Met(t, access));
                }
            }
        }
    }

    private void inferRealtimeOrder() {
        List<List<Met>> met = versions.listPerKey();
        for (int t = 0; t < transactions.size(); t++) {
            for (var access : versions.accesses(t)) {
                met.get(access.key()).add(new Met(t, access));
            }
        }
        for (var ofKey : met) {
            var order = transactions
                    .vertices()
                    .realtime(ofKey.stream().map(Met::transaction).toList());
            for (int i = 0; i < ofKey.size(); i++) {
                var earlier = ofKey.get(i);
                for (int j = order.first(i); j < order.end(i); j++) {
                    var later = ofKey.get(j);
                    var reason = new Reason(Evidence.REALTIME, earlier.transaction(), later.transaction());
                    propose(earlier.access().last(), later.access().first(), reason);
                }
            }
        }
    }

    private void propose(int before, int after, Reason reason) {
        if (before == after || pairs.containsKey(new Pair(before, after))) {
            return;
        }
        if (pairs.size() + candidates.size() >= pairsMax) {
            full = true;
            return;
        }
        candidates.putIfAbsent(new Pair(before, after), reason);
    }

    /** Accepts the candidate pairs, except for keys whose version order would become cyclic. */
    private void accept() {
        var builder = new DependencyGraph.Builder(versions.size(), pairsMax);
        pairs.keySet().forEach(pair -> addTo(builder, pair));
        candidates.keySet().forEach(pair -> addTo(builder, pair));
        var graph = builder.build();
        boolean[] circular = new boolean[versions.keyCount()];
        for (int[] component : CycleFinder.components(graph)) {
            circular[versions.key(component[0])] = true;
        }
        CycleFinder.find(graph, Order.DATA).forEach(this::report);
        candidates.forEach((pair, reason) -> {
            if (!circular[versions.key(pair.before())]) {
                pairs.put(pair, reason);
            }
        });
        candidates = new LinkedHashMap<>();
    }

    private static void addTo(DependencyGraph.Builder graph, Pair pair) {
        graph.add(pair.before(), pair.after(), Relation.WW, Step.NO_VERSION, Step.NO_VERSION);
    }

    private void report(Cycle cycle) {
        Set<Integer> writers = new LinkedHashSet<>();
        var why = new ArrayList<String>();
        for (var step : cycle.steps()) {
            if (versions.writer(step.from()) >= 0) {
                writers.add(versions.writer(step.from()));
            }
            var pair = new Pair(step.from(), step.to());
            why.add(explain(pair, pairs.getOrDefault(pair, candidates.getOrDefault(pair, FIRST))));
        }
        String text = "versions of key "
                + versions.keyName(versions.key(cycle.vertices().getFirst())) + " have a cyclic order: "
                + String.join("; ", why);
        findings.add(AnomalyType.CYCLIC_VERSIONS, new FoundAnomaly(List.copyOf(writers), text, List.copyOf(why)));
    }

    /** Returns a clause that explains why one version precedes another. */
    String explain(Pair pair, Reason reason) {
        String before = TransactionText.value(versions.value(pair.before()));
        String after = TransactionText.value(versions.value(pair.after()));
        return switch (reason.evidence()) {
            case INITIAL -> "every key starts without a value";
            case WRITES_FOLLOW_READS ->
                transactions.name(reason.later()) + " read " + before + " before it wrote " + after;
            case PROCESS ->
                References.PROCESS
                        + transactions.vertices().operation(reason.later()).process() + " observed " + before + " in "
                        + transactions.name(reason.earlier())
                        + ", then " + after + " in " + transactions.name(reason.later());
            case REALTIME ->
                transactions.name(reason.earlier()) + " observed " + before + " and ended before "
                        + transactions.name(reason.later()) + " began and observed " + after;
        };
    }
}
