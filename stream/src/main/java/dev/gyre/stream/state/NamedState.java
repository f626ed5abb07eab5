package dev.gyre.stream.state;

import org.jspecify.annotations.Nullable;

/**
 * An entry of one of an operator's several states, as {@link ObservedTypes} receives it. The types of each state are
 * tracked apart from those of the others.
 *
 * @param sortKey the entry's key if the state is a map, and otherwise null
 */
record NamedState(
        String name, @Nullable Object sortKey, @Nullable Object value) {}
