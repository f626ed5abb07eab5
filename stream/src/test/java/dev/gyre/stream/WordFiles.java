package dev.gyre.stream;

import dev.gyre.stream.api.Source;
import dev.gyre.stream.io.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The input and output files of jobs that count words, in subfolders of {@code root}. */
record WordFiles(Path root) {
    private static final List<String> WORDS = List.of("ash", "beech", "elm", "fir", "larch", "oak", "pine", "yew");

    Path folder(String name) throws IOException {
        return Files.createDirectories(root.resolve(name));
    }

    /** Appends each word once to a file. */
    void append(String folder, String file) throws IOException {
        Files.write(folder(folder).resolve(file), WORDS, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    TextFiles in(String folder) {
        return TextFiles.in(root.resolve(folder));
    }

    TextFiles following(String folder) {
        return in(folder).following(Duration.ofMillis(250));
    }

    /** Adds a branch that writes the running count of each word to the folder {@code out}. */
    void count(Job.Flow flow, String branch, Source<String> words, String out) {
        flow.source(branch, words)
                .keyBy(branch + " word", word -> word)
                .fold(branch + " count", 0L, (count, word) -> count + 1)
                .entries()
                .map(entry -> entry.key() + " " + entry.value())
                .sink(branch + " out", TextFiles.transactional(root.resolve(out)));
    }

    Job counting(Source<String> words, String out) {
        return Job.named("words", 8, flow -> count(flow, "trees", words, out));
    }

    /** Returns the committed lines in a folder, sorted. */
    List<String> committed(String folder) throws IOException {
        var lines = new ArrayList<String>();
        try (var files = Files.newDirectoryStream(folder(folder), "part-*")) {
            for (var file : files) {
                lines.addAll(Files.readAllLines(file));
            }
        }
        return lines.stream().sorted().toList();
    }

    /** Returns the sorted output for the appends with the numbers {@code first} to {@code last}, counted from 1. */
    static List<String> counts(int first, int last) {
        return WORDS.stream()
                .flatMap(word -> IntStream.rangeClosed(first, last).mapToObj(count -> word + " " + count))
                .sorted()
                .toList();
    }
}
