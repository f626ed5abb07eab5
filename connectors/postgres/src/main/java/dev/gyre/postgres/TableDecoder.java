package dev.gyre.postgres;

import dev.gyre.stream.api.ChangeEvent;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Turns the log's entries about one table into steps. It leaves out what has been read or loaded before. */
final class TableDecoder {
    private final Capture capture;
    private final Catalog catalog;
    private final int index;
    private final Connection control;
    private final Feed feed;

    /** The descriptions by OID. Each partition may have the columns in another order. */
    private final Map<Long, LogEntry.Relation> relations = new HashMap<>();

    /** The converters by relation. They are created on demand, because columns from before the load need not fit. */
    private final Map<Long, RowBinder> binders = new HashMap<>();

    /** The converter of the rows that a {@link TruncateTrigger} is logging. */
    private @Nullable RowBinder truncatedRows;

    /** Whether the trigger has logged all rows that the table has at this point of the transaction. */
    private boolean areAllRowsDeleted;

    /** The commit of the current transaction. */
    private ChangeEvent.@Nullable Commit commit;

    /** The changes of the table in the current transaction so far. */
    private long changes;

    /** The number of parts of the load that have not seen the current transaction. The later ones have. */
    private int earlierParts;

    TableDecoder(Capture capture, Catalog catalog, int index, Connection control, Feed feed) {
        this.capture = capture;
        this.catalog = catalog;
        this.index = index;
        this.control = control;
        this.feed = feed;
    }

    private CapturedTable table() {
        return catalog.table(index);
    }

    private Progress progress() {
        return feed.position().tables().get(index);
    }

    private RowBinder binder(List<String> names) {
        return new RowBinder(capture, table(), progress().schema().former(), catalog.sender(index), names);
    }

    void describe(LogEntry.Relation relation) {
        relations.put(relation.table(), relation);
        binders.remove(relation.table());
    }

    void row(LogEntry.Row row, int bytes) throws SQLException {
        areAllRowsDeleted = false;
        var relation = Objects.requireNonNull(relations.get(row.table()));
        if (row.isPartial() && !(capture.isReconciled() && relation.logsKey())) {
            throw capture.loss(
                    table().selection(),
                    "rows were changed while it, or their partition, did not have REPLICA IDENTITY FULL");
        }
        change(binders.computeIfAbsent(row.table(), oid -> binder(relation.columns())), row, bytes);
    }

    void truncate() {
        if (!areAllRowsDeleted) {
            throw capture.loss(
                    table().selection(),
                    "it was truncated, and the log does not name the deleted rows. It does if the source has truncations(), the table is not partitioned, and the statement runs at READ COMMITTED");
        }
    }

    void begin(ChangeEvent.Commit next) {
        commit = next;
        areAllRowsDeleted = false;
        truncatedRows = null;
        changes = 0;
        var parts = progress().parts();
        earlierParts = 0;
        while (earlierParts < parts.size()
                && !parts.get(earlierParts).snapshot().sees((int) next.transaction())) {
            earlierParts++;
        }
    }

    /** Returns whether the whole load has seen the current transaction. */
    boolean isLoaded() {
        return earlierParts == 0 && !progress().parts().isEmpty();
    }

    /** Returns whether the load has seen the current transaction in the part that has {@code key}. */
    private boolean isLoaded(List<String> key) throws SQLException {
        var parts = progress().parts();
        return earlierParts < parts.size()
                && table().key()
                        .isAfter(control, key, parts.get(earlierParts - 1).lastKey());
    }

    void triggerMessage(String message, int bytes) throws SQLException {
        char kind = message.isEmpty() ? ' ' : message.charAt(0);
        if (kind == TruncateTrigger.COLUMNS) {
            truncatedRows = binder(Arrays.stream(TruncateTrigger.values(message))
                    .map(String::valueOf)
                    .toList());
        } else if (kind == TruncateTrigger.ROW && truncatedRows != null) {
            change(truncatedRows, new LogEntry.Row(table().oid(), TruncateTrigger.values(message), null, false), bytes);
        }
        areAllRowsDeleted = kind == TruncateTrigger.END;
    }

    private void change(RowBinder rows, LogEntry.Row row, int bytes) throws SQLException {
        if (++changes <= progress().skip()) {
            return;
        }

        var oldKey = row.before() == null ? null : rows.key(row.before());
        var newKey = row.after() == null ? null : rows.key(row.after());
        boolean keepsKey = Objects.equals(oldKey, newKey);
        var before = oldKey == null || isLoaded(oldKey) ? null : row.before();
        var after = newKey == null || (keepsKey ? before == null : isLoaded(newKey)) ? null : row.after();

        var current = Objects.requireNonNull(commit);
        var progress = progress()
                .skipping(changes)
                .counting(volume -> volume.afterChange(before != null, after != null, bytes));
        feed.add(feed.position().with(index, progress, current.position() + 1), bytes, step -> {
            step.setCommit(current);
            if (keepsKey) {
                rows.convert(before, after, progress().schema().inexact(), step);
            } else {
                rows.convert(before, null, false, step);
                rows.convert(null, after, false, step);
            }
        });
    }
}
