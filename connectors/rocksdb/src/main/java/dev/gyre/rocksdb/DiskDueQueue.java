package dev.gyre.rocksdb;

import dev.gyre.stream.state.DueQueue;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A queue of a {@link DiskDueTable}: a {@link PagedMap} from the time and the sequence number of each item to the key of its
 * entry. The first of these is kept in memory, so that a watermark at which nothing is due reads nothing.
 */
final class DiskDueQueue<T extends DueQueue.Item> implements DueQueue<T>, Pages.Kind {
    private static final Comparator<Object> ORDER = (a, b) -> ((Position) a).compareTo((Position) b);

    /** The pages are never copied into a section. */
    private static final byte[] NO_HEADER = {};

    private final Items items;
    private final RowCodec codec;
    private final PagedMap keys;

    /** The first cell, or null if there is none or it has to be looked up. */
    private @Nullable Cell first;

    /** The table whose items are queued. */
    interface Items {
        /** Returns the key of the open entry. */
        Object openKey();

        /** Returns a number that is higher than that of any item in any of the table's queues. */
        long nextSequence();

        /** Opens the entry of a key, and returns its queued item with the given number. */
        Item open(Object key, long sequence);
    }

    private record Position(long time, long sequence) implements Comparable<Position> {
        static Position of(Item item) {
            return new Position(item.dueAt(), item.sequence());
        }

        @Override
        public int compareTo(Position other) {
            return time == other.time ? Long.compare(sequence, other.sequence) : Long.compare(time, other.time);
        }
    }

    DiskDueQueue(Items items, Pages pages, RowCodec codec) {
        this.items = items;
        this.codec = codec;
        this.keys = new PagedMap(pages, this, ORDER);
    }

    @Override
    public void schedule(T item, long dueAt) {
        remove(item);
        item.markQueued(dueAt, items.nextSequence());
        var key = items.openKey();
        var bytes = codec.encode(out -> {
            out.writeLong(dueAt);
            out.writeLong(item.sequence());
            out.write(key);
        });
        var position = Position.of(item);
        keys.put(new Cell(position, bytes, key));
        forgetFirstFrom(position);
    }

    @Override
    public void remove(T item) {
        if (item.isQueued()) {
            var position = Position.of(item);
            keys.remove(position);
            forgetFirstFrom(position);
            item.markUnqueued();
        }
    }

    private void forgetFirstFrom(Position changed) {
        if (first != null && ORDER.compare(changed, first.sortKey) <= 0) {
            first = null;
        }
    }

    private @Nullable Cell first() {
        if (first == null && keys.size() > 0) {
            first = keys.seek(null, true, true);
        }
        return first;
    }

    @Override
    @SuppressWarnings("unchecked") // the item with this number was scheduled here
    public @Nullable T firstDue(long time) {
        var cell = first();
        if (cell == null || firstTime() > time) {
            return null;
        }
        return (T) items.open(Objects.requireNonNull(cell.value(codec)), ((Position) cell.sortKey).sequence);
    }

    @Override
    public long firstTime() {
        var cell = first();
        return cell == null ? Long.MAX_VALUE : ((Position) cell.sortKey).time;
    }

    @Override
    public Cells newCells() {
        return new Cells(ORDER);
    }

    @Override
    public Cell decode(byte[] bytes) {
        var in = codec.reader(bytes, 0);
        var position = new Position((Long) codec.next(in), (Long) codec.next(in));
        return new Cell(position, bytes, in.offset());
    }

    @Override
    public byte[] header() {
        return NO_HEADER;
    }
}
