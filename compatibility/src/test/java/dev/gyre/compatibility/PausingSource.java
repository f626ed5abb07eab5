package dev.gyre.compatibility;

import static org.awaitility.Awaitility.await;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A wrapper that lets a source of one partition read only on request, so that a sample has a chosen position. Snapshots
 * hold the position and the identity of the wrapped source, which resumes from them without this wrapper.
 */
final class PausingSource<T> implements Source<T> {
    private static final Polled PAUSED = Polled.later(Duration.ofMillis(10));

    private final Source<T> source;
    private int limit;
    private int emitted;

    PausingSource(Source<T> source) {
        this.source = source;
    }

    /** Waits until the source has emitted {@code count} further records. It may emit more, to finish a batch. */
    void read(int count) {
        int total = emitted() + count;
        synchronized (this) {
            limit = total;
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> emitted() >= total);
    }

    synchronized int emitted() {
        return emitted;
    }

    private synchronized Polled pollUpToLimit(Partition<T> partition, Output<T> out) {
        var counting = new Output<T>() {
            @Override
            public void emit(T value) {
                out.emit(value);
                emitted++;
            }

            @Override
            public void emit(T value, long time) {
                out.emit(value, time);
                emitted++;
            }
        };
        return emitted < limit ? partition.poll(counting, 1) : PAUSED;
    }

    @Override
    public List<String> partitions() {
        return source.partitions();
    }

    @Override
    public Map<String, String> snapshotIdentity() {
        return source.snapshotIdentity();
    }

    @Override
    public Partition<T> open(String name, Optional<Object> position) {
        var partition = source.open(name, position);
        return new Partition<>() {
            @Override
            public Polled poll(Output<T> out, int max) {
                return pollUpToLimit(partition, out);
            }

            @Override
            public Object position() {
                return partition.position();
            }

            @Override
            public void close() {
                partition.close();
            }
        };
    }
}
