package dev.gyre.kafka;

import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/**
 * Notices when a partition's leader epoch is set back, as in a cluster that is restored from a backup. It is thread-safe.
 *
 * <p>A consumer remembers the highest epoch that it has seen in metadata, a seek or a commit, and ignores all metadata
 * with a lower one. After a setback it would wait for a leader forever, so it must be replaced. The new consumer seeks
 * before it has any metadata, and so lets the present leader validate the position.
 */
final class EpochWatch {
    private static final int UNKNOWN = -1;

    /** The epoch of the leader's last answer, or a higher one of a position at which reading has started since. */
    private int known = UNKNOWN;

    private boolean isSetBack;

    /** Notes that the consumer is going to seek a position. */
    synchronized void startsAt(Position.At position) {
        known = Math.max(known, position.epoch().orElse(UNKNOWN));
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
