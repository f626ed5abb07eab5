package dev.gyre.stream.table;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.MapState;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.ProcessFunction;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.process.BuiltInFunction;
import java.util.List;

/**
 * Aggregates the last {@code size} records of a key after every {@code slide} records. It keeps one accumulator for
 * each open window, under the number of the record that completes it, and never merges or stores records.
 */
public record CountWindows<K, T, A, R>(int size, int slide, Aggregate<? super T, A, ? extends R> aggregate)
        implements ProcessFunction<K, T, R>, BuiltInFunction {
    /** The number of records since the key last had no open window. */
    private static final StateSpec<State<Long>> COUNT = StateSpec.value("count");

    private static final StateSpec<MapState<Long, Object>> WINDOWS = StateSpec.map("windows");

    /**
     * Validates the size and the slide.
     *
     * @throws IllegalArgumentException if they are out of range
     */
    public CountWindows {
        var windows = "count windows of " + size + " records every " + slide;
        if (slide <= 0 || size < slide) {
            throw new IllegalArgumentException(windows + ": the slide must be positive and must not exceed the size");
        }
        if ((size - 1) / slide >= Windows.Aligned.MAX_OVERLAP) {
            throw new IllegalArgumentException(windows + ": a record would be in more than "
                    + Windows.Aligned.MAX_OVERLAP + " windows; use a larger slide");
        }
    }

    @Override
    public List<StateSpec<?>> rowStates() {
        return List.of(WINDOWS);
    }

    @Override
    public List<StateSpec<?>> states() {
        return Retained.orDropped(COUNT, WINDOWS);
    }

    @Override
    @SuppressWarnings("unchecked") // the state holds this aggregate's accumulators
    public void onRecord(T record, ProcessContext<K, R> context) {
        var count = context.state(COUNT);
        var windows = (MapState<Long, A>) context.state(WINDOWS);
        long number = count.orElse(0L) + 1;
        for (long last = Math.ceilDiv(number, slide) * slide; last < number + size; last += slide) {
            A accumulator = aggregate.add(windows.get(last).orElseGet(aggregate::create), record);
            if (last == number) {
                windows.remove(last);
                context.emit(aggregate.result(accumulator));
            } else {
                windows.put(last, accumulator);
            }
        }
        if (size == slide && number == size) {
            count.clear();
        } else {
            count.set(number);
        }
    }
}
