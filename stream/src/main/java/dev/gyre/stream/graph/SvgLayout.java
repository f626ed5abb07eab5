package dev.gyre.stream.graph;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Computes the positions of the boxes in a plan's diagram. Stages are arranged in columns, each to the right of all its
 * inputs. An arrow that spans several columns gets a lane of its own in each column between, so that it crosses no box.
 */
final class SvgLayout {
    static final int MARGIN = 24;
    static final int ROW = 19;
    static final int HEADER = 28;
    static final int TOP = 56;
    private static final int PAD = 8;

    /** The height of a footer: its lines, the shares of time, and their bar. */
    static final int FOOTER = (AnnotatedPlan.Footer.MAX_LINES + 1) * ROW + 2 * PAD;

    private static final int MIN_FOOTER_WIDTH = 240;
    private static final int WIDTH_STEP = 60;
    private static final int SPACE = 26;
    private static final int LANE = 16;
    private static final int ARROW_ROOM = 64;
    private static final double CHARACTER = 7.3;
    private static final int MAX_CHARACTERS = 44;

    private final PlanDiagram diagram;
    private final List<Node> nodes = new ArrayList<>();
    private final List<Link> links = new ArrayList<>();
    private final List<List<Node>> columns = new ArrayList<>();
    private int width;
    private int height;

    /** A box, or a lane for an arrow through a column. */
    static final class Node {
        final int column;
        final int height;
        final int width;
        int x;
        int y;
        double preferredRank;

        Node(int column, int width, int height) {

            this.column = column;
            this.width = width;
            this.height = height;
        }
    }

    /**
     * The route of an arrow.
     *
     * @param path the box where it starts, any lanes, and the box where it ends
     */
    record Link(PlanDiagram.Arrow arrow, List<Node> path) {}

    /** Lays out a diagram with room for {@code notes}. */
    SvgLayout(PlanDiagram diagram, Optional<AnnotatedPlan.Notes> notes) {
        this.diagram = diagram;
        int[] column = columnsOf(diagram);
        for (int i = 0; i <= Arrays.stream(column).max().orElse(0); i++) {
            columns.add(new ArrayList<>());
        }
        for (var box : diagram.boxes()) {
            place(new Node(
                    column[box.index()],
                    notes.map(each -> width(box, each)).orElse(width(box)),
                    height(box) + (notes.isPresent() ? FOOTER : 0)));
        }
        for (var arrow : diagram.arrows()) {
            link(arrow);
        }
        columns.forEach(this::order);
        arrange();
    }

    private static int[] columnsOf(PlanDiagram diagram) {
        int[] column = new int[diagram.boxes().size()];
        for (var box : diagram.boxes()) { // in topological order
            for (var arrow : diagram.arrows()) {
                if (arrow.to() == box.index()) {
                    column[box.index()] = Math.max(column[box.index()], column[arrow.from()] + 1);
                }
            }
        }
        return column;
    }

    static String abbreviate(String text) {
        return text.codePointCount(0, text.length()) <= MAX_CHARACTERS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_CHARACTERS - 1)) + "…";
    }

    static int textWidth(String text) {
        return (int) Math.ceil(abbreviate(text)
                        .codePoints()
                        .map(point -> point < 0x2E80 ? 1 : 2)
                        .sum()
                * CHARACTER);
    }

    private static int width(PlanDiagram.Box box) {
        int widest = textWidth(box.title()) + 4 * ROW;
        for (var row : box.rows()) {
            widest = Math.max(widest, textWidth(row.text()) + (row.depth() + 3) * ROW);
        }
        return widest;
    }

    /** Returns the width with notes, rounded up so that it rarely changes with their digits. */
    private static int width(PlanDiagram.Box box, AnnotatedPlan.Notes notes) {
        int widest = Math.max(width(box), MIN_FOOTER_WIDTH);
        for (var row : box.rows()) {
            int note = row.kind() == PlanDiagram.Kind.EXIT
                    ? 0
                    : textWidth(notes.of(row.vertex()).text());
            widest = Math.max(widest, textWidth(row.text()) + (row.depth() + 2) * ROW + note);
        }
        for (var line : notes.footer(box.root()).lines()) {
            widest = Math.max(widest, textWidth(line.text()) + ROW);
        }
        return Math.ceilDiv(widest, WIDTH_STEP) * WIDTH_STEP;
    }

    private int height(PlanDiagram.Box box) {
        long into = diagram.arrows().stream()
                .filter(arrow -> arrow.to() == box.index())
                .count();
        return HEADER + PAD + Math.max(box.rows().size(), (int) into - 1) * ROW;
    }

    private Node place(Node node) {
        nodes.add(node);
        columns.get(node.column).add(node);
        return node;
    }

    private void link(PlanDiagram.Arrow arrow) {
        var path = new ArrayList<Node>();
        path.add(nodes.get(arrow.from()));
        for (int column = nodes.get(arrow.from()).column + 1; column < nodes.get(arrow.to()).column; column++) {
            path.add(place(new Node(column, 0, LANE)));
        }
        path.add(nodes.get(arrow.to()));
        links.add(new Link(arrow, path));
    }

    /** Sorts a column so that each node is near its predecessors, which reduces crossings. */
    private void order(List<Node> column) {
        for (int i = 0; i < column.size(); i++) {
            var node = column.get(i);
            node.preferredRank = links.stream()
                    .filter(link -> link.path.indexOf(node) > 0)
                    .mapToDouble(link -> {
                        var before = link.path.get(link.path.indexOf(node) - 1);
                        return columns.get(before.column).indexOf(before) + 0.01 * link.arrow.row();
                    })
                    .average()
                    .orElse(i);
        }
        column.sort(Comparator.comparingDouble(node -> node.preferredRank));
    }

    private void arrange() {
        int x = MARGIN;
        for (int i = 0; i < columns.size(); i++) {
            int columnX = x;
            int y = TOP;
            int widest = 0;
            for (var node : columns.get(i)) {
                node.x = columnX;
                node.y = y;
                y += node.height + SPACE;
                widest = Math.max(widest, node.width);
            }
            height = Math.max(height, y - SPACE);
            width = columnX + widest;
            x = width + ARROW_ROOM + labelWidth(i + 1);
        }
        for (var column : columns) {
            int used = column.getLast().y + column.getLast().height;
            column.forEach(node -> node.y += (height - used) / 2);
        }
    }

    private int labelWidth(int column) {
        return links.stream()
                .filter(link -> link.path.getLast().column == column)
                .mapToInt(link -> textWidth(link.arrow.label()))
                .max()
                .orElse(0);
    }

    /** Returns the x coordinate of the right edge of a node's column. */
    int right(Node node) {
        return columns.get(node.column).stream()
                .mapToInt(other -> other.x + other.width)
                .max()
                .orElse(node.x);
    }

    List<Link> links() {
        return links;
    }

    /** Returns the node of the box with the given index. */
    Node node(int box) {
        return nodes.get(box);
    }

    int width() {
        return width + MARGIN;
    }

    int height() {
        return height + MARGIN;
    }
}
