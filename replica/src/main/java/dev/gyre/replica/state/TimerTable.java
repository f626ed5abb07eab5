package dev.gyre.replica.state;

import dev.gyre.core.collect.FreezableSortedMap;
import dev.gyre.replica.wire.Binary;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** The pending timers of a machine, by key and by deadline. */
final class TimerTable {
    @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
    record Pending(String key, long deadlineNanos, byte[] command) {
        static void write(Pending timer, DataOutput out) throws IOException {
            Binary.writeText(timer.key, out);
            out.writeLong(timer.deadlineNanos);
            Binary.writeBytes(timer.command, out);
        }

        static Pending read(ByteBuffer in) {
            return new Pending(Binary.readText(in), in.getLong(), Binary.readBytes(in));
        }
    }

    /** A timer's objects and its places in the two maps, without the bytes of its key and its command. */
    private static final int OVERHEAD_BYTES = 200;

    private record Place(long deadlineNanos, String key) implements Comparable<Place> {
        static Place of(Pending timer) {
            return new Place(timer.deadlineNanos, timer.key);
        }

        @Override
        public int compareTo(Place other) {
            return deadlineNanos != other.deadlineNanos
                    ? Long.compare(deadlineNanos, other.deadlineNanos)
                    : key.compareTo(other.key);
        }
    }

    private final SortedMap<String, Pending> byKey = new TreeMap<>();
    private final FreezableSortedMap<Place, Pending> byDeadline = new FreezableSortedMap<>();
    private long heapBytes;

    /** Returns an estimate of the heap of the timers, and of their copies while a snapshot is written. */
    long heapBytes() {
        return heapBytes;
    }

    private static long heapOf(Pending timer) {
        return OVERHEAD_BYTES + 3L * (timer.key.length() + timer.command.length);
    }

    int size() {
        return byKey.size();
    }

    void put(Pending timer) {
        cancel(timer.key());
        byKey.put(timer.key(), timer);
        byDeadline.put(Place.of(timer), timer);
        heapBytes += heapOf(timer);
    }

    boolean cancel(String key) {
        var timer = byKey.remove(key);
        if (timer != null) {
            byDeadline.remove(Place.of(timer));
            heapBytes -= heapOf(timer);
        }
        return timer != null;
    }

    /** Returns the earliest deadline, or {@link Long#MAX_VALUE} if no timer is pending. */
    long nextDeadlineNanos() {
        return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.firstKey().deadlineNanos();
    }

    /** Returns the timer with the earliest deadline. */
    Pending first() {
        return Objects.requireNonNull(byDeadline.firstEntry()).getValue();
    }

    /** Returns whether more than {@code count} timers are due at a time, and visits no more than that. */
    boolean areMoreDue(int count, long timeNanos) {
        if (size() <= count || nextDeadlineNanos() > timeNanos) {
            return false;
        }
        var places = byDeadline.keySet().iterator();
        int due = 0;
        while (due <= count && places.next().deadlineNanos <= timeNanos) {
            due++;
        }
        return due > count;
    }

    /** Returns the timers by deadline, in constant time. Later changes do not affect them, and any thread may read them. */
    Collection<Pending> freeze() {
        return byDeadline.freezeShallow().values();
    }
}
