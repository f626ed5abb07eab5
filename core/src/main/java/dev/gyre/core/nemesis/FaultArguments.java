package dev.gyre.core.nemesis;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/** Helpers for choosing, validating and describing the targets of faults. */
public final class FaultArguments {
    static final String NO_LINKS = Faults.SKIPPED + "there is only one node";

    /** Separates the parts of a target, such as a node and what happens to it. */
    static final String SEPARATOR = ":";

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
    public static String oneNode(String fault, List<String> named, List<String> nodes) {
        if (named.size() != 1) {
            throw new IllegalArgumentException("the fault " + fault + " needs one node, such as n0, not " + named);
        }
        checkNodes(fault, named, nodes);
        return named.getFirst();
    }

    /** Splits the only target of a fault into as many parts as {@code example} has. */
    static List<String> parts(String fault, List<String> what, String example) {
        var parts = what.size() == 1 ? List.of(what.getFirst().split(SEPARATOR, -1)) : List.<String>of();
        if (parts.size() != example.split(SEPARATOR, -1).length) {
            throw new IllegalArgumentException(
                    "the fault " + fault + " needs one target such as " + example + ", not " + what);
        }
        return parts;
    }

    static double number(String fault, String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("the fault " + fault + " needs a number, not \"" + text + "\"", e);
        }
    }

    /** Formats names in sorted order, such as {@code [n0 n2]}. */
    public static String group(List<String> names) {
        return "[" + String.join(" ", names.stream().sorted().toList()) + "]";
    }
}
