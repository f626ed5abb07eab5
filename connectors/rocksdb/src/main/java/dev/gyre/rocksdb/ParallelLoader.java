package dev.gyre.rocksdb;

import dev.gyre.stream.disk.DiskRows;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.KeyLoader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Loads rows into the caches of their key groups, with few calls of RocksDB. If the first of them shows that the rows come
 * from the disk, the database's reader threads share the others. Those only fetch bytes, while the worker waits, so the
 * result does not depend on them.
 */
final class ParallelLoader implements KeyLoader {
    /** The number of rows in the first call, and in each of a reader thread. */
    private static final int ROWS_PER_CALL = 8;

    /** The time per row above which it has not been in memory. Other threads would only slow down quicker reads. */
    private static final long DISK_NANOS = 25_000;

    /** The most rows in one call while they are in memory. */
    private static final int ROWS_PER_QUICK_CALL = 64;

    private final Database database;
    private final List<Read> reads = new ArrayList<>();

    private static final class Read {
        final DiskRows<?> rows;
        final Object key;
        final byte[] rowKey;
        byte @Nullable [] value;
        boolean hasSucceeded;

        Read(DiskRows<?> rows, Object key, byte[] rowKey) {
            this.rows = rows;
            this.key = key;
            this.rowKey = rowKey;
        }
    }

    ParallelLoader(Database database) {
        this.database = database;
    }

    @Override
    public void add(GroupState group, Object key) {
        if (group instanceof DiskRows<?> rows && rows.cache().database().equals(database)) {
            var rowKey = rows.reserve(key);
            if (rowKey != null) {
                reads.add(new Read(rows, key, rowKey));
            }
        }
    }

    @Override
    public void load() {
        int done = 0;
        for (boolean isQuick = true; isQuick && done < reads.size(); ) {
            var some = reads.subList(
                    done, Math.min(reads.size(), done + (done == 0 ? ROWS_PER_CALL : ROWS_PER_QUICK_CALL)));
            long start = System.nanoTime();
            fetch(some);
            isQuick = System.nanoTime() - start < DISK_NANOS * some.size();
            done += some.size();
        }
        var calls = new ArrayList<List<Read>>();
        for (; done < reads.size(); done += ROWS_PER_CALL) {
            calls.add(reads.subList(done, Math.min(reads.size(), done + ROWS_PER_CALL)));
        }
        database.readers().tryEach(calls, 1, this::fetch);
        for (var read : reads) {
            read.rows.cache().clearReservations();
            if (read.hasSucceeded) { // otherwise the record repeats the read
                read.rows.install(read.key, read.rowKey, read.value);
            }
        }
    }

    private void fetch(List<Read> some) {
        var values = database.getAll(some.stream().map(read -> read.rowKey).toList());
        for (int i = 0; i < some.size(); i++) {
            some.get(i).value = values.get(i);
            some.get(i).hasSucceeded = true;
        }
    }
}
