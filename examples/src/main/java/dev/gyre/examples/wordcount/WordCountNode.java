package dev.gyre.examples.wordcount;

import dev.gyre.core.host.Flags;
import dev.gyre.stream.ClusterJob;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.io.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts the words in text files on a cluster of nodes. It shows a {@link ClusterJob} whose nodes may be killed and
 * restarted, and which may be rescaled, while it runs. When all input is read, each word has one line
 * {@code word<TAB>count} in one of the output files. The demo runs five of these nodes:
 *
 * <pre>
 * maelstrom-bin/maelstrom demo
 * </pre>
 */
public final class WordCountNode {
    private static final int MAX_PACE = 100_000_000;
    private static final int MAX_WORKERS = 128;

    /** All records have the same time, so there is one window, which ends with the input. */
    private static final Windows ALL = Windows.tumbling(Duration.ofDays(1));

    private WordCountNode() {}

    /**
     * The options of a node.
     *
     * @param input a text file, or a folder of text files
     * @param output the folder for the counts
     * @param workers the initial number of workers
     * @param linesASecond the maximum read rate of each worker
     */
    record Options(Path input, Path output, int workers, int linesASecond) {
        static Options read(Flags flags) {
            JobSettings.declareFlags(flags);
            return new Options(
                    existing("--input", flags.path("--input")),
                    folder("--output", flags.path("--output")),
                    flags.integer("--workers", 3, 1, MAX_WORKERS),
                    flags.integer("--lines-a-second", MAX_PACE, 1, MAX_PACE));
        }
    }

    /** Checks the input at startup, because a missing file would otherwise fail every generation of the job. */
    private static Path existing(String name, Path path) {
        if (!Files.isReadable(path)) {
            throw new IllegalArgumentException(name + " " + path
                    + ": no such file or folder, or it cannot be read; relative paths are resolved against "
                    + Path.of("").toAbsolutePath());
        }
        return path;
    }

    private static Path folder(String name, Path path) {
        try {
            return Files.createDirectories(path);
        } catch (IOException e) {
            throw new IllegalArgumentException(name + " " + path + ": cannot create the folder: " + e, e);
        }
    }

    private static Job job(RateLimitedSource<String> lines, Path output) {
        return Job.named(
                "word-count",
                flow -> flow.source("lines", lines)
                        .assignTimestamps(line -> 0)
                        .inOrder()
                        .flatMap(WordCount::words)
                        .keyBy("word", word -> word)
                        .window(ALL)
                        .count("count")
                        .entries()
                        .map(entry -> entry.key() + "\t" + entry.value().value())
                        .sink("counts", TextFiles.transactional(output)));
    }

    /** Runs a node: {@code --input FILE_OR_FOLDER --output FOLDER --workers N --lines-a-second N}. */
    public static void main(String[] args) {
        var options = Flags.orExit(args, Options::read);
        var source =
                Files.isDirectory(options.input()) ? TextFiles.in(options.input()) : TextFiles.file(options.input());
        List<RateLimitedSource<String>> here = new ArrayList<>();
        ClusterJob.run(
                node -> {
                    var lines = new RateLimitedSource<>(source, node::nowNanos, options.linesASecond());
                    here.add(lines);
                    return job(lines, options.output());
                },
                JobSettings.workers(options.workers()),
                () -> here.stream().mapToLong(RateLimitedSource::count).sum(),
                args);
    }
}
