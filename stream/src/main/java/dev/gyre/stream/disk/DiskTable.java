package dev.gyre.stream.disk;

import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.rows.Preamble;
import dev.gyre.stream.rows.RowsReference;
import dev.gyre.stream.state.GroupStates;
import dev.gyre.stream.state.StateTable;
import dev.gyre.stream.state.ValueFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A table on disk. The row of a key holds its value, so a row's key and value together are an entry of a section.
 */
final class DiskTable extends DiskRows<DiskTable.Entry> implements StateTable {
    private final ValueFormat format;
    private int size;
    private int currentHash;

    /** The row of a key. */
    final class Entry extends KeyRow {
        private @Nullable Object value;

        /** The value in its stored form, if it is dirty and has not changed since it was measured. */
        private byte @Nullable [] encoded;

        private int valueBytes;

        Entry(Object key) {
            super(key);
        }

        @Override
        boolean isVacant() {
            return value == null;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // rows are compared by identity
        boolean isPinned() {
            return current() == this;
        }

        @Override
        long measure() {
            if (changes > 0) {
                encode();
            }
            int keyBytes = value == null ? 0 : rowKey(this).length;
            return overheadBytes() + (long) HEAP_PER_BYTE * (keyBytes + valueBytes);
        }

        private byte[] encode() {
            if (encoded == null) {
                var stored = value == null ? null : format.toStored().apply(value);
                encoded = codec.encode(out -> out.write(stored));
                valueBytes = encoded.length;
            }
            return encoded;
        }

        @Override
        void writeTo(RowStore.Batch batch) {
            var bytes = encode();
            encoded = null;
            if (value != null) {
                format.observer().accept(value, codec.stateTypes);
            }
            store(this, value == null ? null : bytes, batch);
        }

        @Override
        void evicted() {
            forget(this);
        }
    }

    DiskTable(RowCache cache, RowCodec codec, ValueFormat format) {
        super(cache, codec);
        this.format = format;
    }

    @Override
    Entry decode(Object key, byte @Nullable [] value) {
        var entry = new Entry(key);
        if (value != null) {
            entry.value = decodeValue(value);
            entry.valueBytes = value.length;
        }
        return entry;
    }

    private Object decodeValue(byte[] bytes) {
        var value = format.fromStored().apply(codec.decode(bytes, 0));
        if (codec.stateTypes.isIncomplete()) {
            format.observer().accept(value, codec.stateTypes);
        }
        return value;
    }

    @Override
    public @Nullable Object select(Object key, int hash) {
        currentHash = hash;
        return lookUp(key).value;
    }

    @Override
    public void set(Object value) {
        update(Objects.requireNonNull(value, "state must not be null"));
    }

    @Override
    public void remove() {
        if (!Objects.requireNonNull(current()).isVacant()) {
            update(null);
        }
    }

    private void update(@Nullable Object value) {
        var entry = Objects.requireNonNull(current());
        size += (value == null ? 0 : 1) - (entry.value == null ? 0 : 1);
        entry.value = value;
        entry.encoded = null;
        cache.changed(entry);
        noteChange(entry.key, currentHash);
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public ValueFormat format() {
        return format;
    }

    @Override
    public void forEachEntry(Visitor visitor) {
        var all = allCached();
        if (all.isEmpty()) {
            scan((key, value) -> visitor.visit(key, KeyHash.of(key), decodeValue(value)));
            return;
        }
        for (var entry : List.copyOf(all.get())) { // a lookup by the visitor may evict rows
            if (entry.value != null) {
                visitor.visit(entry.key, KeyHash.of(entry.key), entry.value);
            }
        }
    }

    @Override
    public void readFrom(ValueReader in) {
        long count = GroupStates.readLong(in);
        if (count == RowsReference.MARKER) {
            restore(in, this::readFrom);
        } else {
            readEntries(count, in);
        }
    }

    @Override
    Preamble newPreamble() {
        return codec.preamble(out -> {}, new byte[0], new byte[0]);
    }

    @Override
    boolean hasLayoutOf(Preamble stored) {
        return stored.isOfTable();
    }

    @Override
    void writeDetails(ValueWriter out) {}

    @Override
    void readDetails(RowsReference reference, ValueReader in) {
        size = Math.toIntExact(reference.keys());
    }
}
