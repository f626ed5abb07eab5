package dev.gyre.rocksdb;

import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.ObservedTypes;
import java.util.ArrayList;
import java.util.List;

/**
 * A view of a key group that consists of several tables and of some state on the heap, such as the windows of a group. The
 * group is written at once, except that each table leaves a gap, which a view of that table fills later.
 */
final class FrozenGroup implements GroupState {
    private final BytesOut outline = new BytesOut();
    private final List<Gap> gaps = new ArrayList<>();
    private final ObservedTypes keyTypes = ObservedTypes.ofKeys();
    private final ObservedTypes stateTypes = new ObservedTypes();
    private final boolean isEmpty;
    private final long entries;

    private record Gap(int offset, GroupState table) {}

    private FrozenGroup(GroupState state) {
        isEmpty = state.isEmpty();
        entries = state.entryCount();
    }

    /** Returns a view of a state whose tables each use one of {@code caches}. */
    static FrozenGroup of(GroupState state, List<RowCache> caches, Types types) {
        var view = new FrozenGroup(state);
        state.observeTypes(view.keyTypes, view.stateTypes);
        caches.forEach(cache -> cache.freezing = view);
        try {
            state.write(new ValueWriter(types, view.outline, "a key group"));
        } finally {
            caches.forEach(cache -> cache.freezing = null);
        }
        return view;
    }

    /** Leaves a gap for a table at the current end of the outline. */
    void insert(GroupState table) {
        gaps.add(new Gap(outline.size(), table));
    }

    @Override
    public boolean isEmpty() {
        return isEmpty;
    }

    @Override
    public long entryCount() {
        return entries;
    }

    @Override
    public void observeTypes(ObservedTypes keys, ObservedTypes states) {
        keys.addAll(keyTypes);
        states.addAll(stateTypes);
    }

    /** Writes the group, which must be all of its section, because the outline defines its own types. */
    @Override
    public void write(ValueWriter out) {
        var bytes = outline.toBytes();
        int from = 0;
        for (var gap : gaps) {
            out.append(bytes, from, gap.offset - from);
            gap.table.write(out);
            from = gap.offset;
        }
        out.append(bytes, from, bytes.length - from);
    }

    @Override
    public void discard() {
        gaps.forEach(gap -> gap.table.discard());
    }
}
