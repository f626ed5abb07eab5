/**
 * Mostly internal: the durable log of a Raft node. The package is exported because the API of
 * {@link dev.gyre.raft.RaftService} uses a few of its types, and because tools read logs with it. It remains
 * compatible, but applications need only these:
 * <ul>
 *   <li>{@link dev.gyre.raft.storage.EntryCodec}, to encode entries in a format other than JSON;
 *   <li>{@link dev.gyre.raft.storage.SnapshotWriter} and {@link dev.gyre.raft.storage.SnapshotReader}, to stream large
 *       snapshots.
 * </ul>
 *
 * <p>To inspect a log without changing it, even while its node is running, use the command {@code raft-log}.
 *
 * <p>To read the implementation, start with {@link dev.gyre.raft.storage.RaftLog}, which stores the log of one group,
 * and then {@link dev.gyre.raft.storage.Journal}, which lets many groups share one fsync.
 * {@code docs/design/formats.md} describes the files.
 *
 * <p>Except for {@code FolderFiles}, the package is deterministic: it does all I/O through a
 * {@link dev.gyre.core.Storage}, and has no threads, clocks or random numbers of its own.
 */
@NullMarked
package dev.gyre.raft.storage;

import org.jspecify.annotations.NullMarked;
