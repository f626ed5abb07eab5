package dev.gyre.stream.io;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.testing.SinkKit;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileSinkTest {
    private static final String FIRST = "part-000000000001-00000-00000";

    @TempDir
    private Path folder;

    /** Returns the lines of each visible file, by relative path. */
    static TreeMap<String, List<String>> files(Path folder) throws IOException {
        var all = new TreeMap<String, List<String>>();
        try (var paths = Files.walk(folder)) {
            for (var file : paths.filter(Files::isRegularFile).toList()) {
                var name = folder.relativize(file).toString();
                if (!name.startsWith(".")) {
                    try (var raw = Files.newInputStream(file);
                            var in = name.endsWith(".gz") ? new GZIPInputStream(raw) : raw) {
                        all.put(
                                name,
                                new String(in.readAllBytes(), UTF_8).lines().toList());
                    }
                }
            }
        }
        return all;
    }

    private FileSink<String> lines() {
        return FileSink.lines(folder);
    }

    @Test
    void compressedFileSpansSnapshotsUntilItIsOldEnough() throws IOException {
        Sink<String> sink = FileSink.<String>lines(folder)
                .suffix(".log")
                .compressed(Compression.gzip())
                .rollAfter(Duration.ofMinutes(10));
        try (var kit = SinkKit.of(sink)) {
            kit.write("a");
            kit.snapshot();
            kit.advance(Duration.ofSeconds(599));
            kit.write("b");
            kit.snapshot();
            assertThat(files(folder)).isEmpty();
            assertThat(kit.pendingOutput()).isEqualTo(PendingOutput.NONE);
            kit.advance(Duration.ofSeconds(1));
            assertThat(kit.pendingOutput()).isEqualTo(PendingOutput.SOME);
            kit.snapshot();
            assertThat(files(folder)).containsExactly(entry(FIRST + ".log.gz", List.of("a", "b")));
            assertThat(kit.pendingOutput()).isEqualTo(PendingOutput.NONE);
        }
    }

    @Test
    void eachFileHasTheHeaderAndEndsWithTheRecordThatFillsIt() throws IOException {
        var format = new OutputFormat<String>() {
            @Override
            public Encoder<String> newEncoder() {
                return record -> (Integer.parseInt(record) + "\n").getBytes(UTF_8);
            }

            @Override
            public byte[] header() {
                return "n\n".getBytes(UTF_8);
            }

            @Override
            public String suffix() {
                return ".csv";
            }
        };
        try (var kit = SinkKit.of(FileSink.<String>of(folder, format).rollAtBytes(6))) {
            List.of("1", "2", "3", "4").forEach(kit::write);
            assertThatThrownBy(() -> kit.write("x")).isInstanceOf(NumberFormatException.class);
            kit.finish();
            kit.snapshot();
        }
        assertThat(files(folder))
                .containsExactly(
                        entry(FIRST + ".csv", List.of("n", "1", "2")),
                        entry("part-000000000001-00000-00001.csv", List.of("n", "3", "4")));
    }

    @Test
    void recordsGoToTheFoldersOfTheirDateAndKey() throws IOException {
        var sink = lines().foldersByDate("yyyy/MM-dd", ZoneId.of("Europe/Berlin"))
                .foldersBy(line -> line)
                .rollOnEverySnapshot();
        long time = Instant.parse("2026-03-01T22:59:59Z").getEpochSecond() * 1_000_000_000L;
        try (var writer = sink.open(new Sink.Context(0, 1, List.of()))) {
            writer.write("a", time);
            writer.write("../ü", time + 1_000_000_000L);
            writer.write("a", time);
            assertThatThrownBy(() -> writer.write("a", Long.MIN_VALUE)).hasMessageContaining("needs the event time");
            assertThatThrownBy(() -> writer.write("", time)).hasMessageContaining("1 to 255 characters");
            assertThat(writer.prepare(1)).isPresent();
            writer.committed(1);
        }
        assertThat(files(folder))
                .containsExactly(
                        entry("2026/03-01/a/" + FIRST, List.of("a", "a")),
                        entry("2026/03-02/%2E.%2F%C3%BC/part-000000000001-00000-00001", List.of("../ü")));
        assertThatThrownBy(() -> SinkKit.of(sink)).isInstanceOf(PermanentFailure.class);
    }

    @Test
    void writerOfAnEarlierGenerationCannotChangeAPublishedFile() throws IOException {
        try (var zombie = lines().open(new Sink.Context(0, 1, List.of()))) {
            zombie.write("a", 0);
            var committable = zombie.prepare(1).orElseThrow();
            zombie.write("replayed", 0);
            assertThat(zombie.prepare(2)).isPresent();
            lines().open(new Sink.Context(0, 2, List.of(committable))).close();
            zombie.write("later", 0);
            zombie.finish();
            assertThat(zombie.prepare(3)).isPresent();
            zombie.committed(1);
        }
        assertThat(files(folder)).containsExactly(entry(FIRST, List.of("a")));
    }

    @Test
    void jobFromASavepointPublishesTheOpenFilesOfTheStoppedOriginal() throws IOException {
        var original = SinkKit.of(lines());
        original.write("a");
        original.snapshot();
        original.close();
        assertThatThrownBy(() -> SinkKit.of(lines())).hasMessageContaining("files from another run");
        original.copyFromSavepoint(lines()).close();
        assertThat(files(folder)).containsExactly(entry(FIRST, List.of("a")));
    }

    @Test
    void preparedFileOfTheTransactionalSinkIsCommitted() throws IOException {
        Files.writeString(folder.resolve(".part-1-0-7.prepared"), "a\n");
        lines().open(new Sink.Context(0, 2, List.of(List.of(".part-1-0-7.prepared"))))
                .close();
        assertThat(files(folder)).containsExactly(entry("part-000000000007-00000", List.of("a")));
        assertThat(lines().snapshotIdentity())
                .isEqualTo(TextFiles.transactional(folder).snapshotIdentity());
    }

    @Test
    void failedWriteFailsTheNextSnapshotToo() {
        var full = new SinkFileSystem() {
            @Override
            FileChannel create(Path file) throws IOException {
                throw new IOException("No space left on device");
            }
        };
        try (var kit = SinkKit.of(lines().on(full))) {
            assertThatThrownBy(() -> kit.write("a")).hasMessageContaining("the disk is full");
            assertThatThrownBy(kit::prepare).hasMessageContaining("the disk is full");
        }
    }

    @Test
    void clusterChecksThatTheFolderIsShared() {
        assertThat(SharedFolders.output(lines().prefix("x")).orElseThrow().file(1))
                .isEqualTo(folder.resolve(".x-1.node"));
    }

    @Test
    void invalidSettingsAreRefused() {
        assertThatThrownBy(() -> lines().suffix("/x")).hasMessageContaining("but was \"/x\"");
        assertThatThrownBy(() -> lines().rollAtBytes(0)).hasMessageContaining("must be positive");
        assertThatThrownBy(() -> lines().rollAfter(Duration.ZERO)).hasMessageContaining("must be positive");
        assertThatThrownBy(() -> lines().maxOpenFiles(0)).hasMessageContaining("must be positive");
    }
}
