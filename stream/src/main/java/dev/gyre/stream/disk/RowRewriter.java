package dev.gyre.stream.disk;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.rows.GroupPortions;
import dev.gyre.stream.rows.OutlinedGroup;
import dev.gyre.stream.rows.Outlines;
import dev.gyre.stream.rows.RowsReference;
import dev.gyre.stream.rows.StoredRow;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** The work that is left on those rows of a restored image which cannot be used at once. */
final class RowRewriter {
    /** The size from which a portion takes no further row. Decoding it takes a few milliseconds. */
    private static final int PORTION_BYTES = 64 << 10;

    private final RowStore source;
    private final Outlines outlines;
    private final ArrayDeque<Task> tasks = new ArrayDeque<>();

    /** A task, each of whose steps returns the bytes that it has read. */
    private record Task(BooleanSupplier hasMore, LongSupplier step) {}

    RowRewriter(RowStore source, Outlines outlines) {
        this.source = source;
        this.outlines = outlines;
    }

    /** Queues the rows of a reference to be passed to {@code reader} as a series of small sections. */
    void convert(RowsReference reference, Types types, Consumer<ValueReader> reader) {
        var portions = new GroupPortions(new OutlinedGroup(reference, outlines), source);
        tasks.add(new Task(portions::hasMore, () -> {
            var section = portions.next(PORTION_BYTES).outcome().orThrow();
            reader.accept(new ValueReader(types, new BytesIn(section, "the rows of a key group")));
            return section.length;
        }));
    }

    /** Queues a check of whether decoding leaves all rows of a reference as they are, and then one of two actions. */
    void verify(RowsReference reference, RowCodec codec, Runnable ifSame, Runnable otherwise) {
        boolean isTable = outlines.preambleOf(reference).isOfTable();
        Predicate<StoredRow> keeps = row -> codec.preserves(row.key(), RowsReference.RANGE_BYTES, row.key().length)
                && (isTable ? codec.preserves(row.value(), 0, row.value().length) : preservesItems(row, codec));
        verify(
                reference.range(),
                keeps,
                () -> verify(reference.pageRange(), row -> preservesItems(row, codec), ifSame, otherwise),
                otherwise);
    }

    private static boolean preservesItems(StoredRow row, RowCodec codec) {
        var items = new BytesOut();
        RowsReference.forEachItem(row.value(), (isInternal, from, to) -> items.append(row.value(), from, to - from));
        return codec.preserves(items.toBytes(), 0, items.size());
    }

    private void verify(long range, Predicate<StoredRow> keeps, Runnable ifSame, Runnable otherwise) {
        var cursor = source.open(range, OptionalLong.empty());
        var differs = new AtomicBoolean();
        tasks.add(new Task(() -> cursor.hasMore() && !differs.get(), () -> {
            var rows = cursor.next(PORTION_BYTES).outcome().orThrow();
            differs.set(!rows.stream().allMatch(keeps));
            if (differs.get()) {
                otherwise.run();
            } else if (!cursor.hasMore()) {
                ifSame.run();
            }
            return StoredRow.bytesOf(rows);
        }));
    }

    /** Queues the rows of a reference to be copied as they are, and returns the reference to the copies. */
    RowsReference copy(RowsReference rows, RowStore target) {
        return new RowsReference(
                rows.image(),
                rows.preamble(),
                rows.keys(),
                copy(rows.range(), target),
                rows.pageRange() == 0 ? 0 : copy(rows.pageRange(), target),
                rows.details());
    }

    private long copy(long range, RowStore target) {
        long copied = target.newRange();
        var cursor = source.open(range, OptionalLong.empty());
        tasks.add(new Task(cursor::hasMore, () -> {
            try (var batch = target.newBatch()) {
                for (var row : cursor.next(PORTION_BYTES).outcome().orThrow()) {
                    batch.set(ByteBuffer.wrap(row.key()).putLong(copied).array(), row.value());
                }
                return batch.commit();
            }
        }));
        return copied;
    }

    /** Does a portion of the work, and returns its size, or 0 if there is none. */
    long step() {
        var task = tasks.peek();
        if (task == null) {
            return 0;
        }
        long bytes = task.step.getAsLong();
        if (!task.hasMore.getAsBoolean()) {
            tasks.remove();
        }
        return Math.max(1, bytes);
    }
}
