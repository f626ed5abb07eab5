package dev.gyre.stream.operator;

import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.GroupStates;
import dev.gyre.stream.state.KeyMove;
import dev.gyre.stream.state.ObservedTypes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The operator before a sink that {@linkplain Sink#needsOrderPerKey needs the records of each key in order}.
 *
 * <p>The writers of one snapshot commit concurrently. If a rescale moves a key between two snapshots, two writers have
 * records of it, and the older ones may be committed last. This gate therefore holds back the records of a key group that
 * has moved to its worker, until a snapshot that began after the move has been committed. They then belong to the next
 * snapshot, which is not committed before all output of the previous one is visible.
 *
 * <p>Held records are keyed state. After a recovery they are thus at the worker that processes the later records of their
 * keys, and are released before those. At all other times the gate has no state, and passes each record on at once.
 *
 * <p>The snapshot after a rescale may be the final one, so a job with a gate takes its final snapshot twice.
 */
public final class KeyOrderGate extends KeyedStateOperator<KeyOrderGate.Held> implements NoticeSource {
    /** The held bytes at which the job stops reading until a snapshot is committed. Writers buffer about as much. */
    private static final long MAX_HELD_BYTES = 16 << 20;

    /** In {@link #releasedBy}, a group whose records may pass. */
    private static final long OPEN = 0;

    /** In {@link #releasedBy}, a group that has moved here since the last barrier. */
    private static final long NEXT_SNAPSHOT = Long.MAX_VALUE;

    private final String sink;
    private final Types types;
    private final MovedRows movedRows;
    private final int shift;
    /** By key group, the first snapshot that has all output of the group's previous owner. */
    private final long[] releasedBy;

    private long heldBytes;
    /** Whether groups that are open may have held records, because they were restored. */
    private boolean hasBacklog;

    private boolean isEndPending;

    /** The held records of a key group in order, each serialized as a list of its key, value and timestamp. */
    public static final class Held implements GroupState {
        private final List<byte[]> records = new ArrayList<>();

        @Override
        public boolean isEmpty() {
            return records.isEmpty();
        }

        @Override
        public long entryCount() {
            return records.size();
        }

        /** Reports no types, so that later snapshots have no trace of the gate, and its sink can be removed. */
        @Override
        public void observeTypes(ObservedTypes keys, ObservedTypes states) {}

        @Override
        public void write(ValueWriter out) {
            out.write((long) records.size());
            records.forEach(out::write);
        }
    }

    /**
     * Creates a gate.
     *
     * @param name the name under which held records are stored
     * @param sink the name of the sink that follows
     */
    public KeyOrderGate(String name, String sink, int groups, Types types, MovedRows movedRows, Operator next) {
        super(name, groups, next);
        this.sink = sink;
        this.types = types;
        this.movedRows = movedRows;
        this.shift = Assignment.shiftOf(groups);
        this.releasedBy = new long[groups];
    }

    /** Returns the name of the sink that follows. */
    public String sink() {
        return sink;
    }

    /** Closes the gate for a key group that a rescale has moved to this worker. */
    public void movedIn(int group) {
        releasedBy[group] = NEXT_SNAPSHOT;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // NO_KEY is a marker
    public void record(Object key, int hash, Object value, long time) {
        movedRows.check(key, value);
        if (key != NO_KEY && releasedBy[hash >>> shift] != OPEN) {
            var bytes = serialize(key, value, time);
            writableState(key, hash).records.add(bytes);
            heldBytes += bytes.length;
            return;
        }
        releaseBacklog();
        next.record(key, hash, value, time);
    }

    @Override
    public List<Notice> notices() {
        return movedRows.notice().stream().toList();
    }

    private byte[] serialize(Object key, Object value, long time) {
        try {
            return types.toBytes(Arrays.asList(key, value, time), "a record");
        } catch (IllegalArgumentException e) {
            // Not a permanent failure: it aborts the rescale, and the recovery keeps the order.
            throw new IllegalStateException(
                    "the job cannot store the records of \"" + sink + "\" while a rescale moves their keys: "
                            + e.getMessage(),
                    e);
        }
    }

    private List<?> deserialize(byte[] record) {
        return (List<?>) Objects.requireNonNull(types.fromBytes(record, "a record that waits for \"" + sink + "\""));
    }

    private void releaseBacklog() {
        if (hasBacklog) {
            release();
        }
    }

    /** Passes on the held records of all open groups, and then the end of the input if it has waited for them. */
    private void release() {
        hasBacklog = false;
        heldBytes = 0;
        for (int group = 0; group < releasedBy.length; group++) {
            forEachOwned(group, group + 1, releasedBy[group] == OPEN ? this::emit : this::count);
        }
        if (isEndPending && heldBytes == 0) {
            isEndPending = false;
            next.end();
        }
    }

    private void emit(Held held) {
        for (var bytes : held.records) {
            var record = deserialize(bytes);
            next.record(record.get(0), KeyHash.of(record.get(0)), record.get(1), (Long) record.get(2));
        }
        held.records.clear();
    }

    private void count(Held held) {
        held.records.forEach(bytes -> heldBytes += bytes.length);
    }

    @Override
    public void watermark(long time) {
        releaseBacklog();
        next.watermark(time);
    }

    @Override
    public void end() {
        isEndPending = true;
        release();
    }

    @Override
    public long recordsOut(long recordsIn) {
        return Math.max(0, recordsIn - stateEntries());
    }

    @Override
    protected Held create() {
        return new Held();
    }

    @Override
    public Held read(ValueReader in) {
        var held = new Held();
        for (long left = GroupStates.readLong(in); left > 0; left--) {
            held.records.add((byte[]) Objects.requireNonNull(in.read()));
        }
        hasBacklog = true;
        return held;
    }

    @Override
    protected void moveKeys(Held from, KeyMove<Held> move) {
        for (var bytes : from.records) {
            var destination = move.destination(KeyHash.of(deserialize(bytes).getFirst()));
            if (destination != null) {
                destination.records.add(bytes);
            }
        }
    }

    /** Notes that the sink prepares a snapshot, which has all output of the previous owners of the groups that have moved here. */
    public void sinkPrepares(long snapshot) {
        Arrays.setAll(releasedBy, group -> Math.min(releasedBy[group], snapshot));
    }

    /** Passes on the records that have waited for the commit of a snapshot, and returns whether the sink has to be flushed. */
    public boolean sinkCommitted(long snapshot) {
        boolean releases = hasBacklog;
        for (int group = 0; group < releasedBy.length; group++) {
            if (releasedBy[group] != OPEN && releasedBy[group] <= snapshot) {
                releasedBy[group] = OPEN;
                releases = true;
            }
        }
        if (releases) {
            release();
        }
        return releases;
    }

    /** Returns the sink's pending output, including the held records. */
    public PendingOutput pendingOutput(Sink.Writer<Object> writer) {
        if (heldBytes >= MAX_HELD_BYTES) {
            return PendingOutput.FULL;
        }
        var pending = writer.pendingOutput();
        return pending == PendingOutput.NONE && (heldBytes > 0 || hasBacklog) ? PendingOutput.SOME : pending;
    }
}
