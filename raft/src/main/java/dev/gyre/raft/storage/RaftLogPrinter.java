package dev.gyre.raft.storage;

import dev.gyre.core.Internal;
import dev.gyre.core.StorageException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Prints a Raft log for an operator: a summary, a range of entries, and optionally the batches. The output is bounded,
 * however long the log is. The command {@code raft-log} uses this class.
 *
 * <pre>{@code
 * try (var files = new FolderFiles(folder)) {
 *     var reader = new RaftLogReader(files, "raft");
 *     new RaftLogPrinter(lines::add).print(reader, RaftLogPrinter.Selection.LAST);
 * }
 * }</pre>
 *
 * @hidden
 */
@Internal
public final class RaftLogPrinter {
    /** The maximum number of entries, and of batches, that one call prints. Select another range to see more. */
    public static final int MAX_LINES = 1000;

    /** The number of entries, and of batches, that are printed if no range is selected. */
    public static final int DEFAULT_LINES = 20;

    private static final int MAX_TERMS = 10;
    private static final int MAX_SEGMENTS = 100;

    private final Consumer<String> out;

    /**
     * The part of a log to print after the summary.
     *
     * @param from the index of the first entry, or empty for the last {@link #DEFAULT_LINES} entries up to {@code to}
     * @param to the index of the last entry, or empty for the end of the log
     * @param hasBatches whether to print the batches as well
     * @hidden
     */
    @Internal
    public record Selection(OptionalLong from, OptionalLong to, boolean hasBatches) {
        /** The last {@link #DEFAULT_LINES} entries, without batches. */
        public static final Selection LAST = new Selection(OptionalLong.empty(), OptionalLong.empty(), false);

        private boolean isRange() {
            return from.isPresent() || to.isPresent();
        }
    }

    /** Creates a printer that passes each line, without a line separator, to {@code out}. */
    public RaftLogPrinter(Consumer<String> out) {
        this.out = out;
    }

    /**
     * Prints a log, even if it is damaged.
     *
     * @return whether a node could start from the log
     * @throws StorageException if a file cannot be read
     */
    public boolean print(RaftLogReader reader, Selection selection) {
        var summary = new LogSummary();
        reader.read(summary);
        var refusal = reader.refusal();
        print(summary);
        if (refusal.isEmpty()) {
            reader.identity().ifPresent(number -> field("group", "number " + number));
        }
        var repair = refusal.isEmpty() ? reader.repair() : new RaftLogReader.Repair(List.of(), Optional.empty());
        repair.lack()
                .ifPresent(entries -> field(
                        "lacks", entries + ": they were synced, and the node will fetch them from the other members"));
        summary.torn()
                .filter(torn -> repair.lack().isEmpty())
                .ifPresent(torn -> field(
                        "torn",
                        "file " + torn.file() + ", offset " + torn.offset() + ": the last "
                                + (torn.sizeBytes() - torn.offset())
                                + " bytes are incomplete. A running node may still be writing them. Otherwise they were"
                                + " never acknowledged, and the next start cuts them off"));
        var problems = refusal.map(List::of).orElse(repair.damages());
        field("state", state(refusal.isPresent(), !problems.isEmpty()));
        problems.forEach(problem -> out.accept("  " + problem));
        summary.problems().stream()
                .filter(finding -> Collections.disjoint(problems, List.of(finding, LogRecovery.withAdvice(finding))))
                .forEach(finding -> out.accept("  " + finding));
        printEntries(reader, selection, summary);
        if (selection.hasBatches()) {
            printBatches(reader, selection);
        }
        return refusal.isEmpty();
    }

    private static String state(boolean isRefused, boolean isDamaged) {
        if (isRefused) {
            return "DAMAGED: a node refuses it";
        }
        return isDamaged ? "DAMAGED: a node can start from it" : "sound: a node can start from it";
    }

    private void field(String name, String value) {
        out.accept("%-10s %s".formatted(name, value));
    }

    private void print(LogSummary summary) {
        var logState = summary.logState();
        field("owner", summary.owners().isEmpty() ? "unknown" : String.join(", ", summary.owners()));
        field("term", BatchDump.text(logState.hardState()).substring("term ".length()));
        long first = summary.firstIndex();
        field(
                "entries",
                first > logState.lastIndex() ? "none" : first + " to " + logState.lastIndex() + terms(summary));
        var snapshot = logState.snapshot();
        var size = snapshot.isMarker() ? "in the state machine's own files" : bytes(snapshot.sizeBytes());
        field(
                "snapshot",
                snapshot.last().index() == 0
                        ? "none; initial members: " + EntryDump.of(snapshot.membership())
                        : "up to entry " + snapshot.last().index() + " of term "
                                + snapshot.last().term() + ", " + size + ", "
                                + EntryDump.of(snapshot.membership()));
        field("segments", String.valueOf(summary.segments().size()));
        lines(summary.segments());
        field("contents", summary.contents().isEmpty() ? "no snapshot files" : "snapshot files");
        lines(summary.contents().stream()
                .map(content -> content.file() + "  " + bytes(content.sizeBytes()))
                .toList());
    }

    private static String bytes(long count) {
        return String.format(Locale.ROOT, "%,d bytes", count);
    }

    private static String terms(LogSummary summary) {
        var terms = summary.terms();
        var shown = terms.entrySet().stream()
                .skip(Math.max(0, terms.size() - MAX_TERMS))
                .map(term -> term.getValue() + " from " + term.getKey())
                .toList();
        return ", " + (terms.size() > MAX_TERMS ? "latest of " + terms.size() + " terms: " : "terms: ")
                + String.join(", ", shown);
    }

    private void lines(List<?> all) {
        if (all.size() > MAX_SEGMENTS) {
            out.accept("  … and " + (all.size() - MAX_SEGMENTS) + " before these");
        }
        all.stream().skip(Math.max(0, all.size() - MAX_SEGMENTS)).forEach(line -> out.accept("  " + line));
    }

    private void printEntries(RaftLogReader reader, Selection selection, LogSummary summary) {
        long last = summary.logState().lastIndex();
        long to = Math.min(last, selection.to().orElse(last));
        long from = Math.max(1, selection.from().orElse(to - DEFAULT_LINES + 1));
        long shownTo = Math.min(to, from + MAX_LINES - 1);
        var entries = new EntryDump(from, shownTo);
        reader.read(entries);
        out.accept("");
        if (entries.lines().isEmpty()) {
            out.accept("No entries" + (selection.isRange() ? " in that range." : "."));
            return;
        }
        out.accept("%10s %6s %8s  %s".formatted("index", "term", "bytes", "value"));
        long expected = entries.lines().firstKey();
        for (var line : entries.lines().entrySet()) {
            if (line.getKey() != expected) {
                out.accept("           … " + (line.getKey() - expected) + " from " + expected + " on are not there");
            }
            out.accept(line.getValue());
            expected = line.getKey() + 1;
        }
        if (shownTo < to) {
            out.accept("… and " + (to - shownTo) + " more: ask for them with --from " + (shownTo + 1));
        }
    }

    private void printBatches(RaftLogReader reader, Selection selection) {
        var batches = new BatchDump(
                selection.from().orElse(0),
                selection.to().orElse(Long.MAX_VALUE),
                selection.isRange() ? MAX_LINES : DEFAULT_LINES);
        reader.read(batches);
        out.accept("");
        out.accept("%10s %8s %8s  %s".formatted("offset", "batch", "bytes", "records"));
        if (batches.leftOut() > 0) {
            out.accept("… " + batches.leftOut() + " lines before these");
        }
        batches.lines().forEach(out);
    }
}
