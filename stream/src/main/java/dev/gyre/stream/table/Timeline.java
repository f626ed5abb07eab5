package dev.gyre.stream.table;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.MapState;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.StateSpec;
import java.util.List;
import java.util.Map;

/**
 * The records of one key and one input of a join, sorted by time. Each is an entry of its own, under the list of its
 * timestamp and a number that tells it from the others of that timestamp.
 */
final class Timeline<T> {
    static final StateSpec<MapState<List<Long>, Object>> LEFT = StateSpec.map("left");
    static final StateSpec<MapState<List<Long>, Object>> RIGHT = StateSpec.map("right");

    private final MapState<List<Long>, T> records;

    /** Receives a record together with its place, whose first element is its timestamp. */
    interface Visitor<T> {
        void visit(List<Long> place, T record);
    }

    @SuppressWarnings("unchecked") // each input has records of one type
    Timeline(StateSpec<MapState<List<Long>, Object>> side, ProcessContext<?, ?> context) {
        records = (MapState<List<Long>, T>) context.state(side);
    }

    void add(long time, T record) {
        long number = records.floor(List.of(time, Long.MAX_VALUE))
                .map(Map.Entry::getKey)
                .filter(place -> place.getFirst() == time)
                .map(place -> place.getLast() + 1)
                .orElse(0L);
        records.put(List.of(time, number), record);
    }

    void replace(List<Long> place, T record) {
        records.put(place, record);
    }

    void remove(List<Long> place) {
        records.remove(place);
    }

    boolean hasAny(TimeRange range) {
        return records.ceiling(List.of(range.start()))
                .filter(first -> range.contains(first.getKey().getFirst()))
                .isPresent();
    }

    /** Visits the records in {@code range}, which may be replaced or removed meanwhile. */
    void forEach(TimeRange range, Visitor<T> visitor) {
        for (var entry : records.ascendingFrom(List.of(range.start()))) {
            if (!range.contains(entry.getKey().getFirst())) {
                return;
            }
            visitor.visit(entry.getKey(), entry.getValue());
        }
    }

    /** Returns the times whose sum with {@code delay} is at most {@code time}, given that sums are clamped. */
    static TimeRange expiredAt(long time, long delay) {
        return new TimeRange(Long.MIN_VALUE, time == Long.MAX_VALUE ? time : EventTime.minus(time, delay));
    }
}
