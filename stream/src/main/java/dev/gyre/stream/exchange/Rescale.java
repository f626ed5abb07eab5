package dev.gyre.stream.exchange;

import dev.gyre.core.Internal;

/**
 * A change of the assignment of key groups. Every marker carries one, so a worker can act on a marker even before it
 * has applied the corresponding control entry.
 *
 * @param from the assignment before the marker
 * @param to the assignment after the marker
 * @hidden
 */
@Internal
public record Rescale(Assignment from, Assignment to) {
    /** Returns the version of the new assignment, which identifies the rescale. */
    public long version() {
        return to.version();
    }

    /** Returns whether the owner of a key group changes. */
    public boolean moves(int group) {
        return from.owner(group) != to.owner(group);
    }
}
