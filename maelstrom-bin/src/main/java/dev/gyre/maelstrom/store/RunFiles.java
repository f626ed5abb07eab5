package dev.gyre.maelstrom.store;

import dev.gyre.core.checker.Validity;
import dev.gyre.maelstrom.report.FailureView;
import dev.gyre.maelstrom.report.RunReport;
import dev.gyre.maelstrom.report.RunView;
import dev.gyre.workloads.engine.HistoryEvent;
import dev.gyre.workloads.engine.RunResult;
import dev.gyre.workloads.journal.JournalEntry;
import dev.gyre.workloads.journal.JournalWriter;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.result.Edn;
import dev.gyre.workloads.result.Results;
import dev.gyre.workloads.result.Story;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** Writes the files of a run: messages as they come, everything else at the end. */
public final class RunFiles implements AutoCloseable {
    /** The name of the file with the results as JSON. */
    public static final String RESULTS = "results.json";

    private final StoreFolder folder;
    private final JournalWriter journal;
    private final RunLog log;
    private final NodeLogs nodeLogs;

    /**
     * Opens the files of a run in its folder.
     *
     * @param begin the start time of the run
     * @param logsJson whether log entries are written as JSON objects
     */
    public RunFiles(StoreFolder folder, ZonedDateTime begin, boolean logsJson) throws IOException {
        this.folder = folder;
        journal = JournalWriter.create(folder.resolve(RunReport.JOURNAL));
        log = new RunLog(folder.resolve(RunLog.NAME), begin, logsJson);
        nodeLogs = new NodeLogs(folder.resolve(StoreFolder.LOGS));
    }

    /** Adds a line of the history to the log. */
    public void event(HistoryEvent event) {
        log.event(event);
    }

    /** Adds a note to the log. */
    public void note(String text) {
        log.note(text);
    }

    /** Adds a line to the log of a simulated node. */
    public void log(long atNanos, String node, String line) {
        nodeLogs.add(atNanos, node, line);
    }

    /** Adds a message to the journal. */
    public void message(JournalEntry entry) {
        try {
            journal.append(entry);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot write " + folder.resolve(RunReport.JOURNAL) + ": " + e.getMessage(), e);
        }
    }

    /**
     * Writes the history, the results and the report.
     *
     * @param title a short description of the run
     * @param settings the settings to display and store, in order
     * @return the explanation with which the report opens, or empty if the run is valid
     */
    public Optional<FailureView> write(
            RunResult<?, ?> run,
            Results results,
            String title,
            SequencedMap<String, Object> settings,
            boolean isSimulated)
            throws IOException {
        Files.writeString(folder.resolve("test.json"), Json.of(settings).toPrettyString() + "\n");
        journal.flush();
        nodeLogs.flush();
        HistoryFile.write(folder.resolve(HistoryFile.NAME), run.events());
        JepsenFiles.write(folder.path(), run.events());
        Files.writeString(folder.resolve("results.edn"), Edn.write(results.map()) + "\n");
        Files.writeString(folder.resolve(RESULTS), Json.of(results.map()).toPrettyString() + "\n");
        var failure = results.validity() == Validity.VALID
                ? Optional.<FailureView>empty()
                : Optional.of(explain(run, results));
        RunReport.write(
                folder.path(),
                view(folder, results, title, settings, failure, !isSimulated || failure.isEmpty()),
                RunViewBuilder.operations(run),
                RunViewBuilder.faults(run.events()));
        return failure;
    }

    /** Replaces the main page of a stored run by one that opens with another explanation: that of its shrunk version. */
    public static void explainAnew(
            StoreFolder folder,
            RunResult<?, ?> run,
            Results results,
            String title,
            SequencedMap<String, Object> settings,
            FailureView failure)
            throws IOException {
        RunReport.writeIndex(
                folder.path(),
                view(folder, results, title, settings, Optional.of(failure), false),
                RunViewBuilder.operations(run),
                RunViewBuilder.faults(run.events()));
    }

    private FailureView explain(RunResult<?, ?> run, Results results) {
        var story = Story.of(run, results);
        return new FailureView(results.sentences(), story, folder.path().toAbsolutePath(), Optional.empty());
    }

    private static RunView view(
            StoreFolder folder,
            Results results,
            String title,
            SequencedMap<String, Object> settings,
            Optional<FailureView> failure,
            boolean hasDiagram)
            throws IOException {
        return new RunView(
                title,
                results.validity(),
                results.sentences(),
                RunViewBuilder.facts(settings),
                results.map(),
                logs(folder),
                failure,
                hasDiagram);
    }

    private static List<String> logs(StoreFolder folder) throws IOException {
        var logs = Files.createDirectories(folder.resolve(StoreFolder.LOGS));
        try (var files = Files.list(logs)) {
            return files.map(file -> StoreFolder.LOGS + "/" + file.getFileName())
                    .sorted()
                    .toList();
        }
    }

    @Override
    public void close() throws IOException {
        try (log;
                nodeLogs) {
            journal.close();
        }
    }
}
