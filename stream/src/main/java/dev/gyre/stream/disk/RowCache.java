package dev.gyre.stream.disk;

import dev.gyre.core.InvariantViolation;
import dev.gyre.stream.rows.RowsReference;
import dev.gyre.stream.state.NonInlinedCall;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
public final class RowCache {
    /** The bytes by which an idle cache may exceed its allowance. That is enough for a page, which is likely to be used again. */
    private static final int SLACK_BYTES = 16 << 10;

    private final CacheBudget budget;
    private final Map<Integer, RestoredRows> restored;

    /** The tables and stores of the group. */
    private final Set<DiskRows<?>> members = new LinkedHashSet<>(2);

    /** The database that has the rows. After a rescale it is another worker's, until the next checkpoint. */
    private RowStore database;

    private @Nullable Row oldest;
    private @Nullable Row newest;
    private int rows;
    private int dirtyRows;
    private long bytes;
    private long allowance;
    /** The estimated heap of the rows that are being read ahead. */
    private long reservedBytes;

    /** Whether {@link #bytes} may have changed since the last {@link #trim}. */
    private boolean hasChanged;

    /** The row to measure at the next access, when the function that changed it is done with it. */
    private @Nullable Row unmeasured;

    RowCache(RowStore database, CacheBudget budget, Map<Integer, RestoredRows> restored) {
        this.database = database;
        this.budget = budget;
        this.restored = restored;
    }

    void join(DiskRows<?> member) {
        members.add(member);
    }

    /** Removes a member that has removed its rows. The last one returns the allowance. */
    void leave(DiskRows<?> member) {
        members.remove(member);
        if (rows == 0) {
            budget.giveBack(allowance);
            allowance = 0;
        }
    }

    /** Moves the stored rows of all members to another database, and returns their size. */
    @SuppressWarnings("ReferenceEquality") // databases are compared by identity
    public long moveTo(RowStore target) {
        long moved = 0;
        if (target != database) {
            for (var member : members) {
                member.moveTo(target);
                moved += member.storedBytes();
            }
            database = target;
        }
        return moved;
    }

    /** Returns the image that has the rows of a reference. */
    RestoredRows imageOf(RowsReference reference) {
        var image = restored.get(reference.image());
        if (image == null) {
            throw new InvariantViolation(
                    "a key group refers to the image " + reference.image() + ", which is not open");
        }
        return image;
    }

    /** Returns the store that has the rows. */
    public RowStore database() {
        return database;
    }

    CacheBudget budget() {
        return budget;
    }

    /** Returns the estimated heap that the rows take. */
    long bytes() {
        return bytes;
    }

    /** Returns the average of {@link #bytes} for the tables and stores of the group. */
    long bytesPerMember() {
        return bytes / members.size();
    }

    /** Reserves room for a row that is read ahead, unless so many would be evicted again before their records come. */
    boolean reserve(long rowBytes) {
        boolean fits = reservedBytes + rowBytes <= allowance / 2 && bytes <= allowance + allowance / 4;
        reservedBytes += fits ? rowBytes : 0;
        return fits;
    }

    /** Ends the reservations for rows that are read ahead. */
    public void clearReservations() {
        reservedBytes = 0;
    }

    void add(Row row) {
        link(row);
        rows++;
        charge(row, row.measure());
    }

    private void charge(Row row, long size) {
        hasChanged = true;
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

    /** Brings the cache within its allowance. Any row that is not pinned may be evicted. */
    void makeRoom() {
        measure();
        if (bytes > allowance) {
            allowance = budget.exchange(allowance, bytes);
            if (bytes > allowance) {
                NonInlinedCall.run(() -> evict(allowance / 2));
            }
        }
    }

    /**
     * Brings the cache within its allowance between two batches. Otherwise each of a thousand key groups would keep the row that it
     * has used last, however large that is.
     */
    void trim() {
        if (unmeasured == null && !hasChanged) {
            return;
        }
        makeRoom();
        long held = bytes;
        for (var member : members) {
            held = Math.max(held, member.uncachedBytes());
        }
        if (held > allowance + SLACK_BYTES) {
            members.forEach(DiskRows::unpin);
            measure();
            evict(allowance);
        }
        hasChanged = false;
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
            batch.commit();
        }
    }

    /** Writes all dirty rows, which stay in the cache, and returns their size. */
    long writeBack() {
        measure();
        try (var batch = database.newBatch()) {
            for (var row = newest; row != null && dirtyRows > 0; row = row.older) {
                clean(row, batch);
            }
            return batch.commit();
        }
    }

    private void clean(Row row, RowStore.Batch batch) {
        if (row.changes > 0) {
            row.writeTo(batch);
            row.changes = 0;
            dirtyRows--;
            charge(row, row.measure());
        }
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
