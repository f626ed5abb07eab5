package dev.gyre.stream.disk;

import static dev.gyre.stream.rows.RowsReference.RANGE_BYTES;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.rows.GroupExport;
import dev.gyre.stream.rows.Outlines;
import dev.gyre.stream.rows.Preamble;
import dev.gyre.stream.rows.RowsReference;
import dev.gyre.stream.rows.StoredTypes;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.KeyLoader;
import dev.gyre.stream.state.KeyScan;
import dev.gyre.stream.state.NonInlinedCall;
import dev.gyre.stream.state.ObservedTypes;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The base of tables and ordered stores: a range of the database with a row for each key, its cached rows, and its part in
 * snapshots.
 *
 * <p><b>Snapshots.</b> For a {@link RowsSnapshot}, the dirty rows are written back, and the section gets only a reference to
 * the range. A restore {@linkplain #restore attaches} a new instance to that range. A {@link GroupExport} gets a reference too, and any
 * other writer all rows.
 *
 * @param <R> the row of a key
 */
public abstract class DiskRows<R extends KeyRow> implements GroupState {
    final RowCache cache;
    final RowCodec codec;
    private long range;
    /** In the order of insertion, since that of hash codes may differ between runs. */
    private final Map<Object, R> cached = new LinkedHashMap<>();

    /** Includes the keys of all stored rows that are not cached. */
    private final EvictedKeys evicted;

    /** The row that was looked up last. It is pinned. */
    private @Nullable R current;

    private long storedRows;
    private long keyRowBytes;
    /** The number of stored rows that are not cached. While there are none, a miss needs no read. */
    private long uncachedRows;
    /** The size of all stored rows, including those that a subclass keeps in other ranges. */
    private long storedBytes;

    private @Nullable Preamble preamble;
    private int preambleVersion;

    /** The bytes that were written back in order to observe their types, and count towards the next checkpoint. */
    private long unreportedBytes;

    /** The keys with the lowest and the highest hash. A key group is a range of hashes, so they speak for all keys. */
    private @Nullable Object lowestKey;

    private @Nullable Object highestKey;
    private int lowestHash;
    private int highestHash;

    DiskRows(RowCache cache, RowCodec codec) {
        this.cache = cache;
        this.codec = codec;
        this.range = cache.database().newRange();
        this.evicted = new EvictedKeys(cache.budget());
        cache.join(this);
    }

    /** Returns the cache of the key group. */
    public final RowCache cache() {
        return cache;
    }

    /** Returns the row of a key with the given stored value, or a vacant one for null. */
    abstract R decode(Object key, byte @Nullable [] value);

    /** Creates the preamble of the rows. */
    abstract Preamble newPreamble();

    /** Returns the range of the pages, or 0 if there are none. */
    long pageRange() {
        return 0;
    }

    /** Writes what a subclass keeps only in memory. */
    abstract void writeDetails(ValueWriter out);

    /** Reads what {@link #writeDetails} has written for a reference. */
    abstract void readDetails(RowsReference reference, ValueReader in);

    /** Returns the row of a key, which stays valid until another is looked up. */
    @SuppressWarnings("ReferenceEquality") // a shortcut for the second access of one record
    final R lookUp(Object key) {
        var row = current;
        if (row != null && row.key == key) {
            cache.makeRoom();
            return row;
        }
        current = null;
        if (row != null && row.storedBytes == 0 && row.isVacant()) {
            cache.remove(row);
            cached.remove(row.key);
        }
        cache.makeRoom();
        row = cached.get(key);
        if (row == null) {
            row = NonInlinedCall.get(() -> load(key));
        } else {
            row.wasUsed = !row.isAwaited; // a row that was read ahead has only now been used once
            row.isAwaited = false;
        }
        current = row;
        return row;
    }

    private R load(Object key) {
        var rowKey = uncachedRows == 0 ? null : codec.rowKey(range, key);
        return add(
                key,
                rowKey,
                rowKey != null && evicted.mayContain(rowKey) ? cache.database().get(rowKey) : null);
    }

    @Override
    public final Optional<KeyLoader> newKeyLoader() {
        return uncachedRows == 0 ? Optional.empty() : cache.database().newKeyLoader();
    }

    /** Returns the row to read for {@link #install}, or null if that is not needed, or the cache has no room for it. */
    public final byte @Nullable [] reserve(Object key) {
        if (uncachedRows == 0 || cached.containsKey(key)) {
            return null;
        }
        var rowKey = codec.rowKey(range, key);
        boolean isWanted = evicted.mayContain(rowKey)
                && cache.reserve(Row.OVERHEAD_BYTES + Row.HEAP_PER_BYTE * (keyRowBytes / storedRows));
        return isWanted ? rowKey : null;
    }

    /** Caches a row that was read ahead of its record. */
    public final void install(Object key, byte[] rowKey, byte @Nullable [] value) {
        if (!cached.containsKey(key)) {
            var row = add(key, rowKey, value);
            row.isAwaited = true;
            row.wasUsed = true;
        }
    }

    private R add(Object key, byte @Nullable [] rowKey, byte @Nullable [] value) {
        var row = decode(key, value);
        row.rowKey = rowKey;
        row.remember(value);
        if (value != null) {
            row.storedBytes = rowKey(row).length + value.length;
            uncachedRows--;
        }
        cached.put(key, row);
        cache.add(row);
        return row;
    }

    /** Writes all changes to the database, and returns their size. A subclass that holds some back adds them first. */
    long writeBack() {
        return cache.writeBack();
    }

    @Override
    public final void trimCache() {
        cache.trim();
    }

    /** Lets the cache evict the rows that were used last. */
    void unpin() {
        current = null;
    }

    /** Returns the heap that this instance may keep in use outside the cache. */
    long uncachedBytes() {
        return 0;
    }

    final @Nullable R current() {
        return current;
    }

    final byte[] rowKey(KeyRow row) {
        if (row.rowKey == null) {
            row.rowKey = codec.rowKey(range, row.key);
        }
        return row.rowKey;
    }

    /** Adds the value of a row to a batch, or its deletion if {@code value} is null. */
    final void store(KeyRow row, byte @Nullable [] value, RowStore.Batch batch) {
        if (value == null ? row.storedBytes == 0 : Arrays.equals(value, row.storedValue)) {
            return;
        }
        row.remember(value);
        if (row.storedBytes == 0) {
            codec.keyTypes.observe(row.key);
        }
        batch.set(rowKey(row), value);
        int bytes = value == null ? 0 : rowKey(row).length + value.length;
        storedRows += Integer.signum(bytes) - Integer.signum(row.storedBytes);
        keyRowBytes += bytes - row.storedBytes;
        resizeStored(bytes - row.storedBytes);
        row.storedBytes = bytes;
    }

    final void resizeStored(long difference) {
        storedBytes += difference;
    }

    final void forget(KeyRow row) {
        cached.remove(row.key);
        if (row.storedBytes > 0) {
            uncachedRows++;
            evicted.add(rowKey(row));
        }
    }

    /** Returns the number of keys that have state, without reading the database. */
    public final long keyCount() {
        return uncachedRows
                + cached.values().stream().filter(row -> !row.isVacant()).count();
    }

    /** Returns all rows if the cache has them. */
    final Optional<Collection<R>> allCached() {
        return uncachedRows == 0 ? Optional.of(cached.values()) : Optional.empty();
    }

    /** Visits the key and the stored value of each row. The visitor must not add or remove keys. */
    final void scan(BiConsumer<Object, byte[]> visitor) {
        writeBack();
        cache.database().scan(range, (key, value) -> visitor.accept(codec.decode(key, RANGE_BYTES), value));
    }

    /** Begins a pass over the keys that have a row. */
    public final KeyScan scanKeys() {
        writeBack();
        return new KeyScan() {
            private final RowStore.Scan scan = cache.database().scan(range);
            private int left;

            @Override
            public boolean next(int max, ObjIntConsumer<Object> action) {
                left = max;
                return scan.next((rowKey, value) -> {
                    var key = codec.decode(rowKey, RANGE_BYTES);
                    action.accept(key, KeyHash.of(key));
                    return --left > 0;
                });
            }
        };
    }

    /** Notes that the state of a key has changed. */
    final void noteChange(Object key, int hash) {
        if (lowestKey == null || Integer.compareUnsigned(hash, lowestHash) < 0) {
            lowestKey = key;
            lowestHash = hash;
        }
        if (highestKey == null || Integer.compareUnsigned(hash, highestHash) > 0) {
            highestKey = key;
            highestHash = hash;
        }
    }

    /**
     * Reports the types of all that this key group has stored in this generation. A listener sees only two keys, but a misplaced one
     * if there is any.
     */
    @Override
    public final void observeTypes(ObservedTypes keys, ObservedTypes states) {
        unreportedBytes += writeBack();
        keys.addAll(codec.keyTypes);
        if (lowestKey != null && highestKey != null) {
            keys.observe(lowestKey);
            keys.observe(highestKey);
        }
        states.addAll(codec.stateTypes);
    }

    @Override
    public final void write(ValueWriter out) {
        if (out.isForHeapEstimate()) {
            return;
        }
        if (out.context().orElse(null) instanceof RowsSnapshot snapshot) {
            snapshot.include(cache);
            snapshot.refer(this, unreportedBytes + writeBack(), out);
            unreportedBytes = 0;
        } else if (out.context().orElse(null) instanceof GroupExport export) {
            writeBack();
            export.refer(reference(0, export.outlines()), cache.database(), out);
        } else {
            writeBack();
            var rows = new RowsReference(0, 0, storedRows, range, pageRange(), new byte[0]);
            requireKeys(rows.expand(preamble(), cache.database()::scan, out), rows.keys());
        }
    }

    static void requireKeys(long found, long expected) {
        if (found != expected) {
            throw new PermanentFailure(
                    "keyed state",
                    "has " + found + " keys on disk instead of " + expected
                            + ": a key must not be modified, and a codec"
                            + " must write equal bytes for equal keys, and different bytes for different keys");
        }
    }

    private Preamble preamble() {
        if (preamble == null || preambleVersion != codec.version()) {
            preamble = newPreamble();
            preambleVersion = codec.version();
        }
        return preamble;
    }

    @Override
    public final long bytesOnDisk() {
        return isEmpty() ? 0 : Math.max(storedBytes, cache.bytesPerMember() / Row.HEAP_PER_BYTE);
    }

    /** Returns the size of the stored rows. */
    public final long storedBytes() {
        return storedBytes;
    }

    /** Returns the reference to the rows, which must have been written back, and adds their preamble to {@code outlines}. */
    public final RowsReference reference(int image, Outlines outlines) {
        var details = codec.encode(out -> {
            out.writeLong(keyRowBytes);
            out.writeLong(storedBytes);
            out.write(lowestKey == null || highestKey == null ? List.of() : List.of(lowestKey, highestKey));
            writeDetails(out);
        });
        return new RowsReference(image, outlines.numberOf(preamble()), storedRows, range, pageRange(), details);
    }

    /**
     * Makes this empty instance continue with the rows of a reference, if they have the present form. If a type or a
     * column has changed, the {@link RowRewriter} has to rewrite them. It also finds out whether the constructors of another
     * program change any value.
     *
     * @param in is positioned after the reference's marker
     * @param reader applies a section to this instance
     */
    final void restore(ValueReader in, Consumer<ValueReader> reader) {
        var reference = RowsReference.read(in);
        var image = cache.imageOf(reference);
        var stored = image.preambleOf(reference);
        Runnable convert = () -> image.rewriter.convert(reference, codec.types, reader);
        if (!image.trust.trustsBytes() || !codec.resume(stored, image.trust.trustsCodecs()) || !hasLayoutOf(stored)) {
            convert.run();
        } else if (!image.trust.trustsClasses() && StoredTypes.of(stored).hasApplicationType()) {
            image.rewriter.verify(reference, codec, () -> take(reference, image), convert);
        } else {
            take(reference, image);
        }
    }

    private void take(RowsReference reference, RestoredRows image) {
        if (image.store.equals(cache.database())) {
            image.claim(reference);
            attach(reference);
        } else {
            attach(image.rewriter.copy(reference, cache.database()));
        }
    }

    /** Returns whether stored rows number their columns and sort their entries as this instance does. */
    abstract boolean hasLayoutOf(Preamble stored);

    private void attach(RowsReference reference) {
        range = reference.range();
        storedRows = reference.keys();
        uncachedRows = storedRows;
        if (storedRows > 0) {
            evicted.addAll();
        }
        codec.stateTypes.markIncomplete();
        var in = codec.reader(reference.details(), 0);
        keyRowBytes = (Long) codec.next(in);
        storedBytes = (Long) codec.next(in);
        for (var extreme : (List<?>) codec.next(in)) {
            noteChange(extreme, KeyHash.of(extreme));
        }
        readDetails(reference, in);
    }

    /** Moves the stored rows to another database. Only the {@link RowCache} calls this, for all tables of its group. */
    void moveTo(RowStore target) {
        range = cache.database().move(range, storedRows, target);
        cached.values().forEach(row -> row.rowKey = null);
    }

    @Override
    public void discard() {
        cached.values().forEach(cache::remove);
        cached.clear();
        current = null;
        cache.leave(this);
        cache.database().delete(range, storedRows);
        storedRows = 0;
        uncachedRows = 0;
        evicted.clear();
    }
}
