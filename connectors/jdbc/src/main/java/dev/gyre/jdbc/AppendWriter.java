package dev.gyre.jdbc;

import dev.gyre.stream.api.Sink;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Future;
import javax.sql.DataSource;

/**
 * Appends each row once: the rows of a snapshot are a part of it, and are written when it is committed, in one transaction with the note that they are ({@link CommitTable}).
 *
 * <p>They are written by the writer that has them, unless it is gone: then by whoever is given them with the snapshot that the job goes on from, or, behind a rescale, with the next one. Several may do that, also at
 * once: the note says whose transaction counts. A writer tells with each snapshot what it is not sure of yet, so nothing depends on how far an older commit has come.
 */
final class AppendWriter<T> implements Sink.Writer<T> {
    /** Of rows between two snapshots: they are in memory, and then in the snapshot. */
    private static final long MAX_BYTES = 256L << 20;

    private final TableRowWriter<T> table;
    private final CommitTable commits;
    private final ConnectionThread session;
    private final String name = UUID.randomUUID().toString();
    private final SerializedRows rows = new SerializedRows();
    private final TreeMap<Long, Batch> prepared = new TreeMap<>();
    private final Future<?> made;
    /** What is committed, until it is written. */
    private final ArrayDeque<Writing> writing = new ArrayDeque<>();

    /**
     * The rows that a writer had for a snapshot.
     *
     * @param rows as {@link SerializedRows} has them
     */
    private record Batch(String writer, long snapshot, List<byte[]> rows) {
        Object toObject() {
            return List.of(writer, snapshot, rows);
        }

        @SuppressWarnings("unchecked") // checked as far as it can be
        static Batch of(Object object, TableName table) {
            if (object instanceof List<?> parts
                    && parts.size() == 3
                    && parts.get(0) instanceof String writer
                    && parts.get(1) instanceof Long snapshot
                    && parts.get(2) instanceof List<?> rows) {
                return new Batch(writer, snapshot, (List<byte[]>) rows);
            }
            throw new IllegalArgumentException("the snapshot has something else for this sink than rows to append to "
                    + table + ": go on with the sink that there was, or give this one another name");
        }
    }

    private record Writing(Batch batch, Future<?> done) {}

    AppendWriter(DataSource database, TableRowWriter<T> table, Sink.Context context) {
        this.table = table;
        this.commits = CommitTable.beside(table.table());
        this.session = new ConnectionThread(database, table.table(), true);
        this.made = session.run(connection -> {
            commits.make(connection);
            table.check(connection);
            return table;
        });
        context.prepared().forEach(this::commit);
    }

    @Override
    public void write(T value, long time) {
        rows.add(table.row(value));
    }

    @Override
    public Optional<Object> prepare(long snapshot) {
        var own = rows.take();
        if (!own.isEmpty()) {
            prepared.put(snapshot, new Batch(name, snapshot, own));
        }
        var all = new ArrayList<Object>();
        writing.forEach(one -> all.add(one.batch().toObject()));
        prepared.values().forEach(batch -> all.add(batch.toObject()));
        return all.isEmpty() ? Optional.empty() : Optional.of(all);
    }

    @Override
    public void committed(long snapshot) {
        var due = prepared.headMap(snapshot, true);
        due.values().forEach(this::append);
        due.clear();
    }

    @Override
    public void commit(Object preparedElsewhere) {
        if (!(preparedElsewhere instanceof List<?> batches)) {
            throw new IllegalArgumentException(table.table() + " was not given by this sink: " + preparedElsewhere);
        }
        batches.forEach(batch -> append(Batch.of(batch, table.table())));
    }

    private void append(Batch batch) {
        writing.add(new Writing(batch, session.run(connection -> {
            if (commits.begin(connection, batch.writer(), batch.snapshot())) {
                table.write(connection, SerializedRows.rows(batch.rows()));
            }
            return batch;
        })));
    }

    @Override
    public boolean isReady() {
        if (rows.bytes() > MAX_BYTES) {
            throw new IllegalStateException(table.table() + ": the rows since the last snapshot take more than "
                    + (MAX_BYTES >> 20) + " MiB: take snapshots more often (snapshotEvery), or use more workers");
        }
        hasShown(); // throws what has failed
        return true;
    }

    @Override
    public boolean hasShown() {
        if (!ConnectionThread.hasSucceeded(made)) {
            return false;
        }
        while (!writing.isEmpty()
                && ConnectionThread.hasSucceeded(writing.element().done())) {
            writing.remove();
        }
        return writing.isEmpty();
    }

    /** What is committed is still written. */
    @Override
    public void close() {
        session.close();
    }
}
