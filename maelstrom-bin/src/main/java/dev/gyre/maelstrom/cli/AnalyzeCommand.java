package dev.gyre.maelstrom.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.maelstrom.analyze.JepsenHistory;
import dev.gyre.maelstrom.analyze.JepsenModel;
import dev.gyre.maelstrom.analyze.StoredHistory;
import dev.gyre.maelstrom.json.Json;
import dev.gyre.maelstrom.result.Results;
import dev.gyre.maelstrom.store.RunArguments;
import dev.gyre.maelstrom.store.RunFiles;
import dev.gyre.maelstrom.store.StoredRuns;
import dev.gyre.maelstrom.store.UnreadableFile;
import dev.gyre.maelstrom.workload.Workload;
import dev.gyre.maelstrom.workload.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code maelstrom analyze}: judges a history again, or one that Jepsen has written. */
@Command(
        name = "analyze",
        description =
                "Judges the history of a stored run again, or one in a file, as Jepsen and Maelstrom write them, in EDN or"
                        + " JSON. Nothing is run, and nothing is written.",
        footer = {
            "",
            "Exit codes are those of test.",
            "",
            "Example: maelstrom analyze history.edn --model list-append --consistency-models serializable"
        })
final class AnalyzeCommand extends Subcommand {
    private static final String STRICTEST = "strict-serializable";

    @Parameters(
            arity = "0..1",
            paramLabel = "FOLDER|FILE",
            description = "The folder of a run, or a file with a history. Default: store/latest.")
    private @Nullable Path given;

    @Option(
            names = {"-t", "--test"},
            paramLabel = "INDEX|FOLDER",
            description = "The same; or the number of a run in the store, where 0 is the first and -1 the last one.")
    private @Nullable String test;

    @Option(
            names = "--model",
            paramLabel = "MODEL",
            description =
                    "For a file: what the history is about: cas-register, list-append, rw-register, or the name of a"
                            + " workload. Default: what its operations tell.")
    private @Nullable String model;

    @Option(
            names = "--consistency-models",
            paramLabel = "MODELS",
            description =
                    "For transactions: the models that must hold, separated by commas. Default: those of the stored"
                            + " run; for a file " + STRICTEST + ".")
    private @Nullable String consistencyModels;

    AnalyzeCommand(Console console, Path store) {
        super(console, store);
    }

    @Override
    public Integer call() throws IOException, UnreadableFile {
        given = test == null ? given : named(test);
        var path = given == null ? store.resolve("latest") : given;
        return conclude(Files.isDirectory(path) ? ofFolder(path) : ofFile(path));
    }

    private Path named(String run) throws IOException {
        if (given != null) {
            throw new UsageError("--test " + run + " and " + given + " both say what to judge; leave one of them out");
        }
        if (!run.matches("-?[0-9]{1,9}")) {
            return Path.of(run);
        }
        var runs = StoredRuns.of(store);
        int index = Integer.parseInt(run);
        int place = index < 0 ? runs.size() + index : index;
        if (place < 0 || place >= runs.size()) {
            throw new UsageError("--test " + run + ": there are " + runs.size() + " runs in " + store
                    + ", of which 0 is the first and -1 the last one");
        }
        return runs.get(place);
    }

    private Results ofFile(Path file) throws UnreadableFile {
        var named = JepsenModel.named(String.valueOf(model));
        if (model != null && named.isEmpty()) {
            throw FlagParsers.unknown("model", model, JepsenModel.labels());
        }
        var models = KeyWorkloadFlags.models(consistencyModels == null ? STRICTEST : consistencyModels);
        if (given == null) {
            throw new UsageError(file + ": there is no such folder; run something first, or name a folder or a file");
        }
        var history = JepsenHistory.read(file);
        return history.judge(named.isPresent() ? named.get() : history.inferred(), models);
    }

    private Results ofFolder(Path folder) throws IOException, UnreadableFile {
        if (model != null) {
            throw new UsageError("--model is for a file with a history; what a stored run is about is in its "
                    + RunArguments.FILE + ", so leave it out");
        }
        var settings = settings(RunArguments.read(folder), folder);
        var options = settings.options();
        var models = consistencyModels == null ? options.models() : KeyWorkloadFlags.models(consistencyModels);
        var chosen =
                new Workloads.Settings(options.nodes(), options.topology(), options.clients(), options.keys(), models);
        return judge(
                folder, settings, Workloads.create(settings.workload(), chosen).orElseThrow());
    }

    private TestSettings settings(RunArguments arguments, Path folder) {
        var nodeArguments = arguments.nodeArguments();
        return arguments.command().equals("test")
                ? ReplayFlagsCodec.parse(new TestCommand(console, store, nodeArguments), arguments, folder)
                        .judged()
                : ReplayFlagsCodec.parse(new SimulateCommand(console, store, nodeArguments), arguments, folder)
                        .judged();
    }

    private static <I, O> Results judge(Path folder, TestSettings settings, Workload<I, O> workload)
            throws IOException, UnreadableFile {
        var history = StoredHistory.read(folder, workload);
        return Results.again(workload, history, settings.availability(), stored(folder));
    }

    private static SequencedMap<String, Object> stored(Path folder) throws IOException, UnreadableFile {
        var file = folder.resolve(RunFiles.RESULTS);
        if (!Files.exists(file)) {
            return new LinkedHashMap<>();
        }
        try {
            if (Json.parse(Files.readString(file)) instanceof ObjectNode object) {
                return Json.map(object);
            }
        } catch (JsonProcessingException e) {
            throw new UnreadableFile(
                    file + " is not JSON: " + e.getOriginalMessage() + "; delete it, and the history alone is judged");
        }
        throw new UnreadableFile(file + " is no result map; delete it, and the history alone is judged");
    }
}
