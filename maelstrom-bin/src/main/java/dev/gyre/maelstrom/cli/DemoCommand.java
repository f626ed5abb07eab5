package dev.gyre.maelstrom.cli;

import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Layout;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.maelstrom.demo.Demo;
import dev.gyre.maelstrom.demo.DemoFailure;
import dev.gyre.maelstrom.demo.TextInput;
import dev.gyre.maelstrom.demo.WordCountNodes;
import dev.gyre.maelstrom.process.ProcessClusterHost;
import dev.gyre.maelstrom.process.ProcessDriver;
import dev.gyre.maelstrom.process.ServerNetwork;
import dev.gyre.maelstrom.store.StoreFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code maelstrom demo}: runs a dataflow job on processes that are killed and rescaled, and narrates each step. */
@Command(
        name = "demo",
        description = "Counts the words in this project's documents and sources on five node processes. While"
                + " the job runs, a worker and then the leader are killed and restarted, and the job is"
                + " rescaled from three workers to five and then to two. Finally the totals are compared"
                + " with a sequential count. Takes less than a minute.",
        footer = {
            "",
            "The totals, logs and node data are kept in store/demo/<time>.",
            "",
            "Exit codes: 0 correct totals; 1 wrong totals, or a node failed; 254 invalid arguments."
        })
final class DemoCommand extends Subcommand {
    /**
     * The read rate is set so that one worker would need this long for the whole input. That leaves three to five
     * workers enough input for two kills and two rescales.
     */
    private static final long WORKER_SECONDS = 75;

    /** Like {@link #WORKER_SECONDS}, for a single file, which only one worker reads. */
    private static final long TEXT_SECONDS = 30;

    /** The minimum read rate. Nodes read a few dozen lines at a time, and would appear stalled at a lower rate. */
    private static final long LINES_A_SECOND_MIN = 200;

    private static final int SHOWN_MAX = 20;

    @Option(names = "--file", paramLabel = "FILE", description = "Count the words in this UTF-8 text file instead.")
    private @Nullable Path file;

    @Option(
            names = "--bin",
            paramLabel = "FILE",
            description = "The node executable. Default: word-count-node in the folder of this program.")
    private @Nullable Path bin;

    @Mixin
    private final TransportFlag transport = new TransportFlag();

    DemoCommand(Console console, Path store) {
        super(console, store);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        var node = FlagParsers.executable("--bin", bin == null ? home().resolve(WordCountNodes.EXECUTABLE) : bin);
        var text = file == null ? Optional.<TextInput>empty() : Optional.of(text(file));
        var root = text.isPresent() ? Path.of("") : repository();
        var folder = newRunFolder(store, "demo");
        var input = text.isPresent() ? text.get() : TextInput.documentsOf(root, folder.resolve("input"));
        console.print(String.format(
                Locale.ROOT,
                "Counting the words in %s (%,d lines) on %d node processes, starting with %d workers."
                        + " Output folder: %s",
                input.texts() == 1 ? "one file" : String.format(Locale.ROOT, "%,d files", input.texts()),
                input.lines(),
                Demo.NODES.size(),
                Demo.WORKERS,
                folder.path()));
        try {
            return judge(play(node, input, folder));
        } catch (DemoFailure e) {
            console.print("");
            console.print(e.sentence());
            e.details().forEach(line -> console.print("  " + line));
            console.print("The node logs are in " + folder.resolve(StoreFolder.LOGS));
            return ExitCode.INVALID;
        }
    }

    private Demo.Outcome play(Path node, TextInput input, StoreFolder folder)
            throws IOException, InterruptedException, DemoFailure {
        var output = Files.createDirectories(folder.resolve("totals"))
                .toAbsolutePath()
                .normalize();
        var command = new ArrayList<>(List.of(node.toString()));
        command.addAll(WordCountNodes.arguments(input.path(), output, Demo.WORKERS, linesASecond(input)));
        var spec = TestRunner.processSpec(command, folder, Optional.empty());
        var timeline = new Timeline();
        var latency = Latency.constant(Duration.ZERO);
        try (var network = transport.isTcp() ? new ServerNetwork(Layout.of(Demo.NODES), latency) : null;
                var host = new ProcessClusterHost(spec, Optional.ofNullable(network))) {
            var driver = new ProcessDriver(host.events(), timeline, console.progressEveryNanos());
            var demo = new Demo(
                    timeline,
                    host,
                    (isDone, receiver, progress) ->
                            driver.drive(isDone, receiver, () -> console.progress(progress.get())),
                    console::print);
            return demo.run(input, output);
        }
    }

    private static long linesASecond(TextInput input) {
        long seconds = input.texts() == 1 ? TEXT_SECONDS : WORKER_SECONDS;
        return Math.max(LINES_A_SECOND_MIN, input.lines() / seconds);
    }

    private int judge(Demo.Outcome outcome) {
        var differences = outcome.differences();
        differences.stream().limit(SHOWN_MAX).forEach(difference -> console.print("  " + difference));
        if (differences.size() > SHOWN_MAX) {
            console.print("  and " + (differences.size() - SHOWN_MAX) + " more");
        }
        return differences.isEmpty() ? ExitCode.VALID : ExitCode.INVALID;
    }

    private static TextInput text(Path file) {
        if (!Files.exists(file)) {
            throw new UsageError("--file " + file + ": there is no such file; relative paths are resolved against "
                    + Path.of("").toAbsolutePath());
        }
        if (Files.isDirectory(file)) {
            throw new UsageError("--file " + file + " is a folder; specify a text file");
        }
        try {
            return TextInput.file(file);
        } catch (IOException e) {
            throw new UsageError("--file " + file + " cannot be read: " + e.getMessage());
        }
    }

    private static Path repository() {
        var parent = home().toAbsolutePath().normalize().getParent();
        if (parent == null) {
            throw new UsageError(
                    "cannot find the project folder above " + home() + "; specify a text file with --file");
        }
        return parent;
    }

    private static Path home() {
        var home = System.getProperty("gyre.home");
        if (home == null) {
            throw new UsageError(
                    "cannot locate the project; use the launcher maelstrom-bin/maelstrom, or specify a text"
                            + " file with --file and the node executable with --bin");
        }
        return Path.of(home);
    }
}
