package dev.gyre.rocksdb;

import dev.gyre.core.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompactionOptionsUniversal;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.DataBlockIndexType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksObject;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One RocksDB instance in a directory of its own, together with the files of the change logs. This is the only class that
 * calls RocksDB. It is thread-safe, but must not be closed during a call.
 *
 * <p>The key of each row begins with the eight bytes of a {@linkplain #newRange range}. After any failure all calls fail,
 * so that state which has lost a write cannot reach a snapshot.
 */
final class Database implements AutoCloseable {
    static final int RANGE_BYTES = Long.BYTES;

    private static final Logger log = LoggerFactory.getLogger(Database.class);

    /** One write buffer is filled while the others are flushed. Together they take half of the native memory. */
    private static final int WRITE_BUFFERS = 3;

    /** The number of sorted runs at which some are merged. A read asks the filter of each. */
    private static final int SORTED_RUNS = 5;

    /** A value of this size is kept apart from its key, so that most compactions need not copy it. */
    private static final int MIN_BLOB_BYTES = 512;

    /** A batch is written early at this size, since it is a copy outside of every budget. */
    private static final int MAX_BATCH_BYTES = 1 << 20;

    /** The number of rows from which one range tombstone, which slows down all reads, is cheaper than one for each row. */
    private static final int RANGE_DELETION_ROWS = 4096;

    /** A disk with less room is reported as full, since Java gives no reason for a failed write. */
    private static final long FULL_BELOW_BYTES = 1 << 20;

    /** The share of garbage in the files of large values from which compactions move the live ones. */
    private static final double MAX_BLOB_GARBAGE = 0.2;

    private final ReaderPool readers = new ReaderPool();
    private final AtomicLong writtenBytes = new AtomicLong();
    private final long bufferBytes;
    private volatile boolean collectsBlobs;

    private final WorkingDirectory directory;
    private final LogFiles logs;
    /** The native objects, in the order in which they are closed. */
    private final ArrayDeque<RocksObject> resources = new ArrayDeque<>();

    private final WriteOptions writeOptions;
    private final ReadOptions readOptions;
    private final RocksDB rocks;
    private final Set<Snapshot> snapshots = ConcurrentHashMap.newKeySet();
    private final AtomicLong lastRange = new AtomicLong();
    private volatile @Nullable StorageException failure;

    /**
     * Creates an empty database.
     *
     * @throws StorageException if {@code parent} cannot be used
     */
    Database(Path parent, long nativeBytes) {
        try {
            directory = WorkingDirectory.createIn(parent);
        } catch (IOException e) {
            throw new StorageException(
                    StorageException.Kind.FAILED,
                    "state cannot be kept in " + parent + ": " + e + ". Name a writable directory on a local disk, with"
                            + " StateStorage.in or GYRE_STATE",
                    e);
        }
        bufferBytes = nativeBytes / 2 / WRITE_BUFFERS;
        logs = new LogFiles(directory.path());
        writeOptions = own(new WriteOptions().setDisableWAL(true));
        readOptions = own(new ReadOptions());
        try {
            rocks = own(RocksDB.open(
                    options(nativeBytes), directory.path().resolve("db").toString()));
        } catch (RocksDBException e) {
            var reported = failed(e);
            release();
            throw reported;
        }
        log.info("keeping state in {}", directory.path());
    }

    private <T extends RocksObject> T own(T resource) {
        resources.addFirst(resource);
        return resource;
    }

    private Options options(long nativeBytes) {
        // Indexes and filters grow with the state. In partitions, they can share the block cache without thrashing it.
        var tables = new BlockBasedTableConfig()
                .setBlockCache(own(new LRUCache(nativeBytes / 2, -1, false, 0.5)))
                .setFilterPolicy(own(new BloomFilter(10)))
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setMetadataBlockSize(16 << 10)
                .setDataBlockIndexType(DataBlockIndexType.kDataBlockBinaryAndHash)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinL0FilterAndIndexBlocksInCache(true)
                .setPinTopLevelIndexAndFilter(true);
        // Nearly every read is followed by a write, so compaction is chosen for few writes, at the price of disk space.
        return own(new Options())
                .setCompactionStyle(CompactionStyle.UNIVERSAL)
                .setCompactionOptionsUniversal(
                        own(new CompactionOptionsUniversal().setMaxSizeAmplificationPercent(100)))
                .setLevel0FileNumCompactionTrigger(SORTED_RUNS)
                .setEnableBlobFiles(true)
                .setMinBlobSize(MIN_BLOB_BYTES)
                .setBlobGarbageCollectionAgeCutoff(0.5)
                .setCreateIfMissing(true)
                .setTableFormatConfig(tables)
                .setWriteBufferSize(bufferBytes)
                .setMaxWriteBufferNumber(WRITE_BUFFERS)
                .setMemtableWholeKeyFiltering(true)
                .setMemtablePrefixBloomSizeRatio(0.02)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setBottommostCompressionType(CompressionType.LZ4_COMPRESSION)
                .setMaxBackgroundJobs(Math.clamp(Runtime.getRuntime().availableProcessors(), 2, 8))
                // A stopped write would also stop the node's heartbeats, so writes are slowed down long before that.
                .setLevel0StopWritesTrigger(200)
                .setAdviseRandomOnOpen(false) // a full snapshot needs the operating system to read ahead
                .setAvoidFlushDuringShutdown(true)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setStatsDumpPeriodSec(0);
    }

    /** Returns the number of a range that has no rows. */
    long newRange() {
        return lastRange.incrementAndGet();
    }

    /** Returns the value of a row, or null if there is none. */
    byte @Nullable [] get(byte[] key) {
        check();
        try {
            return rocks.get(readOptions, key);
        } catch (RocksDBException e) {
            throw failed(e);
        }
    }

    ReaderPool readers() {
        return readers;
    }

    /** Writes that take effect together, at the latest in {@link #commit}. */
    final class Batch implements AutoCloseable {
        private @Nullable WriteBatch writes;
        private long bytes;

        /** Sets the value of a row, or deletes the row if {@code value} is null. */
        void set(byte[] key, byte @Nullable [] value) {
            if (writes == null) {
                writes = new WriteBatch();
            }
            try {
                if (value == null) {
                    writes.delete(key);
                } else {
                    writes.put(key, value);
                }
            } catch (RocksDBException e) {
                throw failed(e);
            }
            bytes += key.length + (value == null ? 0 : value.length);
            if (bytes >= MAX_BATCH_BYTES) {
                commit();
            }
        }

        void commit() {
            check();
            try {
                if (writes != null) {
                    rocks.write(writeOptions, writes);
                    written(bytes);
                }
            } catch (RocksDBException e) {
                throw failed(e);
            } finally {
                close();
            }
        }

        @Override
        public void close() {
            if (writes != null) {
                writes.close();
            }
            writes = null;
            bytes = 0;
        }
    }

    /**
     * Turns on the collection of garbage among large values once there is some. It moves old values whether or not that
     * frees any space, which would double the cost of a restore, or of a state that only grows.
     */
    private void written(long bytes) throws RocksDBException {
        if (collectsBlobs || writtenBytes.addAndGet(bytes) < bufferBytes) {
            return;
        }
        writtenBytes.set(0);
        long garbage = rocks.getLongProperty("rocksdb.live-blob-file-garbage-size");
        if (garbage > MAX_BLOB_GARBAGE * rocks.getLongProperty("rocksdb.live-blob-file-size")) {
            collectsBlobs = true;
            rocks.setOptions(MutableColumnFamilyOptions.builder()
                    .setEnableBlobGarbageCollection(true)
                    .build());
        }
    }

    Batch newBatch() {
        return new Batch();
    }

    /** The rows at one point in time. */
    final class View implements AutoCloseable {
        private final Snapshot snapshot = rocks.getSnapshot();

        private View() {
            snapshots.add(snapshot);
        }

        /** Visits the key and the value of each row of a range, in the order of the keys. */
        void scan(long range, BiConsumer<byte[], byte[]> visitor) {
            check();
            try (var end = new Slice(firstKey(range + 1));
                    var options = new ReadOptions()
                            .setSnapshot(snapshot)
                            .setIterateUpperBound(end)
                            .setFillCache(false);
                    var rows = rocks.newIterator(options)) {
                for (rows.seek(firstKey(range)); rows.isValid(); rows.next()) {
                    visitor.accept(rows.key(), rows.value());
                }
                rows.status();
            } catch (RocksDBException e) {
                throw failed(e);
            }
        }

        @Override
        public void close() {
            if (snapshots.remove(snapshot)) {
                rocks.releaseSnapshot(snapshot);
            }
        }
    }

    View newView() {
        check();
        return new View();
    }

    /** Deletes all rows of a range, of which there are about {@code rows}. */
    void delete(long range, long rows) {
        check();
        if (rows >= RANGE_DELETION_ROWS) {
            try {
                rocks.deleteRange(writeOptions, firstKey(range), firstKey(range + 1));
            } catch (RocksDBException e) {
                throw failed(e);
            }
            return;
        }
        try (var view = newView();
                var batch = newBatch()) {
            view.scan(range, (key, value) -> batch.set(key, null));
            batch.commit();
        }
    }

    private static byte[] firstKey(long range) {
        return ByteBuffer.allocate(RANGE_BYTES).putLong(range).array();
    }

    /** Stores a piece of a change log until it is {@linkplain #release(LogFiles.Chunk) released}. */
    LogFiles.Chunk append(byte[] bytes, LogFiles.Use use) {
        check();
        try {
            return logs.append(bytes, use);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    byte[] read(LogFiles.Chunk chunk) {
        check();
        try {
            return chunk.read();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    void release(LogFiles.Chunk chunk) {
        try {
            logs.release(chunk);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Throws if the database has failed or is closed. */
    void check() {
        var known = failure;
        if (known != null) {
            throw new StorageException(known.kind(), String.valueOf(known.getMessage()), known);
        }
    }

    /** Reports even corruption as an ordinary failure, because a restart replaces the files. */
    private StorageException failed(Exception cause) {
        boolean isFull = (cause instanceof RocksDBException rejected && rejected.getStatus() != null)
                ? rejected.getStatus().getSubCode() == Status.SubCode.NoSpace
                : directory.path().toFile().getUsableSpace() < FULL_BELOW_BYTES;
        var reported = isFull
                ? new StorageException(
                        StorageException.Kind.FULL,
                        "the disk of " + directory.path() + " is full: " + cause.getMessage() + ". State on disk needs"
                                + " up to four times its size; free some space, or name another directory with"
                                + " StateStorage.in or GYRE_STATE",
                        cause)
                : new StorageException(
                        StorageException.Kind.FAILED,
                        "the state in " + directory.path() + " cannot be read or written: " + cause.getMessage()
                                + ". A restart rebuilds it from the last snapshot",
                        cause);
        failure = reported;
        return reported;
    }

    /** Releases all native memory, and deletes the files. */
    @Override
    public void close() {
        failure = new StorageException(
                StorageException.Kind.FAILED,
                "the state in " + directory.path() + " belongs to a generation that has ended");
        snapshots.forEach(rocks::releaseSnapshot);
        snapshots.clear();
        release();
    }

    private void release() {
        readers.close();
        resources.forEach(RocksObject::close);
        try {
            logs.close();
        } catch (IOException e) {
            log.warn("a file in {} could not be closed: {}", directory.path(), e.toString());
        }
        directory.close();
    }
}
