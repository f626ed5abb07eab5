package dev.gyre.rocksdb;

import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.KeyLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Loads rows into the caches of their key groups, with the help of the database's reader threads. Those only fetch bytes,
 * while the worker waits, so the result does not depend on them. The worker reads too, and needs none of them to finish.
 */
final class ParallelLoader implements KeyLoader {
    /** Waking a thread costs about as much as a few reads from memory. */
    private static final int READS_PER_HELPER = 8;

    private final Database database;
    private final List<Read> reads = new ArrayList<>();
    private final AtomicInteger next = new AtomicInteger();
    private final Semaphore finished = new Semaphore(0);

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
        database.help(reads.size() / READS_PER_HELPER, this::read);
        read();
        finished.acquireUninterruptibly(reads.size());
        for (var read : reads) {
            read.rows.cache.clearReservations();
            if (read.hasSucceeded) {
                read.rows.install(read.key, read.rowKey, read.value);
            }
        }
    }

    /** Takes reads until none is left. It throws nothing, since the worker must not go on while others use the database. */
    private void read() {
        int taken = 0;
        try {
            for (int index = next.getAndIncrement(); index < reads.size(); index = next.getAndIncrement()) {
                taken++;
                read(reads.get(index));
            }
        } finally {
            finished.release(taken);
        }
    }

    private void read(Read read) {
        try {
            read.value = database.get(read.rowKey);
            read.hasSucceeded = true;
        } catch (RuntimeException | OutOfMemoryError e) {
            read.hasSucceeded = false; // the record repeats the read, and fails in its own place
        }
    }
}
