package dev.gyre.stream.disk;

import dev.gyre.core.InvariantViolation;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.rows.RowsReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The pages of all {@link PagedMap}s of one store: rows in a range of their own, each with a number and some cells. The
 * page that was used last is pinned.
 */
final class Pages {
    private final RowCache cache;
    private final RowCodec codec;
    private long range;
    private final LongConsumer onStoredBytes;
    private final Map<Long, Page> cached = new LinkedHashMap<>();
    private @Nullable Page current;
    private long lastNumber;
    private long count;

    /** The kind of cells in a map. */
    interface Kind {
        /** Returns an empty list in the order of this kind. */
        Cells newCells();

        Cell decode(byte[] bytes);

        /** Returns the item that begins each page, so that it can be copied into a section on its own. */
        byte[] header();

        /** Returns whether the cells concern only the database, and are left out of sections. */
        default boolean isInternal() {
            return false;
        }
    }

    /** A page. It is never empty. */
    final class Page extends Row {
        final long number;
        final Cells cells;
        private final Kind kind;
        private int storedBytes;

        private Page(long number, Kind kind, Cells cells) {
            this.number = number;
            this.kind = kind;
            this.cells = cells;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // rows are compared by identity
        boolean isPinned() {
            return current == this;
        }

        @Override
        long measure() {
            return OVERHEAD_BYTES + cells.heapBytes();
        }

        @Override
        void writeTo(RowStore.Batch batch) {
            var header = kind.header();
            var value = codec.build(row -> {
                RowsReference.writeItem(false, header, row);
                cells.writeTo(row, kind.isInternal());
            });
            batch.set(rowKey(number), value);
            onStoredBytes.accept((long) value.length - storedBytes);
            storedBytes = value.length;
        }

        @Override
        void evicted() {
            cached.remove(number);
        }
    }

    /**
     * Creates an empty set of pages.
     *
     * @param onStoredBytes receives each change of the size of the stored pages
     */
    Pages(RowCache cache, RowCodec codec, LongConsumer onStoredBytes) {
        this.cache = cache;
        this.codec = codec;
        this.range = cache.database().newRange();
        this.onStoredBytes = onStoredBytes;
    }

    long range() {
        return range;
    }

    /** Returns the number of pages. */
    long count() {
        return count;
    }

    private byte[] rowKey(long number) {
        return ByteBuffer.allocate(RowsReference.RANGE_BYTES + Long.BYTES)
                .putLong(range)
                .putLong(number)
                .array();
    }

    /** Returns a page, which stays valid until the cache next makes room after another has been used. */
    Page get(long number, Kind kind) {
        var page = current != null && current.number == number ? current : cached.get(number);
        if (page == null) {
            page = load(number, kind);
        } else {
            page.wasUsed = true;
        }
        current = page;
        return page;
    }

    /** Ends the validity of the page that was used last. */
    void unpin() {
        current = null;
    }

    /** Returns the first cell of a page, without decoding the others. */
    Cell peek(long number, Kind kind) {
        var page = cached.get(number);
        return page == null ? kind.decode(cellsIn(read(number)).getFirst()) : Objects.requireNonNull(page.cells.at(0));
    }

    private byte[] read(long number) {
        var value = cache.database().get(rowKey(number));
        if (value == null) {
            throw new InvariantViolation("page " + number + " of range " + range + " is missing");
        }
        return value;
    }

    private static List<byte[]> cellsIn(byte[] value) {
        var items = new ArrayList<byte[]>();
        RowsReference.forEachItem(value, (isInternal, from, to) -> items.add(Arrays.copyOfRange(value, from, to)));
        return items.subList(1, items.size());
    }

    private Page load(long number, Kind kind) {
        var value = read(number);
        var page = new Page(number, kind, kind.newCells());
        page.storedBytes = value.length;
        cellsIn(value).forEach(item -> page.cells.append(kind.decode(item)));
        cached.put(number, page);
        cache.add(page);
        return page;
    }

    /** Creates a page, and returns its number. */
    long add(Kind kind, Cells cells) {
        var page = new Page(++lastNumber, kind, cells);
        cached.put(page.number, page);
        cache.add(page);
        cache.resized(page);
        count++;
        return page.number;
    }

    void changed(Page page) {
        cache.resized(page);
    }

    /** Deletes pages. They are read for their size, one at a time. */
    void delete(Iterable<Long> numbers) {
        try (var batch = cache.database().newBatch()) {
            for (long number : numbers) {
                var page = cached.remove(number);
                int storedBytes;
                if (page == null) {
                    var value = cache.database().get(rowKey(number));
                    storedBytes = value == null ? 0 : value.length;
                } else {
                    cache.remove(page);
                    storedBytes = page.storedBytes;
                }
                if (storedBytes > 0) {
                    batch.set(rowKey(number), null);
                    onStoredBytes.accept(-storedBytes);
                }
                count--;
            }
            batch.commit();
        }
        current = null;
    }

    /** Moves the stored pages to another database. */
    void moveTo(RowStore target) {
        range = cache.database().move(range, count, target);
    }

    void writeDetails(ValueWriter out) {
        out.writeLong(lastNumber);
        out.writeLong(count);
    }

    /** Continues with the stored pages in a range. */
    void readDetails(long storedRange, ValueReader in) {
        range = storedRange == 0 ? range : storedRange;
        lastNumber = (Long) codec.next(in);
        count = (Long) codec.next(in);
    }

    void discard() {
        cached.values().forEach(cache::remove);
        cached.clear();
        current = null;
        cache.database().delete(range, count);
        count = 0;
    }
}
