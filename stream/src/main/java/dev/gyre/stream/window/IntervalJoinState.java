package dev.gyre.stream.window;

import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.state.DueQueue;
import dev.gyre.stream.state.DueTable;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.KeyMove;
import dev.gyre.stream.state.ObservedTypes;
import dev.gyre.stream.state.StateBackend;
import java.util.Objects;
import java.util.Optional;

/**
 * The records of one key group that wait for partners in an interval join.
 *
 * <p>Each key is in a priority queue, at the time when its earliest record was due to expire when the key was queued. A
 * record that expires sooner simply stays until then, which is harmless because no record that is on time can match it.
 */
final class IntervalJoinState extends EventTimeOperator.TimedGroup {
    private static final WaitingFormat FORMAT = new WaitingFormat();

    final DueTable<Waiting> byKey;

    private final StateBackend backend;
    private final DueQueue<Waiting> queue;
    private final long leftRetention;
    private final long rightRetention;

    /** The buffered records of one key. */
    static final class Waiting extends DueTable.Entry {
        final TimeSortedRecords left = new TimeSortedRecords();
        final TimeSortedRecords right = new TimeSortedRecords();

        Waiting(Object key, int hash) {
            super(key, hash);
        }

        TimeSortedRecords side(int side) {
            return side == JoinOperator.LEFT ? left : right;
        }
    }

    private static final class WaitingFormat implements DueTable.Format<Waiting> {
        @Override
        public void write(Waiting waiting, ValueWriter out) {
            out.write(waiting.key);
            waiting.left.write(out);
            waiting.right.write(out);
        }

        @Override
        public Waiting read(ValueReader in) {
            var key = Objects.requireNonNull(in.read());
            var waiting = new Waiting(key, KeyHash.of(key));
            waiting.left.read(in);
            waiting.right.read(in);
            return waiting;
        }

        @Override
        public void observe(Waiting waiting, ObservedTypes states) {
            states.observe(new JoinInputs(waiting.left.values(), waiting.right.values()));
        }
    }

    /**
     * Creates an empty group.
     *
     * @param leftRetention how long after its timestamp a left record can still find partners, in nanoseconds
     * @param rightRetention the corresponding time for a right record
     */
    IntervalJoinState(StateBackend backend, long watermark, long leftRetention, long rightRetention) {
        super(watermark);
        this.backend = backend.forGroup();
        this.byKey = this.backend.newDueTable(FORMAT);
        this.queue = byKey.newQueue();
        this.leftRetention = leftRetention;
        this.rightRetention = rightRetention;
    }

    @Override
    int size() {
        return byKey.size();
    }

    /** Returns the buffers of a key, to which the caller will add a record. A new key is queued for {@code dueAt}. */
    Waiting find(Object key, int hash, long dueAt) {
        var waiting = byKey.get(key, hash);
        if (waiting == null) {
            waiting = new Waiting(key, hash);
            byKey.add(waiting);
            queue.schedule(waiting, dueAt);
        }
        return waiting;
    }

    /** Drops the records that can find no more partners at the watermark {@code time}. */
    void advance(long time) {
        for (var waiting = queue.firstDue(time); waiting != null; waiting = queue.firstDue(time)) {
            drop(waiting.left, time, leftRetention);
            drop(waiting.right, time, rightRetention);
            if (waiting.left.size() == 0 && waiting.right.size() == 0) {
                queue.remove(waiting);
                byKey.remove(waiting);
            } else {
                queue.schedule(waiting, dueAt(waiting));
            }
        }
    }

    private static void drop(TimeSortedRecords records, long time, long retention) {
        while (records.size() > 0 && expiry(records, retention) <= time) {
            records.removeFirst();
        }
    }

    private long dueAt(Waiting waiting) {
        return Math.min(expiry(waiting.left, leftRetention), expiry(waiting.right, rightRetention));
    }

    /** Returns the watermark at which the earliest of the records expires. */
    private static long expiry(TimeSortedRecords records, long retention) {
        return records.size() == 0 ? Long.MAX_VALUE : IntervalBounds.shift(records.firstTime(), retention);
    }

    @Override
    void moveKeys(KeyMove<? extends EventTimeOperator.TimedGroup> move) {
        byKey.drain(waiting -> {
            if (move.destination(waiting.hash) instanceof IntervalJoinState to) {
                if (to.byKey.get(waiting.key, waiting.hash) != null) {
                    throw move.collision(waiting.key);
                }
                to.add(waiting);
            }
        });
    }

    private void add(Waiting waiting) {
        byKey.add(waiting);
        queue.schedule(waiting, dueAt(waiting));
    }

    @Override
    public void observeTypes(ObservedTypes keys, ObservedTypes states) {
        byKey.observeTypes(keys, states);
    }

    @Override
    public Optional<GroupState> freeze() {
        return backend.freeze(this);
    }

    @Override
    public void discard() {
        byKey.discard();
    }

    @Override
    void writeEntries(ValueWriter out) {
        byKey.write(out);
    }

    @Override
    void readEntry(ValueReader in) {
        add(FORMAT.read(in));
    }
}
