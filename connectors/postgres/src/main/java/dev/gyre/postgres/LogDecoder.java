package dev.gyre.postgres;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Turns the entries of one stream of the log into steps. It leaves out what has been read or loaded before. */
final class LogDecoder<T> {
    private final Capture<T> capture;
    private final CapturedTable table;
    private final Connection control;
    private final Feed<T> feed;

    private @Nullable RowBinder<T> binder;

    /** The converter of the rows that a {@link TruncateTrigger} is logging. */
    private @Nullable RowBinder<T> truncatedRows;

    /** Whether the trigger has logged all rows that the table has at this point of the transaction. */
    private boolean areAllRowsDeleted;

    private boolean isInTransaction;

    /** The changes of the table in the current transaction so far. */
    private long changes;

    /** The number of parts of the load that have not seen the current transaction. The later ones have. */
    private int earlierParts;

    LogDecoder(Capture<T> capture, CapturedTable table, Connection control, Feed<T> feed) {
        this.capture = capture;
        this.table = table;
        this.control = control;
        this.feed = feed;
    }

    void decode(ByteBuffer message) throws SQLException {
        int bytes = message.remaining();
        switch (LogEntry.parse(message)) {
            case LogEntry.Begin(int transaction) -> begin(transaction);
            case LogEntry.Commit(long end) -> {
                isInTransaction = false;
                feed.moveTo(feed.position().skipping(0).advancedTo(end));
            }
            case LogEntry.Relation(long oid, var columns)
            when oid == table.oid() -> binder = new RowBinder<>(capture, CapturedTable.of(control, capture), columns);
            case LogEntry.Row row
            when row.table() == table.oid() && !isLoaded() -> {
                areAllRowsDeleted = false;
                change(Objects.requireNonNull(binder, "the server has sent a row before its columns"), row, bytes);
            }
            case LogEntry.Message(var prefix, var content)
            when prefix.equals(TruncateTrigger.prefix(table)) && !isLoaded() -> truncation(content, bytes);
            case LogEntry.PartialRow(long oid)
            when oid == table.oid() && !isLoaded() ->
                throw capture.loss("rows were changed while it did not have REPLICA IDENTITY FULL");
            case LogEntry.Truncate(var oids)
            when oids.contains(table.oid()) && !isLoaded() && !areAllRowsDeleted ->
                throw capture.loss(
                        "it was truncated, and the log does not name the deleted rows. It does if the source has truncations(), and the statement runs at READ COMMITTED");
            default -> {}
        }
    }

    /** Notes that the server has sent everything before {@code lsn}. This lets the slot advance while the table is quiet. */
    void sentUpTo(long lsn) {
        if (!isInTransaction) {
            feed.moveTo(feed.position().advancedTo(lsn));
        }
    }

    private void begin(int transaction) {
        isInTransaction = true;
        areAllRowsDeleted = false;
        truncatedRows = null;
        changes = 0;
        var parts = feed.position().parts();
        earlierParts = 0;
        while (earlierParts < parts.size()
                && !parts.get(earlierParts).snapshot().sees(transaction)) {
            earlierParts++;
        }
    }

    /** Returns whether the whole load has seen the current transaction. */
    private boolean isLoaded() {
        return earlierParts == 0 && !feed.position().parts().isEmpty();
    }

    /** Returns whether the load has seen the current transaction in the part that has {@code key}. */
    private boolean isLoaded(List<String> key) throws SQLException {
        var parts = feed.position().parts();
        if (earlierParts == parts.size()) {
            return false;
        }
        // Only the server knows the order of its types and collations.
        var both = new ArrayList<>(key);
        both.addAll(parts.get(earlierParts - 1).lastKey());
        return Sql.isTrue(Sql.value(
                control,
                "SELECT " + table.keyParameters() + " > " + table.keyParameters(),
                both.toArray(String[]::new)));
    }

    private void truncation(String message, int bytes) throws SQLException {
        char kind = message.isEmpty() ? ' ' : message.charAt(0);
        if (kind == TruncateTrigger.COLUMNS) {
            var columns = Arrays.stream(TruncateTrigger.values(message))
                    .map(String::valueOf)
                    .toList();
            truncatedRows = new RowBinder<>(capture, CapturedTable.of(control, capture), columns);
        } else if (kind == TruncateTrigger.ROW && truncatedRows != null) {
            change(truncatedRows, new LogEntry.Row(table.oid(), TruncateTrigger.values(message), null), bytes);
        }
        areAllRowsDeleted = kind == TruncateTrigger.END;
    }

    private void change(RowBinder<T> rows, LogEntry.Row row, int bytes) throws SQLException {
        if (++changes <= feed.position().skip()) {
            return;
        }

        var oldKey = row.before() == null ? null : rows.key(row.before());
        var newKey = row.after() == null ? null : rows.key(row.after());
        boolean keepsKey = Objects.equals(oldKey, newKey);
        var before = oldKey == null || isLoaded(oldKey) ? null : row.before();
        var after = newKey == null || (keepsKey ? before == null : isLoaded(newKey)) ? null : row.after();

        feed.add(feed.position().skipping(changes), bytes, step -> {
            if (keepsKey) {
                rows.convert(before, after, step);
            } else {
                rows.convert(before, null, step);
                rows.convert(null, after, step);
            }
        });
    }
}
