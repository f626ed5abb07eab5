package dev.gyre.stream.table;

import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Turns records into a table in which the record with the highest timestamp determines the row of its key. The
 * timestamp is stored as the row's version, so that a late record replaces an older row but not a newer one.
 *
 * @param toRow returns the row that a record stands for, or empty for a deletion
 */
public record Upserts<K, T, V>(Function<? super T, Optional<V>> toRow) implements TableFunction<K, T, V> {
    /** How long the version of a deleted row is kept. It bounds the state of tables whose keys come and go. */
    private static final long TOMBSTONE_NANOS = Duration.ofDays(1).toNanos();

    private static final StateSpec<State<Long>> VERSION = StateSpec.value("version");

    @Override
    public List<StateSpec<?>> states() {
        return List.of(Rows.ROW, VERSION);
    }

    @Override
    public void onRecords(List<T> records, ProcessContext<K, Change<V>> context) {
        long time = context.time();
        var version = context.state(VERSION);
        if (Rows.hasTime(context) && time < version.orElse(time)) {
            return;
        }
        var row = toRow.apply(records.getLast());
        Rows.publish(row, context);
        if (Rows.hasTime(context)) {
            version.set(time);
            if (row.isEmpty()) {
                context.setTimer(EventTime.plus(time, TOMBSTONE_NANOS));
            }
        }
    }

    @Override
    public void onTimer(long time, ProcessContext<K, Change<V>> context) {
        var version = context.state(VERSION);
        if (Rows.current(context).isEmpty() && EventTime.plus(version.orElse(time), TOMBSTONE_NANOS) <= time) {
            version.clear();
        }
    }

    @Override
    public boolean firesTimersAtEnd() {
        return false;
    }
}
