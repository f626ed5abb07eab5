/**
 * Keyed state on disk: tables and ordered stores as rows of a {@link dev.gyre.stream.disk.RowStore}, behind a write-back cache.
 * The store is a RocksDB database of {@code gyre-rocksdb}, or the state backend of another engine.
 *
 * <p><b>Everything belongs to a key group,</b> apart from the {@code CacheBudget}. A group has its own ranges of the store and
 * its own {@code RowCache}, so no record takes a lock of this package. A group moves to another thread as a plain object, and
 * its ranges follow at the next snapshot.
 *
 * <p><b>Every access is to one row.</b> {@code DiskTable} has a row for each key. So has {@code DiskStore}, whose large maps
 * and timers are split into the pages of a {@code PagedMap}. Bloom filters therefore answer most reads of absent keys, and no
 * record waits for an iterator to skip deleted entries.
 *
 * <p><b>Rows hold values in the form of a section,</b> through {@link dev.gyre.stream.codec.DetachedCodec}. The section that
 * the heap would write is thus a concatenation of rows, which needs no decoding. Start reading at {@code DiskRows}.
 */
@NullMarked
package dev.gyre.stream.disk;

import org.jspecify.annotations.NullMarked;
