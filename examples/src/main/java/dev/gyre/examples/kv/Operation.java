package dev.gyre.examples.kv;

import java.util.List;

/** The store's aliases for requests of {@link dev.gyre.raft.replicated.Admin}, and their replies, as clients use them. */
public sealed interface Operation {
    /** Asks a node for its view of the group. */
    record Status() implements Operation {}

    /**
     * One node's view of the group.
     *
     * @param leader the leader, or the empty string if this node knows none
     * @param voters the members that vote
     * @param behind the number of committed entries that this node has not applied yet
     */
    record StatusOk(String node, String role, long term, String leader, List<String> voters, long behind)
            implements Operation {}

    /** Adds a node that was started with {@code --join}. On the wire, this request may also have an {@code address}. */
    record AddNode(String node) implements Operation {}

    /** Removes a node, which can then be stopped. */
    record RemoveNode(String node) implements Operation {}

    /** Makes another node the leader. */
    record Transfer(String node) implements Operation {}

    /** The voters after a membership change, or the leader after a transfer. */
    record Changed(List<String> nodes) implements Operation {}
}
