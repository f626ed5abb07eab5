package dev.gyre.stream.api;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The result of {@link Aggregate#top}. Its accumulator is an immutable list, which is cheap to snapshot and to emit.
 */
record TopAggregate<T>(int limit, Comparator<? super T> order) implements Aggregate<T, List<T>, List<T>> {
    TopAggregate {
        if (limit <= 0) {
            throw new IllegalArgumentException("top: the number of records must be positive, but was " + limit);
        }
    }

    @Override
    public List<T> create() {
        return List.of();
    }

    @Override
    public List<T> add(List<T> top, T record) {
        int rank = top.size();
        while (rank > 0 && order.compare(record, top.get(rank - 1)) > 0) {
            rank--;
        }
        if (rank >= limit) {
            return top;
        }
        var extended = new ArrayList<>(top.subList(0, Math.min(top.size(), limit - 1)));
        extended.add(rank, record);
        return List.copyOf(extended);
    }

    @Override
    public List<T> merge(List<T> earlier, List<T> later) {
        var top = earlier;
        for (var record : later) {
            top = add(top, record);
        }
        return top;
    }

    @Override
    public List<T> result(List<T> top) {
        // A stored accumulator is longer if the program has lowered the limit.
        return top.size() > limit ? List.copyOf(top.subList(0, limit)) : top;
    }
}
