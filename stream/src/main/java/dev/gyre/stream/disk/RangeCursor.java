package dev.gyre.stream.disk;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.stream.rows.RowCursor;
import dev.gyre.stream.rows.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** A pass over a range that delivers the rows in portions, and checks their number. */
final class RangeCursor implements RowCursor {
    private final RowStore.Scan scan;
    private final OptionalLong expected;
    private boolean hasMore = true;
    private long count;
    private long bytesLeft;

    RangeCursor(RowStore.Scan scan, OptionalLong expected) {
        this.scan = scan;
        this.expected = expected;
    }

    @Override
    public boolean hasMore() {
        return hasMore;
    }

    @Override
    public Promise<List<StoredRow>> next(long maxBytes) {
        var rows = new ArrayList<StoredRow>();
        bytesLeft = maxBytes;
        hasMore = scan.next((key, value) -> {
            rows.add(new StoredRow(key, value));
            bytesLeft -= key.length + value.length;
            return bytesLeft > 0;
        });
        count += rows.size();
        if (!hasMore) {
            DiskRows.requireKeys(count, expected.orElse(count));
        }
        return Promise.of(new Outcome.Ok<>(rows));
    }
}
