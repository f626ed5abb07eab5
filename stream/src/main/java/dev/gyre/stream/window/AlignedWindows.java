package dev.gyre.stream.window;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.WindowResult;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.state.SlotTable;
import dev.gyre.stream.state.StateBackend;
import java.util.Optional;

/**
 * The operator that aggregates records in windows whose bounds are the same for all keys: tumbling, sliding and
 * calendar windows. For tumbling windows, its input may also contain {@link PreAggregatedValue}s from a
 * {@link Combiner}.
 */
public final class AlignedWindows extends EventTimeOperator<AlignedWindowState> implements AlignedWindowState.Listener {
    private final WindowAssigner assigner;
    private final Aggregate<Object, Object, Object> aggregate;

    public AlignedWindows(
            Settings settings,
            WindowAssigner assigner,
            Aggregate<Object, Object, Object> aggregate,
            int groups,
            StateBackend backend,
            Operator next) {
        super(settings, groups, backend, next);
        this.assigner = assigner;
        this.aggregate = aggregate;
    }

    @Override
    public void record(Object key, int hash, Object value, long time) {
        var group = writableState(key, hash);
        if (time < group.selectedFrom || time > group.selectedTo) {
            assigner.select(group, time, lateness);
        }
        var only = group.onlyTable;
        if (only != null) {
            add(only, key, hash, value);
        } else {
            addToEach(group.selected, key, hash, value, time);
        }
    }

    private void addToEach(AlignedWindowState.Pane[] panes, Object key, int hash, Object value, long time) {
        if (panes.length == 0) {
            handleLate(key, hash, value, time);
        }
        if (aggregate instanceof Aggregates.Guarded && panes.length > 1) {
            tryEach(panes, key, hash, value);
        }
        for (var pane : panes) {
            var accumulator = add(pane.table, key, hash, value);
            if (pane.isFired) {
                fire(pane, key, hash, accumulator);
            }
        }
    }

    /**
     * Adds the record to a copy of each accumulator first, so that a record that fails in one window is added to none.
     */
    private void tryEach(AlignedWindowState.Pane[] panes, Object key, int hash, Object value) {
        for (var pane : panes) {
            var before = pane.table.get(key, hash);
            aggregate.add(before == null ? aggregate.create() : before, value);
        }
    }

    @SuppressWarnings("ReferenceEquality") // detects an accumulator that was updated in place
    private Object add(SlotTable table, Object key, int hash, Object value) {
        int slot = table.find(key, hash);
        if (slot < 0) {
            var first = value instanceof PreAggregatedValue(var part, long records) ? part : aggregate.add(aggregate.create(), value);
            table.add(slot, key, hash, first);
            return first;
        }
        var before = table.value(slot);
        var after = value instanceof PreAggregatedValue(var part, long records)
                ? aggregate.merge(before, part)
                : aggregate.add(before, value);
        if (after != before) {
            table.set(slot, after);
        } else {
            table.modified(slot, after);
        }
        return after;
    }

    @Override
    public void fire(AlignedWindowState.Pane pane, Object key, int hash, Object accumulator) {
        next.record(key, hash, new WindowResult<>(pane.start, pane.end(), aggregate.result(accumulator)), pane.last);
    }

    @Override
    void advance(AlignedWindowState group, long time) {
        group.advance(time, lateness, this);
    }

    @Override
    AlignedWindowState create(long watermark) {
        return new AlignedWindowState(backend, watermark, false);
    }

    @Override
    protected Optional<Object> initialValue() {
        return Optional.of(aggregate.create());
    }
}
