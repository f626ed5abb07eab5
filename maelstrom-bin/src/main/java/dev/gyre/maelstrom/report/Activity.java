package dev.gyre.maelstrom.report;

import dev.gyre.workloads.journal.JournalEntry;
import dev.gyre.workloads.text.Phrases;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The messages and log lines of a period of a run, in the order in which they happened. A message appears when it is
 * delivered or dropped, so the lines that a node logs while handling it stand beside it. Of a long period, only the
 * beginning and the end are kept. Not thread-safe.
 */
public final class Activity {
    /** The rows kept at the beginning, which show how the failure starts. */
    static final int HEAD_ROWS = 60;

    /** The rows kept at the end, which show the failure itself. Together they are a few screens. */
    static final int TAIL_ROWS = 140;

    /** The log lines kept per row: enough for a message and the top of its stack trace. */
    private static final int LINES_MAX = 6;

    private static final int TEXT_MAX = 300;

    private final List<Row> head = new ArrayList<>();
    private final ArrayDeque<Row> tail = new ArrayDeque<>();
    private long omitted;

    /** A message, or the lines that one node logged in one step, or both. */
    static final class Row {
        final long atNanos;
        final Optional<DiagramEvent> message;
        final String node;
        final List<String> lines = new ArrayList<>();
        int omittedLines;

        private Row(long atNanos, Optional<DiagramEvent> message, String node) {
            this.atNanos = atNanos;
            this.message = message;
            this.node = node;
        }
    }

    /** Creates an empty period. */
    public Activity() {}

    /** Adds the next entry of the journal. */
    public void message(JournalEntry entry) {
        if (!(entry instanceof JournalEntry.Sent)) {
            add(new Row(entry.atNanos(), Optional.of(DiagramEvent.of(entry)), entry.dest()));
        }
    }

    /** Adds the next line of a node's log. */
    public void log(long atNanos, String node, String line) {
        var row = tail.peekLast();
        if (row == null || row.atNanos != atNanos || !row.node.equals(node)) {
            row = new Row(atNanos, Optional.empty(), node);
            add(row);
        }
        if (row.lines.size() < LINES_MAX) {
            row.lines.add(Phrases.abridged(line, TEXT_MAX));
        } else {
            row.omittedLines++;
        }
    }

    private void add(Row row) {
        tail.add(row);
        if (tail.size() > TAIL_ROWS) {
            var oldest = tail.remove();
            if (head.size() < HEAD_ROWS) {
                head.add(oldest);
            } else {
                omitted++;
            }
        }
    }

    List<Row> head() {
        return head;
    }

    /** Returns the number of rows left out between the head and the tail. */
    long omitted() {
        return omitted;
    }

    List<Row> tail() {
        return List.copyOf(tail);
    }

    /** Returns the nodes that have a log line in one of the rows. */
    SortedSet<String> loggingNodes() {
        var nodes = new TreeSet<String>();
        for (var rows : List.of(head, tail)) {
            rows.stream().filter(row -> !row.lines.isEmpty()).forEach(row -> nodes.add(row.node));
        }
        return nodes;
    }
}
