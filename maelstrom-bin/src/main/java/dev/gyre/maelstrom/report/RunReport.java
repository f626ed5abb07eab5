package dev.gyre.maelstrom.report;

import dev.gyre.workloads.journal.JournalEntry;
import dev.gyre.workloads.journal.JournalReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Writes a run's report into its folder. This is the only class in the package that does I/O. */
public final class RunReport {
    /** The message journal, which the run writes to its folder. */
    public static final String JOURNAL = "messages.jsonl";
    /** The page that links to everything else. */
    public static final String INDEX = "index.html";

    /** The page that steps through a run that is not valid. */
    public static final String FAILURE = "failure.html";
    /** The Lamport diagram. */
    public static final String MESSAGES = "messages.svg";
    /** The timeline of operations. */
    public static final String TIMELINE = "timeline.html";
    /** The latency of each operation. */
    public static final String LATENCY_RAW = "latency-raw.svg";
    /** Quantiles of latency over time. */
    public static final String LATENCY_QUANTILES = "latency-quantiles.svg";
    /** The throughput chart. */
    public static final String RATE = "rate.svg";

    /** The subfolder that holds the shrunk version of the run. */
    public static final String SHRUNK = "shrunk";

    private RunReport() {}

    /**
     * Writes all report files, replacing existing ones. If the folder has no journal, the message diagram is empty.
     *
     * @throws IOException if the journal cannot be read or a file cannot be written; the message names the file
     */
    public static void write(Path folder, RunView run, List<OperationView> operations, List<FaultWindow> faults)
            throws IOException {
        if (run.hasDiagram()) {
            Files.writeString(
                    folder.resolve(MESSAGES),
                    diagram(folder.resolve(JOURNAL), run).render(faults));
        }
        Files.writeString(folder.resolve(TIMELINE), TimelinePage.render(operations, faults));
        Files.writeString(folder.resolve(LATENCY_RAW), LatencyRawChart.render(operations, faults));
        Files.writeString(folder.resolve(LATENCY_QUANTILES), LatencyQuantilesChart.render(operations, faults));
        Files.writeString(folder.resolve(RATE), RateChart.render(operations, faults));
        writeIndex(folder, run, operations, faults);
    }

    /** Writes only the main page, replacing an existing one. */
    public static void writeIndex(Path folder, RunView run, List<OperationView> operations, List<FaultWindow> faults)
            throws IOException {
        Files.writeString(folder.resolve(INDEX), IndexPage.render(run, operations, faults));
    }

    private static MessageDiagram diagram(Path journal, RunView run) throws IOException {
        var diagram = run.failure()
                .map(failure -> new MessageDiagram(failure.story().failedNanos()))
                .orElseGet(MessageDiagram::new);
        if (Files.exists(journal)) {
            try (JournalReader reader = JournalReader.open(journal)) {
                for (Optional<JournalEntry> next = reader.next(); next.isPresent(); next = reader.next()) {
                    diagram.add(next.get());
                }
            }
        }
        return diagram;
    }
}
