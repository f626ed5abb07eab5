package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.workloads.json.Json;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The topologies that the broadcast workload can suggest to nodes. */
public enum Topology {
    /** A nearly square grid, in which the nodes above, below, left and right are neighbours. */
    GRID,
    /** A line, in which the previous and the next node are neighbours. */
    LINE,
    /** A binary tree, filled level by level. */
    TREE,
    /** The same as {@link #TREE}. */
    TREE2,
    /** A tree with three children per node. */
    TREE3,
    /** A tree with four children per node. */
    TREE4,
    /** Every node is a neighbour of every other. */
    TOTAL;

    /** Returns the name used on the command line. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns a JSON object that maps each node to its neighbours. */
    ObjectNode neighbours(List<String> nodes) {
        var result = Json.object();
        for (int i = 0; i < nodes.size(); i++) {
            var array = result.putArray(nodes.get(i));
            neighbours(i, nodes.size()).forEach(neighbour -> array.add(nodes.get(neighbour)));
        }
        return result;
    }

    private IntStream neighbours(int node, int count) {
        return switch (this) {
            case GRID -> grid(node, count);
            case LINE -> within(count, node - 1, node + 1);
            case TREE, TREE2 -> tree(node, count, 2);
            case TREE3 -> tree(node, count, 3);
            case TREE4 -> tree(node, count, 4);
            case TOTAL -> IntStream.range(0, count).filter(other -> other != node);
        };
    }

    private static IntStream grid(int node, int count) {
        int side = (int) Math.ceil(Math.sqrt(count));
        int column = node % side;
        return within(count, node + side, node - side, column + 1 < side ? node + 1 : -1, column > 0 ? node - 1 : -1);
    }

    private static IntStream tree(int node, int count, int branches) {
        int parent = node == 0 ? -1 : (node - 1) / branches;
        var children = IntStream.rangeClosed(1, branches).map(k -> node * branches + k);
        return within(count, IntStream.concat(IntStream.of(parent), children).toArray());
    }

    private static IntStream within(int count, int... candidates) {
        return Arrays.stream(candidates).filter(node -> 0 <= node && node < count);
    }
}
