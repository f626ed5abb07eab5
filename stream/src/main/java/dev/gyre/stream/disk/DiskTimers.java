package dev.gyre.stream.disk;

import static dev.gyre.stream.state.StoreSection.code;

import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.state.OrderedStore;
import dev.gyre.stream.state.SortKeys;
import dev.gyre.stream.state.StoreSection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One timer or queue column of a {@link DiskStore}: a {@link PagedMap} by time, key and tag. The first timer is kept in
 * memory, so that a watermark which fires nothing reads nothing.
 */
final class DiskTimers implements Pages.Kind {

    /** Each timer selects its own key. */
    private static final byte[] NO_HEADER = {};

    /** The root stays in memory, where it spares each timer a page of the cache, but every snapshot has a copy of it. */
    private static final int MAX_ROOT_ENTRIES = 256;

    private final int column;
    private final RowCodec codec;
    private final Comparator<Object> order;
    private final PagedMap timers;

    /** The first timer, or null if there is none or it has to be looked up. */
    private @Nullable First first;

    private record Position(long time, int hash, Object key, long tag) {
        int compareTo(Position other, Types types) {
            if (time != other.time) {
                return Long.compare(time, other.time);
            }
            if (hash != other.hash) {
                return Integer.compare(hash, other.hash);
            }
            return key.equals(other.key) ? Long.compare(tag, other.tag) : SortKeys.compare(key, other.key, types);
        }
    }

    private record First(Position position, Cell cell, RowCodec codec) implements OrderedStore.Timer {
        @Override
        public Object key() {
            return position.key;
        }

        @Override
        public int hash() {
            return position.hash;
        }

        @Override
        public long time() {
            return position.time;
        }

        @Override
        public long tag() {
            return position.tag;
        }

        @Override
        public @Nullable Object value() {
            return cell.value(codec);
        }
    }

    DiskTimers(int column, Pages pages, RowCodec codec) {
        this.column = column;
        this.codec = codec;
        this.order = (a, b) -> ((Position) a).compareTo((Position) b, codec.types);
        this.timers = new PagedMap(
                pages,
                this,
                new PageBounds(codec, order, MAX_ROOT_ENTRIES, DiskTimers::toStored, DiskTimers::fromStored));
    }

    long size() {
        return timers.size();
    }

    OrderedStore.@Nullable Timer first() {
        if (first == null && timers.size() > 0) {
            var cell = timers.peek();
            first = cell == null ? null : new First((Position) cell.sortKey, cell, codec);
        }
        return first;
    }

    /** Adds a timer, and returns whether it is new. */
    boolean add(Object key, int hash, long time, long tag, @Nullable Object value) {
        var position = new Position(time, hash, key, tag);
        if (value == null && timers.get(position) != null) {
            return false;
        }
        var bytes = codec.encode(out -> {
            write(position, out);
            out.write(value);
        });
        timers.put(new Cell(position, bytes, value));
        forgetFirstFrom(position);
        return true;
    }

    /** Removes a timer, and returns whether there was one. */
    boolean remove(Object key, int hash, long time, long tag) {
        var position = new Position(time, hash, key, tag);
        if (!timers.remove(position)) {
            return false;
        }
        forgetFirstFrom(position);
        return true;
    }

    private void forgetFirstFrom(Position changed) {
        if (first != null && order.compare(changed, first.position) <= 0) {
            first = null;
        }
    }

    private void write(Position position, ValueWriter out) {
        out.writeLong(StoreSection.SELECT);
        out.write(position.key);
        out.writeLong(code(StoreSection.ADD_TIMER, column));
        out.writeLong(position.time);
        out.writeLong(position.tag);
    }

    void writeRoot(ValueWriter out) {
        timers.writeRoot(out);
    }

    private static Object toStored(Object bound) {
        var position = (Position) bound;
        return List.of(position.time, position.key, position.tag);
    }

    void readRoot(ValueReader in) {
        timers.readRoot(in);
    }

    private static Object fromStored(Object stored) {
        var parts = (List<?>) stored;
        return new Position((Long) parts.get(0), KeyHash.of(parts.get(1)), parts.get(1), (Long) parts.get(2));
    }

    @Override
    public Cells newCells() {
        return new Cells(order);
    }

    @Override
    public Cell decode(byte[] bytes) {
        var in = codec.reader(bytes, 0);
        codec.next(in);
        var key = codec.next(in);
        codec.next(in);
        var position = new Position((Long) codec.next(in), KeyHash.of(key), key, (Long) codec.next(in));
        return new Cell(position, bytes, in.offset());
    }

    @Override
    public byte[] header() {
        return NO_HEADER;
    }
}
