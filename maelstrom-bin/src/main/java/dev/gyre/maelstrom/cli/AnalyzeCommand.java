package dev.gyre.maelstrom.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.maelstrom.analyze.JepsenHistory;
import dev.gyre.maelstrom.analyze.JepsenModel;
import dev.gyre.maelstrom.analyze.JepsenRun;
import dev.gyre.maelstrom.analyze.StoredHistory;
import dev.gyre.maelstrom.store.RunArguments;
import dev.gyre.maelstrom.store.RunFiles;
import dev.gyre.maelstrom.store.StoredRuns;
import dev.gyre.maelstrom.store.UnreadableFile;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.result.Results;
import dev.gyre.workloads.spec.WorkloadSpec;
import dev.gyre.workloads.spec.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code maelstrom analyze}: checks the history of a stored run, or a history file written by Jepsen. */
@Command(
        name = "analyze",
        description = "Checks the history of a run that this workbench or Maelstrom has stored, or a Jepsen history"
                + " file in EDN or JSON. Runs no nodes and writes no files.",
        footer = {
            "",
            "Exit codes are the same as for maelstrom test.",
            "",
            "Example: maelstrom analyze history.edn --model list-append --consistency-models serializable"
        })
final class AnalyzeCommand extends Subcommand {
    private static final String STRICTEST = "strict-serializable";

    @Parameters(
            arity = "0..1",
            paramLabel = "FOLDER|FILE",
            description =
                    "The folder of a run, a store (its latest run is checked), or a history file. Default: store/latest.")
    private @Nullable Path given;

    @Option(
            names = {"-t", "--test"},
            paramLabel = "INDEX|FOLDER",
            description = "The run to check: its folder, or its index in the store (0 is the first, -1 the last).")
    private @Nullable String test;

    @Option(
            names = "--model",
            paramLabel = "MODEL",
            description = "The type of history in a file: cas-register, list-append, rw-register, or the name"
                    + " of a workload. Default: inferred from the operations.")
    private @Nullable String model;

    @Option(
            names = "--consistency-models",
            paramLabel = "MODELS",
            description = "The consistency models to check transactions against, separated by commas. Default:"
                    + " the models of the stored run, or for a file " + STRICTEST + ".")
    private @Nullable String consistencyModels;

    AnalyzeCommand(Console console, Path store) {
        super(console, store);
    }

    @Override
    public Integer call() throws IOException, UnreadableFile {
        given = test == null ? given : named(test);
        var path = given == null ? store.resolve("latest") : given;
        if (!Files.isDirectory(path)) {
            return conclude(ofFile(path));
        }
        var folder = latestIn(path);
        var foreign = JepsenRun.in(folder);
        return conclude(foreign.isPresent() ? ofJepsen(foreign.get()) : ofFolder(folder));
    }

    /** Returns the latest run if the folder is a store or holds the runs of a workload, and otherwise the folder. */
    private Path latestIn(Path folder) throws IOException {
        var latest = folder.resolve("latest");
        if (!Files.isDirectory(latest)) {
            return folder;
        }
        console.note("checking the latest run, " + latest.toRealPath());
        return latest;
    }

    /** Checks a run of Maelstrom as {@code test} would have, and that of any other Jepsen test as a history file. */
    private Results ofJepsen(JepsenRun run) throws UnreadableFile {
        var workload = run.flag("-w", "--workload").orElse(run.name());
        var models = Optional.ofNullable(consistencyModels)
                .or(() -> run.flag("--consistency-models"))
                .orElse(STRICTEST);
        if (model != null || !Workloads.names().contains(workload)) {
            return ofHistory(run.history(), models);
        }
        var flags = new ArrayList<>(List.of("--workload=" + workload, "--consistency-models=" + models));
        // The faults matter because without crashes, some workloads require an answer to every request.
        for (var flag : List.of("--availability", "--nemesis")) {
            run.flag(flag).ifPresent(value -> flags.add(flag + "=" + value));
        }
        console.note("checking a run of Maelstrom with " + String.join(" ", flags));
        var test = new TestCommand(console, store, List.of());
        new CommandLine(test).parseArgs(flags.toArray(String[]::new));
        var settings = test.settingsForAnalysis();
        return check(
                JepsenHistory.read(run.history()),
                settings,
                Workloads.create(workload, settings.options()).orElseThrow());
    }

    private static <I, O> Results check(JepsenHistory history, TestSettings settings, WorkloadSpec<I, O> workload)
            throws UnreadableFile {
        return Results.again(workload, history.operations(workload), settings.availability(), new LinkedHashMap<>());
    }

    private Path named(String run) throws IOException {
        if (given != null) {
            throw new UsageError(
                    "--test " + run + " and " + given + " both select a history; specify only one of them");
        }
        if (!run.matches("-?[0-9]{1,9}")) {
            return Path.of(run);
        }
        var runs = StoredRuns.of(store);
        int index = Integer.parseInt(run);
        int place = index < 0 ? runs.size() + index : index;
        if (place < 0 || place >= runs.size()) {
            throw new UsageError("--test " + run + ": there are " + runs.size() + " runs in " + store
                    + "; use an index from 0 (the first run) or from -1 (the last run)");
        }
        return runs.get(place);
    }

    private Results ofFile(Path file) throws UnreadableFile {
        if (given == null) {
            throw new UsageError(
                    file + ": no such folder; run a test first, or specify a run folder or a history file");
        }
        return ofHistory(file, consistencyModels == null ? STRICTEST : consistencyModels);
    }

    private Results ofHistory(Path file, String modelNames) throws UnreadableFile {
        var named = JepsenModel.named(String.valueOf(model));
        if (model != null && named.isEmpty()) {
            throw FlagParsers.unknown("model", model, JepsenModel.labels());
        }
        var models = KeyWorkloadFlags.models(modelNames);
        var history = JepsenHistory.read(file);
        return history.check(named.isPresent() ? named.get() : history.inferred(), models);
    }

    private Results ofFolder(Path folder) throws IOException, UnreadableFile {
        if (model != null) {
            throw new UsageError("--model applies only to history files; a stored run records its workload in "
                    + RunArguments.FILE + ", so remove --model");
        }
        var settings = settings(RunArguments.read(folder), folder);
        var options = settings.options();
        var models = consistencyModels == null ? options.models() : KeyWorkloadFlags.models(consistencyModels);
        var chosen =
                new Workloads.Settings(options.nodes(), options.topology(), options.clients(), options.keys(), models);
        return check(
                folder, settings, Workloads.create(settings.workload(), chosen).orElseThrow());
    }

    private TestSettings settings(RunArguments arguments, Path folder) {
        var nodeArguments = arguments.nodeArguments();
        return arguments.command().equals("test")
                ? ReplayFlagsCodec.parse(new TestCommand(console, store, nodeArguments), arguments, folder)
                        .settingsForAnalysis()
                : ReplayFlagsCodec.parse(new SimulateCommand(console, store, nodeArguments), arguments, folder)
                        .settingsForAnalysis();
    }

    private static <I, O> Results check(Path folder, TestSettings settings, WorkloadSpec<I, O> workload)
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
                    file + " is not JSON: " + e.getOriginalMessage() + "; delete it to check the history alone");
        }
        throw new UnreadableFile(file + " is not a JSON object; delete it to check the history alone");
    }
}
