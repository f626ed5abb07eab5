package dev.gyre.core.checker.elle;

import dev.gyre.core.checker.elle.ListOp.Read;
import dev.gyre.core.checker.elle.graph.DependencyGraph;
import dev.gyre.core.checker.elle.graph.KeyReadsAndWrites;
import dev.gyre.core.checker.elle.graph.Relation;
import dev.gyre.core.checker.elle.graph.Step;
import dev.gyre.core.checker.internal.References;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Infers dependencies from list reads. Along a key's version order, each write depends on the previous one that did not
 * fail. A reader depends on the writer of the last element it saw, and precedes the writer of the next element. A
 * committed append that no read contains follows everything in the longest read.
 */
final class ListDependencyInference implements DependencyInference {
    private final TransactionsByOutcome<ListOp> transactions;
    private final ListVersionIndex versions;
    private final List<int[]> next = new ArrayList<>();
    private final List<List<Integer>> unseen;

    ListDependencyInference(TransactionsByOutcome<ListOp> transactions, ListVersionIndex versions) {
        this.transactions = transactions;
        this.versions = versions;
        unseen = versions.listPerKey();
    }

    @Override
    public void addTo(DependencyGraph.Builder graph) {
        findUnseen();
        for (int k = 0; k < versions.keyCount(); k++) {
            next.add(nextCommitted(versions.order(k)));
            addWrites(graph, k);
        }
        for (int t = 0; t < transactions.size(); t++) {
            for (var op : transactions.answer(t)) {
                if (op instanceof Read(var name, var elements)) {
                    addRead(graph, t, versions.keyId(name), elements);
                }
            }
        }
    }

    /** Returns, for each position, the next position whose writer did not fail, or the length if there is none. */
    private int[] nextCommitted(int[] order) {
        int[] places = new int[order.length + 1];
        places[order.length] = order.length;
        for (int i = order.length - 1; i >= 0; i--) {
            places[i] = order[i] >= 0 && versions.writer(order[i]) >= 0 ? i : places[i + 1];
        }
        return places;
    }

    private void findUnseen() {
        var happened = versions.happened();
        for (int version = 0; version < versions.size(); version++) {
            int writer = versions.writer(version);
            if (!versions.isRead(version) && writer >= 0 && happened.get(writer)) {
                unseen.get(versions.key(version)).add(version);
            }
        }
    }

    private void addWrites(DependencyGraph.Builder graph, int k) {
        int previous = Step.NO_VERSION;
        for (int version : versions.order(k)) {
            if (version >= 0 && versions.writer(version) >= 0) {
                addWrite(graph, previous, version);
                previous = version;
            }
        }
        for (int version : unseen.get(k)) {
            addWrite(graph, previous, version);
        }
    }

    private void addWrite(DependencyGraph.Builder graph, int previous, int version) {
        if (previous >= 0) {
            graph.add(versions.writer(previous), versions.writer(version), Relation.WW, previous, version);
        }
    }

    private void addRead(DependencyGraph.Builder graph, int t, int k, List<Long> elements) {
        int seen = elements.isEmpty() ? Step.NO_VERSION : versions.id(k, elements.getLast());
        if (!elements.isEmpty() && (seen < 0 || versions.writer(seen) == t)) {
            return;
        }
        if (seen >= 0 && versions.writer(seen) >= 0) {
            graph.add(versions.writer(seen), t, Relation.WR, seen, Step.NO_VERSION);
        }
        if (seen >= 0 && versions.position(seen) < 0) {
            return;
        }
        int place = seen < 0 ? 0 : versions.position(seen) + 1;
        int following = next.get(k)[place];
        if (following < versions.order(k).length) {
            int version = versions.order(k)[following];
            graph.add(t, versions.writer(version), Relation.RW, seen, version);
            return;
        }
        var all = unseen.get(k);
        for (int i = 0; i < all.size() && !graph.full(); i++) {
            graph.add(t, versions.writer(all.get(i)), Relation.RW, seen, all.get(i));
        }
    }

    /** Returns the appends that no read contains, whose order is unknown. */
    @Override
    public List<KeyReadsAndWrites> unordered() {
        var registers = new ArrayList<KeyReadsAndWrites>();
        for (var ofKey : unseen) {
            var last = new LinkedHashMap<Integer, KeyReadsAndWrites.Write>();
            for (int version : ofKey) {
                int writer = versions.writer(version);
                last.put(writer, new KeyReadsAndWrites.Write(writer, version));
            }
            registers.add(new KeyReadsAndWrites(List.copyOf(last.values()), List.of()));
        }
        return registers;
    }

    @Override
    public String explain(Step step) {
        String from = transactions.name(step.from());
        String to = transactions.name(step.to());
        return switch (step.relation()) {
            case WW ->
                from + " appended " + versions.value(step.before()) + " to key " + keyOf(step.after())
                        + ", after which " + to + " appended " + versions.value(step.after()) + hidden(step.after());
            case WR ->
                from + " appended " + versions.value(step.before()) + " to key " + keyOf(step.before()) + ", which "
                        + to + " read";
            case RW ->
                from + " read key " + keyOf(step.after())
                        + (step.before() < 0 ? " as empty" : " up to " + versions.value(step.before())) + ", before "
                        + to + " appended " + versions.value(step.after()) + hidden(step.after());
            case PROCESS, REALTIME -> transactions.vertices().explainOrder(step, References.TRANSACTION);
        };
    }

    private String keyOf(int version) {
        return versions.keyName(versions.key(version));
    }

    private String hidden(int version) {
        return versions.position(version) < 0 ? ", which no read shows" : "";
    }
}
