package dev.gyre.stream.graph;

import dev.gyre.stream.operator.FailedRecordSkipper;
import dev.gyre.stream.operator.FanOut;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.operator.Operator;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The content of a plan's diagram, shared by the text and SVG renderers: a box for each stage, with a row for each
 * operator, and arrows between the boxes.
 */
final class PlanDiagram {
    private static final String EXCHANGE = "exchange ";

    private final Plan plan;
    private final TreeMap<Integer, Integer> stageByRoot = new TreeMap<>();
    private final List<Box> boxes = new ArrayList<>();
    private final List<Arrow> arrows = new ArrayList<>();

    /** The kind of a row, with the symbol that marks it. */
    enum Kind {
        /** An operator without state. */
        STATELESS("  "),
        /** An operator with keyed state. */
        STATE("◆ "),
        /** A sink. */
        SINK("■ "),
        /** An output to another stage. */
        EXIT("→ ");

        private final String mark;

        Kind(String mark) {
            this.mark = mark;
        }

        String mark() {
            return mark;
        }
    }

    /**
     * One line in a box.
     *
     * @param depth the number of forks above it
     * @param isBranch whether it is the first row of a branch
     * @param vertex the operator or sink, or the root of the stage to which an exit leads
     */
    record Row(int depth, boolean isBranch, Kind kind, String text, Vertex vertex) {}

    /**
     * One stage.
     *
     * @param title a description of its root
     * @param isSource whether it reads a source
     * @param isLocal whether its input comes only from its own worker
     */
    record Box(int index, Vertex root, String title, boolean isSource, boolean isLocal, List<Row> rows) {}

    /**
     * An edge between two stages.
     *
     * @param row the index of the row in the sending stage
     */
    record Arrow(int from, int row, int to, String label) {}

    PlanDiagram(Plan plan) {
        this.plan = plan;
        plan.stages().forEach(stage -> stageByRoot.put(stage.root().id(), stage.index()));
        plan.stages().forEach(this::add);
    }

    List<Box> boxes() {
        return boxes;
    }

    List<Arrow> arrows() {
        return arrows;
    }

    private void add(Plan.StagePlan stage) {
        var root = stage.root();
        var rows = new ArrayList<Row>();
        if (root.part() instanceof Vertex.Part.Exchanges(var factory)
                && root.inputs().size() > 1) {
            boolean hasState =
                    factory.create(site(), emptyChain()).stream().anyMatch(KeyedStateOperator.class::isInstance);
            rows.add(new Row(0, false, hasState ? Kind.STATE : Kind.STATELESS, root.name(), root));
        }
        addRows(root, 0, stage.index(), rows);
        boxes.add(new Box(
                stage.index(),
                root,
                title(root),
                root.part() instanceof Vertex.Part.Reads,
                isLocal(root),
                List.copyOf(rows)));
    }

    private static String title(Vertex root) {
        return switch (root.part()) {
            case Vertex.Part.Reads reads -> "source " + root.name();
            case Vertex.Part.Exchanges exchange when root.inputs().size() > 1 -> "join " + root.name();
            default -> root.name();
        };
    }

    private static boolean isLocal(Vertex root) {
        return root.part() instanceof Vertex.Part.Unites;
    }

    private Vertex.Site site() {
        return plan.site(0);
    }

    private static Operator emptyChain() {
        return new FanOut();
    }

    /** Adds a row for each operator downstream of {@code vertex}, up to the end of its stage. */
    private void addRows(Vertex vertex, int outerDepth, int stage, List<Row> rows) {
        boolean isFork = vertex.consumers().size() > 1;
        int depth = isFork ? outerDepth + 1 : outerDepth;
        for (var consumer : vertex.consumers()) {
            var next = consumer.vertex();
            if (next.part() instanceof Vertex.Part.Applies(var factory)) {
                boolean hasState = FailedRecordSkipper.unwrap(factory.create(site(), emptyChain()))
                        instanceof KeyedStateOperator<?>;
                rows.add(new Row(depth, isFork, hasState ? Kind.STATE : Kind.STATELESS, next.name(), next));
                addRows(next, depth, stage, rows);
            } else if (next.part().isSink()) {
                rows.add(new Row(depth, isFork, Kind.SINK, next.name(), next));
            } else {
                int to = stageByRoot.getOrDefault(next.id(), -1);
                rows.add(new Row(depth, isFork, Kind.EXIT, "stage " + (to + 1), next));
                arrows.add(new Arrow(stage, rows.size() - 1, to, label(consumer)));
            }
        }
    }

    private static String label(Vertex.Consumer consumer) {
        var root = consumer.vertex();
        var name = root.name().startsWith(EXCHANGE) ? root.name().substring(EXCHANGE.length()) : root.name();
        return root.inputs().size() > 1 && !isLocal(root) ? name + ", input " + (consumer.input() + 1) : name;
    }
}
