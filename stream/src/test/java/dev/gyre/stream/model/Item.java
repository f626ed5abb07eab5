package dev.gyre.stream.model;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A record of a stream, with its key and its timestamp. */
public record Item(long key, long value, long time) {
    /** The number of different values. */
    static final int VALUES = 20;

    static final long SECOND = 1_000_000_000;

    /** The order in which an operator with the natural tie-break gets its records. */
    static final Comparator<Item> ORDER =
            Comparator.comparingLong(Item::time).thenComparingLong(Item::value).thenComparingLong(Item::key);

    /** Returns a value that depends on both arguments and on their order. */
    static long combine(long left, long right) {
        return Math.floorMod(3 * left + right + 1, VALUES);
    }

    /** Combines two values, either of which may be missing. */
    static long combine(Optional<Long> left, Optional<Long> right) {
        return combine(left.orElse(-2L), right.orElse(-1L));
    }

    static long sum(Collection<Item> items) {
        return items.stream().mapToLong(Item::value).sum() % VALUES;
    }

    /** Returns the records of each key in {@link #ORDER}. */
    static Collection<List<Item>> byKey(List<Item> items) {
        return items.stream()
                .sorted(ORDER)
                .collect(Collectors.groupingBy(Item::key, TreeMap::new, Collectors.toList()))
                .values();
    }

    Item with(long otherValue) {
        return new Item(key, otherValue, time);
    }
}
