package dev.gyre.core.loop;

/**
 * A request that is another way to write an ordinary one. The node's authorizer decides on the ordinary request, so that
 * its rules hold for both.
 */
public interface Alias {
    /** Returns the ordinary request, or this one if there is none. */
    Object standsFor();
}
