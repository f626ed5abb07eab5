package dev.gyre.raft.membership;

import java.util.Optional;

/**
 * The addition, removal or replacement of a node.
 *
 * @param address where the joining node listens, as {@code host:port}, unless that is known
 */
public record NodeChange(Optional<String> leaving, Optional<String> joining, Optional<String> address) {
    public static NodeChange adding(String node, Optional<String> address) {
        return new NodeChange(Optional.empty(), Optional.of(node), address);
    }

    public static NodeChange removing(String node) {
        return new NodeChange(Optional.of(node), Optional.empty(), Optional.empty());
    }

    /**
     * Returns the replacement of a node.
     *
     * @throws IllegalArgumentException if the two ids are equal
     */
    public static NodeChange replacing(String oldNode, String newNode, Optional<String> address) {
        if (oldNode.equals(newNode)) {
            throw new IllegalArgumentException("the old and the new node are both " + oldNode
                    + ": to keep an id, start the node on an empty folder with --cluster-state existing");
        }
        return new NodeChange(Optional.of(oldNode), Optional.of(newNode), address);
    }

    boolean concerns(String node) {
        return Optional.of(node).equals(leaving) || Optional.of(node).equals(joining);
    }

    /** Returns whether this change removes a node that another adds, or the reverse. */
    boolean undoes(NodeChange other) {
        return (leaving.isPresent() && leaving.equals(other.joining))
                || (joining.isPresent() && joining.equals(other.leaving));
    }
}
