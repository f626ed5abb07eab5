package dev.gyre.parquet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.io.CompleteFiles;
import dev.gyre.stream.io.FileSink;
import dev.gyre.stream.testing.SinkKit;
import dev.gyre.stream.testing.SourceKit;
import dev.gyre.testsupport.DuckDb;
import dev.gyre.testsupport.Needs;
import dev.gyre.testsupport.Program;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Exchanges tables in folders such as {@code day=2026-03-01} with other programs. The sink and its record are the guide's. */
@Timeout(300)
class PartitionedTableTest {
    record Order(long id, String customer, BigDecimal amount, Instant placedAt, Optional<String> coupon) {}

    @TempDir
    private Path folder;

    /** Publishes six orders that alternate between two days, and leaves a further file staged. */
    private void writeOrders() {
        var sink = FileSink.of(folder, Parquet.of(Order.class))
                .foldersByColumn("day", order -> LocalDate.ofInstant(order.placedAt(), ZoneOffset.UTC));
        var first = Instant.parse("2026-03-01T12:00:00Z");
        try (var kit = SinkKit.of(sink, 2)) {
            for (int id = 0; id < 6; id++) {
                var coupon = id == 1 ? Optional.of("spring") : Optional.<String>empty();
                kit.write(
                        id / 3,
                        new Order(id, "c" + id, BigDecimal.valueOf(id), first.plus(Duration.ofDays(id % 2)), coupon));
            }
            kit.finish();
            kit.snapshot();
            kit.write(new Order(6, "c".repeat(100_000), BigDecimal.ONE, first, Optional.empty()));
            kit.snapshot();
        }
    }

    /** Runs statements in which {@code folder} is the table's folder, and returns the lines that they print. */
    private List<String> python(String statements) throws IOException, InterruptedException {
        var script = "import sys, datetime, pyarrow, pyarrow.parquet as parquet\nfolder = sys.argv[1]\n" + statements;
        var process = new ProcessBuilder(Program.PYARROW.path().toString(), "-X", "utf8", "-", folder.toString())
                .redirectErrorStream(true)
                .start();
        try (var in = process.getOutputStream()) {
            in.write(script.getBytes(UTF_8));
        }
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.lines().toList();
    }

    @Test
    @Needs(Program.DUCKDB)
    void duckDbReadsTheFilesAsOneTable() throws Exception {
        writeOrders();

        assertThat(DuckDb.run("SELECT day, count(*), sum(amount)::INT, count(coupon) FROM '" + folder
                        + "/**/*.parquet' GROUP BY day ORDER BY day"))
                .containsExactly("2026-03-01|3|6|0", "2026-03-02|3|9|1");
    }

    @Test
    @Needs(Program.PYARROW)
    void pyarrowReadsTheFolderAsOneTable() throws Exception {
        writeOrders();

        assertThat(python("""
                        for row in parquet.read_table(folder).sort_by('id').to_pylist():
                            print(row['id'], row['day'], int(row['amount']), row['placedAt'].isoformat(), row['coupon'])"""))
                .hasSize(6)
                .startsWith(
                        "0 2026-03-01 0 2026-03-01T12:00:00+00:00 None",
                        "1 2026-03-02 1 2026-03-02T12:00:00+00:00 spring");
    }

    @Test
    @Needs({Program.PYARROW, Program.DUCKDB})
    void specialValuesOfAFolderColumnReachOtherPrograms() throws Exception {
        record Row(int id) {}
        var values = List.of("a=b/c 5%+", "", "v1.", "Null");
        try (var kit = SinkKit.of(
                FileSink.of(folder, Parquet.of(Row.class)).foldersByColumn("k", row -> values.get(row.id)))) {
            List.of(new Row(0), new Row(1), new Row(2), new Row(3)).forEach(kit::write);
            kit.finish();
            kit.snapshot();
        }

        assertThat(python("print([k for id, k in sorted(zip(*parquet.read_table(folder).to_pydict().values()))])"))
                .containsExactly("['a=b/c 5%+', None, 'v1.', 'Null']");
        assertThat(DuckDb.run("SELECT coalesce(k, 'none') FROM '" + folder + "/**/*.parquet' ORDER BY id"))
                .containsExactly("a=b/c 5%+", "none", "v1.", "Null");
    }

    @Test
    @Needs(Program.PYARROW)
    void tableOfPyarrowIsReadWithItsFolderColumns() throws Exception {
        record Sale(long id, String city, LocalDate day, Optional<Long> shop) {}
        assertThat(python("""
                        table = pyarrow.table({
                            'id': [1, 2],
                            'city': ['Köln a/b+c=5%', 'Oslo'],
                            'day': [datetime.date(2026, 3, 1), datetime.date(2026, 3, 2)],
                            'shop': [None, 7]})
                        parquet.write_to_dataset(table, folder, partition_cols=['city', 'day', 'shop'])""")).isEmpty();

        try (var kit = SourceKit.of(CompleteFiles.in(folder).recursive().as(Parquet.of(Sale.class)))) {
            assertThat(kit.run())
                    .containsExactly(
                            new Sale(1, "Köln a/b+c=5%", LocalDate.of(2026, 3, 1), Optional.empty()),
                            new Sale(2, "Oslo", LocalDate.of(2026, 3, 2), Optional.of(7L)));
        }
    }
}
