package dev.gyre.kafka;

import dev.gyre.stream.api.Sink;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Optional;

/**
 * Sends records at once. What no broker has acknowledged when a snapshot is taken goes into it, and is sent again by whoever goes on from there: so each record is in its topic at least once, and nobody has to wait.
 */
final class AtLeastOnceWriter<T> implements Sink.Writer<T> {
    /** What may be on its way: as much as the producer has memory for. */
    private static final long MAX_BYTES = 32L << 20;

    private final RecordEncoder<T> maker;
    private final String topic;
    private final AtLeastOnceProducerThread sender;
    private final PackedRecords packed = new PackedRecords();
    /** In the order in which they were sent: those in front that are acknowledged are dropped when somebody asks. */
    private final ArrayDeque<AtLeastOnceProducerThread.Sent> sent = new ArrayDeque<>();

    private long sentBytes;
    private long number;
    /** The last that a snapshot which is committed has behind it. */
    private long committed;

    private long prepared;

    /** @param left what others had not been told to be there */
    AtLeastOnceWriter(
            RecordEncoder<T> maker,
            String topic,
            AtLeastOnceProducerThread sender,
            Collection<SnapshotRecordBatch> left) {
        this.maker = maker;
        this.topic = topic;
        this.sender = sender;
        left.forEach(this::send);
        committed = number;
    }

    @Override
    public void write(T value, long time) {
        packed.add(maker.make(value, time));
        if (packed.size() >= PackedRecords.PIECE) {
            flush();
        }
    }

    @Override
    public void flush() {
        if (packed.count() > 0) {
            send(packed.take("", 1, topic));
        }
    }

    private void send(SnapshotRecordBatch batch) {
        sentBytes += batch.bytes();
        sent.add(sender.send(batch, ++number));
    }

    /** Drops what is acknowledged. The number of the last that is, with all before it. */
    private long acknowledged() {
        sender.check();
        for (var first = sent.peek(); first != null && first.isThere(); first = sent.peek()) {
            sentBytes -= first.batch().bytes();
            sent.remove();
        }
        var first = sent.peek();
        return first == null ? number : first.number() - 1;
    }

    @Override
    public boolean isReady() {
        return acknowledged() >= 0 && sentBytes < MAX_BYTES;
    }

    /** {@inheritDoc} What waits is sent soon by {@link #flush}. */
    @Override
    public boolean hasArrived() {
        return acknowledged() == number && packed.count() == 0;
    }

    @Override
    public Optional<Object> prepare(long snapshot) {
        flush();
        prepared = number;
        if (acknowledged() == number) {
            return Optional.empty();
        }
        return Optional.of(SnapshotRecordBatch.toState(
                sent.stream().map(AtLeastOnceProducerThread.Sent::batch).toList()));
    }

    @Override
    public void committed(long snapshot) {
        committed = prepared;
    }

    @Override
    public void commit(Object preparedElsewhere) {
        SnapshotRecordBatch.ofState(preparedElsewhere).forEach(this::send);
        committed = number;
    }

    @Override
    public boolean hasShown() {
        return acknowledged() >= committed;
    }

    @Override
    public void close() {
        sender.close();
    }
}
