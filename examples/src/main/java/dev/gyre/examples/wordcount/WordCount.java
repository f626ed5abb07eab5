package dev.gyre.examples.wordcount;

import dev.gyre.examples.Operands;
import dev.gyre.stream.Job;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.io.TextFiles;
import java.nio.file.Path;
import java.text.Normalizer;
import java.time.Duration;
import java.util.Locale;

/**
 * Counts the words of text files. For each occurrence it writes a line with the word and its count so far, so the last line of a word has
 * its total. If the process is killed and restarted, it continues from the last snapshot, and its output is that of an unbroken run.
 */
public final class WordCount {
    private WordCount() {}

    static Job job(Path texts, Path counts) {
        return Job.named(
                "word-count",
                flow -> flow.source("lines", TextFiles.in(texts))
                        .flatMap(WordCount::words)
                        .keyBy("word", word -> word)
                        .fold("count", 0L, (count, word) -> count + 1)
                        .entries()
                        .map(entry -> entry.key() + " " + entry.value())
                        .sink("counts", TextFiles.transactional(counts)));
    }

    /** Normalizes a text: a letter with an accent may be one character or, as in files from macOS, two. */
    static void words(String line, Output<String> out) {
        var text = Normalizer.normalize(line, Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
        for (var word : text.split("[^\\p{L}\\p{M}]+", -1)) {
            if (!word.isEmpty()) {
                out.emit(word);
            }
        }
    }

    /**
     * Counts the words.
     *
     * @param commandLine three folders: texts, counts, and the state for restarts
     */
    public static void main(String[] commandLine) throws InterruptedException {
        var args = Operands.orExit(commandLine, 3, 3, "usage: WordCount TEXTS COUNTS STATE (three folders)");
        var settings = LocalJob.Settings.workers(2)
                .snapshotEvery(Duration.ofSeconds(1))
                .durableIn(Path.of(args[2]));
        try (var running = LocalJob.start(job(Path.of(args[0]), Path.of(args[1])), settings)) {
            running.await();
        }
    }
}
