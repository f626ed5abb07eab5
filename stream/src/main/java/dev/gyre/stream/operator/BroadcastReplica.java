package dev.gyre.stream.operator;

import dev.gyre.raft.core.Notice;
import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.KeyMove;
import dev.gyre.stream.state.ObservedTypes;
import dev.gyre.stream.state.TypeCheck;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The operator that keeps a worker's copy of a broadcast up to date. It heads the stage of the function that reads the
 * copy, to which it passes the records of the keyed input unchanged.
 *
 * <p><b>All copies agree.</b> The updates have been partitioned by their key before they are broadcast, so those of one key
 * reach all workers in the same order. When a barrier or a marker is aligned, all copies have had the same updates.
 *
 * <p><b>Snapshots.</b> The map counts as the state of key group 0, and all other groups are empty. So one worker writes it,
 * and only if it has changed. On a restore every worker reads that group, as if its keys had to be moved.
 *
 * <p><b>Rescales.</b> Workers that stay need nothing. One that joins gets the updates that follow the marker, and a copy as
 * of the marker with the first key group from each old owner. Keyed records wait for their group, and so for a copy.
 */
public final class BroadcastReplica extends KeyedStateOperator<BroadcastReplica.Share> implements NoticeSource {
    /** The key group whose owner stores the map, and also a hash in that group. */
    private static final int STORING_GROUP = 0;

    /** How long in event time a removed key is remembered, so that an older update cannot bring it back. */
    private static final long REMOVAL_NANOS = Duration.ofDays(1).toNanos();

    /** How many removed keys are remembered instead if records do not wait for the updates. */
    private static final int MAX_REMOVALS = 1 << 16;

    private final BroadcastMap map;
    private final BroadcastMode mode;
    private final Predicate<Object> isRemoval;
    private final LatePolicy latePolicy;
    private final Predicate<String> mayMixTypes;
    private final UnexpectedLate unexpectedLate = new UnexpectedLate();

    /** Whether the map has the updates from before this worker started. */
    private boolean hasHistory;

    private long watermark = NO_TIME;
    private long updates;
    private long late;
    private long lastLateTime;

    /** The state of a key group: the map, a copy of it, or an empty one. */
    static final class Share implements GroupState {
        private BroadcastMap contents;

        Share(BroadcastMap contents) {
            this.contents = contents;
        }

        @Override
        public boolean isEmpty() {
            return contents.size() == 0;
        }

        @Override
        public long entryCount() {
            return contents.size();
        }

        @Override
        public void observeTypes(ObservedTypes keys, ObservedTypes states) {
            contents.observeTypes(states);
        }

        @Override
        public void write(ValueWriter out) {
            contents.write(out);
        }
    }

    /** Creates the operator that maintains the map of {@code reader}, which is the function of {@code next}. */
    public BroadcastReplica(
            String name,
            int groups,
            BroadcastReader reader,
            Predicate<Object> isRemoval,
            LatePolicy latePolicy,
            Predicate<String> mayMixTypes,
            Operator next) {
        super(name, groups, next);
        this.map = reader.map;
        this.mode = reader.mode;
        this.isRemoval = isRemoval;
        this.latePolicy = latePolicy;
        this.mayMixTypes = mayMixTypes;
        map.onMiss(key -> checkEntry(BroadcastMap.ENTRIES, key, null));
    }

    /** Returns the operator that receives the updates. This operator itself receives the watermarks of both inputs. */
    public Operator updateInput() {
        return new Terminal() {
            @Override
            public void record(Object key, int hash, Object value, long time) {
                update(key, value, time);
            }
        };
    }

    private void update(Object key, Object value, long time) {
        boolean removes;
        try {
            removes = isRemoval.test(value);
        } catch (Exception | Error e) {
            throw RecordFailure.of(this, value, e, false);
        }
        checkEntry(BroadcastMap.ENTRIES, key, removes ? null : value);
        updates++;
        if (mode == BroadcastMode.BY_TIME && time <= watermark) {
            late++;
            lastLateTime = time;
            if (!latePolicy.isAccepted()) {
                unexpectedLate.add(latePolicy, 1, time, watermark);
            }
        }
        beforeChange();
        if (removes && time == NO_TIME && hasHistory) {
            map.removeUntimed(key);
        } else {
            map.put(key, time, removes ? null : value);
        }
        map.dropReplaced(mode == BroadcastMode.BY_TIME ? watermark : Long.MAX_VALUE);
        if (mode == BroadcastMode.ON_ARRIVAL && hasHistory) {
            map.forgetRemovalsBeyond(MAX_REMOVALS);
        }
    }

    /** Lets a snapshot in progress write the map first, and has the next one write it again. */
    private void beforeChange() {
        if (owns(STORING_GROUP)) {
            var unused = writableState(NO_KEY, STORING_GROUP);
        }
    }

    @Override
    public void record(Object key, int hash, Object value, long time) {
        next.record(key, hash, value, time);
    }

    @Override
    public void prefetch(Batch batch, int from, int to) {
        next.prefetch(batch, from, to);
    }

    @Override
    public void watermark(long time) {
        next.watermark(time);
        watermark = time == Long.MAX_VALUE ? watermark : time;
        if (map.hasReplaced(watermark)) {
            beforeChange();
            map.dropReplaced(watermark);
        }
        long forgotten = EventTime.minus(watermark, REMOVAL_NANOS);
        if (mode == BroadcastMode.BY_TIME && map.hasRemovalsThrough(forgotten)) {
            beforeChange();
            map.forgetRemovalsThrough(forgotten);
        }
    }

    @Override
    protected TypeCheck.Rows rows() {
        return new TypeCheck.Rows(Set.of(BroadcastMap.ENTRIES), mayMixTypes);
    }

    @Override
    protected Share create() {
        return new Share(new BroadcastMap());
    }

    @Override
    public Share read(ValueReader in) {
        return new Share(BroadcastMap.read(in));
    }

    @Override
    protected void opened(int group, Share share) {
        if (!hasHistory) {
            hasHistory = true;
            map.addMissing(share.contents);
        }
        share.contents = group == STORING_GROUP ? map : new BroadcastMap();
    }

    @Override
    protected void moveKeys(Share stored, KeyMove<Share> move) {
        map.addMissing(stored.contents);
    }

    @Override
    public Optional<Object> handOver(int group, boolean isFirstForJoiner) {
        var unused = release(group);
        if (!isFirstForJoiner || map.size() == 0) {
            return Optional.empty();
        }
        var copy = create();
        copy.contents.addMissing(map);
        return Optional.of(copy);
    }

    @Override
    public List<Notice> notices() {
        return late == 0 || !latePolicy.isAccepted()
                ? unexpectedLate.notice().stream().toList()
                : List.of(new Notice(
                        late,
                        OperatorProblem.LATE_BROADCAST_RECORDS.problem(
                                "were late and missed records of their time, most recently one with timestamp "
                                        + EventTime.instant(lastLateTime)
                                        + ": wait longer with maxOutOfOrderness(…) or idleAfter(…)")));
    }

    @Override
    public long recordsOut(long recordsIn) {
        return recordsIn - updates;
    }

    @Override
    public long currentWatermark(long inputWatermark) {
        return inputWatermark == BroadcastMode.OPENING ? NO_TIME : inputWatermark;
    }

    @Override
    public long lateRecords() {
        return late;
    }
}
