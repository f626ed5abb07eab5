package dev.gyre.stream.process;

import dev.gyre.core.types.Immutability;
import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.StateSpec;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One state of the key at a {@link Cursor}. An operator has one view for each specification, so none is allocated per
 * record.
 *
 * <p><b>Time to live.</b> A value that expires is stored together with its expiry time, and reads skip it from then on. It
 * is removed only when the watermark has reached that time, since a call for an earlier time may still follow.
 * Writing it also sets a timer at which the key's state is <em>swept</em>. These timers lie on a grid of half the time to
 * live, so a write need not read anything, a key has only a few such timers, and sweeps visit an entry about three times.
 */
abstract sealed class StateView permits ValueView, MapView, ListView {
    /** The size up to which counting the entries is cheaper than keeping {@link ExpiryCounts}. */
    private static final int SMALL = 32;

    final StateSpec<?> spec;
    final Cursor cursor;
    final int column;

    /** The time to live in nanoseconds, or 0 if there is none. */
    private final long timeToLive;

    private final int sweepColumn;

    /** The last key that an interrupted sweep has visited. */
    private @Nullable Object sweptThrough;

    /** The last immutable class of a value. Most states have one class, whose values then need no further check. */
    private Class<?> immutableClass = Void.class;

    /** False while no value of this state can have been lent or watched. */
    private boolean hasSeenMutable;

    StateView(ProcessDefinition definition, int column, Cursor cursor) {
        this.spec = definition.states().get(column);
        this.cursor = cursor;
        this.column = column;
        this.timeToLive = spec.timeToLive().map(EventTime::nanos).orElse(0L);
        this.sweepColumn = definition.sweepColumn();
    }

    static StateView of(ProcessDefinition definition, int column, Cursor cursor) {
        return switch (definition.states().get(column).kind()) {
            case VALUE -> new ValueView(definition, column, cursor);
            case MAP -> new MapView(definition, column, cursor);
            case LIST -> new ListView(definition, column, cursor);
            case DROPPED -> throw new IllegalArgumentException("a dropped state has no column");
        };
    }

    /** Returns a copy of the whole state as a value, a map or a list, or empty if there is nothing in it. */
    abstract Optional<Object> contents();

    /** Returns whether the key has nothing in this state, or only what has expired. */
    public boolean isEmpty() {
        return seek(null, true, true) == null;
    }

    /** Returns the tag of the timers that sweep this state. Unlike the column, it is the same in every run. */
    final long sweepTag() {
        return spec.name().hashCode();
    }

    /** Removes what has expired, and returns false if {@code mayVisit} refuses an entry. The next call then continues. */
    boolean sweep(BooleanSupplier mayVisit) {
        while (timeToLive > 0) {
            var entry = cursor.store().seek(column, sweptThrough, true, false);
            if (entry == null) {
                break;
            }
            if (!mayVisit.getAsBoolean()) {
                return false;
            }
            sweptThrough = entry.getKey();
            if (expiryOf(entry.getValue()) <= Math.min(cursor.time, cursor.watermark)) {
                removeEntry(entry.getKey());
            }
        }
        sweptThrough = null;
        return true;
    }

    /** Returns the stored form of a value that is being written, and arranges for its removal if it expires. */
    final Object toStored(Object value) {
        Objects.requireNonNull(value, "the state must not be null");
        if (timeToLive == 0) {
            return value;
        }
        long expiry = EventTime.plus(cursor.time, timeToLive);
        long step = Math.max(1, timeToLive / 2);
        long offset = (cursor.hash * 0x9e3779b97f4a7c15L) >>> 2; // so that keys are not all swept at once
        long wait = Math.floorMod(offset % step - Math.floorMod(expiry, step), step);
        cursor.addTimer(sweepColumn, EventTime.plus(expiry, wait), sweepTag());
        return Map.entry(expiry, value);
    }

    /** Reverses {@link #toStored}, or returns null if there is no value or it has expired. */
    final @Nullable Object fromStored(@Nullable Object stored) {
        if (timeToLive == 0 || stored == null) {
            return stored;
        }
        return expiryOf(stored) <= cursor.time ? null : ((Map.Entry<?, ?>) stored).getValue();
    }

    private static long expiryOf(Object stored) {
        return (Long) ((Map.Entry<?, ?>) stored).getKey();
    }

    /** Sets an entry of a map or a list. */
    final void putEntry(Object key, Object value) {
        var stored = toStored(value);
        var counts = uncount(key);
        write(key, value, stored);
        if (counts != null) {
            counts.add(expiryOf(stored), 1);
        }
    }

    final void removeEntry(Object key) {
        uncount(key);
        cursor.lent.forget(column, key);
        cursor.updates().remove(column, key);
    }

    /** Removes all that the key has in this state. */
    public void clear() {
        cursor.expiries.forget(column, cursor.key());
        cursor.lent.forgetAll(column);
        cursor.updates().clear(column);
    }

    /** Takes an entry out of the counts of this state, and returns them if they are kept. */
    private ExpiryCounts.@Nullable Counts uncount(Object key) {
        var counts = timeToLive == 0 ? null : cursor.expiries.find(column, cursor.key());
        if (counts != null) {
            var stored = cursor.store().get(column, key);
            if (stored != null) {
                counts.add(expiryOf(stored), -1);
            }
        }
        return counts;
    }

