package dev.gyre.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.disk.DiskBackend;
import dev.gyre.stream.disk.DiskRows;
import dev.gyre.stream.rows.ImageReader;
import dev.gyre.stream.rows.KeySpans;
import dev.gyre.stream.rows.Outlines;
import dev.gyre.stream.rows.RowCursor;
import dev.gyre.stream.rows.StoredRow;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.state.DiskState;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the rows that are read from the files of a checkpoint with those that were written, and counts the bytes. */
class SelectedRowsTest {
    private static final int PORTION_BYTES = 100_000;

    @TempDir
    Path folder;

    private long readBytes;

    private static byte[] key(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    private static void change(Database database, long range, int keys, Map<Long, ByteBuffer> model, Random random) {
        try (var batch = database.newBatch()) {
            for (int i = 0; i < keys / 3; i++) {
                long number = random.nextInt(keys);
                var value = new byte[random.nextInt(600)];
                random.nextBytes(value);
                var kept = model.compute(number, (same, old) -> random.nextInt(5) == 0 ? null : ByteBuffer.wrap(value));
                batch.set(
                        ByteBuffer.allocate(2 * Long.BYTES)
                                .putLong(range)
                                .putLong(number)
                                .array(),
                        kept == null ? null : value);
            }
            batch.commit();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4_000, 40_000})
    @Sweep
    @Slow
    void passesFindTheRowsAtTheBarrierInBoundedPortions(int keys) {
        Seeds.of(1, 10).forEach(seed -> {
            try (var disks = new Disks(folder)) {
                check(disks.worker(0, Types.builtIn()), keys, new Random(seed));
            }
        });
    }

    private void check(DiskState.Lease lease, int keys, Random random) {
        var database = (Database) ((DiskBackend) lease.backend()).database();
        var table = (DiskRows<?>) lease.backend().newTable();
        long range = table.reference(0, new Outlines()).range();
        var model = new TreeMap<Long, ByteBuffer>();
        for (int files = 2 + random.nextInt(6); files > 0; files--) {
            change(database, range, keys, model, random);
            change(database, database.newRange(), 100, new TreeMap<>(), random);
            new Checkpointed(lease, Types.builtIn()).take();
        }
        var snapshot = new Checkpointed(lease, Types.builtIn()).add(table);
        change(database, range, keys, new TreeMap<>(), random);
        var reader = new ImageReader(
                snapshot.take().image(),
                (file, offset, length) -> {
                    readBytes += length;
                    return Checkpointed.read(file, offset, length);
                },
                SnapshotStore.DAMAGED);

        assertRows(reader.open(range, OptionalLong.of(model.size())), model);
        for (int round = 0; round < 200; round++) {
            long from = random.nextInt(keys);
            long to = from + random.nextInt(20);
            long single = to + random.nextInt(keys / 2);
            var spans = new KeySpans(range);
            spans.add(key(from), key(to));
            spans.add(key(single));
            var expected = new TreeMap<>(model.subMap(from, to));
            expected.putAll(model.subMap(single, single + 1));
            assertRows(reader.open(spans, OptionalLong.empty(), ImageReader.Filter.NONE), expected);
        }
        assertThat(reader.open(range, OptionalLong.of(model.size() + 1L)).rest().outcome())
                .isInstanceOf(Outcome.Failed.class);
    }

    private void assertRows(RowCursor cursor, SortedMap<Long, ByteBuffer> expected) {
        var found = new ArrayList<Map.Entry<Long, ByteBuffer>>();
        while (cursor.hasMore()) {
            readBytes = 0;
            var rows = cursor.next(PORTION_BYTES).outcome().orThrow();
            assertThat(readBytes).isLessThan(1 << 20);
            assertThat(StoredRow.bytesOf(rows)).isLessThan(PORTION_BYTES + 1000);
            rows.forEach(row ->
                    found.add(Map.entry(ByteBuffer.wrap(row.key()).getLong(Long.BYTES), ByteBuffer.wrap(row.value()))));
        }
        assertThat(found.equals(List.copyOf(expected.entrySet())))
                .as("%d rows for %d", found.size(), expected.size())
                .isTrue();
    }
}
