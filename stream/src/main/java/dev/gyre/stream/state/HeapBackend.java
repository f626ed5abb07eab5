package dev.gyre.stream.state;

/** The backend that keeps all state as objects and primitive arrays on the Java heap. */
public enum HeapBackend implements StateBackend {
    /** The only instance; the backend itself has no state. */
    INSTANCE;

    @Override
    public SlotTable newTable(ValueFormat format) {
        return new ObjectTable(format);
    }

    @Override
    public SlotTable grown(SlotTable table, Object key) {
        boolean isWorthPacking =
                table instanceof ObjectTable && table.size() >= PackedTable.MIN_KEYS && PackedTable.isPackable(key);
        return isWorthPacking && table.format().equals(ValueFormat.IDENTITY) ? PackedTable.copyOf(table) : table;
    }

    @Override
    public SlotTable newTableLike(SlotTable previous) {
        return previous instanceof PackedTable packed && packed.size() >= PackedTable.MIN_KEYS
                ? packed.successor()
                : newTable(previous.format());
    }

    @Override
    public StateTable newLongTable(long initial) {
        return new LongLongTable(initial);
    }
}
