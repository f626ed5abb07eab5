package dev.gyre.raft.storage;

import dev.gyre.core.Internal;
import dev.gyre.raft.core.Membership;
import java.nio.charset.StandardCharsets;

/**
 * Internal: the settings with which a {@link RaftLog} is opened. Applications use
 * {@link dev.gyre.raft.RaftOptions.Durability}.
 *
 * @param owner the name that is stored in each segment, such as {@code group/node}, of 1 to 1,000 bytes in UTF-8. A log
 *     with another owner is refused
 * @param segmentBytes the size at which a new segment is started, from 1 byte to 1 GiB. The last batch of a segment may
 *     exceed it
 * @param preallocatedBytes the maximum number of zeros that are written ahead in a segment, or 0 for none. An fsync is
 *     faster if it does not change the size of the file
 * @param bootstrap the founding members, used if there is no log yet, or {@link Membership#NONE} for a node that joins
 * @hidden
 */
@Internal
public record RaftLogSettings(String owner, int segmentBytes, int preallocatedBytes, Membership bootstrap) {
    /** The default segment size, 16 MiB: small enough to read into memory, and large enough that new files are rare. */
    public static final int DEFAULT_SEGMENT_BYTES = 16 << 20;

    /** The default preallocation, 4 MiB, with which only one fsync in hundreds has to record a new file size. */
    public static final int DEFAULT_PREALLOCATED_BYTES = 4 << 20;

    private static final int MAX_SEGMENT_BYTES = 1 << 30;
    static final int MAX_OWNER_BYTES = 1000;

    /**
     * Validates the settings.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public RaftLogSettings {
        int length = owner.getBytes(StandardCharsets.UTF_8).length;
        if (length == 0 || length > MAX_OWNER_BYTES) {
            throw new IllegalArgumentException(
                    "owner \"" + owner + "\" has " + length + " bytes: 1 to " + MAX_OWNER_BYTES + " are allowed");
        }
        if (segmentBytes < 1 || segmentBytes > MAX_SEGMENT_BYTES) {
            throw new IllegalArgumentException("segmentBytes " + segmentBytes + " is not in 1 to " + MAX_SEGMENT_BYTES);
        }
        if (preallocatedBytes < 0) {
            throw new IllegalArgumentException("preallocatedBytes is " + preallocatedBytes + ": must not be negative");
        }
    }

    /** Returns settings with the default segment size and preallocation. */
    public static RaftLogSettings of(String owner, Membership bootstrap) {
        return new RaftLogSettings(owner, DEFAULT_SEGMENT_BYTES, DEFAULT_PREALLOCATED_BYTES, bootstrap);
    }
}
