package dev.gyre.maelstrom.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.maelstrom.store.HistoryDifference;
import dev.gyre.maelstrom.store.HistoryFile;
import dev.gyre.maelstrom.store.RunArguments;
import dev.gyre.maelstrom.store.RunFiles;
import dev.gyre.maelstrom.store.UnreadableFile;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.shrink.ScriptFile;
import dev.gyre.workloads.text.Phrases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code maelstrom replay}: repeats a stored run. */
@Command(
        name = "replay",
        description = "Repeats a stored run with its original arguments and checks it again. A simulated run is"
                + " repeated exactly and compared with the stored history. In a run with real processes,"
                + " the seed determines the operations and faults, but not the scheduling of the processes.",
        footer = {
            "",
            "The replay is stored as a new run. Exit codes are the same as for maelstrom test.",
            "",
            "Example: maelstrom replay store/broadcast/latest --log-net-send"
        })
final class ReplayCommand extends Subcommand {
    private static final int SHOWN_MAX = 300;

    @Parameters(arity = "0..1", paramLabel = "FOLDER", description = "The folder of the run. Default: store/latest.")
    private @Nullable Path given;

    @Option(
            names = "--stop-at",
            paramLabel = "STEP",
            description = "Lets a debugger stop at this step of a simulated run, as its report numbers them. Set a"
                    + " breakpoint on the caught exception dev.gyre.core.explain.StepReached.")
    private @Nullable Integer stopAt;

    @Mixin
    private final LogFlags logs = new LogFlags();

    ReplayCommand(Console console, Path store) {
        super(console, store);
    }

    @Override
    public Integer call() throws IOException, InterruptedException, UnreadableFile {
        var folder = runFolder(given);
        var arguments = RunArguments.read(folder);
        if (stopAt != null) {
            FlagParsers.atLeastOne("--stop-at", stopAt);
            if (!arguments.command().equals("simulate")) {
                throw new UsageError("--stop-at needs a simulated run, but " + folder + " is a run of "
                        + arguments.command() + "; reproduce the failure with maelstrom simulate");
            }
        }
        console.note("replaying " + quoted(folder) + ": maelstrom " + arguments.command() + " "
                + String.join(" ", arguments.flags())
                + (arguments.nodeArguments().isEmpty() ? "" : " -- " + String.join(" ", arguments.nodeArguments())));
        var report = replay(arguments, folder);
        console.print("");
        console.note("see " + report.folder().resolve("index.html"));
        console.print(ResultsFormatter.text(report.results(), report.steps()));
        return ExitCode.of(report.results().validity());
    }

    private TestRunner.Report replay(RunArguments arguments, Path folder) throws IOException, InterruptedException {
        var notice = ReplayFlagsCodec.releaseNotice(arguments, folder);
        return switch (arguments.command()) {
            case "simulate" -> {
                var simulate = new SimulateCommand(console, store, arguments.nodeArguments());
                var report = ReplayFlagsCodec.parse(simulate, arguments, folder)
                        .replay(logs, folder, stopAt == null ? 0 : stopAt);
                notice.ifPresent(console::print);
                console.print(compare(folder, report));
                yield report;
            }
            case "test" -> {
                var test = new TestCommand(console, store, arguments.nodeArguments());
                var report = ReplayFlagsCodec.parse(test, arguments, folder).replay(logs);
                notice.ifPresent(console::print);
                console.print("The seed determined the operations and faults, but not the scheduling of the"
                        + " processes. " + verdicts(folder, report));
                yield report;
            }
            default ->
                throw new UsageError(folder.resolve(RunArguments.FILE) + " names the command \"" + arguments.command()
                        + "\", which cannot be replayed; only simulate and test can");
        };
    }

    /** Compares the new run with the stored one. */
    private static String compare(Path folder, TestRunner.Report report) throws IOException {
        var stored = folder.resolve(HistoryFile.NAME);
        if (!Files.exists(stored)) {
            return "There is no " + stored + " to compare with: the stored run did not finish.";
        }
        var difference = HistoryDifference.between(stored, report.folder().resolve(HistoryFile.NAME));
        if (difference.isEmpty()) {
            return "The history is the same, line by line. " + verdicts(folder, report);
        }
        var at = difference.get();
        return "The history is not the same: line " + at.line() + " of " + stored + " differs. Has the node"
                + (Files.exists(folder.resolve(ScriptFile.NAME)) ? ", the script" : "")
                + " or the workbench changed?\n  stored: "
                + shown(at.first())
                + "\n  now:    " + shown(at.second()) + "\n"
                + verdicts(folder, report);
    }

    private static String verdicts(Path folder, TestRunner.Report report) throws IOException {
        var file = folder.resolve(RunFiles.RESULTS);
        if (!Files.exists(file)) {
            return "The stored run has no verdict, because it did not finish.";
        }
        JsonNode before;
        try {
            before = Json.parse(Files.readString(file)).path("valid?");
        } catch (JsonProcessingException e) {
            return "The stored verdict cannot be read: " + file + " is not JSON.";
        }
        var now = Json.of(report.results().map()).path("valid?");
        return before.equals(now)
                ? "The verdict is the same."
                : String.format(Locale.ROOT, "The verdict is not the same: valid was %s, and is %s.", before, now);
    }

    private static String shown(Optional<String> line) {
        return Phrases.abridged(line.orElse("(the end)"), SHOWN_MAX);
    }

    /** Returns a path, quoted for a shell if necessary. */
    static String quoted(Path path) {
        return Phrases.quoted(path.toString());
    }
}
