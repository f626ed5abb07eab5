package dev.gyre.stream.exchange;

import dev.gyre.core.Internal;

/**
 * A listener for credit-based flow control, which an {@link Intake} notifies whenever it delivers records.
 *
 * @hidden
 */
@FunctionalInterface
@Internal
public interface Grants {
    /**
     * Reports that {@code records} records from {@code sender} on {@code edge} were consumed, which frees their credit.
     */
    void consumed(int edge, int sender, int records);
}
