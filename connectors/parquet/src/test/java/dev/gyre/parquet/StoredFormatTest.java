package dev.gyre.parquet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.io.CompleteFiles;
import dev.gyre.stream.io.FileSink;
import dev.gyre.stream.snapshot.SnapshotLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Resumes from a committable and a position of stored format 17. The literals must never be changed. */
@Timeout(60)
class StoredFormatTest {
    record Click(long id, Optional<String> page, List<Double> shares, Map<String, Boolean> flags) {}

    private static final String STAGED =
            "000000d405436c69636b000653545255435400000004026964000653494e474c45044c4f4e4700000026000000090470"
                    + "616765010653494e474c4506535452494e4700000026000000090673686172657300044c4953540000000107656c656d"
                    + "656e74000653494e474c4506444f55424c45000000260000000905666c61677300034d415000000001096b65795f7661"
                    + "6c7565000653545255435400000002036b6579000653494e474c4506535452494e4700000000000000000576616c7565"
                    + "000653494e474c4507424f4f4c45414e00000026000000090000001101010161013fe000000000000001016b01000000"
                    + "05d804000000";

    @Test
    void stagedFileIsPublishedAndReadFromAStoredPosition(@TempDir Path folder) throws IOException {
        var bytes = HexFormat.of().parseHex(STAGED);
        var writer = "_gyre/.part-1-0123456789ab-";
        Files.createDirectory(folder.resolve("_gyre"));
        Files.createFile(folder.resolve(writer + "published-1"));
        Files.write(folder.resolve(writer + "1-0.chunk"), Arrays.copyOf(bytes, 10));
        var committable = List.of(List.of(
                "staged file 1",
                SnapshotLocation.of(folder).toString(),
                writer,
                2L,
                writer + "1-",
                "b.parquet",
                "parquet rows 1",
                List.of(10L, Arrays.copyOfRange(bytes, 10, bytes.length))));
        try (var resumed =
                FileSink.of(folder, Parquet.of(Click.class)).open(new Sink.Context(0, 2, List.of(committable)))) {
            await().until(resumed::hasShown);
        }
        var second = new Click(300, Optional.empty(), List.of(), Map.of());
        var source = CompleteFiles.in(folder).as(Parquet.of(Click.class));
        assertThat(read(source, Optional.empty()))
                .containsExactly(new Click(-1, Optional.of("a"), List.of(0.5), Map.of("k", true)), second);

        var file = Files.setLastModifiedTime(folder.resolve("b.parquet"), FileTime.fromMillis(5_000));
        Files.copy(file, folder.resolve("a.parquet"));
        var position = List.of(
                "complete files 1",
                List.of(List.of("a.parquet", "1@1", -1L)),
                List.of("b.parquet", Files.size(file) + "@5", List.of(1L)));
        assertThat(read(source, Optional.of(position))).containsExactly(second);
    }

    private static List<Click> read(Source<Click> source, Optional<Object> position) {
        var clicks = new ArrayList<Click>();
        var out = new Output<Click>() {
            @Override
            public void emit(Click click) {
                clicks.add(click);
            }

            @Override
            public void emit(Click click, long time) {
                emit(click);
            }
        };
        try (var partition = source.open("0", position)) {
            await().pollInSameThread().until(() -> partition.poll(out, 10).equals(Polled.FINISHED));
        }
        return clicks;
    }
}
