package dev.gyre.stream.api;

import java.util.List;
import java.util.Optional;

/**
 * A list that belongs to the current key of a {@link ProcessFunction}. Appending reads nothing, and a snapshot writes
 * only the elements that were added or removed. This object and its iterators are valid only during the call in which
 * they were obtained.
 *
 * <p>Elements are not null, must be of a type that the job can serialize, and must not be modified. Iteration is lazy and
 * in the order of addition. The list may be changed meanwhile, and iterators support {@code remove}.
 *
 * @param <E> the type of the elements
 */
public interface ListState<E> extends Iterable<E> {
    /** Appends an element. */
    void add(E element);

    /** Removes and returns the oldest element, or returns empty if there is none. */
    Optional<E> pollFirst();

    /** Removes all elements. */
    void clear();

    /** Returns whether the list has no elements. */
    boolean isEmpty();

    /** Returns the number of elements. With a time to live, the first call for a key counts them. */
    long size();

    /** Returns an unmodifiable copy of the whole list, which stays valid after the call. */
    List<E> toList();
}
