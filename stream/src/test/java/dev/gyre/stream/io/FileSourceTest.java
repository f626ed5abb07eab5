package dev.gyre.stream.io;

import static dev.gyre.stream.io.RotationTest.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.testing.SourceKit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which files are read, formats, origins, and the contract for sources that run unattended. */
class FileSourceTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    @TempDir
    private Path home;

    private Path inbox;
    private Path file;

    static final class TableParser implements FileFormat.Parser<Map<String, String>> {
        private List<String> columns = List.of();

        @Override
        public boolean needsHeader() {
            return columns.isEmpty();
        }

        @Override
        public boolean continues(String line, boolean isFirst) {
            return line.endsWith("\\");
        }

        @Override
        public void parse(FileFormat.Text text, Output<Map<String, String>> out) {
            var cells = List.of(text.content().replace("\\\n", "").split("\t", -1));
            if (needsHeader()) {
                columns = cells;
            } else if (cells.size() != columns.size()) {
                out.reject(text.raw(), new IllegalArgumentException("expected the columns " + columns));
            } else {
                var row = new TreeMap<String, String>();
                for (int i = 0; i < cells.size(); i++) {
                    row.put(columns.get(i), cells.get(i));
                }
                out.emit(row);
            }
        }
    }

    @BeforeEach
    void name() throws IOException {
        inbox = Files.createDirectory(home.resolve("inbox"));
        file = inbox.resolve("a.txt");
    }

    private void create(String... names) throws IOException {
        for (var name : names) {
            Files.createDirectories(inbox.resolve(name).getParent());
            append(inbox.resolve(name), name + "\n");
        }
    }

    @Test
    void patternsSelectAmongTheFilesOfAllSubfolders() throws IOException {
        create("a.csv", "a.txt", "2026/03/b.csv", "drafts/c.csv", ".git/d.csv", "_temporary/e.csv");
        Source<String> exports =
                TextFiles.in(inbox).recursive().matching("*.csv", "*.csv.gz").excluding("drafts");
        assertThat(SourceKit.of(exports).run()).containsExactlyInAnyOrder("a.csv", "2026/03/b.csv");
        assertThat(TextFiles.in(inbox).matching("2026/**").partitions()).containsExactly("2026/03/b.csv");
        SourceKit.of(exports).checkDeselection("2026/03/b.csv", TextFiles.in(inbox));
        assertThatThrownBy(() -> TextFiles.in(inbox).matching("[a")).hasMessageContaining("\"[a\" is malformed");
    }

    @Test
    void uploadsAndMarkersAreSkippedUnlessAPatternAsksForThem() throws IOException {
        create("a.csv", "b.csv.part", "_SUCCESS", "_committed_1", "desktop.ini");
        assertThat(TextFiles.in(inbox).matching("*").partitions()).containsExactly("a.csv");
        assertThat(TextFiles.in(inbox).matching("*.part").partitions()).containsExactly("b.csv.part");
    }

    @Test
    void fileWithSeveralNamesIsListedOnce() throws IOException {
        create("a.txt", "b.txt", "b.txt.gz");
        Files.createSymbolicLink(inbox.resolve("0-current"), file);
        Files.createLink(inbox.resolve("hard"), file);
        RotationTest.gzip(file);
        assertThat(TextFiles.in(inbox).partitions()).containsExactly("a.txt", "b.txt", "b.txt.gz");
    }

    @Test
    void newFileWithTheInodeAndTheHeaderOfADeletedOneIsNoRename() throws IOException {
        append(file, "id\n");
        try (var run = new PartitionRun(TextFiles.in(inbox), "a.txt")) {
            run.read();
            var stored = FilePosition.of(run.position.orElseThrow(), file);
            Files.delete(file);
            append(inbox.resolve("b.txt"), "id\n1\n");
            long id = FileStat.at(inbox.resolve("b.txt")).orElseThrow().id();
            run.position =
                    Optional.of(stored.withFile(new FileStat(id, 0, 1, 0)).stored());
            assertThat(run.read()).isEmpty();
        }
    }

    @Test
    void lastLineOfAFollowedFileIsEmittedUnlessTheFileWasSeenGrowing() throws IOException {
        append(file, "one\n");
        var complete = Files.writeString(inbox.resolve("b.txt"), "1\n2");
        Files.setLastModifiedTime(complete, FileTime.fromMillis(1));
        var kit = SourceKit.of(TextFiles.in(inbox).following(SECOND));
        assertThat(kit.run()).containsExactlyInAnyOrder("one", "1", "2");
        append(file, "tw");
        Files.setLastModifiedTime(file, FileTime.fromMillis(1));
        assertThat(kit.run()).isEmpty();
        assertThat(kit.warnings()).singleElement().asString().contains(file.toString(), "lastLineAfter");
        assertThat(SourceKit.of(TextFiles.file(file).following(SECOND).lastLineAfter(SECOND))
                        .run())
                .containsExactly("one", "tw");
    }

    @Test
    void formatResumesBetweenRecordsWithItsHeaderAndLineNumbers() throws IOException {
        append(file, "id\titem\n1\tap\\\nple\nbad\n2\tpe\\\n");
        var kit = SourceKit.of(TextFiles.file(file)
                        .following(SECOND)
                        .as(TableParser::new)
                        .withOrigin())
                .batch(3);
        assertThat(kit.run()).containsExactly(new FileRecord<>(Map.of("id", "1", "item", "apple"), file.toString(), 2));
        assertThat(kit.rejected()).extracting(bad -> bad.record().origin()).containsExactly("line 4 of " + file);
        append(file, "ar\n");
        assertThat(kit.batch(1).run())
                .containsExactly(new FileRecord<>(Map.of("id", "2", "item", "pear"), file.toString(), 5));
    }

    @Test
    void recordThatIsOpenAtTheEndIsRejectedLineByLine() throws IOException {
        append(file, "id\n1\n2\\\n3\\\n");
        var kit = SourceKit.of(TextFiles.file(file).as(TableParser::new));
        assertThat(kit.run()).containsExactly(Map.of("id", "1"));
        assertThat(kit.rejected()).extracting(bad -> bad.record().text()).containsExactly("2\\", "3\\");
        assertThat(SharedFolders.input(TextFiles.in(inbox).as(TableParser::new)))
                .isPresent();
    }

    @Test
    void linesBeforeAPositionWithoutALineNumberAreCounted() throws IOException {
        append(file, "one\ntwo\nthree\n");
        var numbers = TextFiles.file(file).<String>as(() -> (text, out) -> out.emit(text.line() + text.content()));
        try (var run = new PartitionRun(numbers, "a.txt")) {
            run.position = Optional.of(8L);
            assertThat(run.read()).containsExactly("3three");
        }
    }

    @Test
    void followedSourcesKeepTheContract() throws IOException {
        var away = home.resolve("away");
        for (var files : List.of(TextFiles.in(inbox), TextFiles.file(file))) {
            append(file, "one\ntwo\n");
            try (var kit = SourceKit.of(files.following(SECOND))) {
                kit.checkLag(unchecked(() -> append(file, "three\nfour\n")));
                kit.checkOutage(unchecked(() -> Files.move(inbox, away)), unchecked(() -> Files.move(away, inbox)));
                assertThat(kit.values()).containsExactly("one", "two", "three", "four");
                kit.checkDisappearance("a.txt", unchecked(() -> Files.delete(file)));
            }
            append(file, "one\ntwo\n");
            try (var kit = SourceKit.of(files.following(SECOND))) {
                kit.checkReplacement(unchecked(() -> Files.writeString(file, "other\n".repeat(5))));
            }
            Files.delete(file);
        }
    }

    private static Runnable unchecked(SinkFileSystem.Change change) {
        return () -> {
            try {
                change.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }
}
