package dev.gyre.jdbc;

import dev.gyre.stream.api.Sink;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the last row of each key, at once: while a batch is on its way, the next one gathers.
 *
 * <p>A snapshot is committed when all rows before it are written, so none is lost.
 */
final class UpsertWriter<T> implements Sink.Writer<T> {
    private static final Logger log = LoggerFactory.getLogger(UpsertWriter.class);

    /** Rows that gather while others are on their way; then the worker waits. A few batches of it: more would not be faster. */
    private static final int MAX_ROWS = 10_000;

    private final TableRowWriter<T> table;
    private final ConnectionThread session;
    private final Queue<Future<?>> leftBehind;
    private LinkedHashMap<List<Object>, List<@Nullable Object>> next = new LinkedHashMap<>();
    /** The batch on its way, if it is not there yet; batches have numbers. */
    private Future<?> sending;

    private long sent;
    /** The last batch that belongs to a snapshot. */
    private long prepared;

    /** @param leftBehind what writers of this sink had on its way when they were closed: this one begins behind that */
    UpsertWriter(DataSource database, TableRowWriter<T> table, Queue<Future<?>> leftBehind) {
        this.table = table;
        this.session = new ConnectionThread(database, table.table(), false);
        this.leftBehind = leftBehind;
        var before = List.copyOf(leftBehind);
        this.sending = session.run(connection -> {
            before.forEach(UpsertWriter::await);
            leftBehind.removeIf(Future::isDone);
            table.check(connection);
            return table;
        });
    }

    /** Waits for the end of a batch, whichever it is. */
    private static void await(Future<?> one) {
        try {
            ConnectionThread.result(one);
        } catch (RuntimeException e) {
            log.debug("a batch of an older writer has failed, and is written again from a snapshot", e);
        }
    }

    @Override
    public void write(T value, long time) {
        var row = table.row(value);
        next.putLast(table.key(row), row);
    }

    /** Sends the next batch, if none is on its way. */
    @Override
    public void flush() {
        if (ConnectionThread.hasSucceeded(sending) && !next.isEmpty()) {
            var rows = next.values();
            next = new LinkedHashMap<>();
            sent++;
            sending = session.run(connection -> {
                table.write(connection, rows);
                return table;
            });
        }
    }

    @Override
    public boolean isReady() {
        if (next.size() >= MAX_ROWS) {
            flush();
        }
        return next.size() < MAX_ROWS;
    }

    @Override
    public boolean hasArrived() {
        flush();
        return next.isEmpty() && ConnectionThread.hasSucceeded(sending);
    }

    @Override
    public Optional<Object> prepare(long snapshot) {
        prepared = next.isEmpty() ? sent : sent + 1;
        return Optional.empty();
    }

    @Override
    public boolean hasShown() {
        return hasArrived() || sent > prepared;
    }

    /** What is not on its way is dropped: the job goes back to a snapshot, and gives it to the next writer again. */
    @Override
    public void close() {
        if (!sending.isDone()) {
            leftBehind.add(sending);
        }
        session.close();
    }
}
