package dev.gyre.bench.stream.gyre;

import dev.gyre.bench.stream.Event;
import dev.gyre.bench.stream.Feed;
import dev.gyre.bench.stream.FeedRecordFactory;
import dev.gyre.bench.stream.SnapshotDurations;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/**
 * The feed as a Gyre source.
 *
 * @param <T> the record type
 */
record FeedSource<T>(FeedRecordFactory<T> record) implements Source<T> {
    private static final Polled LATER = Polled.later(Duration.ofNanos(50_000));

    /** Makes a record of its number. */
    static <T> FeedSource<T> of(LongFunction<T> record) {
        return new FeedSource<>((sequence, millis) -> record.apply(sequence));
    }

    /** Events that know their time. */
    static FeedSource<Event> ofEvents() {
        return new FeedSource<>(Event::of);
    }

    @Override
    public List<String> partitions() {
        return IntStream.range(0, Feed.PARTITIONS).mapToObj(Integer::toString).toList();
    }

    @Override
    public Partition<T> open(String name, Optional<Object> position) {
        return new FeedPartition<>(
                Feed.open(Integer.parseInt(name), position.map(at -> (Long) at).orElse(0L)), record);
    }

    private record FeedPartition<T>(dev.gyre.bench.stream.FeedPartitionCursor feed, FeedRecordFactory<T> record)
            implements Partition<T> {
        @Override
        public Polled poll(Output<T> out, int max) {
            int count = feed.available(max);
            for (int i = 0; i < count; i++) {
                out.emit(record.make(feed.sequence(), feed.millis()));
                feed.advance();
            }
            feed.count();
            if (count > 0) {
                return Polled.MORE;
            }
            return feed.hasEnded() ? Polled.FINISHED : LATER;
        }

        @Override
        public Object position() {
            if (Feed.workload().hasSnapshots()) {
                SnapshotDurations.began();
            }
            return feed.position();
        }

        @Override
        public void committed(Object position) {
            SnapshotDurations.completed();
        }
    }
}
