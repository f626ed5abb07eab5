package dev.gyre.stream.disk;

import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map of cells that may be larger than the heap: a B+ tree of {@link Pages}. A page is split when it is full, and
 * merged into the one before when it is nearly empty.
 *
 * <p>An instance is one level of the tree. Its index is a short list in memory, the <em>root</em>, or else another instance
 * whose cells are the {@link PageBounds} of this one. An operation thus touches a few pages, whatever the size of the map.
 */
final class PagedMap implements SortedCells {
    /** The estimated heap below which a page is nearly empty: about an eighth of that of a full one. */
    private static final int SPARSE_PAGE_BYTES = 1500;

    /** Stands for the number of cells in the root if another level follows. */
    private static final long PAGED_INDEX = -1;

    private final Pages pages;
    private final Pages.Kind kind;
    private final PageBounds bounds;
    private SortedCells index;
    private long size;

    PagedMap(Pages pages, Pages.Kind kind, PageBounds bounds) {
        this.pages = pages;
        this.kind = kind;
        this.bounds = bounds;
        this.index = bounds.newCells();
    }

    long size() {
        return size;
    }

    @Override
    public long heapBytes() {
        return index.heapBytes();
    }

    /** Adds a page of cells that do not overlap any other page. */
    void addPage(Cells cells) {
        link(cells);
        size += cells.size();
    }

    private void link(Cells cells) {
        index.put(bounds.of(Objects.requireNonNull(cells.at(0)).sortKey, pages.add(kind, cells)));
        if (index instanceof Cells root && root.size() > bounds.maxInRoot()) {
            index = new PagedMap(pages, bounds, bounds);
            cellsOf(root).forEach(index::put);
        }
    }

    private void unlink(Cell bound) {
        index.remove(bound.sortKey);
        pages.delete(List.of(bounds.pageOf(bound)));
        if (index instanceof PagedMap level && level.size <= bounds.maxInRoot() / 2) {
            index = bounds.newCells();
            cellsOf(level).forEach(index::put);
            level.clear();
        }
    }

    private static List<Cell> cellsOf(SortedCells level) {
        var all = new ArrayList<Cell>();
        for (var cell = level.seek(null, true, true); cell != null; cell = level.seek(cell.sortKey, true, false)) {
            all.add(cell);
        }
        return all;
    }

    private Pages.Page page(Cell bound) {
        return pages.get(bounds.pageOf(bound), kind);
    }

    private @Nullable Cell floor(Object sortKey) {
        return index.seek(sortKey, false, true);
    }

    @Override
    public @Nullable Cell get(Object sortKey) {
        var floor = floor(sortKey);
        return floor == null ? null : page(floor).cells.get(sortKey);
    }

    /** Returns the first cell, without bringing its page into the cache. */
    @Nullable Cell peek() {
        var first = index.seek(null, true, true);
        return first == null ? null : pages.peek(bounds.pageOf(first), kind);
    }

    @Override
    public @Nullable Cell seek(@Nullable Object from, boolean isAscending, boolean isInclusive) {
        var start = from != null ? floor(from) : index.seek(null, isAscending, true);
        if (start == null) {
            return from != null && isAscending ? seek(null, true, true) : null;
        }
        var cell = page(start).cells.seek(from, isAscending, isInclusive);
        if (cell != null) {
            return cell;
        }
        var next = index.seek(start.sortKey, isAscending, false);
        return next == null ? null : page(next).cells.seek(null, isAscending, true);
    }

    @Override
    public boolean put(Cell cell) {
        if (size == 0) {
            var cells = kind.newCells();
            cells.append(cell);
            addPage(cells);
            return true;
        }
        var floor = floor(cell.sortKey);
        if (floor == null) {
            floor = Objects.requireNonNull(index.seek(null, true, true));
            index.remove(floor.sortKey);
            index.put(bounds.of(cell.sortKey, bounds.pageOf(floor)));
        }
        var page = page(floor);
        boolean isNew = page.cells.put(cell);
        if (page.cells.wasPutRedundant()) {
            return false;
        }
        size += isNew ? 1 : 0;
        if (page.cells.isOversize()) {
            link(page.cells.split(cell));
        }
        pages.changed(page);
        return isNew;
    }

    @Override
    public boolean remove(Object sortKey) {
        var floor = floor(sortKey);
        if (floor == null) {
            return false;
        }
        var page = page(floor);
        if (!page.cells.remove(sortKey)) {
            return false;
        }
        size--;
        var before = page.cells.heapBytes() < SPARSE_PAGE_BYTES ? index.seek(floor.sortKey, false, false) : null;
        if (page.cells.size() > 0 && before == null) {
            pages.changed(page);
            return true;
        }
        unlink(floor);
        if (page.cells.size() > 0 && before != null) {
            append(page.cells, page(before));
        }
        return true;
    }

    /** Appends cells to a page, and halves it if that makes it too large. */
    private void append(Cells cells, Pages.Page page) {
        for (int i = 0; i < cells.size(); i++) {
            page.cells.append(Objects.requireNonNull(cells.at(i)));
        }
        if (page.cells.isOversize()) {
            link(page.cells.split(Objects.requireNonNull(page.cells.at(0))));
        }
        pages.changed(page);
    }

    void clear() {
        pages.delete(cellsOf(index).stream().map(bounds::pageOf).toList());
        if (index instanceof PagedMap level) {
            level.clear();
        }
        index = bounds.newCells();
        size = 0;
    }

    /** Writes the size of each level, and the root. */
    void writeRoot(ValueWriter out) {
        out.writeLong(size);
        switch (index) {
            case PagedMap level -> {
                out.writeLong(PAGED_INDEX);
                level.writeRoot(out);
            }
            case Cells root -> {
                out.writeLong(root.size());
                for (int i = 0; i < root.size(); i++) {
                    var bytes = Objects.requireNonNull(root.at(i)).bytes;
                    out.append(bytes, 0, bytes.length);
                }
            }
        }
    }

    void readRoot(ValueReader in) {
        size = (Long) bounds.codec().next(in);
        long count = (Long) bounds.codec().next(in);
        if (count == PAGED_INDEX) {
            var level = new PagedMap(pages, bounds, bounds);
            level.readRoot(in);
            index = level;
        }
        for (long left = count; left > 0; left--) {
            index.put(bounds.read(in));
        }
    }
}
