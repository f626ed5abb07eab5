package dev.gyre.stream.table;

import java.util.Optional;

/** The output of an outer join: two partners, or one record that has none. It is never serialized. */
public record Pair<L, R>(Optional<L> left, Optional<R> right) {
    static <L, R> Pair<L, R> of(L left, R right) {
        return new Pair<>(Optional.of(left), Optional.of(right));
    }

    static <L, R> Pair<L, R> leftOnly(L left) {
        return new Pair<>(Optional.of(left), Optional.empty());
    }

    static <L, R> Pair<L, R> rightOnly(R right) {
        return new Pair<>(Optional.empty(), Optional.of(right));
    }
}
