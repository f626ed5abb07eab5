package dev.gyre.bench.stream.jet;

import com.hazelcast.jet.core.AbstractProcessor;
import com.hazelcast.jet.core.BroadcastKey;
import com.hazelcast.jet.core.Watermark;
import dev.gyre.bench.stream.Event;
import dev.gyre.bench.stream.Feed;
import dev.gyre.bench.stream.FeedPartitionCursor;
import dev.gyre.bench.stream.FeedRecordFactory;
import dev.gyre.bench.stream.SnapshotDurations;

/** The feed as a Jet source, with one partition per processor. A record that the outbox rejects is generated again. */
final class FeedP extends AbstractProcessor {
    private static final int BATCH = 1_024;

    private final boolean emitsWatermarks;
    private final FeedRecordFactory<?> maker;
    private int index;
    private FeedPartitionCursor feed = Feed.open(0, 0);
    private long windowEnd;

    private FeedP(boolean emitsWatermarks, FeedRecordFactory<?> maker) {
        this.emitsWatermarks = emitsWatermarks;
        this.maker = maker;
    }

    static FeedP ofEvents(boolean emitsWatermarks) {
        return new FeedP(emitsWatermarks, Event::of);
    }

    static FeedP ofNumbers() {
        return new FeedP(false, (sequence, millis) -> Feed.number(sequence));
    }

    @Override
    protected void init(Context context) {
        index = context.globalProcessorIndex();
        start(0);
    }

    private void start(long position) {
        feed = Feed.open(index, position);
        windowEnd = emitsWatermarks ? feed.windowEndMillis() : Long.MAX_VALUE;
    }

    @Override
    public boolean complete() {
        int count = feed.available(BATCH);
        for (int i = 0; i < count; i++) {
            long millis = feed.millis();
            if (millis >= windowEnd) {
                if (!tryEmit(new Watermark(windowEnd))) {
                    break;
                }
                windowEnd = feed.windowEndMillis();
            }
            if (!tryEmit(maker.make(feed.sequence(), millis))) {
                break;
            }
            feed.advance();
        }
        feed.count();
        return count == 0 && feed.hasEnded();
    }

    @Override
    public boolean saveToSnapshot() {
        SnapshotDurations.began();
        return tryEmitToSnapshot(BroadcastKey.broadcastKey(index), feed.position());
    }

    @Override
    public boolean snapshotCommitFinish(boolean success) {
        SnapshotDurations.completed();
        return true;
    }

    @Override
    protected void restoreFromSnapshot(Object key, Object value) {
        if (((BroadcastKey<?>) key).key().equals(index)) {
            start((Long) value);
        }
    }
}
