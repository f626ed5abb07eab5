package dev.gyre.stream.state;

import org.jspecify.annotations.Nullable;

/**
 * The destinations of a stored key group's entries while state is re-keyed, because the hashes of its keys or the number
 * of key groups have changed.
 *
 * @param <G> the state of one key group
 */
public interface KeyMove<G extends GroupState> {
    /** Returns the state of the group that a key with this hash belongs to, or null if another worker owns it. */
    @Nullable G destination(int hash);

    /** Returns the exception to throw if the destination already has an entry for {@code key}. */
    RuntimeException collision(Object key);
}
