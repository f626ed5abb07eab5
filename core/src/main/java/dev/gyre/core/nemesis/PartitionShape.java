package dev.gyre.core.nemesis;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;

/** The shapes of a network partition, after Jepsen's. */
enum PartitionShape {
    /** One node is isolated from the rest. */
    ONE,
    /** The largest group smaller than a third, but at least one node, is isolated from the rest. */
    MINORITY_THIRD,
    /** Two halves; of an odd number, the second is larger by one. */
    MAJORITY,
    /** Each node receives messages from a different majority that includes itself. */
    MAJORITIES_RING,

    /** The largest minority is isolated from the rest. */
    MINORITY,

    /** Two halves, both of which reach the last node. */
    BRIDGE;

    /** The shapes of a partition that is not aimed. */
    static final List<PartitionShape> DRAWN = List.of(ONE, MINORITY_THIRD, MAJORITY, MAJORITIES_RING);

    /** Returns the name of the shape, such as {@code minority-third}. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static PartitionShape labelled(String label) {
        return Arrays.stream(values())
                .filter(shape -> shape.label().equals(label))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("unknown partition shape \"" + label + "\"; valid shapes are "
                                + String.join(
                                        ", ",
                                        Arrays.stream(values())
                                                .map(PartitionShape::label)
                                                .toList())));
    }

    /** Partitions at least two nodes in this shape, assigning them by their order, and returns a description. */
    String apply(List<String> nodes, BiConsumer<String, String> cut) {
        return label() + " "
                + switch (this) {
                    case ONE -> split(cut, nodes, 1);
                    case MINORITY_THIRD -> split(cut, nodes, Math.max(1, (nodes.size() - 1) / 3));
                    case MAJORITY -> split(cut, nodes, nodes.size() / 2);
                    case MAJORITIES_RING -> ring(cut, nodes);
                    case MINORITY -> split(cut, nodes, Math.max(1, (nodes.size() - 1) / 2));
                    case BRIDGE ->
                        split(cut, nodes.subList(0, nodes.size() - 1), nodes.size() / 2) + " over " + nodes.getLast();
                };
    }

    private static String split(BiConsumer<String, String> cut, List<String> nodes, int size) {
        var left = nodes.subList(0, size);
        var right = nodes.subList(size, nodes.size());
        for (var one : left) {
            for (var other : right) {
                cut.accept(one, other);
                cut.accept(other, one);
            }
        }
        return FaultArguments.group(left) + " | " + FaultArguments.group(right);
    }

    /**
     * Arranges the nodes in a ring, where each receives from the nearest majority. If that has an even size, some cuts
     * are one-way.
     */
    private static String ring(BiConsumer<String, String> cut, List<String> nodes) {
        int count = nodes.size();
        int majority = count / 2 + 1;
        var heard = new ArrayList<String>();
        for (int i = 0; i < count; i++) {
            int first = i - majority / 2;
            var near = new ArrayList<String>();
            for (int k = 0; k < count; k++) {
                var other = nodes.get(Math.floorMod(first + k, count));
                if (k < majority) {
                    near.add(other);
                } else {
                    cut.accept(other, nodes.get(i));
                }
            }
            heard.add(nodes.get(i) + " hears " + FaultArguments.group(near));
        }
        Collections.sort(heard);
        return String.join(", ", heard);
    }
}
