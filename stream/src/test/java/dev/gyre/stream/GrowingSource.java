package dev.gyre.stream;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntSupplier;

/** A source to whose partitions a test appends records while jobs start and stop. */
final class GrowingSource<T> implements Source<T> {
    private final TreeMap<String, List<T>> records = new TreeMap<>();
    private final TreeMap<String, Integer> read = new TreeMap<>();
    private final IntSupplier batchSizes;
    private boolean isFinished;
    private boolean isPaused;

    GrowingSource(IntSupplier batchSizes, List<String> partitions) {
        this.batchSizes = batchSizes;
        partitions.forEach(name -> records.put(name, new ArrayList<>()));
    }

    synchronized void append(String partition, List<T> more) {
        Objects.requireNonNull(records.get(partition)).addAll(more);
    }

    /** Sets whether the partitions withhold their records. */
    synchronized void setPaused(boolean value) {
        isPaused = value;
    }

    /** Has each partition finish together with its last batch. */
    synchronized void finish() {
        isFinished = true;
    }

    /** Waits until each record has been read by some run. */
    synchronized void awaitRead() throws InterruptedException {
        while (records.entrySet().stream()
                .anyMatch(one ->
                        read.getOrDefault(one.getKey(), 0) < one.getValue().size())) {
            wait();
        }
    }

    @Override
    public synchronized List<String> partitions() {
        return List.copyOf(records.keySet());
    }

    @Override
    public Partition<T> open(String name, Optional<Object> position) {
        return new Partition<>() {
            private int next = (Integer) position.orElse(0);

            @Override
            public Polled poll(Output<T> out, int max) {
                synchronized (GrowingSource.this) {
                    if (isPaused) {
                        return Polled.later(Duration.ofMillis(1));
                    }
                    var all = Objects.requireNonNull(records.get(name));
                    for (int left = batchSizes.getAsInt(); left > 0 && next < all.size(); left--) {
                        out.emit(all.get(next++));
                    }
                    read.put(name, next);
                    GrowingSource.this.notifyAll();
                    if (next < all.size()) {
                        return Polled.MORE;
                    }
                    return isFinished ? Polled.FINISHED : Polled.later(Duration.ofMillis(1));
                }
            }

            @Override
            public Object position() {
                return next;
            }
        };
    }
}
