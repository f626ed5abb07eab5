package dev.gyre.stream.window;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.state.GroupStates;
import dev.gyre.stream.state.IncrementalState;
import dev.gyre.stream.state.KeyMove;
import dev.gyre.stream.state.ObservedTypes;
import dev.gyre.stream.state.SlotTable;
import dev.gyre.stream.state.StateBackend;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The state and the timers of the keys of one key group.
 *
 * <p>Timers are in a priority queue that is updated lazily. A timer that is postponed stays where it is, and is queued
 * again when its old time comes up, so a function that resets its timer for every record causes no work there. A timer
 * that is brought forward gets a second queue entry, and the first one is ignored.
 *
 * <p>Between snapshots, the entries that records and timers have touched are listed, so that only they need to be
 * written. Changes have the same layout as the whole group, and an entry with neither state nor timer is a removal.
 */
final class TimerState extends EventTimeOperator.TimedGroup implements IncrementalState {
    /** The size below which a group is written whole, because a section of changes costs about as much in the index. */
    private static final int MIN_INCREMENTAL_BYTES = 256;

    private final SlotTable byKey;
    private final PriorityQueue<QueuedTimer> queue =
            new PriorityQueue<>(Comparator.comparingLong(QueuedTimer::at).thenComparingLong(QueuedTimer::sequence));
    private long nextSequence;
    /** The lowest timestamp that output can have without being late. */
    private long earliestOutputTime;
    /** The entry whose timer is firing, if any. */
    private @Nullable Entry firing;
    /**
     * The entries whose timer was reset, while firing, to the same or an earlier time. Queuing them right away would
     * loop forever.
     */
    private final List<Entry> deferred = new ArrayList<>();

    /** The entries that may have changed since the group was written, or null if there are too many to be of use. */
    private @Nullable List<Entry> changed;

    private int fullBytes;

    /** The state and the timer of one key. */
    static final class Entry {
        final Object key;
        final int hash;

        @Nullable Object state;

        private boolean isChanged;
        private boolean hasTimer;
        private long timer;
        /** The time for which the timer last fired. */
        private long firedAt;
        /** The queue entry that is valid for this key, or null if there is none. */
        private @Nullable QueuedTimer queued;

        Entry(Object key, int hash) {
            this.key = key;
            this.hash = hash;
        }

        boolean hasTimer() {
            return hasTimer;
        }

        /** Returns the time for which the timer is set, or was last set. */
        long timer() {
            return timer;
        }

        void noTimer() {
            hasTimer = false;
        }
    }

    /** A queue entry, whose time is no later than that of the timer. The sequence number keeps ties deterministic. */
    private record QueuedTimer(long at, long sequence, Entry entry) {}

    /**
     * The receiver of firing timers. The operator implements it itself, since its specialised copies cannot use
     * lambdas.
     */
    @FunctionalInterface
    interface Listener {
        /**
         * Handles the timer of {@code entry}.
         *
         * @param time the default timestamp of the output
         */
        void fire(TimerState group, Entry entry, long time);
    }

    TimerState(StateBackend backend, long watermark) {
        super(watermark);
        this.byKey = backend.newResidentTable();
        earliestOutputTime = after(watermark);
    }

    private static long after(long watermark) {
        return watermark == Operator.NO_TIME ? watermark : EventTime.plus(watermark, 1);
    }

    @Override
    int size() {
        return byKey.size();
    }

    /** Returns the number of queue entries, including obsolete ones. */
    int queueSize() {
        return queue.size();
    }

    /**
     * Returns the entry of a key, creating it if necessary. The caller must call {@link #removeIfEmpty} when it is
     * done.
     */
    Entry entry(Object key, int hash) {
        int slot = byKey.find(key, hash);
        Entry entry;
        if (slot >= 0) {
            entry = (Entry) byKey.value(slot);
        } else {
            entry = new Entry(key, hash);
            byKey.add(slot, key, hash, entry);
        }
        touch(entry);
        return entry;
    }

    private void touch(Entry entry) {
        if (changed != null && !entry.isChanged) {
            entry.isChanged = true;
            changed.add(entry);
            if (changed.size() > byKey.size() / 2) {
                stopTracking();
            }
        }
    }

    private void stopTracking() {
        if (changed != null) {
            changed.forEach(entry -> entry.isChanged = false);
            changed = null;
        }
    }

    /** Returns the default timestamp of the output of a timer: its time, or the earliest that is not late. */
    long outputTime(Entry entry) {
        return Math.max(entry.timer, earliestOutputTime);
    }

    /** Returns a time that no timer is earlier than, or {@link Long#MAX_VALUE} if there is none. */
    long nextTimer() {
        return queue.isEmpty() ? Long.MAX_VALUE : queue.peek().at;
    }

    /** Removes an entry that has neither state nor timer. */
    void removeIfEmpty(Entry entry) {
        if (entry.state == null && !entry.hasTimer) {
            byKey.remove(byKey.find(entry.key, entry.hash));
        }
    }

