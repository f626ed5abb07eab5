package dev.gyre.jdbc;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.writeahead.RecordBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A buffer of rows in the encoding of snapshots, which takes a tenth of the memory of objects. A row is the list of its
 * values, and a deletion is the list of its key's values in an {@code Optional}. Not thread-safe.
 */
final class SerializedRows<T> implements RecordBuffer<T> {
    /** The size at which a piece is completed. A piece is decoded as a whole, and is then many times as large. */
    private static final int PIECE_BYTES = 1 << 17;

    private static final String WHAT = "rows that wait for their snapshot";

    private final RowMapper<T> mapper;
    private final BytesOut out = new BytesOut();
    private final ValueWriter values = new ValueWriter(Types.builtIn(), out, WHAT);
    private List<byte[]> full = new ArrayList<>();
    private long fullBytes;

    SerializedRows(RowMapper<T> mapper) {
        this.mapper = mapper;
    }

    @Override
    public void add(T value, long time) {
        var row = mapper.row(value);
        values.write(row.isDeletion() ? Optional.of(row.values()) : row.values());
        if (out.size() >= PIECE_BYTES) {
            cut();
        }
    }

    private void cut() {
        fullBytes += out.size();
        full.add(out.toBytes());
        out.clear();
        values.restart(out);
    }

    @Override
    public long bytes() {
        return fullBytes + out.size();
    }

    @Override
    public List<byte[]> take() {
        if (out.size() > 0) {
            cut();
        }
        var all = full;
        full = new ArrayList<>();
        fullBytes = 0;
        return all;
    }

    @Override
    public List<String> layout() {
        return mapper.layout().toStored();
    }

    /** Returns the rows in one of the pieces that {@link #take} has returned for {@code layout}. */
    @SuppressWarnings("unchecked") // only rows are written
    static List<Row> decode(byte[] piece, RowLayout layout) {
        var in = new BytesIn(piece, WHAT);
        var reader = new ValueReader(Types.builtIn(), in);
        var rows = new ArrayList<Row>();
        while (in.remaining() > 0) {
            var stored = Objects.requireNonNull(reader.read());
            rows.add(
                    stored instanceof Optional<?> key
                            ? new Row(layout, (List<@Nullable Object>) key.orElseThrow(), true)
                            : new Row(layout, (List<@Nullable Object>) stored, false));
        }
        return rows;
    }
}
