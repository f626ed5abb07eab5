package dev.gyre.raft.core;

import java.util.Optional;

/**
 * Moves the entries that members still need from the log to an {@link EntryArchive} when they are compacted. The
 * archive, unless it is empty, always ends where the log begins.
 */
final class ArchivedEntries<E> {
    /** A member that is this far behind is slower than the writes. It starts again with a newer snapshot. */
    private static final long ARCHIVE_MAX_BYTES = 8L << 30;

    /** The limit for one step, so that writing a long stretch of the log does not delay heartbeats. */
    private static final int STEP_BLOCKS_MAX = 4;

    private final EntryArchive<E> archive;
    private final Log<E> log;
    private final long blockBytes;

    /** @param blockBytes the size of the entries in one append */
    ArchivedEntries(EntryArchive<E> archive, Log<E> log, long blockBytes) {
        this.archive = archive;
        this.log = log;
        this.blockBytes = blockBytes;
    }

    /** Returns the index before the first entry that is in the archive or in the log. */
    long baseIndex() {
        return Math.min(archive.baseIndex(), log.base().index());
    }

    /** Empties the archive if no member needs any of it, or if it has grown too large. */
    void release(long neededIndex) {
        if (neededIndex >= log.base().index() || archive.sizeBytes() > ARCHIVE_MAX_BYTES) {
            archive.clear();
        }
    }

    /**
     * Saves the entries after {@code neededIndex} before the log drops them.
     *
     * @param lastIndex the last entry that the log wants to drop
     * @return the last entry that it may drop in this step
     */
    long save(long neededIndex, long lastIndex) {
        long saved = Math.max(neededIndex, log.base().index());
        for (int i = 0; i < STEP_BLOCKS_MAX && saved < lastIndex; i++) {
            long end = Math.min(lastIndex, log.batchEnd(saved + 1, blockBytes));
            archive.add(new EntryArchive.Block<>(new Position(saved, log.termAt(saved)), log.slice(saved + 1, end)));
            saved = end;
        }
        return Math.min(saved, lastIndex);
    }

    /** Returns entries from {@code index} on, unless they are damaged. The archive must have that entry. */
    Optional<EntryArchive.Block<E>> from(long index) {
        return archive.read(index).map(block -> block.from(index));
    }
}
