package dev.gyre.jdbc;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Rows as bytes: as snapshots keep them, and a tenth of what they take as objects. For one thread. */
final class SerializedRows {
    /** Of bytes in one piece: what is grown beyond that is copied too often, and cannot be given back in parts. */
    private static final int PIECE = 1 << 20;

    private static final String WHAT = "rows that wait for their snapshot";

    private final BytesOut out = new BytesOut();
    private final ValueWriter values = new ValueWriter(Types.builtIn(), out, WHAT);
    private List<byte[]> full = new ArrayList<>();
    private long fullBytes;

    void add(List<@Nullable Object> row) {
        values.write(row);
        if (out.size() >= PIECE) {
            cut();
        }
    }

    private void cut() {
        fullBytes += out.size();
        full.add(out.toBytes());
        out.clear();
        values.restart(out);
    }

    long bytes() {
        return fullBytes + out.size();
    }

    /** All that was added; the buffer is empty behind this. */
    List<byte[]> take() {
        if (out.size() > 0) {
            cut();
        }
        var all = full;
        full = new ArrayList<>();
        fullBytes = 0;
        return all;
    }

    /** The rows that were taken, as often as they are asked for. */
    static Iterable<List<@Nullable Object>> rows(List<byte[]> pieces) {
        return () -> new Iterator<>() {
            private final Iterator<byte[]> more = pieces.iterator();
            private BytesIn in = new BytesIn(new byte[0], WHAT);
            private ValueReader reader = new ValueReader(Types.builtIn(), in);

            @Override
            public boolean hasNext() {
                while (in.remaining() == 0 && more.hasNext()) {
                    in = new BytesIn(more.next(), WHAT);
                    reader = new ValueReader(Types.builtIn(), in);
                }
                return in.remaining() > 0;
            }

            @Override
            @SuppressWarnings("unchecked") // nothing else is written
            public List<@Nullable Object> next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return (List<@Nullable Object>) Objects.requireNonNull(reader.read());
            }
        };
    }
}
