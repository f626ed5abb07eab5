package dev.gyre.workloads.spec;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.TreeMap;

/** The final reads of the transactional workloads: one worker per node reads every key that a client tried to write. */
final class FinalTxnReads<M> implements Generator<Transaction<M>> {
    private final TxnDialect<M> dialect;
    private final int readers;
    private final int lengthMax;
    private final SequencedSet<String> keys = new LinkedHashSet<>();
    private final Map<Integer, Queue<String>> unread = new TreeMap<>();

    FinalTxnReads(TxnDialect<M> dialect, Workloads.Settings settings) {
        this.dialect = dialect;
        readers = settings.nodes().size(); // workers are assigned to nodes round-robin
        lengthMax = settings.keys().txnLengthMax();
    }

    /** Notes the keys that a transaction writes, whatever its outcome. */
    void note(Transaction<M> transaction) {
        transaction.parts().stream().filter(part -> !dialect.isRead(part)).forEach(part -> keys.add(dialect.key(part)));
    }

    @Override
    public Optional<Transaction<M>> next(int worker) {
        if (worker >= readers) {
            return Optional.empty();
        }
        var rest = unread.computeIfAbsent(worker, first -> new ArrayDeque<>(keys));
        var reads = new ArrayList<M>();
        while (reads.size() < lengthMax && !rest.isEmpty()) {
            reads.add(dialect.read(rest.remove()));
        }
        return reads.isEmpty() ? Optional.empty() : Optional.of(new Transaction<>(List.copyOf(reads), true));
    }
}