    /** Sets or replaces the timer of a key. */
    @SuppressWarnings("ReferenceEquality") // entries are compared by identity
    void setTimer(Entry entry, long time) {
        entry.hasTimer = true;
        entry.timer = time;
        if (entry == firing && time <= entry.firedAt) {
            entry.queued = null; // it is queued after the current watermark has been processed
        } else if (entry.queued == null || entry.queued.at > time) {
            enqueue(entry);
        }
    }

    private void enqueue(Entry entry) {
        var queued = new QueuedTimer(entry.timer, nextSequence++, entry);
        entry.queued = queued;
        queue.add(queued);
    }

    /**
     * Fires, in order, the timers that are due at the watermark {@code time}. A timer that is reset while it fires does
     * so again if its new time is later and also due; if the new time is not later, it waits for the next watermark. At
     * the final watermark, the listener has to {@linkplain TimerDrain drain} reset timers.
     */
    void advance(long time, Listener listener) {
        while (!queue.isEmpty() && queue.peek().at <= time) {
            fireIfDue(queue.poll(), listener);
        }
        deferred.forEach(this::enqueue);
        deferred.clear();
        earliestOutputTime = after(watermark);
    }

    @SuppressWarnings("ReferenceEquality") // entries are compared by identity
    private void fireIfDue(QueuedTimer queued, Listener listener) {
        var entry = queued.entry;
        if (entry.queued != queued) {
            return;
        }
        entry.queued = null;
        if (!entry.hasTimer) {
            return;
        }
        if (entry.timer > queued.at) {
            enqueue(entry);
            return;
        }
        touch(entry);
        entry.hasTimer = false;
        entry.firedAt = entry.timer;
        firing = entry;
        listener.fire(this, entry, outputTime(entry));
        firing = null;
        if (entry.hasTimer && entry.queued == null) {
            deferred.add(entry);
        }
        removeIfEmpty(entry);
    }

    @Override
    void moveKeys(KeyMove<? extends EventTimeOperator.TimedGroup> move) {
        byKey.forEachEntry((key, hash, value) -> {
            if (move.destination(hash) instanceof TimerState to) {
                if (to.byKey.find(key, hash) >= 0) {
                    throw move.collision(key);
                }
                var old = (Entry) value;
                var entry = to.entry(key, hash);
                entry.state = old.state;
                if (old.hasTimer) {
                    to.setTimer(entry, old.timer);
                }
            }
        });
    }

    @Override
    void catchUp(EventTimeOperator.TimedGroup other) {
        super.catchUp(other);
        earliestOutputTime = after(watermark);
    }

    @Override
    public void observeTypes(ObservedTypes keys, ObservedTypes states) {
        byKey.observeKeyTypes(keys);
        byKey.forEachEntry((key, hash, entry) -> {
            if (((Entry) entry).state != null) {
                states.observe(((Entry) entry).state);
            }
        });
    }

    @Override
    void writeEntries(ValueWriter out) {
        byKey.forEachEntry((key, hash, entry) -> write((Entry) entry, out));
    }

    private static void write(Entry entry, ValueWriter out) {
        out.write(entry.key);
        out.write(entry.state);
        out.write(entry.hasTimer ? (Long) entry.timer : null);
    }

    @Override
    void readEntry(ValueReader in) {
        var key = Objects.requireNonNull(in.read());
        var entry = entry(key, KeyHash.of(key));
        entry.state = in.read();
        if (in.read() instanceof Long timer) {
            setTimer(entry, timer);
        } else {
            entry.noTimer();
            removeIfEmpty(entry);
        }
    }

    @Override
    public boolean hasFewChanges() {
        return changed != null && fullBytes >= MIN_INCREMENTAL_BYTES;
    }

    /** A higher watermark alone needs no writing, since a restored operator receives the stored one before any record. */
    @Override
    public boolean isAsWritten() {
        return changed != null && changed.isEmpty();
    }

    @Override
    public void writeChanges(ValueWriter out) {
        var entries = Objects.requireNonNull(changed);
        out.write(watermark);
        out.write((long) entries.size());
        entries.forEach(entry -> write(entry, out));
    }

    /** Applies what {@link #writeChanges} has written. */
    void readChanges(ValueReader in) {
        watermark = GroupStates.readLong(in);
        earliestOutputTime = after(watermark);
        for (long left = GroupStates.readLong(in); left > 0; left--) {
            readEntry(in);
        }
    }

    @Override
    public void observeChangedTypes(ObservedTypes keyTypes, ObservedTypes stateTypes) {
        for (var entry : Objects.requireNonNull(changed)) {
            keyTypes.observe(entry.key);
            if (entry.state != null) {
                stateTypes.observe(entry.state);
            }
        }
    }

    @Override
    public void recordFullSize(int bytes) {
        fullBytes = bytes;
    }

    @Override
    public void resetChanges() {
        stopTracking();
        changed = new ArrayList<>();
    }
}
