package dev.gyre.maelstrom.nemesis;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/** Helpers for choosing, validating and describing the targets of faults. */
final class FaultArguments {
    static final String NO_LINKS = "nothing to cut: there is one node";

    private FaultArguments() {}

    static List<String> shuffled(List<String> nodes, RandomGenerator random) {
        var result = new ArrayList<>(nodes);
        Collections.shuffle(result, random);
        return result;
    }

    /** Checks that every named node exists. */
    static void checkNodes(String fault, List<String> named, List<String> nodes) {
        for (var node : named) {
            if (!nodes.contains(node)) {
                throw new IllegalArgumentException(
                        "the fault " + fault + " targets \"" + node + "\", but the nodes are " + group(nodes));
            }
        }
    }

    /** Returns the target of a fault that affects exactly one node. */
    static String oneNode(String fault, List<String> named, List<String> nodes) {
        if (named.size() != 1) {
            throw new IllegalArgumentException("the fault " + fault + " needs one node, such as n0, not " + named);
        }
        checkNodes(fault, named, nodes);
        return named.getFirst();
    }

    static double number(String fault, String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("the fault " + fault + " needs a number, not \"" + text + "\"", e);
        }
    }

    /** Formats names in sorted order, such as {@code [n0 n2]}. */
    static String group(List<String> names) {
        return "[" + String.join(" ", names.stream().sorted().toList()) + "]";
    }
}
