package dev.gyre.stream.api;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A change of one row of a table: an insertion, an update or a deletion. At least one of the two values is present.
 * The key of the row travels beside the change, as for any record of a keyed stream.
 *
 * <p>Every job can serialize changes of {@linkplain dev.gyre.stream.codec.Types values that it can serialize}; this
 * class needs no registration.
 *
 * @param before the row before the change; empty for an insertion
 * @param after the row after the change; empty for a deletion
 * @param <V> the type of the rows
 */
public record Change<V>(Optional<V> before, Optional<V> after) {
    /**
     * Validates the values.
     *
     * @throws IllegalArgumentException if both are empty
     */
    public Change {
        Objects.requireNonNull(before, "before");
        Objects.requireNonNull(after, "after");
        if (before.isEmpty() && after.isEmpty()) {
            throw new IllegalArgumentException("a change needs a row before or after it, but both were empty");
        }
    }

    /** Returns the insertion of {@code row}. */
    public static <V> Change<V> insert(V row) {
        return new Change<>(Optional.empty(), Optional.of(row));
    }

    /** Returns the replacement of {@code before} by {@code after}. */
    public static <V> Change<V> update(V before, V after) {
        return new Change<>(Optional.of(before), Optional.of(after));
    }

    /** Returns the deletion of {@code row}. */
    public static <V> Change<V> delete(V row) {
        return new Change<>(Optional.of(row), Optional.empty());
    }

    /** Returns the change from {@code before} to {@code after}, or nothing if they are equal or both empty. */
    public static <V> Optional<Change<V>> between(Optional<V> before, Optional<V> after) {
        return before.equals(after) ? Optional.empty() : Optional.of(new Change<>(before, after));
    }

    /** Returns whether there was no row before this change. */
    public boolean isInsert() {
        return before.isEmpty();
    }

    /** Returns whether there is no row after this change. */
    public boolean isDelete() {
        return after.isEmpty();
    }

    /** Returns the row after this change or, for a deletion, the row that was deleted. */
    public V row() {
        return after.isPresent() ? after.get() : before.orElseThrow();
    }

    /**
     * Returns this change with {@code function} applied to both of its values.
     *
     * @param function a function that does not return null
     */
    public <U> Change<U> map(Function<? super V, ? extends U> function) {
        Function<V, U> checked = row -> Objects.requireNonNull(function.apply(row), "a row must not be null");
        return new Change<>(before.map(checked), after.map(checked));
    }

    /**
     * Returns this change as it appears in a table of only the rows that match {@code predicate}. An update becomes an
     * insertion or a deletion if one of its values matches, and nothing is left of a change of which none does.
     */
    public Optional<Change<V>> filter(Predicate<? super V> predicate) {
        return between(before.filter(predicate), after.filter(predicate));
    }

    /** Returns {@code +row} for an insertion, {@code -row} for a deletion, and {@code before -> after} otherwise. */
    @Override
    public String toString() {
        if (isInsert()) {
            return "+" + row();
        }
        return isDelete() ? "-" + row() : before.orElseThrow() + " -> " + row();
    }
}
