package dev.gyre.core.simulation;

import dev.gyre.core.simulation.MessageStory.Hop;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Draws messages as text: a column for the clients, for each node and for each service, and an arrow for each message.
 */
final class TextSequenceDiagram {
    private static final int WIDTH = 17;
    /**
     * The width that an arrow needs besides its label: a dash and a space before it, and a space and a head after it.
     */
    private static final int LABEL_PADDING = 5;

    private static final String CLIENTS = "clients";

    private final List<String> columns = new ArrayList<>();

    /** Creates a diagram with a column for each of the nodes, and for each other participant in {@code hops}. */
    TextSequenceDiagram(List<String> nodes, List<Hop> hops) {
        columns.add(CLIENTS);
        columns.addAll(nodes);
        hops.stream()
                .flatMap(hop -> Stream.of(hop.letter().src(), hop.letter().dest()))
                .map(TextSequenceDiagram::column)
                .filter(id -> !columns.contains(id))
                .distinct()
                .sorted()
                .toList()
                .forEach(columns::add);
    }

    /** Returns the line with the names of the columns. */
    String heading() {
        var heading = new StringBuilder(" ".repeat(Wording.row(0, "").length()));
        columns.forEach(column -> heading.append(String.format(Locale.ROOT, "%-" + WIDTH + "s", column)));
        return heading.toString().stripTrailing();
    }

    private static String column(String id) {
        return SimulatedNetwork.isClient(id) ? CLIENTS : id;
    }

    /** Returns the line of a message. */
    String line(Hop hop) {
        var row = lifelines();
        int from = position(hop.letter().src());
        int to = position(hop.letter().dest());
        var toItself = "";
        if (from == to) {
            row[from] = hop.lost().isPresent() ? '╳' : '↺';
            toItself = hop.letter().type() + " to itself";
        } else {
            arrow(row, hop, from, to);
        }
        var lost = hop.lost().map(why -> "lost: " + why).orElse("");
        var count = hop.count() == 1 ? "" : "(" + hop.count() + " times)";
        return Wording.row(hop.atNanos(), new String(row))
                + Stream.of(toItself, hop.letter().summary(), lost, count)
                        .filter(text -> !text.isEmpty())
                        .map(text -> "  " + text)
                        .reduce("", String::concat);
    }

    /** Returns a line with a mark in the column of {@code node}, and a text beside the diagram. */
    String line(long atNanos, String node, char mark, String text) {
        var row = lifelines();
        if (columns.contains(column(node))) {
            row[position(node)] = mark;
        }
        return Wording.row(atNanos, new String(row) + "  " + text);
    }

    private int position(String id) {
        return columns.indexOf(column(id)) * WIDTH;
    }

    private char[] lifelines() {
        var row = new char[(columns.size() - 1) * WIDTH + 1];
        Arrays.fill(row, ' ');
        for (int i = 0; i < row.length; i += WIDTH) {
            row[i] = '│';
        }
        return row;
    }

    private static void arrow(char[] row, Hop hop, int from, int to) {
        int left = Math.min(from, to);
        int right = Math.max(from, to);
        Arrays.fill(row, left + 1, right, '─');
        int room = right - left - LABEL_PADDING;
        var type = hop.letter().type();
        var label = " " + (type.length() <= room ? type : type.substring(0, room - 1) + "…") + " ";
        label.getChars(0, label.length(), row, left + 2);
        char head = hop.lost().isPresent() ? '╳' : from < to ? '►' : '◄';
        row[from < to ? right - 1 : left + 1] = head;
    }
}
