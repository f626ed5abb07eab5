package dev.gyre.stream.window;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.state.KeyMove;
import dev.gyre.stream.state.ObservedTypes;
import dev.gyre.stream.state.SlotTable;
import dev.gyre.stream.state.StateBackend;
import java.util.Objects;

/**
 * The records of one key group that wait for partners in an interval join.
 *
 * <p>Each key is in a priority queue, at the time when its earliest record was due to expire when the key was queued. A
 * record that expires sooner simply stays until then, which is harmless because no record that is on time can match it.
 */
final class IntervalJoinState extends EventTimeOperator.TimedGroup {
    private final SlotTable byKey;
    private final DueQueue<Waiting> queue = new DueQueue<>();
    private final long leftRetention;
    private final long rightRetention;

    /** The buffered records of one key. */
    static final class Waiting extends DueQueue.Entry {
        final Object key;
        final int hash;
        final TimeSortedRecords left = new TimeSortedRecords();
        final TimeSortedRecords right = new TimeSortedRecords();

        Waiting(Object key, int hash) {
            this.key = key;
            this.hash = hash;
        }

        TimeSortedRecords side(int side) {
            return side == JoinOperator.LEFT ? left : right;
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
        this.byKey = backend.newResidentTable();
        this.leftRetention = leftRetention;
        this.rightRetention = rightRetention;
    }

    @Override
    int size() {
        return byKey.size();
    }

    /** Returns the buffers of a key, to which the caller will add a record. A new key is queued for {@code dueAt}. */
    Waiting find(Object key, int hash, long dueAt) {
        int slot = byKey.find(key, hash);
        if (slot >= 0) {
            return (Waiting) byKey.value(slot);
        }
        var waiting = new Waiting(key, hash);
        byKey.add(slot, key, hash, waiting);
        queue.schedule(waiting, dueAt);
        return waiting;
    }

    /** Drops the records that can find no more partners at the watermark {@code time}. */
    void advance(long time) {
        for (var waiting = queue.firstDue(time); waiting != null; waiting = queue.firstDue(time)) {
            drop(waiting.left, time, leftRetention);
            drop(waiting.right, time, rightRetention);
            if (waiting.left.size() == 0 && waiting.right.size() == 0) {
                queue.remove(waiting);
                byKey.remove(byKey.find(waiting.key, waiting.hash));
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
        return records.size() == 0 ? Long.MAX_VALUE : EventTime.plus(records.firstTime(), retention);
    }

    @Override
    void moveKeys(KeyMove<? extends EventTimeOperator.TimedGroup> move) {
        byKey.forEachEntry((key, hash, value) -> {
            if (move.destination(hash) instanceof IntervalJoinState to) {
                if (to.byKey.find(key, hash) >= 0) {
                    throw move.collision(key);
                }
                queue.remove((Waiting) value);
                to.add((Waiting) value);
            }
        });
    }

    private void add(Waiting waiting) {
        byKey.put(waiting.key, waiting.hash, waiting);
        queue.schedule(waiting, dueAt(waiting));
    }

    @Override
    public void observeTypes(ObservedTypes keys, ObservedTypes states) {
        byKey.observeKeyTypes(keys);
        byKey.forEachEntry((key, hash, value) -> {
            var waiting = (Waiting) value;
            states.observe(new JoinInputs(waiting.left.values(), waiting.right.values()));
        });
    }

    @Override
    void writeEntries(ValueWriter out) {
        byKey.forEachEntry((key, hash, value) -> {
            out.write(key);
            ((Waiting) value).left.write(out);
            ((Waiting) value).right.write(out);
        });
    }

    @Override
    void readEntry(ValueReader in) {
        var key = Objects.requireNonNull(in.read());
        int hash = KeyHash.of(key);
        var waiting = new Waiting(key, hash);
        waiting.left.read(in);
        waiting.right.read(in);
        add(waiting);
    }
}
