package dev.gyre.stream.disk;

import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.rows.RowsReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A short sorted list of cells: a small map, or a page of a large one. */
final class Cells implements SortedCells {
    /** The limits of a page. It is read and written as a whole, and each key group has a few in its cache. */
    private static final int MAX_CELLS = 64;

    private static final int MAX_BYTES = 4 << 10;

    private final Comparator<Object> order;
    private final List<Cell> cells = new ArrayList<>(2);
    private final int minCells;
    private long bytes;

    /** Whether the last {@link #put} has replaced a cell by one with the same bytes. */
    private boolean wasPutRedundant;

    Cells(Comparator<Object> order) {
        this(order, 1);
    }

    /** Creates a list that has room for {@code minCells} cells of any size. */
    Cells(Comparator<Object> order, int minCells) {
        this.minCells = minCells;
        this.order = order;
    }

    int size() {
        return cells.size();
    }

    @Override
    public long heapBytes() {
        return Cell.heapBytes(cells.size(), bytes);
    }

    /** Returns the index of a key, or else the complement of its insertion point. Keys often come in ascending order. */
    private int search(Object sortKey) {
        int low = 0;
        int high = cells.size() - 1;
        for (int probe = high; low <= high; probe = (low + high) >>> 1) {
            int comparison = order.compare(cells.get(probe).sortKey, sortKey);
            if (comparison == 0) {
                return probe;
            }
            if (comparison < 0) {
                low = probe + 1;
            } else {
                high = probe - 1;
            }
        }
        return ~low;
    }

    @Override
    public @Nullable Cell get(Object sortKey) {
        return at(search(sortKey));
    }

    @Nullable Cell at(int index) {
        return index >= 0 && index < cells.size() ? cells.get(index) : null;
    }

    @Override
    public @Nullable Cell seek(@Nullable Object from, boolean isAscending, boolean isInclusive) {
        if (from == null) {
            return at(isAscending ? 0 : cells.size() - 1);
        }
        int index = search(from);
        if (index < 0) {
            return at(isAscending ? ~index : ~index - 1);
        }
        return at(isInclusive ? index : isAscending ? index + 1 : index - 1);
    }

    @Override
    public boolean put(Cell cell) {
        int index = search(cell.sortKey);
        wasPutRedundant = index >= 0 && Arrays.equals(cells.get(index).bytes, cell.bytes);
        if (index < 0) {
            cells.add(~index, cell);
        } else {
            bytes -= cells.set(index, cell).bytes.length;
        }
        bytes += cell.bytes.length;
        return index < 0;
    }

    boolean wasPutRedundant() {
        return wasPutRedundant;
    }

    /** Adds a cell that comes after all others. */
    void append(Cell cell) {
        cells.add(cell);
        bytes += cell.bytes.length;
    }

    @Override
    public boolean remove(Object sortKey) {
        int index = search(sortKey);
        if (index >= 0) {
            bytes -= cells.remove(index).bytes.length;
        }
        return index >= 0;
    }

    boolean isOversize() {
        return cells.size() > MAX_CELLS || (bytes > MAX_BYTES && cells.size() > minCells);
    }

    /** Removes and returns the upper half, or only {@code added} if that is the last, so that ascending keys fill pages. */
    Cells split(Cell added) {
        var upper = new Cells(order, minCells);
        var moved = cells.subList(cells.getLast().equals(added) ? cells.size() - 1 : cells.size() / 2, cells.size());
        moved.forEach(upper::append);
        moved.clear();
        bytes -= upper.bytes;
        return upper;
    }

    void writeTo(BytesOut row, boolean isInternal) {
        cells.forEach(cell -> RowsReference.writeItem(isInternal, cell.bytes, row));
    }
}
