package dev.gyre.core.link;

import dev.gyre.core.Internal;

/**
 * A fencing token that each item carries, so that a receiver can {@linkplain Links#fence reject} items from outdated
 * senders. Stamps are ordered by epoch, and then by version.
 *
 * @param epoch the execution attempt of the job, which increases with every recovery; not negative
 * @param version the version of the job's work assignment within the epoch; not negative
 * @hidden
 */
@Internal
public record Stamp(long epoch, long version) {
    /** The earliest stamp. */
    public static final Stamp ZERO = new Stamp(0, 0);

    /**
     * Creates a stamp.
     *
     * @throws IllegalArgumentException if a component is negative
     */
    public Stamp {
        if (epoch < 0 || version < 0) {
            throw new IllegalArgumentException(
                    "a stamp of epoch " + epoch + " and version " + version + ": both must be at least 0");
        }
    }

    /** Returns whether this stamp is strictly earlier than {@code fence}. */
    public boolean isBehind(Stamp fence) {
        return epoch < fence.epoch || (epoch == fence.epoch && version < fence.version);
    }
}
