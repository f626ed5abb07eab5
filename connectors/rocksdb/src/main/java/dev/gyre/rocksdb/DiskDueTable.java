package dev.gyre.rocksdb;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.state.DisplayText;
import dev.gyre.stream.state.DueQueue;
import dev.gyre.stream.state.DueTable;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link DueTable} on disk. The row of a key holds its entry as a section has it, followed by the place of each of the
 * entry's items in the {@linkplain DiskDueQueue queues}. An entry that is read back is therefore queued exactly as it was,
 * and the order of the output does not depend on the cache.
 *
 * <p>The caller changes the open entry without saying so. A row therefore becomes dirty when it is opened, and must be
 * neither measured nor written until it is closed. That holds because the table <b>shares its cache with no other</b>, and
 * makes room in it only when it looks up a key.
 */
final class DiskDueTable<E extends DueTable.Entry> extends DiskRows<DiskDueTable<E>.EntryRow>
        implements DueTable<E>, DiskDueQueue.Items {
    /** The heap of an item apart from its data. Some entries hold small collections, which take about this much too. */
    private static final int HEAP_PER_ITEM = 150;

    private final Format<E> format;
    private final Pages pages;
    private int size;
    private long lastSequence;

    /** The row of a key. */
    final class EntryRow extends KeyRow {
        /** The entry, which stays here after its removal until that has been logged. */
        private @Nullable E entry;

        private boolean isPresent;
        private boolean isTouched;

        /** The entry in its stored form, if the row is dirty and has not been opened since it was measured. */
        private byte @Nullable [] encoded;

        private int entryBytes;

        /** The bytes of the stored row that a section does not have. */
        private int internalBytes;

        EntryRow(Object key) {
            super(key);
        }

        @Override
        boolean isVacant() {
            return !isPresent;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // rows are compared by identity
        boolean isPinned() {
            return current() == this;
        }

        @Override
        long measure() {
            if (isPresent && changes > 0) {
                encode();
            }
            long bytes = OVERHEAD_BYTES + (long) HEAP_PER_BYTE * entryBytes;
            for (DueQueue.Item item = entry; item != null; item = item.nextItem()) {
                bytes += HEAP_PER_ITEM;
            }
            return bytes;
        }

        private byte[] encode() {
            if (encoded == null) {
                encoded = codec.encode(out -> format.write(Objects.requireNonNull(entry), out));
                entryBytes = encoded.length;
            }
            return encoded;
        }

        @Override
        void writeTo(Database.Batch batch) {
            var log = log();
            if (log != null && isTouched && (isPresent || storedBytes > 0)) {
                log.append(encode());
                cache.trimLater(log);
            }
            store(this, isPresent ? toStored(Objects.requireNonNull(entry)) : null, batch);
            int internal = isPresent ? storedBytes - Database.RANGE_BYTES - entryBytes : 0;
            resizeStored(internalBytes - internal);
            internalBytes = internal;
            isTouched = false;
            encoded = null;
            if (!isPresent) {
                entry = null;
                entryBytes = 0;
            }
        }

        private byte[] toStored(E present) {
            format.observe(present, codec.stateTypes);
            var bytes = encode();
            return codec.build(row -> {
                row.writeBytes(bytes);
                writePlaces(present, row);
            });
        }

        @Override
        void evicted() {
            forget(this);
        }
    }

    /** Creates an empty table. Nothing else may use {@code cache}. */
    DiskDueTable(RowCache cache, RowCodec codec, Format<E> format) {
        super(cache, codec);
        this.format = format;
        this.pages = new Pages(cache, codec, bytes -> {}); // the queues are no part of a section
    }

    /** Writes the sequence number and the time of each item, or only 0 for one that is not queued. */
    private static void writePlaces(DueQueue.Item entry, BytesOut row) {
        for (var item = entry; item != null; item = item.nextItem()) {
            row.writeVarint(item.isQueued() ? item.sequence() : 0);
            if (item.isQueued()) {
                row.writeZigzag(item.dueAt());
            }
        }
    }

    private static void readPlaces(DueQueue.Item entry, BytesIn row) {
        for (var item = entry; item != null; item = item.nextItem()) {
            long sequence = row.readVarint();
            if (sequence != 0) {
                item.markQueued(row.readZigzag(), sequence);
            }
        }
    }

    private static BytesIn reader(byte[] row) {
        return new BytesIn(row, "a row on disk");
    }

    @Override
    EntryRow decode(Object key, byte @Nullable [] value) {
        var row = new EntryRow(key);
        if (value != null) {
            var in = reader(value);
            var bytes = in.readBytes();
            var entry = codec.decode(bytes, format::read);
            readPlaces(entry, in);
            row.entry = entry;
            row.isPresent = true;
            row.entryBytes = bytes.length;
            row.internalBytes = rowKey(row).length - Database.RANGE_BYTES + value.length - bytes.length;
        }
        return row;
    }

    @Override
    public <T extends DueQueue.Item> DueQueue<T> newQueue() {
        return new DiskDueQueue<>(this, pages, codec);
    }

    @Override
    public @Nullable E get(Object key, int hash) {
        return open(key);
    }

    private @Nullable E open(Object key) {
        var row = lookUp(key);
        if (!row.isPresent) {
            return null;
        }
        markDirty(row);
        return row.entry;
    }

    private void markDirty(EntryRow row) {
        row.encoded = null;
        cache.changed(row);
    }

    @Override
    public DueQueue.Item open(Object key, long sequence) {
        for (DueQueue.Item item = open(key); item != null; item = item.nextItem()) {
            if (item.isQueued() && item.sequence() == sequence) {
                return item;
            }
        }
        throw new PermanentFailure(
                "keyed state",
                "of the key " + DisplayText.of(key) + " is due, but is not on disk: " + DiskTable.KEY_RULES);
    }

    private EntryRow openRow() {
        return Objects.requireNonNull(current());
    }

    @Override
    public Object openKey() {
        return openRow().key;
    }

    @Override
    public long nextSequence() {
        return ++lastSequence;
    }

    @Override
    public void add(E entry) {
        var row = lookUp(entry.key);
        size += row.isPresent ? 0 : 1;
        row.entry = entry;
        row.isPresent = true;
        markDirty(row);
        noteChange(entry.key, entry.hash);
    }

    @Override
    public void remove(E entry) {
        openRow().isPresent = false;
        size--;
    }

    @Override
    public void touch(E entry) {
        openRow().isTouched = true;
        noteChange(entry.key, entry.hash);
    }

    @Override
    public void drain(Consumer<E> action) {
        scan((key, value) -> action.accept(codec.decode(reader(value).readBytes(), format::read)));
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public boolean isEmpty() {
        return size == 0;
    }

    @Override
    public long entryCount() {
        return size;
    }

    @Override
    void writeRows(Database.View view, long entries, ValueWriter out) {
        if (entries > 0) { // a value must follow the declarations
            codec.declareTypes(out);
        }
        var rows = new long[1];
        view.scan(range(), (key, value) -> {
            var entry = reader(value).readBytes();
            out.append(entry, 0, entry.length);
            rows[0]++;
        });
        DiskTable.checkCount(rows[0], entries);
    }

    @Override
    void writeLog(ChangeLog changes, ValueWriter out) {
        codec.declareTypes(out);
        out.writeLong(changes.entries());
        changes.copyTo(out);
    }

    @Override
    public void discard() {
        pages.discard();
        super.discard();
    }
}
