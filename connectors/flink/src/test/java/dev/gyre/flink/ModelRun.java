package dev.gyre.flink;

import dev.gyre.stream.Job;
import dev.gyre.stream.Stream;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.api.Source.Partition;
import dev.gyre.stream.model.Connectors;
import dev.gyre.stream.model.DrawnJob;
import dev.gyre.stream.seeded.SeededRun.Timed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/** The input and the committed output of a drawn job on a Flink cluster in this JVM. This class is thread-safe. */
final class ModelRun implements Connectors, AutoCloseable {
    /** Few groups put several keys into one. */
    private static final int GROUPS = 8;

    static final int MAX_PARALLELISM = 3;

    private static final Map<String, ModelRun> RUNNING = new ConcurrentHashMap<>();

    private final String id = UUID.randomUUID().toString();
    private final DrawnJob drawn;

    /** By the name of each partition, the percentage up to which it has been read. */
    private final Map<String, Integer> reached = new ConcurrentHashMap<>();

    /** The output that sinks have prepared, in that order. */
    private final List<Transaction> transactions = new CopyOnWriteArrayList<>();

    private final AtomicBoolean isFailureDue = new AtomicBoolean();
    private volatile int percent;

    private record Transaction(String sink, List<Timed<Object>> records, AtomicBoolean isCommitted) {}

    ModelRun(DrawnJob drawn) {
        this.drawn = drawn;
        RUNNING.put(id, this);
    }

    JobDefinition definition() {
        var key = id;
        return () -> {
            var run = Objects.requireNonNull(RUNNING.get(key));
            return Job.named("model", GROUPS, flow -> run.drawn.define(flow, run));
        };
    }

    /** Lets each partition read up to a percentage of its records. They end at 100. */
    void openTo(int percentOfRecords) {
        percent = percentOfRecords;
    }

    /** Returns whether all partitions have read what they may. */
    boolean isCaughtUp() {
        return reached.values().stream().allMatch(each -> each == percent);
    }

    /** Makes the next poll of any partition throw, and waits until that has happened. */
    void failOnce() {
        isFailureDue.set(true);
        FlinkCluster.until(() -> !isFailureDue.get());
    }

    /** Returns the committed output of a sink. */
    List<Timed<Object>> output(String sink) {
        return transactions.stream()
                .filter(each -> each.sink.equals(sink) && each.isCommitted.get())
                .flatMap(each -> each.records.stream())
                .toList();
    }

    @Override
    public boolean controlsSilences() {
        return false;
    }

    @Override
    public <T> Stream<T> source(Job.Flow flow, String name) {
        var partitions = new ArrayList<>(drawn.partitions(name));
        while (partitions.size() < MAX_PARALLELISM) { // a subtask without a partition would finish at once
            partitions.add(List.of());
        }
        var names = IntStream.range(0, partitions.size())
                .mapToObj(index -> name + index)
                .toList();
        names.forEach(partition -> reached.putIfAbsent(partition, 0));
        return flow.source(name, new Source<T>() {
            @Override
            public List<String> partitions() {
                return names;
            }

            @Override
            public Partition<T> open(String partition, Optional<Object> position) {
                return new Reader<>(partition, partitions.get(names.indexOf(partition)), (Integer) position.orElse(0));
            }
        });
    }

    /** A partition that emits one record at a time, so that there are many watermarks. */
    private final class Reader<T> implements Partition<T> {
        private final String name;
        private final List<?> records;
        private int next;

        Reader(String name, List<?> records, int next) {
            this.name = name;
            this.records = records;
            this.next = next;
        }

        @Override
        @SuppressWarnings("unchecked") // the model gives each source records of its type
        public Polled poll(Output<T> out, int max) {
            if (isFailureDue.compareAndSet(true, false)) {
                throw new IllegalStateException("the test restarts the job");
            }
            int open = percent;
            if (next < records.size() * open / 100) {
                out.emit((T) records.get(next++));
                return Polled.later(Duration.ofMillis(1));
            }
            reached.put(name, open);
            return open == 100 ? Polled.FINISHED : Polled.later(Duration.ofMillis(10));
        }

        @Override
        public Object position() {
            return next;
        }
    }

    @Override
    public <T> Sink<T> sink(String name) {
        return context -> new Sink.Writer<>() {
            private final List<Timed<Object>> written = new ArrayList<>();

            // By snapshot, the index of the transaction that awaits it.
            private final TreeMap<Long, Integer> pending = new TreeMap<>();

            @Override
            public void write(T value, long time) {
                written.add(new Timed<>(value, time));
            }

            @Override
            public Optional<Object> prepare(long snapshot) {
                pending.put(snapshot, add(new Transaction(name, List.copyOf(written), new AtomicBoolean())));
                written.clear();
                return Optional.of(List.copyOf(pending.values()));
            }

            @Override
            public void committed(long snapshot) {
                var due = pending.headMap(snapshot, true);
                commit(List.copyOf(due.values()));
                due.clear();
            }

            @Override
            public void commit(Object prepared) {
                ((List<?>) prepared)
                        .forEach(index ->
                                transactions.get((Integer) index).isCommitted.set(true));
            }
        };
    }

    private synchronized int add(Transaction transaction) {
        transactions.add(transaction);
        return transactions.size() - 1;
    }

    @Override
    public void close() {
        RUNNING.remove(id);
    }
}
