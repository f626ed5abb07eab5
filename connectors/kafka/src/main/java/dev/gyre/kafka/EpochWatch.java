package dev.gyre.kafka;

import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/**
 * Notices when a partition's leader epoch is set back, as in a cluster that is restored from a backup. It is thread-safe.
 *
 * <p>A consumer remembers the highest epoch that it has seen in metadata, a seek or a commit, and ignores all metadata
 * with a lower one. After a setback it would wait for a leader forever, so it must be replaced. A consumer that has no
 * metadata yet does not remember the epoch of a seek, and lets the present leader validate the position.
 */
final class EpochWatch {
    private static final int UNKNOWN = -1;

    /** The epoch of the leader's last answer, or a higher one that the consumer has sought since. */
    private int known = UNKNOWN;

    private boolean isSetBack;

    /** Notes the epoch of a seek by a consumer that may already have metadata. */
    synchronized void sought(int epoch) {
        known = Math.max(known, epoch);
    }

    /** Notes the epoch in which the leader has answered, and returns whether that is a setback. */
    synchronized boolean answered(int epoch) {
        boolean isLower = epoch < known;
        known = epoch;
        isSetBack |= isLower;
        return isLower;
    }

    /** Returns whether there has been a setback since the last call. */
    synchronized boolean takeSetback() {
        boolean was = isSetBack;
        isSetBack = false;
        return was;
    }

    /** Returns what may be committed for a position: its offset, with its epoch unless the leader may have lost that. */
    synchronized OffsetAndMetadata toCommit(Position.At position) {
        Optional<Integer> epoch = position.epoch().filter(its -> its <= known);
        return position.withOffset(position.offset(), epoch).toKafka();
    }
}
