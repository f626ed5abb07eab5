/**
 * Keyed state on a local disk. With this artifact on the class path, a job may use
 * {@link dev.gyre.stream.StateStorage#rocksDb}. The package has no API of its own; see
 * {@code docs/reference/connectors/rocksdb.md}.
 *
 * <p><b>Each worker has one {@code Database},</b> without a write-ahead log. Its files are the worker's state in a snapshot:
 * a {@code DiskCheckpoint} lists them, and a {@code RestoredImage} opens them again.
 *
 * <p>The workers of a process share only the {@code SharedMemory} and the budget of their caches. The rows, and the caches in
 * front of them, are those of the package {@code dev.gyre.stream.disk}.
 */
@NullMarked
package dev.gyre.rocksdb;

import org.jspecify.annotations.NullMarked;
