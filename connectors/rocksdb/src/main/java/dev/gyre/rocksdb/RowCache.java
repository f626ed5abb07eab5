package dev.gyre.rocksdb;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The write-back cache of one key group. A row that is used often is neither serialized nor written between snapshots.
 * When the cache outgrows its {@linkplain CacheBudget allowance}, half of it is evicted in one batch, oldest first. A row
 * that was used again since it last came up gets a second chance.
 *
 * <p>The size of an object is known only by serializing it. A row is therefore measured after its 1st, 2nd, 4th, 8th …
 * change, which notices one that keeps growing and costs a busy one next to nothing. A row keeps the bytes, so one that
 * changes only once is serialized only once.
 */
final class RowCache {
    private final Database database;
    private final CacheBudget budget;
    private @Nullable Row oldest;
    private @Nullable Row newest;
    private int rows;
    private int dirtyRows;
    private long bytes;
    private long allowance;
    /** The estimated heap of the rows that are being read ahead. */
    private long reservedBytes;

    /** The row to measure at the next access, when the function that changed it is done with it. */
    private @Nullable Row unmeasured;

    /** The logs that the current write-back has appended to. */
    private final List<ChangeLog> appended = new ArrayList<>(1);

    /** The view that is being made of the group, in which tables register instead of writing themselves. */
    @Nullable FrozenGroup freezing;

    RowCache(Database database, CacheBudget budget) {
        this.database = database;
        this.budget = budget;
    }

    Database database() {
        return database;
    }

    CacheBudget budget() {
        return budget;
    }

    /** Returns the estimated heap that the rows take. */
    long bytes() {
        return bytes;
    }

    /** Reserves room for a row that is read ahead, unless so many would be evicted again before their records come. */
    boolean reserve(long rowBytes) {
        boolean fits = reservedBytes + rowBytes <= allowance / 2 && bytes <= allowance + allowance / 4;
        reservedBytes += fits ? rowBytes : 0;
        return fits;
    }

    void clearReservations() {
        reservedBytes = 0;
    }

    void add(Row row) {
        link(row);
        rows++;
        charge(row, row.measure());
    }

    private void charge(Row row, long size) {
        bytes += size - row.chargedBytes;
        row.chargedBytes = size;
    }

    /** Notes a change of a row whose size is cheap to measure. */
    void resized(Row row) {
        dirtyRows += row.changes == 0 ? 1 : 0;
        row.changes = Math.max(row.changes, 1);
        charge(row, row.measure());
    }

    /** Notes a change of a row that has to be serialized to be measured. */
    @SuppressWarnings("ReferenceEquality") // rows are compared by identity
    void changed(Row row) {
        dirtyRows += row.changes == 0 ? 1 : 0;
        row.changes += row.changes < Integer.MAX_VALUE ? 1 : 0;
        if (Integer.bitCount(row.changes) == 1 && unmeasured != row) {
            measure();
            unmeasured = row;
        }
    }

    private void measure() {
        var row = unmeasured;
        if (row != null) {
            unmeasured = null;
            charge(row, row.measure());
        }
    }

    /** Drops a row without writing it. */
    @SuppressWarnings("ReferenceEquality") // rows are compared by identity
    void remove(Row row) {
        unlink(row);
        rows--;
        dirtyRows -= row.changes > 0 ? 1 : 0;
        charge(row, 0);
        if (unmeasured == row) {
            unmeasured = null;
        }
    }

    /** Returns the allowance of a cache that has become empty. */
    void releaseIfEmpty() {
        if (rows == 0) {
            budget.giveBack(allowance);
            allowance = 0;
        }
    }

    /** Brings the cache within its allowance. Any row that is not pinned may be evicted. */
    void makeRoom() {
        measure();
        if (bytes > allowance) {
            allowance = budget.exchange(allowance, bytes);
            if (bytes > allowance) {
                evict(allowance / 2);
            }
        }
    }

    private void evict(long targetBytes) {
        try (var batch = database.newBatch()) {
            for (long turns = 2L * rows; turns > 0 && bytes > targetBytes; turns--) {
                var row = Objects.requireNonNull(oldest);
                if (row.wasUsed || row.isPinned()) {
                    row.wasUsed = false;
                    unlink(row);
                    link(row);
                } else {
                    clean(row, batch);
                    remove(row);
                    row.evicted();
                }
            }
            commit(batch);
        }
    }

    /** Writes all dirty rows, which stay in the cache. */
    void writeBack() {
        measure();
        try (var batch = database.newBatch()) {
            for (var row = newest; row != null && dirtyRows > 0; row = row.older) {
                clean(row, batch);
            }
            commit(batch);
        }
    }

    private void clean(Row row, Database.Batch batch) {
        if (row.changes > 0) {
            row.writeTo(batch);
            row.changes = 0;
            dirtyRows--;
            charge(row, row.measure());
        }
    }

    /** Schedules a log to be trimmed at the end of the current write-back. */
    void trimLater(ChangeLog log) {
        if (!appended.contains(log)) {
            appended.add(log);
        }
    }

    private void commit(Database.Batch batch) {
        batch.commit();
        appended.forEach(ChangeLog::trim);
        appended.clear();
    }

    private void link(Row row) {
        row.older = newest;
        row.newer = null;
        if (newest == null) {
            oldest = row;
        } else {
            newest.newer = row;
        }
        newest = row;
    }

    private void unlink(Row row) {
        if (row.older == null) {
            oldest = row.newer;
        } else {
            row.older.newer = row.newer;
        }
        if (row.newer == null) {
            newest = row.older;
        } else {
            row.newer.older = row.older;
        }
        row.older = null;
        row.newer = null;
    }
}
