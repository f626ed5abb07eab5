package dev.gyre.parquet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.io.CompleteFiles;
import dev.gyre.stream.io.Sinks;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finishes a file of several batches, whose buffers are reused, with missing values at every level. */
class BatchesTest {
    record Inner(UUID id, String text, float share, boolean flag, Optional<Byte> small, List<Integer> numbers) {}

    record Row(
            Optional<Inner> inner,
            Optional<List<Optional<Inner>>> list,
            Optional<Map<String, Optional<List<Double>>>> map,
            List<List<Long>> lists) {}

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void nestedRowsAreReadAsTheyWereStaged(@TempDir Path folder) throws IOException, InterruptedException {
        var rows = Stream.generate(this::row).limit(2_000).toList();
        var format = Parquet.of(Row.class);
        var staged = new ByteArrayOutputStream();
        staged.writeBytes(format.header());
        rows.stream().map(format.newEncoder()::encode).forEach(staged::writeBytes);
        assertThat(staged.size()).isGreaterThan(2 * ParquetFinisher.BATCH_BYTES);
        try (var file = Files.newOutputStream(folder.resolve("rows.parquet"))) {
            format.finisher().orElseThrow().finish(new ByteArrayInputStream(staged.toByteArray()), file);
        }

        var read = new ArrayList<Row>();
        var source = CompleteFiles.in(folder).as(format);
        var job = Job.named("read", flow -> flow.source("in", source).sink("out", Sinks.forEach(read::add)));
        try (var running = LocalJob.start(job, JobSettings.workers(1))) {
            running.await();
        }
        assertThat(read).isEqualTo(rows);
    }

    record DottedList(@JsonProperty("a.b") List<Long> numbers) {}

    record DottedLeaf(@JsonProperty("a.b") Optional<Long> number) {}

    @Test
    void dottedNameThatCannotBeFinishedIsRefusedBeforeARowIsStaged() throws IOException {
        finish(Parquet.of(DottedLeaf.class), new DottedLeaf(Optional.empty()));
        assertThatIllegalArgumentException()
                .isThrownBy(Parquet.of(DottedList.class)::newEncoder)
                .withMessageContaining("\"a.b\"");
    }

    private static <T> void finish(Parquet<T> format, T row) throws IOException {
        var staged = new ByteArrayOutputStream();
        staged.writeBytes(format.header());
        staged.writeBytes(format.newEncoder().encode(row));
        format.finisher()
                .orElseThrow()
                .finish(new ByteArrayInputStream(staged.toByteArray()), new ByteArrayOutputStream());
    }

    private Row row() {
        return new Row(
                maybe(this::inner),
                maybe(() -> some(() -> maybe(this::inner))),
                maybe(() -> random.nextBoolean()
                        ? Map.of()
                        : Map.of("a", maybe(() -> some(random::nextDouble)), "b", Optional.empty())),
                some(() -> some(random::nextLong)));
    }

    private Inner inner() {
        return new Inner(
                new UUID(random.nextLong(), random.nextLong()),
                "é".repeat(random.nextInt(3)),
                random.nextFloat(-1, 1),
                random.nextBoolean(),
                maybe(() -> (byte) random.nextInt()),
                some(random::nextInt));
    }

    private <T> Optional<T> maybe(Supplier<T> value) {
        return random.nextInt(3) == 0 ? Optional.empty() : Optional.of(value.get());
    }

    private <T> List<T> some(Supplier<T> element) {
        return Stream.generate(element).limit(random.nextInt(3)).toList();
    }
}
