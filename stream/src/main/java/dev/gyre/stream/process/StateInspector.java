package dev.gyre.stream.process;

import dev.gyre.stream.exchange.KeyHash;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the state of single keys from a key group that a {@link ProcessOperator} has decoded and does not own. */
public final class StateInspector {
    private final ProcessDefinition definition;
    private final ProcessGroup group;
    private final Cursor cursor;
    private final long watermark;

    StateInspector(ProcessDefinition definition, ProcessGroup group, long snapshotWatermark) {
        this.definition = definition;
        this.group = group;
        this.cursor = new Cursor(group, group.store.layout().types());
        this.watermark = Math.max(group.watermark, snapshotWatermark);
    }

    /** Passes each key that may have state to {@code action}. */
    public void forEachKey(Consumer<Object> action) {
        group.store.forEachKey((key, hash) -> action.accept(key));
    }

    /**
     * Returns a copy of one state of a key: the value, a map in the order of its keys, or a list. The result is empty if
     * the key has none, if it has expired, or if the function does not declare that state.
     */
    public Optional<Object> contents(Object key, String state) {
        return view(key, state).flatMap(StateView::contents);
    }

    /** Returns the value of one entry of a map state; otherwise like {@link #contents}. */
    public Optional<Object> entry(Object key, String state, Object mapKey) {
        return view(key, state).flatMap(map -> ((MapView) map).get(mapKey));
    }

    private Optional<StateView> view(Object key, String state) {
        int column = group.store.layout().indexOf(state);
        cursor.moveTo(group, key, KeyHash.of(key), watermark);
        return column < 0 ? Optional.empty() : Optional.of(StateView.of(definition, column, cursor));
    }
}
