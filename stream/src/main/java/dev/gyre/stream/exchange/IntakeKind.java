package dev.gyre.stream.exchange;

import dev.gyre.core.Internal;

/**
 * The kind of stages that send to an {@link Intake}, which determines how it behaves in a rescale.
 *
 * @hidden
 */
@Internal
public enum IntakeKind {
    /** Other stages of the same worker, as in a union. No key groups are awaited. */
    LOCAL,
    /** The source stages of all workers, which have no keyed state to migrate. */
    FROM_SOURCES,
    /**
     * Stages of all workers that migrate keyed state themselves. An input that has delivered its marker is blocked
     * until all markers have arrived; otherwise records from a key's new owner could overtake those from its old one.
     */
    FROM_KEYED
}
