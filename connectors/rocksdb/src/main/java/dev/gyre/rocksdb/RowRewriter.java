package dev.gyre.rocksdb;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.rows.RowsReference;
import java.util.ArrayList;
import java.util.Map;
import java.util.function.Consumer;

/** A reader of restored rows that cannot be used as they are. It passes them on as a series of small sections. */
final class RowRewriter {
    /** The size from which a section takes no further row. Decoding it takes a few milliseconds. */
    private static final int PORTION_BYTES = 64 << 10;

    private final RowsReference reference;
    private final RestoredImage image;
    private final Types types;
    private final Consumer<ValueReader> reader;
    private boolean isAtPages;
    private byte[] position = {};
    private long keys;

    RowRewriter(RowsReference reference, RestoredImage image, Types types, Consumer<ValueReader> reader) {
        this.reference = reference;
        this.image = image;
        this.types = types;
        this.reader = reader;
    }

    /** Passes on one section, and returns whether there are more. */
    boolean next() {
        long range = isAtPages ? reference.pageRange() : reference.range();
        var rows = new ArrayList<Map.Entry<byte[], byte[]>>();
        long enough = image.rewrittenBytes + PORTION_BYTES;
        var next = image.database.scan(range, position, (key, value) -> {
            rows.add(Map.entry(key, value));
            image.rewrittenBytes += key.length + value.length;
            return image.rewrittenBytes < enough;
        });
        var bytes = new BytesOut();
        var portion = new RowsReference(0, 0, rows.size(), reference.range(), reference.pageRange(), new byte[0]);
        keys += portion.expand(
                image.preambleOf(reference),
                (wanted, visitor) -> {
                    if (wanted == range) {
                        rows.forEach(row -> visitor.accept(row.getKey(), row.getValue()));
                    }
                },
                new ValueWriter(types, bytes, "a key group"));
        reader.accept(new ValueReader(types, new BytesIn(bytes.toBytes(), "the rows of a key group")));
        if (next != null) {
            position = next;
            return true;
        }
        DiskRows.requireKeys(keys, reference);
        position = new byte[0];
        isAtPages = !isAtPages && reference.pageRange() != 0;
        return isAtPages;
    }
}
