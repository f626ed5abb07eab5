package dev.gyre.maelstrom.cli;

import dev.gyre.workloads.engine.Progress;
import dev.gyre.workloads.text.Phrases;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;

/**
 * Console output. Results go to stdout. Progress and notes go to stderr, where progress is a single updating line on a
 * terminal and a series of lines otherwise. Output is UTF-8 in every locale, because the verdicts contain non-ASCII
 * characters.
 */
final class Console {
    /** The interval between progress updates on a terminal; the next constant applies to pipes. */
    private static final long TERMINAL_EVERY_NANOS = 250_000_000L;

    private static final long PIPE_EVERY_NANOS = 5_000_000_000L;
    private static final int LINE_WIDTH = 100;
    private static final double NANOS_PER_SECOND = 1e9;

    private final PrintStream out;
    private final PrintStream err;
    private final boolean terminal;
    private boolean progressShown;
    private String activity = "working";
    private long activitySinceNanos = System.nanoTime();

    /** Work that may take long. */
    interface Work<T> {
        T run() throws IOException, InterruptedException;
    }

    Console(PrintStream out, PrintStream err, boolean terminal) {
        this.out = out;
        this.err = err;
        this.terminal = terminal;
    }

    /** Returns the console of this process. The launcher sets {@code gyre.terminal} if stderr is a terminal. */
    static Console ofProcess() {
        return new Console(utf8(FileDescriptor.out), utf8(FileDescriptor.err), Boolean.getBoolean("gyre.terminal"));
    }

    private static PrintStream utf8(FileDescriptor descriptor) {
        return new PrintStream(new FileOutputStream(descriptor), true, StandardCharsets.UTF_8);
    }

    /** Prints results. */
    synchronized void print(String text) {
        clearProgress();
        out.println(text);
    }

    /** Prints a note that is not part of the results. */
    synchronized void note(String text) {
        clearProgress();
        err.println(text);
    }

    /** Directs the help and errors of a command line, and of the subcommands added so far, to this console. */
    void attach(CommandLine commandLine) {
        commandLine.setOut(new PrintWriter(out, true, StandardCharsets.UTF_8));
        commandLine.setErr(new PrintWriter(err, true, StandardCharsets.UTF_8));
        commandLine.setUsageHelpWidth(LINE_WIDTH);
    }

    /** Returns stderr, for code that prints to a stream. */
    PrintStream notes() {
        return err;
    }

    long progressEveryNanos() {
        return terminal ? TERMINAL_EVERY_NANOS : PIPE_EVERY_NANOS;
    }

    void progress(Progress progress) {
        progress(line(progress));
    }

    /** Shows a progress line. On a terminal, the next output replaces it. */
    synchronized void progress(String line) {
        working(line);
        show(line);
    }

    /** Names the current activity, which {@link #withProgress} shows if it lasts. */
    synchronized void working(String description) {
        activity = description;
        activitySinceNanos = System.nanoTime();
    }

    /** Runs work, and shows the current activity with its duration whenever the work reports no progress itself. */
    <T> T withProgress(Work<T> work) throws IOException, InterruptedException {
        try (var ticker = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name("progress").factory())) {
            var unused = ticker.scheduleWithFixedDelay(
                    this::showActivity, progressEveryNanos(), progressEveryNanos(), TimeUnit.NANOSECONDS);
            return work.run();
        }
    }

    private synchronized void showActivity() {
        long nanos = System.nanoTime() - activitySinceNanos;
        if (nanos >= Math.max(progressEveryNanos(), TimeUnit.SECONDS.toNanos(1))) {
            show(activity + " (for " + TimeUnit.NANOSECONDS.toSeconds(nanos) + " s)");
        }
    }

    private void show(String line) {
        if (terminal) {
            err.print("\r\u001b[K" + Phrases.fitted(line, LINE_WIDTH));
            err.flush();
            progressShown = true;
        } else {
            err.println(line);
        }
    }

    private static String line(Progress progress) {
        var counts = progress.counts();
        var line = String.format(
                Locale.ROOT,
                "%s %.1f/%.0f s  %d ops: %d ok, %d fail, %d info",
                progress.phase(),
                progress.elapsedNanos() / NANOS_PER_SECOND,
                progress.limitNanos() / NANOS_PER_SECOND,
                counts.invoked(),
                counts.ok(),
                counts.failed(),
                counts.unknown());
        return progress.faults().isEmpty() ? line : line + "  [" + String.join("; ", progress.faults()) + "]";
    }

    private void clearProgress() {
        if (progressShown) {
            err.print("\r\u001b[K");
            err.flush();
            progressShown = false;
        }
    }
}
