package dev.gyre.stream.disk;

import dev.gyre.stream.codec.ValueReader;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * The cells in the index of a {@link PagedMap}. Each has the number of a page, under a key that is not above any of that
 * page and is above all of the page before.
 *
 * @param maxInRoot the number of cells beyond which an index is itself divided into pages
 * @param toStored converts a key to a value that the codec can write
 */
record PageBounds(
        RowCodec codec,
        Comparator<Object> order,
        int maxInRoot,
        UnaryOperator<Object> toStored,
        UnaryOperator<Object> fromStored)
        implements Pages.Kind {
    /** Each level must have fewer pages than the one below, even if a single key is larger than a page. */
    private static final int MIN_CELLS = 8;

    Cell of(Object sortKey, long page) {
        var bytes = codec.encode(out -> {
            out.write(toStored.apply(sortKey));
            out.writeLong(page);
        });
        return new Cell(sortKey, bytes, Long.valueOf(page));
    }

    long pageOf(Cell bound) {
        return (Long) Objects.requireNonNull(bound.value(codec));
    }

    Cell read(ValueReader in) {
        return of(fromStored.apply(codec.next(in)), (Long) codec.next(in));
    }

    @Override
    public Cells newCells() {
        return new Cells(order, MIN_CELLS);
    }

    @Override
    public Cell decode(byte[] bytes) {
        var in = codec.reader(bytes, 0);
        return new Cell(fromStored.apply(codec.next(in)), bytes, in.offset());
    }

    @Override
    public byte[] header() {
        return new byte[0];
    }

    @Override
    public boolean isInternal() {
        return true;
    }
}
