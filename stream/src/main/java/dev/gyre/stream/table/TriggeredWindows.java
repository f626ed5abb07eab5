package dev.gyre.stream.table;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.MapState;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.ProcessFunction;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.api.Trigger;
import dev.gyre.stream.api.WindowUpdate;
import dev.gyre.stream.process.LateOutput;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Aggregates windows in time order, and emits early results when a trigger asks for them. Results are emitted only by
 * timers, which fire after the records of their time, so a window changes at most once per timestamp.
 */
public record TriggeredWindows<K, T, A, R>(
        WindowLayout layout,
        Aggregate<? super T, A, ? extends R> aggregate,
        Trigger<? super T> trigger,
        ValueCopier copier)
        implements ProcessFunction<K, T, Change<WindowUpdate<R>>> {
    /** The open windows by their starts. */
    private static final StateSpec<MapState<Long, Object>> WINDOWS = StateSpec.map("windows");

    /**
     * An open window.
     *
     * @param last the last instant of the window
     * @param dueAt the time of its next early result, or {@link Trigger#NEVER}
     * @param emitted its latest early result
     */
    public record OpenWindow<A, R>(
            long last, long count, long dueAt, A accumulator, Optional<WindowUpdate<R>> emitted) {
        long timer() {
            return Math.min(dueAt, last);
        }
    }

    @Override
    public List<StateSpec<?>> states() {
        return List.of(WINDOWS);
    }

    @Override
    public void onRecord(T record, ProcessContext<K, Change<WindowUpdate<R>>> context) {
        var windows = windows(context);
        Supplier<Optional<TimeRange>> newest = () -> windows.last()
                .map(open -> new TimeRange(open.getKey(), open.getValue().last()));
        boolean isAdded = false;
        for (var range : layout.windowsOf(context.time(), Rows.isLate(context), newest)) {
            if (range.last() > context.watermark()) {
                add(record, range, context);
                isAdded = true;
            }
        }
        if (!isAdded) {
            ((LateOutput) context).late(0, record);
        }
    }

    private void add(T record, TimeRange range, ProcessContext<K, ?> context) {
        var windows = windows(context);
        var stored = windows.get(range.start());
        var old = stored.orElseGet(
                () -> new OpenWindow<>(range.last(), 0, Trigger.NEVER, aggregate.create(), Optional.empty()));
        long count = old.count() + 1;
        long dueAt = Math.max(trigger.dueAt(record, context.time(), count), Rows.effectiveTime(context));
        var window = new OpenWindow<>(
                range.last(),
                count,
                Math.min(old.dueAt(), dueAt),
                aggregate.add(old.accumulator(), record),
                old.emitted());
        windows.put(range.start(), window);
        boolean hasGrown = window.last() != old.last();
        if (hasGrown) {
            context.cancelTimer(old.timer()); // only a session grows, and its key has no other window
        }
        if (stored.isEmpty() || hasGrown || window.timer() != old.timer()) {
            context.setTimer(window.timer());
        }
    }

    @Override
    public void onTimer(long time, ProcessContext<K, Change<WindowUpdate<R>>> context) {
        var windows = windows(context);
        for (var entry : windows) {
            long start = entry.getKey();
            var window = entry.getValue();
            if (window.last() <= time) {
                emit(start, window, true, context);
                windows.remove(start);
            } else if (window.dueAt() <= time) {
                var emitted = Optional.of(emit(start, window, false, context));
                windows.put(
                        start,
                        new OpenWindow<>(window.last(), window.count(), Trigger.NEVER, window.accumulator(), emitted));
                context.setTimer(window.last());
            }
        }
    }

    private WindowUpdate<R> emit(
            long start, OpenWindow<A, R> window, boolean isFinal, Output<Change<WindowUpdate<R>>> out) {
        R value = copier.copy(aggregate.result(window.accumulator()));
        var update = new WindowUpdate<>(start, EventTime.plus(window.last(), 1), value, isFinal);
        Change.between(window.emitted(), Optional.of(update)).ifPresent(out::emit);
        return update;
    }

    @SuppressWarnings("unchecked") // the state holds the windows of this aggregate
    private MapState<Long, OpenWindow<A, R>> windows(ProcessContext<K, ?> context) {
        return (MapState<Long, OpenWindow<A, R>>) (MapState<Long, ?>) context.state(WINDOWS);
    }
}
