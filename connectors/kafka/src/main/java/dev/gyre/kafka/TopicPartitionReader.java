package dev.gyre.kafka;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * A partition of a topic, at its worker. Its position is the offset that comes next.
 *
 * <p>Never waits: it takes what its {@link FetchQueue} has.
 */
final class TopicPartitionReader<T> implements Source.Partition<T> {
    /** When to ask again, by how often there was nothing: nobody can wake the worker, and an idle one is not to cost much. */
    private static final List<Polled> LATER = Stream.of(1, 2, 4, 8, 16, 32)
            .map(Duration::ofMillis)
            .map(Polled::later)
            .toList();

    private static final FetchedBatch NOTHING = new FetchedBatch(List.of(), -1, 0);

    private final FetchQueue feed;
    private final ConsumerThread fetcher;
    private final RecordDecoder<T> decoder;
    private final boolean commits;
    private FetchedBatch some = NOTHING;
    private int taken;
    /** Behind what was emitted; below zero: nothing was. */
    private long next = -1;

    private int idle;

    /** @param commits whether a group is to be told how far it was read */
    TopicPartitionReader(FetchQueue feed, ConsumerThread fetcher, RecordDecoder<T> decoder, boolean commits) {
        this.feed = feed;
        this.fetcher = fetcher;
        this.decoder = decoder;
        this.commits = commits;
    }

    @Override
    public Polled poll(Output<T> out, int max) {
        for (int left = max; left > 0; left--) {
            if (taken == some.records().size() && !hasNext()) {
                return LATER.get(Math.min(idle++, LATER.size() - 1));
            }
            idle = 0;
            var record = some.records().get(taken++);
            next = taken == some.records().size() ? some.next() : record.offset() + 1;
            emit(record, out);
        }
        return Polled.MORE;
    }

    /** Takes what the feed has next. Whether there are records in it. */
    private boolean hasNext() {
        for (var more = feed.take(fetcher::wake); more != null; more = feed.take(fetcher::wake)) {
            some = more;
            taken = 0;
            if (!more.records().isEmpty()) {
                return true;
            }
            next = more.next();
        }
        return false;
    }

    private void emit(ConsumerRecord<byte[], byte[]> record, Output<T> out) {
        @Nullable T value;
        try {
            value = decoder.decode(record);
        } catch (Exception e) {
            throw new IllegalArgumentException(
                    "offset " + record.offset() + " of " + feed.partition() + " cannot be read: " + e
                            + ". To let such records go, take bytes from the source, and read them in map(…) behind onError(…)",
                    e);
        }
        if (value == null) {
            return;
        }
        if (record.timestamp() < 0) { // of a producer from before there were any
            out.emit(value);
        } else {
            out.emit(value, EventTime.ofMillis(record.timestamp()));
        }
    }

    @Override
    public boolean isReady() {
        return taken < some.records().size() || feed.isReady();
    }

    @Override
    public Object position() {
        return next >= 0 ? next : feed.begin();
    }

    @Override
    public void committed(Object position) {
        if (commits && position instanceof Long offset && offset >= 0) {
            fetcher.commit(feed.partition(), offset);
        }
    }

    @Override
    public void close() {
        fetcher.close(feed);
    }
}