    /** Stores a value, or with a sort key an entry. */
    final void write(@Nullable Object sortKey, Object value, Object stored) {
        LentValues.store(column, sortKey, stored, cursor.updates());
        if (hasSeenMutable || value.getClass() != immutableClass) {
            trackWritten(sortKey, value, stored);
        }
    }

    private void trackWritten(@Nullable Object sortKey, Object value, Object stored) {
        if (!mayChange(value)) {
            cursor.lent.forget(column, sortKey);
            cursor.check.watch(column, sortKey, value);
        } else if (!cursor.sharesObjects()) {
            cursor.lent.add(column, sortKey, stored);
        }
    }

    /**
     * Like {@link #fromStored}, for a value that the function may modify in place. It counts as changed, and is copied if the
     * call might have to be undone.
     */
    final @Nullable Object read(@Nullable Object sortKey, @Nullable Object stored) {
        var value = fromStored(stored);
        return stored == null || value == null || value.getClass() == immutableClass
                ? value
                : lend(sortKey, value, stored);
    }

    private @Nullable Object lend(@Nullable Object sortKey, Object value, Object stored) {
        if (!mayChange(value)) {
            var readOnly = copyIfGuarded(value);
            cursor.check.watch(column, sortKey, readOnly);
            return readOnly;
        }
        if (cursor.sharesObjects()) {
            LentValues.store(column, sortKey, stored, cursor.store());
            return value;
        }
        var lent = cursor.lent.find(column, sortKey);
        if (lent == null) {
            lent = timeToLive == 0 ? copyIfGuarded(value) : Map.entry(expiryOf(stored), copyIfGuarded(value));
        }
        cursor.lent.add(column, sortKey, lent);
        return fromStored(lent);
    }

    /** Returns whether the application is being called, and could modify {@code value}. */
    private boolean mayChange(Object value) {
        if (value.getClass() == immutableClass) {
            return false;
        }
        if (Immutability.is(value.getClass())) {
            immutableClass = value.getClass();
            return false;
        }
        hasSeenMutable = true;
        return cursor.lent.isOpen() && !Immutability.isValue(value);
    }

    private Object copyIfGuarded(Object value) {
        return cursor.isGuarded() ? cursor.copier.copyState(value) : value;
    }

    /** Finds the nearest entry that has not expired, and removes those on the way that the watermark has reached. */
    final Map.@Nullable Entry<Object, Object> seek(@Nullable Object from, boolean isAscending, boolean isInclusive) {
        var entry = cursor.store().seek(column, from, isAscending, isInclusive);
        while (entry != null && (timeToLive > 0 || cursor.isGuarded() || mayChange(entry.getValue()))) {
            var value = read(entry.getKey(), entry.getValue());
            if (value != null) {
                return Map.entry(entry.getKey(), value);
            }
            if (expiryOf(entry.getValue()) <= cursor.watermark) {
                removeEntry(entry.getKey());
            }
            entry = cursor.store().seek(column, entry.getKey(), isAscending, false);
        }
        if (entry != null) {
            cursor.check.watch(column, entry.getKey(), entry.getValue());
        }
        return entry;
    }

    /** Returns the number of entries that have not expired. */
    public final long size() {
        long stored = cursor.store().size(column);
        if (timeToLive == 0) {
            return stored;
        }
        var counts = cursor.expiries.find(column, cursor.key());
        if (counts == null) {
            counts = cursor.expiries.start(column, cursor.key());
            var entry = cursor.store().seek(column, null, true, true);
            for (; entry != null; entry = cursor.store().seek(column, entry.getKey(), true, false)) {
                counts.add(expiryOf(entry.getValue()), 1);
            }
        }
        long expired = counts.expiredAt(cursor.time);
        if (stored <= SMALL) {
            cursor.expiries.forget(column, cursor.key());
        }
        return stored - expired;
    }

    /** An iterator that looks for each entry only when it is asked for it, and so tolerates any change. */
    final class Walk<E> implements Iterator<E> {
        private final boolean isAscending;
        private final Function<Map.Entry<Object, Object>, E> element;
        /** The key of the last entry that was returned or, before the first, where to start. */
        private @Nullable Object position;

        private boolean hasStarted;
        private Map.@Nullable Entry<Object, Object> found;

        Walk(@Nullable Object from, boolean isAscending, Function<Map.Entry<Object, Object>, E> element) {
            this.position = from;
            this.isAscending = isAscending;
            this.element = element;
        }

        @Override
        public boolean hasNext() {
            if (found == null) {
                found = seek(position, isAscending, !hasStarted);
            }
            return found != null;
        }

        @Override
        public E next() {
            var entry = hasNext() ? found : null;
            if (entry == null) {
                throw new NoSuchElementException(spec + " has no more entries");
            }
            found = null;
            position = entry.getKey();
            hasStarted = true;
            return element.apply(entry);
        }

        @Override
        public void remove() {
            if (!hasStarted) {
                throw new IllegalStateException("next() has not been called");
            }
            removeEntry(Objects.requireNonNull(position));
        }
    }
}
