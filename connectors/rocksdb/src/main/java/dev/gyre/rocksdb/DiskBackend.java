package dev.gyre.rocksdb;

import dev.gyre.stream.codec.Types;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.HeapBackend;
import dev.gyre.stream.state.OrderedStore;
import dev.gyre.stream.state.SlotTable;
import dev.gyre.stream.state.StateBackend;
import dev.gyre.stream.state.StoreLayout;
import dev.gyre.stream.state.ValueFormat;
import java.util.Optional;

/** The backend on one database. Each table or store that it creates is a key group, with a cache of its own. */
record DiskBackend(Database database, CacheBudget budget, Types types) implements StateBackend {
    /** Stands for the operator in the errors of a table, which does not know whose it is. */
    private static final String UNNAMED = "keyed state";

    @Override
    public StateBackend forGroup() {
        return new OfGroup(newCache(), new RowCodec(UNNAMED, types), types);
    }

    @Override
    public SlotTable newTable(ValueFormat format) {
        return forGroup().newTable(format);
    }

    @Override
    public OrderedStore newStore(StoreLayout layout) {
        return new DiskStore(newCache(), new RowCodec(layout.operator(), types), layout);
    }

    @Override
    public SlotTable newResidentTable() {
        return HeapBackend.INSTANCE.newResidentTable();
    }

    private RowCache newCache() {
        return new RowCache(database, budget);
    }

    /** The backend of one key group, whose tables share a cache. */
    private record OfGroup(RowCache cache, RowCodec codec, Types types) implements StateBackend {
        @Override
        public SlotTable newTable(ValueFormat format) {
            return new DiskTable(cache, codec, format);
        }

        @Override
        public SlotTable newResidentTable() {
            return HeapBackend.INSTANCE.newResidentTable();
        }

        @Override
        public Optional<GroupState> freeze(GroupState state) {
            return Optional.of(FrozenGroup.of(state, cache, types));
        }
    }
}
