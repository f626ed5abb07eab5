package dev.gyre.stream.testing;

import dev.gyre.stream.api.Sink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A transactional sink whose destination is in memory and outlives the nodes of a simulation. Not thread-safe. */
final class MemorySink<T> implements Sink<T> {
    private final Map<Long, List<T>> staged = new TreeMap<>();
    private final List<T> committed = new ArrayList<>();
    private long nextTransaction;

    /** Returns the visible records, in the order of their commits. */
    List<T> committed() {
        return committed;
    }

    @Override
    public Writer<T> open(Context context) {
        var writer = new Transactions();
        context.prepared().forEach(writer::commit);
        return writer;
    }

    private void publish(long transaction) {
        var records = staged.remove(transaction);
        if (records != null) {
            committed.addAll(records);
        }
    }

    private final class Transactions implements Writer<T> {
        private List<T> records = new ArrayList<>();
        /** The snapshot for which each uncommitted transaction of this writer was prepared. */
        private final Map<Long, Long> snapshots = new TreeMap<>();

        @Override
        public void write(T value, long time) {
            records.add(value);
        }

        @Override
        public Optional<Object> prepare(long snapshot) {
            if (!records.isEmpty()) {
                long transaction = nextTransaction++;
                staged.put(transaction, records);
                snapshots.put(transaction, snapshot);
                records = new ArrayList<>();
            }
            return snapshots.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(snapshots.keySet()));
        }

        @Override
        public void committed(long snapshot) {
            snapshots.forEach((transaction, preparedFor) -> {
                if (preparedFor <= snapshot) {
                    publish(transaction);
                }
            });
            snapshots.values().removeIf(preparedFor -> preparedFor <= snapshot);
        }

        @Override
        public void commit(Object prepared) {
            ((List<?>) prepared).forEach(transaction -> publish((Long) transaction));
        }
    }
}
