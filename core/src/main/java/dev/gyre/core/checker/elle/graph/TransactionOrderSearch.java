package dev.gyre.core.checker.elle.graph;

import dev.gyre.core.checker.elle.graph.IncrementalEventOrder.Edge;
import dev.gyre.core.checker.elle.graph.KeyReadsAndWrites.Write;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/**
 * Looks for an order of transactions in which each read of a register sees the last write before it, where nobody can
 * tell in which order the versions were written.
 *
 * <p>It begins with any order that agrees with what is known. If another write lies between a read and the write that it
 * saw, then either that write came before the one that was seen, or the read came before it: one of the two becomes a new edge, which
 * moves the transactions. If neither is possible, the last decision that had a part in that is taken back (Prosser,
 * "Hybrid Algorithms for the Constraint Satisfaction Problem", 1993: conflict-directed backjumping). So the search ends with an
 * order, or with the proof that there is none, or it gives up. In general the problem is NP-complete (Papadimitriou, "The Serializability
 * of Concurrent Database Updates", 1979); histories of databases are nearly in order from the beginning.
 */
public final class TransactionOrderSearch {
    /** How a search ended. */
    public sealed interface Result {
        /** There is an order. */
        record Found() implements Result {}

        /**
         * There is none.
         *
         * @param cases cycles: in whatever order versions were written, one of them is there. At most {@link TransactionOrderSearch#CASES_MAX}
         * @param count how many cases there are
         */
        record Refuted(List<Cycle> cases, long count) implements Result {}

        /** Nobody knows. */
        record GaveUp() implements Result {}
    }

    /** The most cases that are kept: more are not read. */
    public static final int CASES_MAX = 8;

    private static final Result FOUND = new Result.Found();

    private final List<KeyReadsAndWrites> registers;
    private final Write[][] writes;
    private final List<List<Integer>> registersOf = new ArrayList<>();
    private final IncrementalEventOrder order;
    private final BitSet unchecked = new BitSet();
    private final List<Decision> decisions = new ArrayList<>();
    private long looked;

    /** Edges of which one must hold, and what spoke against those that were tried. */
    private static final class Decision {
        final List<Edge> alternatives;
        final int addedBefore;
        final BitSet blamed = new BitSet();
        final List<Cycle> cases = new ArrayList<>();
        long caseCount;
        int tried;

        Decision(List<Edge> alternatives, int addedBefore) {
            this.alternatives = alternatives;
            this.addedBefore = addedBefore;
        }

        void addCases(List<Cycle> more, long count) {
            more.stream().limit(CASES_MAX - cases.size()).forEach(cases::add);
            caseCount += count;
        }
    }

    private TransactionOrderSearch(DependencyGraph graph, List<KeyReadsAndWrites> registers, CycleKind kind) {
        this.registers = registers;
        order = new IncrementalEventOrder(graph, kind);
        writes = new Write[registers.size()][];
        for (int t = 0; t < graph.size(); t++) {
            registersOf.add(new ArrayList<>());
        }
        for (int k = 0; k < writes.length; k++) {
            writes[k] = registers.get(k).writes().toArray(Write[]::new);
            for (var write : writes[k]) {
                registersOf.get(write.writer()).add(k);
            }
            for (var read : registers.get(k).reads()) {
                registersOf.get(read.reader()).add(k);
            }
        }
        unchecked.set(0, writes.length);
    }

    /**
     * Searches for an order.
     *
     * @param graph what is known of the order of transactions; if it has a cycle of this kind, no case is told
     * @param kind the cycles that an order must not have
     * @param stepsMax after how many steps to give up; a machine does tens of millions a second
     */
    public static Result search(
            DependencyGraph graph, List<KeyReadsAndWrites> registers, CycleKind kind, long stepsMax) {
        var open = registers.stream()
                .filter(register -> !register.reads().isEmpty()
                        || (kind.nonadjacent() && register.writes().size() > 1))
                .toList();
        if (open.isEmpty()) {
            return FOUND;
        }
        var search = new TransactionOrderSearch(graph, open, kind);
        return search.order.isPossible() ? search.search(stepsMax) : new Result.Refuted(List.of(), 1);
    }

