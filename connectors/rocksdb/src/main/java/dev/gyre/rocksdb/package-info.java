/**
 * Keyed state on a local disk. With this artifact on the class path, a job may use
 * {@link dev.gyre.stream.StateStorage#rocksDb}. The package has no API of its own; see
 * {@code docs/reference/connectors/rocksdb.md}.
 *
 * <p><b>RocksDB is only a working store.</b> It has no write-ahead log, is never reopened, and is deleted when its
 * generation ends. Snapshots have the same sections as those of the heap, so stores, savepoints, upgrades and rescales
 * need not know where state is kept.
 *
 * <p><b>Everything belongs to a key group,</b> apart from the {@code Database} and the {@code CacheBudget}. A group has its
 * own {@code RowCache} and its own {@code ChangeLog}s, so no record takes a lock of this package, and a group moves to
 * another thread as a plain object.
 *
 * <p><b>Every access is to one row.</b> {@code DiskTable} has a row for each key. So has {@code DiskStore}, whose large maps
 * and timers are split into the pages of a {@code PagedMap}, and {@code DiskDueTable}, whose queues are. Bloom filters
 * therefore answer most reads of absent keys, and no record waits for an iterator to skip deleted entries.
 *
 * <p><b>Snapshots copy bytes.</b> Rows and logs hold values in the form of a section, through
 * {@link dev.gyre.stream.codec.DetachedCodec}. A full section is a scan of the group's rows, and an incremental one is its
 * log. Start reading at {@code DiskRows}.
 */
@NullMarked
package dev.gyre.rocksdb;

import org.jspecify.annotations.NullMarked;
