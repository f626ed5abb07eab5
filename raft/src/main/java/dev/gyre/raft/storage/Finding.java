package dev.gyre.raft.storage;

import dev.gyre.core.Internal;
import java.util.List;
import java.util.Optional;

/**
 * An item that a {@link RaftLogReader} has found in the files of a log. File names include the prefix of the group, and
 * offsets are in bytes from the start of the file.
 *
 * @hidden
 */
@Internal
public sealed interface Finding {
    /** Returns the name of the file. */
    String file();

    /**
     * A segment file. The findings for its content follow.
     *
     * @param file the name of the file
     * @param sizeBytes the size of the file, including preallocated space
     * @param owner the group and node that the log belongs to, or empty if the header is invalid
     * @hidden
     */
    @Internal
    record Segment(String file, long sizeBytes, Optional<String> owner) implements Finding {}

    /**
     * A segment that does not continue the one before it. Either segments in between are missing, or the earlier ones
     * are left over from an interrupted deletion.
     *
     * @param file the name of the file
     * @param last the sequence number of the last batch before the gap, or 0 if it is not known
     * @param first the sequence number of the first batch of this segment
     * @hidden
     */
    @Internal
    record Gap(String file, long last, long first) implements Finding {}

    /**
     * A batch with valid checksums, which holds the changes of one fsync.
     *
     * @param file the name of the file
     * @param offset the position of its header
     * @param sequence its sequence number
     * @param payloadBytes the size of its records
     * @param records its records in order, except for the group's identity and roster
     * @hidden
     */
    @Internal
    record Batch(String file, long offset, long sequence, int payloadBytes, List<LogRecord<byte[]>> records)
            implements Finding {}

    /**
     * A batch with a valid header whose payload is incomplete or has a wrong checksum.
     *
     * @param file the name of the file
     * @param offset the position of its header
     * @param sequence its sequence number
     * @param payloadBytes the size of the payload according to the header
     * @hidden
     */
    @Internal
    record BrokenBatch(String file, long offset, long sequence, int payloadBytes) implements Finding {}

    /**
     * Data that was written completely and is now corrupt or unreadable. Later findings may lack what it contained.
     *
     * @param file the name of the file
     * @param offset the position at which the damage was detected
     * @param what a description for an operator
     * @hidden
     */
    @Internal
    record Damage(String file, long offset, String what) implements Finding {}

    /**
     * An incomplete end of the last segment. A running node may still be writing it. Otherwise the next start cuts it
     * off; {@link RaftLogReader#repair} shows whether it had been synced and so has to be fetched from other nodes.
     *
     * @param file the name of the file
     * @param offset the position at which the incomplete part begins
     * @param sizeBytes the size of the whole file
     * @hidden
     */
    @Internal
    record Torn(String file, long offset, long sizeBytes) implements Finding {}

    /**
     * A file that holds a snapshot, or part of one that is being written or received.
     *
     * @param file the name of the file
     * @param sizeBytes the size of the file
     * @hidden
     */
    @Internal
    record Content(String file, long sizeBytes) implements Finding {}
}