    private Result search(long stepsMax) {
        for (int k = unchecked.nextSetBit(0); k >= 0; k = unchecked.nextSetBit(0)) {
            var alternatives = alternatives(k);
            if (alternatives.isEmpty()) {
                unchecked.clear(k);
                continue;
            }
            decisions.add(new Decision(alternatives, order.addedCount()));
            if (!decide()) {
                var refuted = decisions.getFirst();
                return new Result.Refuted(List.copyOf(refuted.cases), refuted.caseCount);
            }
            if (order.steps() + looked > stepsMax) {
                return new Result.GaveUp();
            }
        }
        return FOUND;
    }

    /** Tries the next alternative of the last decision, or else of the last one that is to blame; false if none is left. */
    private boolean decide() {
        while (true) {
            var last = decisions.getLast();
            if (last.tried < last.alternatives.size()) {
                var edge = last.alternatives.get(last.tried++);
                var cycle = order.add(edge);
                if (cycle.isEmpty()) {
                    for (int event : order.moved()) {
                        registersOf.get(order.transaction(event)).forEach(unchecked::set);
                    }
                    return true;
                }
                blame(last, cycle);
                continue;
            }
            int culprit = last.blamed.length() - 1;
            if (culprit < 0) {
                decisions.subList(0, decisions.size() - 1).clear();
                return false;
            }
            decisions.subList(culprit + 1, decisions.size()).clear();
            var wrong = decisions.getLast();
            order.keep(wrong.addedBefore);
            last.blamed.clear(culprit);
            wrong.blamed.or(last.blamed);
            wrong.addCases(last.cases, last.caseCount);
        }
    }

    private void blame(Decision last, List<Edge> cycle) {
        for (var edge : cycle) {
            if (edge.decision() >= 0 && edge.decision() < decisions.size() - 1) {
                last.blamed.set(edge.decision());
            }
        }
        last.addCases(
                List.of(Cycle.of(
                        CycleFinder.simple(cycle.stream().map(Edge::step).toList()))),
                1);
    }

    /** What would mend the first thing that is wrong with a register in the present order; empty if nothing is. */
    private List<Edge> alternatives(int k) {
        var inOrder = writes[k];
        Arrays.sort(inOrder, Comparator.comparingInt(write -> order.position(order.commit(write.writer()))));
        looked += inOrder.length;
        for (int i = 1; i < inOrder.length; i++) {
            var earlier = inOrder[i - 1];
            var later = inOrder[i];
            if (order.position(order.start(later.writer())) < order.position(order.commit(earlier.writer()))) {
                return List.of(overwrites(earlier, later), overwrites(later, earlier));
            }
        }
        for (var read : registers.get(k).reads()) {
            int place = lastBefore(inOrder, order.position(order.start(read.reader())));
            if (place < 0 || inOrder[place].writer() == read.writer()) {
                continue;
            }
            var between = inOrder[place];
            var readBefore = edge(
                    order.start(read.reader()),
                    order.commit(between.writer()),
                    new Step(read.reader(), between.writer(), Relation.RW, read.version(), between.version()));
            if (read.writer() == KeyReadsAndWrites.INITIAL) {
                return List.of(readBefore);
            }
            var before = overwrites(between, new Write(read.writer(), read.version()));
            return distance(before) < distance(readBefore) ? List.of(before, readBefore) : List.of(readBefore, before);
        }
        looked += registers.get(k).reads().size();
        return List.of();
    }

    /** The place of the last write that was committed before a position; -1 if there is none. */
    private int lastBefore(Write[] inOrder, int position) {
        int low = 0;
        int high = inOrder.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (order.position(order.commit(inOrder[middle].writer())) < position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    /** How far transactions would be moved: the order is nearly right from the beginning. */
    private int distance(Edge edge) {
        return order.position(edge.from()) - order.position(edge.to());
    }

    private Edge overwrites(Write earlier, Write later) {
        var step = new Step(earlier.writer(), later.writer(), Relation.WW, earlier.version(), later.version());
        return edge(order.commit(earlier.writer()), order.start(later.writer()), step);
    }

    private Edge edge(int from, int to, Step step) {
        return new Edge(from, to, step, decisions.size());
    }
}
