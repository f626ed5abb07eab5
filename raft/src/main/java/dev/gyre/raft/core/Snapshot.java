package dev.gyre.raft.core;

/**
 * The description of a snapshot, which replaces the committed entries up to {@code last} (thesis §5.1). It does not
 * hold the snapshot's content. If the state machine persists itself, there may be no content: see {@link #isMarker}.
 *
 * @param last the last entry that the snapshot covers
 * @param membership the membership in effect at that entry
 * @param sizeBytes the size of the content
 * @param crc32c the CRC-32C of the content. It distinguishes the snapshots of different nodes at the same entry, whose
 *     bytes may differ
 */
public record Snapshot(Position last, Membership membership, long sizeBytes, int crc32c) {
    /** The checksum of a marker, "MARK" in ASCII. That of a snapshot with empty content is 0. */
    private static final int MARKER_CRC = 0x4d41524b;

    /**
     * Validates the description.
     *
     * @throws IllegalArgumentException if the size is negative
     */
    public Snapshot {
        if (sizeBytes < 0) {
            throw new IllegalArgumentException("snapshot " + last + ": size " + sizeBytes + " is negative");
        }
    }

    /** Returns the empty snapshot at {@link Position#START} from which a new group starts. */
    public static Snapshot initial(Membership membership) {
        return new Snapshot(Position.START, membership, 0, 0);
    }

    /** Returns this description with the size and checksum of its content. */
    public Snapshot withContent(long newSizeBytes, int newCrc32c) {
        return new Snapshot(last, membership, newSizeBytes, newCrc32c);
    }

    /** Returns a {@linkplain #isMarker marker} at the same entry. */
    public Snapshot asMarker() {
        return withContent(0, MARKER_CRC);
    }

    /**
     * Returns whether this is a marker. A marker has no content and no file, because the state machine has persisted the
     * state itself. It lets the log be cut, but cannot be restored or sent to another node.
     */
    public boolean isMarker() {
        return sizeBytes == 0 && crc32c == MARKER_CRC;
    }

    /** Returns whether this snapshot replaces {@code other}: it is newer, or it is a marker in place of content. */
    public boolean supersedes(Snapshot other) {
        long ahead = last.index() - other.last.index();
        return ahead > 0 || (ahead == 0 && isMarker() && !other.isMarker());
    }
}
