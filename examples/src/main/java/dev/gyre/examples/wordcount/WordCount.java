package dev.gyre.examples.wordcount;

import dev.gyre.examples.Operands;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.io.TextFiles;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.Locale;

/**
 * Counts the words in a folder of text files. It shows a keyed dataflow with state, snapshots and exactly-once output,
 * in one JVM. To run it in the project's folder:
 *
 * <pre>
 * maelstrom-bin/word-count docs /tmp/counts /tmp/count-state
 * </pre>
 *
 * <p>For each occurrence of a word, the job writes a line with the word and its count so far, so a word's highest count
 * is its total. If the process is killed and restarted, it resumes from the last snapshot, and every line is still
 * written exactly once.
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

    /**
     * Emits the lower-case words of a line. It normalizes the text first, because an accented letter may be one
     * character or, as in files from macOS, two.
     */
    static void words(String line, Output<String> out) {
        var text = Normalizer.normalize(line, Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
        for (var word : text.split("[^\\p{L}\\p{M}]+", -1)) {
            if (!word.isEmpty()) {
                out.emit(word);
            }
        }
    }

    /**
     * Runs the job to its end.
     *
     * @param commandLine three folders: the input texts, the output, and the state for restarts
     */
    public static void main(String[] commandLine) throws InterruptedException {
        var args = Operands.orExit(
                commandLine,
                3,
                3,
                "usage: word-count TEXTS COUNTS STATE (the folders for input, output and snapshots)");
        var settings = JobSettings.workers(2).withDataDir(Path.of(args[2]));
        try (var running = LocalJob.start(job(Path.of(args[0]), Path.of(args[1])), settings)) {
            running.await();
        }
    }
}
