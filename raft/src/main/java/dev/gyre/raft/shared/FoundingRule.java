package dev.gyre.raft.shared;

import java.util.List;

/** The evidence that a founder without a log needs before it takes a group to be new. */
public sealed interface FoundingRule {
    /** The node's own lack of a log counts, so a majority of such founders suffices. */
    record Majority() implements FoundingRule {}

    /**
     * The node may have lost a log, so all other founders must first report that they have none.
     *
     * @param others further nodes that must report the same, because the group may have moved to them
     */
    record Unanimity(List<String> others) implements FoundingRule {}

    /** No evidence suffices yet, because the node does not know the members of its cluster. */
    record Postponed() implements FoundingRule {}
}
