package dev.gyre.kafka;

import dev.gyre.stream.api.Sink;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps records until their snapshot is committed, and has them written then.
 *
 * <p>They wait in memory and are in the snapshot, since a producer can only commit what it has sent itself: a transaction that was open when a worker died is lost. Once the snapshot is committed any worker
 * can write them, and {@link LedgeredBatchProducer}s see to it that one does.
 */
final class WriteAheadSinkWriter<T> implements Sink.Writer<T> {
    /** Above so many bytes since the last snapshot records are taken slowly: the barrier of the next one is behind some, so they cannot be refused. */
    private static final long MUCH = 64L << 20;

    /** So many are a job that takes no snapshots, or none often enough. */
    static final long TOO_MUCH = 4 * MUCH;

    private static final long SLOWLY_NANOS = 20_000_000;

    private final RecordEncoder<T> maker;
    private final String topic;
    private final String ledger;
    private final BatchCommitterThread committer;
    private final PackedRecords packed = new PackedRecords();
    /** What is prepared and not committed, by snapshot. */
    private final TreeMap<Long, SnapshotRecordBatch> prepared = new TreeMap<>();

    private long preparedBytes;
    private long number;
    private long tookNanos;

    /** @param ledger the name of the committer's own */
    WriteAheadSinkWriter(RecordEncoder<T> maker, String topic, String ledger, BatchCommitterThread committer) {
        this.maker = maker;
        this.topic = topic;
        this.ledger = ledger;
        this.committer = committer;
    }

    @Override
    public void write(T value, long time) {
        packed.add(maker.make(value, time));
        if (held() > TOO_MUCH) {
            throw new IllegalStateException(
                    "the sink of topic \"" + topic + "\" has " + (held() >> 20)
                            + " MB of records that wait for a snapshot: take snapshots, and more often; or have the sink write atLeastOnce()");
        }
    }

    private long held() {
        return packed.size() + preparedBytes;
    }

    @Override
    public boolean isReady() {
        if (!committer.isOpen()) {
            return false;
        }
        if (held() < MUCH) {
            return true;
        }
        long now = System.nanoTime();
        if (!committer.isDone() || now - tookNanos < SLOWLY_NANOS) {
            return false;
        }
        tookNanos = now;
        return true;
    }

    @Override
    public Optional<Object> prepare(long snapshot) {
        if (packed.count() > 0) {
            var batch = packed.take(ledger, ++number, topic);
            prepared.put(snapshot, batch);
            preparedBytes += batch.bytes();
        }
        return prepared.isEmpty() ? Optional.empty() : Optional.of(SnapshotRecordBatch.toState(prepared.values()));
    }

    @Override
    public void committed(long snapshot) {
        var done = prepared.headMap(snapshot, true).values();
        if (!done.isEmpty()) {
            done.forEach(batch -> preparedBytes -= batch.bytes());
            committer.write(done);
            done.clear();
        }
    }

    @Override
    public void commit(Object preparedElsewhere) {
        committer.write(SnapshotRecordBatch.ofState(preparedElsewhere));
    }

    @Override
    public boolean hasShown() {
        return committer.isDone();
    }

    @Override
    public void close() {
        committer.close();
    }
}
