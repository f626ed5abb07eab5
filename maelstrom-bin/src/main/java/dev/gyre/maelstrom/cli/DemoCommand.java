package dev.gyre.maelstrom.cli;

import dev.gyre.core.simulation.Latency;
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
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code maelstrom demo}: a dataflow on processes that are killed and rescaled, told as it happens. */
@Command(
        name = "demo",
        description =
                "Counts the words of this project's documents and sources on five node processes. A worker is killed and"
                        + " restarted, the leader is killed, and the job is rescaled from three workers to five and then to two."
                        + " At the end the totals are compared with a plain count. Takes less than a minute.",
        footer = {
            "",
            "Totals, logs and the nodes' own files stay in store/demo/<time>.",
            "",
            "Exit code: 0 correct totals; 1 wrong totals, or a node failed; 254 invalid arguments."
        })
final class DemoCommand extends Subcommand {
    /** Seconds in which one worker would read all lines. With three to five of them, two kills and two rescales, the script is over by then. */
    private static final long WORKER_SECONDS = 75;

    /** The same for a single text, which one worker reads whatever there are. */
    private static final long TEXT_SECONDS = 30;

    /** Nodes read portions of some dozen lines: slower than this, a node would seem to stand still between two. */
    private static final long LINES_A_SECOND_MIN = 200;

    private static final int SHOWN_MAX = 20;

    @Option(names = "--file", paramLabel = "FILE", description = "Count the words of this text instead (UTF-8).")
    private @Nullable Path file;

    @Option(
            names = "--bin",
            paramLabel = "FILE",
            description = "The executable that runs a node. Default: word-count-node, beside this program.")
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
        var folder = StoreFolder.create(store, "demo", ZonedDateTime.now(ZoneId.systemDefault()));
        var input = text.isPresent() ? text.get() : TextInput.documentsOf(root, folder.resolve("input"));
        console.print(String.format(
                Locale.ROOT,
                "Counts the words of %s, %,d lines, on %d node processes, %d of them at work. All files: %s",
                input.texts() == 1 ? "one text" : String.format(Locale.ROOT, "%,d texts", input.texts()),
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
            console.print("The logs of the nodes are in " + folder.resolve(StoreFolder.LOGS));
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
        try (var network = transport.isTcp() ? new ServerNetwork(Demo.NODES, latency) : null;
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
            throw new UsageError("--file " + file + ": there is no such file; check the path, which starts at "
                    + Path.of("").toAbsolutePath());
        }
        if (Files.isDirectory(file)) {
            throw new UsageError("--file " + file + " is a folder; name a text");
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
            throw new UsageError("there is no project around " + home() + " whose words could be counted; name a text"
                    + " with --file");
        }
        return parent;
    }

    private static Path home() {
        var home = System.getProperty("gyre.home");
        if (home == null) {
            throw new UsageError("only maelstrom-bin/maelstrom knows where this project is; start it by that, or name a"
                    + " text with --file and the executable of a node with --bin");
        }
        return Path.of(home);
    }
}
