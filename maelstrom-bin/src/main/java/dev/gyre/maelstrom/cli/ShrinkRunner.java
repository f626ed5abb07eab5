package dev.gyre.maelstrom.cli;

import dev.gyre.maelstrom.shrink.RunNarrative;
import dev.gyre.maelstrom.shrink.Script;
import dev.gyre.maelstrom.shrink.ScriptFile;
import dev.gyre.maelstrom.shrink.Shrinker;
import dev.gyre.maelstrom.simulate.Program;
import dev.gyre.maelstrom.store.RunArguments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Makes a failing simulated run smaller, stores what is left of it in the run's folder, and prints it with the line that repeats it. */
final class ShrinkRunner {
    private final Console console;
    private final TestRunner runner;
    private long nextProgressNanos;

    ShrinkRunner(Console console, TestRunner runner) {
        this.console = console;
        this.runner = runner;
    }

    /** The script in the folder of a run; empty if the run follows from its seed. */
    static Optional<Script> script(Path folder) throws IOException {
        var file = folder.resolve(ScriptFile.NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(ScriptFile.read(Files.readString(file)));
        } catch (IllegalArgumentException e) {
            throw new UsageError(file + " is not a script of a run: " + e.getMessage());
        }
    }

    /**
     * Shrinks a run.
     *
     * @param folder the run's
     * @param script what it did, if that does not follow from its seed
     * @return empty if it does not fail each time
     */
    Optional<TestRunner.Report> shrink(
            Path folder, TestSettings settings, RunArguments arguments, Program<?, ?> program, Optional<Script> script)
            throws IOException, InterruptedException {
        nextProgressNanos = System.nanoTime() + console.progressEveryNanos();
        var shrunk = Shrinker.shrink(settings.subject(program), script, this::progress);
        if (shrunk.isEmpty()) {
            return Optional.empty();
        }
        var smallest = shrunk.get().after().script();
        var report = runner.runWithin(folder, settings, arguments, program, smallest);
        RunNarrative.of(shrunk.get()).forEach(console::print);
        console.print("");
        console.print("Run the smallest again:");
        console.print("maelstrom replay " + ReplayCommand.quoted(report.folder().path()));
        return Optional.of(report);
    }

    private void progress(Script smallest, int runs) {
        if (System.nanoTime() >= nextProgressNanos) {
            console.progress("shrinking: " + RunNarrative.size(smallest) + " are left after " + runs + " runs");
            nextProgressNanos = System.nanoTime() + console.progressEveryNanos();
        }
    }
}
