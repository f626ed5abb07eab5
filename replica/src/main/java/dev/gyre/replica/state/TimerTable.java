package dev.gyre.replica.state;

import dev.gyre.replica.wire.Binary;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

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

    private final SortedMap<String, Pending> byKey = new TreeMap<>();
    private final NavigableSet<Pending> byDeadline =
            new TreeSet<>(Comparator.comparingLong(Pending::deadlineNanos).thenComparing(Pending::key));

    int size() {
        return byKey.size();
    }

    void put(Pending timer) {
        cancel(timer.key());
        byKey.put(timer.key(), timer);
        byDeadline.add(timer);
    }

    boolean cancel(String key) {
        var timer = byKey.remove(key);
        return timer != null && byDeadline.remove(timer);
    }

    /** Returns the earliest deadline, or {@link Long#MAX_VALUE} if no timer is pending. */
    long nextDeadlineNanos() {
        return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().deadlineNanos();
    }

    /** Returns the timer with the earliest deadline. */
    Pending first() {
        return byDeadline.first();
    }

    List<Pending> toList() {
        return List.copyOf(byDeadline);
    }
}
