package dev.gyre.rocksdb;

import static dev.gyre.stream.rows.RowsReference.RANGE_BYTES;

import dev.gyre.stream.disk.RowStore;
import dev.gyre.stream.rows.DatabaseImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * The former values of the rows that are overwritten between a barrier and the checkpoint for it. The barrier passes each
 * stage at another moment, and the checkpoint follows on another thread, so no single moment would fit all key groups.
 * Instead, a range is <em>frozen</em> when its group is written, and a restore takes back what was written to it afterwards.
 * {@link DatabaseImage} has the layout. This class is thread-safe.
 */
final class UndoRange {
    private static final byte[] ABSENT = {0};
    private static final byte PRESENT = 1;

    private final Database database;
    private final long range;
    private final Set<Long> frozen = ConcurrentHashMap.newKeySet();
    private final List<Long> deleted = new ArrayList<>();
    private volatile boolean isUsed;
    private volatile boolean isEnded;

    /** Begins to keep the former values in the frozen ranges of a database. */
    UndoRange(Database database) {
        this.database = database;
        this.range = database.newRange();
        database.setUndo(this);
    }

    void freeze(long ofRows) {
        frozen.add(ofRows);
    }

    /** Returns the number of this range, or 0 if nothing has been written to it. */
    long numberIfUsed() {
        return isUsed ? range : 0;
    }

    /** Adds the present value of a row to the batch that overwrites it, unless an earlier value has been kept. */
    void beforeWrite(byte[] key, BiConsumer<byte[], byte[]> batch) {
        if (!isEnded && frozen.contains(RowStore.rangeOf(key))) {
            var undoKey = ByteBuffer.allocate(RANGE_BYTES + key.length)
                    .putLong(range)
                    .put(key)
                    .array();
            if (database.get(undoKey) == null) {
                var value = database.get(key);
                isUsed = true;
                batch.accept(
                        undoKey,
                        value == null
                                ? ABSENT
                                : ByteBuffer.allocate(1 + value.length)
                                        .put(PRESENT)
                                        .put(value)
                                        .array());
            }
        }
    }

    /** Returns whether a range is frozen. If so, it is deleted when this log {@linkplain #end ends}. */
    synchronized boolean defersDeletion(long ofRows) {
        return !isEnded && frozen.contains(ofRows) && deleted.add(ofRows);
    }

    /** Stops keeping values, after the checkpoint has been taken or abandoned. */
    synchronized void end() {
        if (!isEnded) {
            isEnded = true;
            frozen.clear();
            deleted.add(range);
        }
    }

    /** Deletes this log, and the ranges that it has kept. It must have ended, and no batch may still be writing to it. */
    void delete() {
        deleted.forEach(each -> database.deleteRanges(each, each + 1));
    }

    /** Gives the rows of a restored database the values that a log has kept. */
    static void apply(Database database, long range) {
        try (var batch = database.newBatch()) {
            database.scan(
                    range,
                    (key, former) -> batch.set(
                            Arrays.copyOfRange(key, RANGE_BYTES, key.length),
                            former[0] == PRESENT ? Arrays.copyOfRange(former, 1, former.length) : null));
            batch.commit();
        }
    }
}
