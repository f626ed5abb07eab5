package dev.gyre.rocksdb;

import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.KeyLoader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Loads rows into the caches of their key groups, with the help of the database's reader threads. Those only fetch bytes,
 * while the worker waits, so the result does not depend on them.
 */
final class ParallelLoader implements KeyLoader {
    /** Waking a thread costs about as much as a few reads from memory. */
    private static final int READS_PER_THREAD = 8;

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
        if (group instanceof DiskRows<?> rows) {
            var rowKey = rows.reserve(key);
            if (rowKey != null) {
                reads.add(new Read(rows, key, rowKey));
            }
        }
    }

    @Override
    public void load() {
        database.readers().tryEach(reads, READS_PER_THREAD, read -> {
            read.value = database.get(read.rowKey);
            read.hasSucceeded = true;
        });
        for (var read : reads) {
            read.rows.cache.clearReservations();
            if (read.hasSucceeded) { // otherwise the record repeats the read
                read.rows.install(read.key, read.rowKey, read.value);
            }
        }
    }
}
