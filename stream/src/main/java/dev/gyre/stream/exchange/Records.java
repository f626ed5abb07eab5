package dev.gyre.stream.exchange;

import dev.gyre.core.Internal;

/**
 * A batch of records. One sender fills it, and it is not modified until its only receiver has read it.
 *
 * @hidden
 */
@Internal
public sealed interface Records extends Item permits Batch, Numbers {
    /** Returns the number of records. */
    int size();

    /** Moves the records into a new batch whose capacity equals their number, and leaves this one empty for reuse. */
    Records takeOut();

    /** Returns these records as a batch whose keys and values are objects, which may be this batch itself. */
    Batch asObjects();
}
